/**
 * Shrinks a failing script by delta debugging (Zeller and Hildebrandt, TSE 2002), from coarse to fine:
 * 1. Reduce the duration and the number of nodes.
 * 2. Remove whole kinds of events, then those of one node or link, then stretches of time, then single events.
 * 3. Reduce nodes, write errors and duration, and repeat from 2 until nothing more can be removed.
 * 4. Minimize the remaining numbers.
 *
 * The limits count runs and steps, not time, so a script shrinks to the same result on every machine. A caller can set
 * a time limit through `shouldContinue`.
 */
import type { Action, NetFault, RunOptions, Script, Violation } from '../contract/index.ts';
import { faultEventsOf } from './faultEvents.ts';
import {
  type ExplicitScript,
  type FailurePredicate,
  isExplicitScript,
  shrinkNumbers,
} from './shrinkNumbers.ts';
import { simulate } from './simulate.ts';

type ScriptEvent = { readonly action: Action } | { readonly net: NetFault };

/** A shrunk script and its violation. */
export interface Shrunk {
  /** The shrunk script. Replay it with `simulate` and the original options. */
  readonly script: Script;
  /** A violation of the same invariant as in the original script. */
  readonly violation: Violation;
  /** The number of actions and network faults. */
  readonly events: number;
  /** The number of runs that shrinking took. */
  readonly runs: number;
}

/** Limits for shrinking. If one is reached, the script still fails but may not be minimal. */
export interface ShrinkLimits {
  /** The maximum number of runs. Default: 2,000. */
  readonly maxRuns?: number;
  /** The maximum number of steps, across all runs. */
  readonly maxSteps?: number;
  /** If false, shrinking removes only events, nodes and time, and leaves arguments unchanged. Default: true. */
  readonly numbers?: boolean;
  /**
   * Called before each attempt, with the runs so far and the events of the shortest failing script. Shrinking ends once it returns
   * false. Use it for a time limit, or to report progress.
   */
  readonly shouldContinue?: (runs: number, events: number) => boolean;
}

const defaultMaxRuns = 2_000;
const defaultMaxSteps = 30_000_000;
/** A candidate run stops this long after the time of the previous violation. */
const runPastViolationMs = 120_000;
/** Invariants that are only sampled during a run and fully checked at its end, so their runs must not stop early. */
const sampledInvariants: ReadonlySet<string> = new Set(['S6', 'S7']);

/**
 * Returns the shortest script that it finds to violate the same invariant. `given` must be what `simulate` returned for the failing
 * run. Returns undefined if that script does not fail, which indicates a bug in the simulator.
 */
export function shrink(
  explicitScript: Script,
  options: RunOptions = {},
  {
    maxRuns = defaultMaxRuns,
    maxSteps = defaultMaxSteps,
    numbers = true,
    shouldContinue,
  }: ShrinkLimits = {},
): Shrunk | undefined {
  if (!isExplicitScript(explicitScript)) return undefined;
  let runs = 0;
  let steps = 0;
  const runCandidate = (script: ExplicitScript, untilMs: number): Violation | undefined => {
    runs += 1;
    const outcome = simulate(script, { ...options, isTraced: false, untilMs });
    steps += outcome.steps;
    return outcome.violation;
  };
  const originalViolation = runCandidate(explicitScript, Number.POSITIVE_INFINITY);
  if (originalViolation === undefined) return undefined;
  let violation = originalViolation;
  let eventCount = eventsOf(explicitScript).length;
  let isBudgetSpent = false;
  const fails: FailurePredicate = (script) => {
    isBudgetSpent ||=
      runs >= maxRuns || steps >= maxSteps || shouldContinue?.(runs, eventCount) === false;
    if (isBudgetSpent) return false;
    const isAfterFaults = violation.atMs > script.lastsMs;
    const mayStopEarly = !isAfterFaults && !sampledInvariants.has(originalViolation.invariant);
    const untilMs = mayStopEarly ? violation.atMs + runPastViolationMs : Number.POSITIVE_INFINITY;
    const candidateViolation = runCandidate(script, untilMs);
    if (candidateViolation?.invariant !== originalViolation.invariant) return false;
    violation = candidateViolation;
    eventCount = eventsOf(script).length;
    return true;
  };
  const shortScript = minimizeEvents(explicitScript, fails);
  const faultEvents = faultEventsOf(options);
  const script = numbers
    ? simplifyScript(shrinkNumbers(shortScript, faultEvents, fails), fails)
    : shortScript;
  return { script, violation, events: eventsOf(script).length, runs };
}

function minimizeEvents(explicitScript: ExplicitScript, fails: FailurePredicate): ExplicitScript {
  let script = simplifyScript(shortenDuration(explicitScript, fails), fails);
  for (;;) {
    const sizeBefore = scriptSize(script);
    for (const each of [byKind, byNodeOrLink, byIndex]) script = removeGroups(script, each, fails);
    script = simplifyScript(script, fails);
    if (scriptSize(script) >= sizeBefore) return script;
  }
}

function scriptSize(script: ExplicitScript): number {
  return eventsOf(script).length + script.nodes;
}

function eventsOf({ events }: ExplicitScript): readonly ScriptEvent[] {
  const { actions, net: netFaults } = events;
  return [...actions.map((action) => ({ action })), ...netFaults.map((fault) => ({ net: fault }))];
}

const byKind = (event: ScriptEvent): string =>
  'action' in event ? event.action.name : event.net.kind;

/** Groups events by node or link. The first argument of most actions selects a node. */
const byNodeOrLink = (event: ScriptEvent, { nodes }: ExplicitScript): string =>
  'action' in event
    ? `${event.action.name} ${(event.action.args[0] ?? 0) % nodes}`
    : `${event.net.from} ${event.net.to}`;

const byIndex = (_: ScriptEvent, __: ExplicitScript, at: number): string => String(at);

/**
 * Removes as many groups of events as possible while the script still fails. It first tries to remove half of the
 * groups, then ever fewer. If each event is its own group, each attempt removes a stretch of time.
 */
function removeGroups(
  script: ExplicitScript,
  group: (event: ScriptEvent, script: ExplicitScript, at: number) => string,
  fails: FailurePredicate,
): ExplicitScript {
  const groups = new Map<string, ScriptEvent[]>();
  for (const [at, event] of eventsOf(script).entries()) {
    const name = group(event, script, at);
    groups.set(name, [...(groups.get(name) ?? []), event]);
  }
  let best = script;
  minimizeList([...groups.values()], (rest) => {
    const next = withEvents(script, new Set(rest.flat()));
    if (!fails(next)) return false;
    best = next;
    return true;
  });
  return best;
}

function withEvents(script: ExplicitScript, keptEvents: ReadonlySet<ScriptEvent>): ExplicitScript {
  const all = [...keptEvents];
  const actions = all.flatMap((event) => ('action' in event ? [event.action] : []));
  const netFaults = all.flatMap((event) => ('net' in event ? [event.net] : []));
  actions.sort((a, b) => a.atMs - b.atMs);
  return { ...script, events: { ...script.events, actions, net: netFaults } };
}

/** Shortens the duration. This comes first, because it makes all later runs cheaper. */
function shortenDuration(explicitScript: ExplicitScript, fails: FailurePredicate): ExplicitScript {
  for (const divisor of [16, 8, 4, 2]) {
    const lastsMs = explicitScript.lastsMs / divisor;
    const actions = explicitScript.events.actions.filter(({ atMs }) => atMs < lastsMs);
    const script = { ...explicitScript, lastsMs, events: { ...explicitScript.events, actions } };
    if (fails(script)) return script;
  }
  return explicitScript;
}

/** Tries to simplify a failing script: fewer nodes, no write errors, and an end soon after its last action. */
function simplifyScript(script: ExplicitScript, fails: FailurePredicate): ExplicitScript {
  let best = script;
  const attempt = (change: Partial<ExplicitScript>): boolean => {
    const next = { ...best, ...change };
    if (!fails(next)) return false;
    best = next;
    return true;
  };
  if (best.events.writeErrors > 0) attempt({ events: { ...best.events, writeErrors: 0 } });
  while (best.nodes > 1 && attempt({ nodes: best.nodes - 1 }));
  const lastsMs = (best.events.actions.at(-1)?.atMs ?? 0) + 60_000;
  if (lastsMs < best.lastsMs) attempt({ lastsMs });
  return best;
}

/** Removes ever smaller parts of a list, for as long as `fails` is true for the remainder. */
function minimizeList<T>(all: readonly T[], fails: (rest: readonly T[]) => boolean): void {
  let remaining = all;
  if (remaining.length === 0 || fails([])) return;
  for (let size = Math.ceil(remaining.length / 2); ; size = Math.ceil(size / 2)) {
    for (let at = remaining.length - size; at > -size; at -= size) {
      const rest = [...remaining.slice(0, Math.max(0, at)), ...remaining.slice(at + size)];
      if (rest.length < remaining.length && rest.length > 0 && fails(rest)) remaining = rest;
    }
    if (size <= 1) return;
  }
}
