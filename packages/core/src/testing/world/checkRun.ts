/**
 * Validates a run's options and script before it starts, and throws on a mistake. A misspelled name would otherwise do
 * nothing, and the run would seem to have survived the fault.
 */
import { defaultTuning } from '../../cluster/contract/index.ts';
import { checkPools } from '../../pool/index.ts';
import { hasLargeBlocks } from '../../pool/pool.ts';
import { must } from '../../result.ts';
import { checkFaults, faultNames, faultTable, isFault } from '../chance/index.ts';
import {
  type Action,
  type Checker,
  type ClusterOptions,
  type FaultEvent,
  type FaultShape,
  liesIn,
  limitNames,
  type Script,
  Space,
} from '../contract/index.ts';

type NumberKind = 'whole number' | 'number' | `number of ${string}`;

/** All cluster options. Numeric ones have their kind and their minimum. */
const optionKinds: Readonly<
  Record<keyof ClusterOptions, readonly [NumberKind, number] | undefined>
> = {
  pools: undefined,
  ranges: undefined,
  spare: undefined,
  founders: ['whole number', 1],
  zones: ['whole number', 0],
  tokenPlaces: ['whole number', 1],
  linkMs: ['number of milliseconds', 0],
  counts: undefined,
  tuning: undefined,
  fitsOfflineBlocks: undefined,
  pinsBlocks: undefined,
  offlineBlocks: ['whole number', 0],
  checkpoints: undefined,
  past: undefined,
  checkers: undefined,
  faultEvents: undefined,
  replica: undefined,
  areReplicasShared: undefined,
  isGossipPaced: undefined,
  encoding: undefined,
  runDir: undefined,
  operator: undefined,
  fillsPools: undefined,
  countsWaiters: undefined,
  featureLevels: undefined,
  probesHoldDowns: undefined,
  isTraced: undefined,
  tolerated: undefined,
  maxSteps: ['whole number', 1],
  untilMs: ['number of milliseconds', 0],
};

/** Names of all options of a cluster. */
export const optionNames: readonly string[] = Object.keys(optionKinds);

/** The most blocks in a simulated cluster, which is the most entries that a `Map` can hold. */
const maxBlocks = 2 ** 24;

const checkerHookNames = Object.keys(groupByHook([]));

/** Invariants that the simulator checks itself, whichever checkers are configured. */
const builtInInvariants = ['S5', 'S8', 'L4', 'L5', 'linearizable', 'own'];

const messageFaults = faultNames.filter(
  (name) => faultTable[name].unit === 'share' && name !== 'writeError',
);

/** The highest rate that a script may set, above what random mixes draw: every message, or once per millisecond. */
const maxPossibleRate = ({ unit }: FaultShape): number => (unit === 'share' ? 1 : 3_600_000);

/** Throws if the options, the pools or the checkers are invalid. */
export function checkClusterOptions(
  options: ClusterOptions & Required<Pick<ClusterOptions, 'pools'>>,
  checkers: readonly Checker[],
): void {
  mustKnow('option', Object.keys(options), optionNames);
  for (const [name, kind] of Object.entries(optionKinds)) {
    const value = options[name as keyof ClusterOptions];
    // Infinity means no limit.
    if (kind === undefined || value === undefined || value === Number.POSITIVE_INFINITY) continue;
    mustBe(kind[0], name, value, kind[1]);
  }
  mustKnow('operator', options.operator === undefined ? [] : [options.operator], ['early', 'late']);
  const { pools, spare, tuning = {}, tolerated = [] } = options;
  must(checkPools(pools));
  const largePool = options.ranges ? undefined : pools.find(hasLargeBlocks);
  if (largePool !== undefined)
    throw new Error(
      `the blocks of pool ${largePool.name} are too large for containers: use smaller ones, or the option ranges`,
    );
  // Check that no pool overlaps `spare`, except the pools that were placed inside it to have room to grow.
  const poolsOutsideSpare = pools.filter(
    (pool) => pool.prefix === spare?.prefix || !liesIn(spare, pool),
  );
  if (spare !== undefined) must(checkPools([...poolsOutsideSpare, spare]));
  const tracksBlocks = checkers.some(({ invariant }) => invariant === 'S3');
  if (tracksBlocks && new Space(pools).blocks > maxBlocks)
    throw new Error(
      `the pools have more than ${maxBlocks} blocks, and the checkers track each one: use a longer prefix, such as a /112 for a /64`,
    );
  mustKnow('tuning', Object.keys(tuning), Object.keys(defaultTuning));
  for (const [name, value] of Object.entries(tuning)) mustBe('number', name, value);
  checkCheckpoints(options);
  for (const checker of checkers) checkHooks(checker);
  const checkedInvariants = new Set([
    ...checkers.map(({ invariant }) => invariant),
    ...builtInInvariants,
  ]);
  mustKnow('limit or invariant of this run', tolerated, [...checkedInvariants, ...limitNames]);
}

function checkCheckpoints({ checkpoints, areReplicasShared }: ClusterOptions): void {
  if (checkpoints === undefined) return;
  mustKnow('field of checkpoints', Object.keys(checkpoints), ['entries', 'everyMs']);
  mustBe('whole number', 'checkpoints.entries', checkpoints.entries, 1);
  mustBe('number of milliseconds', 'checkpoints.everyMs', checkpoints.everyMs);
  if (areReplicasShared)
    throw new Error('shared replicas make no checkpoints: omit checkpoints or areReplicasShared');
}

/**
 * Throws unless the checker has a hook and all its functions are known hooks. Any other function would never be called.
 */
function checkHooks(checker: Checker): void {
  const isFunction = (name: string): boolean =>
    typeof checker[name as keyof Checker] === 'function';
  const { invariant } = checker;
  mustKnow(
    `hook of checker ${invariant}`,
    Object.keys(checker).filter(isFunction),
    checkerHookNames,
  );
  if (checkerHookNames.some(isFunction)) return;
  throw new Error(
    `checker ${invariant} has no hook: give it one of ${checkerHookNames.join(', ')}`,
  );
}

/** Throws if a script has an unknown event, an invalid rate, or an action after its end. */
export function checkScript({ lastsMs, events }: Script, faultEvents: readonly FaultEvent[]): void {
  mustBe('number of milliseconds', 'lastsMs', lastsMs);
  const names = faultEvents.map(({ name }) => name);
  checkActions(events.actions ?? [], new Set(names), lastsMs);
  if (!('faults' in events)) {
    const kinds = events.net.map(({ kind }) => kind);
    mustKnow('message fault', kinds, messageFaults);
    checkFaults({ writeError: events.writeErrors }, maxPossibleRate);
    return;
  }
  const { faults, workload = {} } = events;
  checkFaults(faults, maxPossibleRate);
  const workloadNames = names.filter((name) => !isFault(name));
  const hint = ' (fault rates belong in `faults`)';
  mustKnow('workload event', Object.keys(workload), workloadNames, hint);
  for (const [name, rate] of Object.entries(workload)) {
    mustBe('number of times an hour', `the rate of ${name}`, rate);
  }
}

function checkActions(
  actions: readonly Action[],
  known: ReadonlySet<string>,
  lastsMs: number,
): void {
  for (const { name, atMs } of actions) {
    if (!known.has(name)) mustKnow('event', [name], [...known]);
    mustBe('number of milliseconds', `the time of ${name}`, atMs);
    if (atMs <= lastsMs) continue;
    const problem = `${name} is scheduled after ${atMs} ms, but the run ends after ${lastsMs}`;
    throw new Error(`${problem}: schedule it earlier, or increase lastsMs`);
  }
}

/** Throws on the first unknown name, and lists the known ones. `hint`: where else the name may belong. */
export function mustKnow(
  kind: string,
  names: readonly string[],
  known: readonly string[],
  hint: string = '',
): void {
  const unknownName = names.find((name) => !known.includes(name));
  if (unknownName === undefined) return;
  throw new Error(`no ${kind} is named ${unknownName}${hint}: ${known.join(', ')}`);
}

/** Throws unless the value is a number of this kind, and at least `least`. */
export function mustBe(kind: NumberKind, name: string, value: unknown, least: number = 0): void {
  const isValidNumber =
    kind === 'whole number' ? Number.isSafeInteger(value) : Number.isFinite(value);
  if (isValidNumber && (value as number) >= least) return;
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  throw new Error(`${name} is ${text}, not a ${kind} of at least ${least}`);
}

/** The names of a checker's hooks. */
export type CheckerHook = Exclude<keyof Checker, 'invariant' | 'says'>;

/**
 * Groups the checkers by hook, in the given order. That saves time, because most checkers handle only one kind of
 * event.
 */
export function groupByHook(
  checkers: readonly Checker[],
): Readonly<Record<CheckerHook, readonly Checker[]>> {
  const checkersWith = (hook: CheckerHook): readonly Checker[] =>
    checkers.filter((each) => each[hook] !== undefined);
  return {
    claimed: checkersWith('claimed'),
    freed: checkersWith('freed'),
    killed: checkersWith('killed'),
    answered: checkersWith('answered'),
    register: checkersWith('register'),
    stored: checkersWith('stored'),
    stepped: checkersWith('stepped'),
    alarm: checkersWith('alarm'),
    checkpoint: checkersWith('checkpoint'),
    settled: checkersWith('settled'),
  };
}
