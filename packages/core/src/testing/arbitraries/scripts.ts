/** Simulator scripts that fast-check can draw and shrink: to fewer events, smaller numbers and fewer nodes. */
import * as fc from 'fast-check';
import { faultNames, faultTable, isSpecial, Random } from '../chance/index.ts';
import type {
  Action,
  FaultEvent,
  FaultName,
  Faults,
  NetFault,
  NetFaultKind,
  Script,
} from '../contract/index.ts';
import {
  allFaultEvents,
  eventsForPeers,
  needsContainers,
  rangeWorkloadEvents,
  workloadEvents,
} from '../events/index.ts';

/** Options for generating the scheduled events of a script. */
export interface ActionOptions {
  /** The latest time of an action, in virtual milliseconds. Default: ten minutes. */
  readonly lastsMs?: number;
  /** The events to draw from. Default: `allFaultEvents` without the faults that a run must request (`isSpecial`). */
  readonly faultEvents?: readonly FaultEvent[];
  /** Draws the events of peers instead of those of containers, for a run with the option `ranges`. Default: false. */
  readonly ranges?: boolean;
}

/** Options for generating scripts. */
export interface ScriptOptions extends ActionOptions {
  /** Most nodes at the start. Default 4. */
  readonly nodes?: number;
  /** The most actions in a script. Default: 60. fast-check's `size` usually yields fewer. */
  readonly actions?: number;
  /**
   * Up to half of the actions start and stop containers, or request and return ranges, whatever `faultEvents` lists. Without them, few runs allocate
   * an address that could be duplicated. Default: true.
   */
  readonly workload?: boolean;
}

const defaultDurationMs = 600_000;
const ordinaryEvents = allFaultEvents.filter(({ name }) => !isSpecial(name));
const ordinaryPeerEvents = eventsForPeers(ordinaryEvents.filter((each) => !needsContainers(each)));

/** Draws one scheduled event, with arguments that fast-check can shrink. */
export function action(options: ActionOptions = {}): fc.Arbitrary<Action> {
  const { lastsMs = defaultDurationMs, ranges } = options;
  const { faultEvents = ranges ? ordinaryPeerEvents : ordinaryEvents } = options;
  const arbitraries = faultEvents.map((event) =>
    fc.record(
      { atMs: fc.nat(lastsMs), name: fc.constant(event.name), args: argsArbitrary(event) },
      { noNullPrototype: true },
    ),
  );
  return fc.oneof({ withCrossShrink: true }, ...arbitraries);
}

function argsArbitrary({ args, draw }: FaultEvent): fc.Arbitrary<readonly number[]> {
  if (args === undefined) return fc.nat().map((seed) => draw(new Random(seed)));
  return fc.tuple(...args.map(({ least, most }) => fc.integer({ min: least, max: most })));
}

/**
 * Draws a script with an explicit list of events, for `check({ script, shrink: false })`: fast-check itself makes it
 * shorter.
 */
export function script(options: ScriptOptions = {}): fc.Arbitrary<Script> {
  const { nodes = 4, lastsMs = defaultDurationMs } = options;
  const events = fc.record(
    {
      actions: actionList(options),
      net: fc.array(netFault(nodes)),
      writeErrors: fc.constant(0),
    },
    { noNullPrototype: true },
  );
  const parts = { seed: fc.nat(), nodes: fc.integer({ min: 1, max: nodes }), events };
  return fc.record(
    { ...parts, lastsMs: fc.constant(lastsMs), isDrawn: fc.constant(true) },
    { noNullPrototype: true },
  );
}

/** Draws the workload and the other events as two lists, so that many kinds of faults do not crowd out the workload. */
function actionList(options: ScriptOptions): fc.Arbitrary<readonly Action[]> {
  const { actions = 60, workload = true } = options;
  const maxLength = workload ? Math.floor(actions / 2) : 0;
  const faultEvents = options.ranges ? rangeWorkloadEvents : workloadEvents.map(withSmallCount);
  const workloadAction = action({ ...options, faultEvents });
  return fc
    .tuple(
      fc.array(workloadAction, { maxLength, size: 'max' }),
      fc.array(action(options), { maxLength: actions - maxLength }),
    )
    .map((lists) => lists.flat().sort((a, b) => a.atMs - b.atMs));
}

/** The most containers in one action of the workload. Containers that wait in a full pool make a run slow. */
const maxContainers = 8;

function withSmallCount({ args = [], ...event }: FaultEvent): FaultEvent {
  return {
    ...event,
    args: args.map((arg) => (arg.name === 'count' ? { ...arg, most: maxContainers } : arg)),
  };
}

const netFaultKinds: readonly NetFaultKind[] = [
  'lose',
  'duplicate',
  'reorder',
  'delay',
  'staleReplay',
];
/** Generated network faults affect only the first messages between two nodes, up to this number. */
const maxFaultyMessageIndex = 60;

function netFault(nodes: number): fc.Arbitrary<NetFault> {
  return fc.record(
    {
      from: fc.nat(nodes - 1),
      to: fc.nat(nodes - 1),
      n: fc.nat(maxFaultyMessageIndex),
      kind: fc.constantFrom(...netFaultKinds),
      byMs: fc.nat(60_000),
    },
    { noNullPrototype: true },
  );
}

/** Draws rates for a subset of these faults, and shrinks towards none. Default: all that are not special. */
export function faults(
  names: readonly FaultName[] = faultNames.filter((name) => !isSpecial(name)),
): fc.Arbitrary<Faults> {
  const rates = names.map((name) => {
    const rate = fc.double({ min: 0, max: faultTable[name].most, noNaN: true });
    return [name, rate] as const;
  });
  return fc.record(Object.fromEntries(rates), { requiredKeys: [], noNullPrototype: true });
}
