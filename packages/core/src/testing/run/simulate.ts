/** Runs a script: faults for a while, then healing, then the promises about a cluster left in peace. */
import { listedFates, mixTuning, randomFates } from '../chance/index.ts';
import { allCheckers } from '../checkers/index.ts';
import type {
  Action,
  ClusterOptions,
  Fates,
  FaultEvent,
  NetFault,
  Script,
  Violation,
} from '../contract/index.ts';
import { Cluster, checkScript, codeOf } from '../world/index.ts';
import { type ActionSource, listedActions, randomActions } from './actions.ts';
import { type DeedScript, faultEventsOf, withActionNames, withDeedNames } from './deprecated.ts';
import { fillPools } from './fill.ts';
import { followAdvice } from './operator.ts';

/** The result of a run. */
export interface Outcome {
  /** The first violation, or undefined if all invariants held. */
  readonly violation: Violation | undefined;
  /** 16 hex digits: equal hashes mean equal histories. */
  readonly hash: string;
  /** The number of inputs that nodes processed. */
  readonly steps: number;
  /** Virtual time that passed, milliseconds. */
  readonly simulatedMs: number;
  /** The same run as an explicit list of events, which replays without randomness. For a random script, reading this repeats the run. */
  readonly listed: Script;
  /** The cluster at the end of the run. */
  readonly cluster: Cluster;
}

/** How long a healed cluster gets to settle, milliseconds; then come probes and a quiet watch. */
const settleMs = 1_200_000;

/** A run with so many steps has nodes that keep each other busy without end, whatever was done to them. */
function stormSteps({ nodes, lastsMs }: Script): number {
  return 400_000 + nodes * (lastsMs / 1_000) * 40;
}

/** What was done in a run. */
interface Played {
  readonly actions: Action[];
  readonly net: NetFault[];
}

/** Runs a script until the final invariant has been checked, or until the first violation. */
export function simulate(given: Script | DeedScript, options: ClusterOptions = {}): Outcome {
  const script = withActionNames(given);
  const cluster = run(script, options, undefined);
  return {
    violation: cluster.violation,
    hash: cluster.history.hash,
    steps: cluster.steps,
    simulatedMs: cluster.nowMs,
    get listed() {
      return withDeedNames(list(script, options));
    },
    cluster,
  };
}

/** Few runs need the list, and in long ones it is large: so it is made by running the script once more. */
function list(script: Script, options: ClusterOptions): Script {
  if (!('faults' in script.events)) return script;
  const played: Played = { actions: [], net: [] };
  run(script, { ...options, isTraced: false }, played);
  const writeErrors = script.events.faults.writeError ?? 0;
  return { ...script, events: { ...played, writeErrors } };
}

function run(script: Script, options: ClusterOptions, played: Played | undefined): Cluster {
  const faultEvents = faultEventsOf(options);
  checkScript(script, faultEvents);
  const all = { checkers: allCheckers, ...mixTuning(script.seed), ...options };
  const cluster = new Cluster(script.seed, script.nodes, all);
  const { events } = script;
  const isRandom = 'faults' in events;
  const fates: Fates = isRandom ? randomFates(script.seed, events.faults) : listedFates(events.net);
  const source = isRandom
    ? randomActions(faultEvents, events, script)
    : listedActions(events.actions);
  cluster.links.fates = fates;
  const writeErrors = isRandom ? (events.faults.writeError ?? 0) : events.writeErrors;
  for (const node of cluster.nodes) node.writeErrors = writeErrors;
  cluster.links.struck = played?.net;
  const maxSteps = Math.min(options.maxSteps ?? Number.POSITIVE_INFINITY, stormSteps(script));
  const { untilMs = Number.POSITIVE_INFINITY } = options;
  const lastsMs = Math.min(script.lastsMs, untilMs);
  const play = { faultEvents, source, lastsMs, maxSteps, played: played?.actions };
  if (playAll(cluster, play) && untilMs >= script.lastsMs)
    finish(cluster, stormSteps(script), options);
  if (cluster.steps >= stormSteps(script)) {
    cluster.violated('L4', `${cluster.steps} steps in ${cluster.nowMs / 1000} seconds: a storm`);
  }
  return cluster;
}

interface Play {
  readonly faultEvents: readonly FaultEvent[];
  readonly source: ActionSource;
  readonly lastsMs: number;
  readonly maxSteps: number;
  readonly played: Action[] | undefined;
}

function playAll(
  cluster: Cluster,
  { faultEvents, source, lastsMs, maxSteps, played }: Play,
): boolean {
  const byName = new Map(faultEvents.map((event) => [event.name, event]));
  for (let action = source.next(); action !== undefined; action = source.next()) {
    if (action.atMs > lastsMs) break;
    if (!cluster.runUntil(action.atMs, maxSteps)) return cluster.violation === undefined;
    cluster.tried.add(action.name);
    const said = byName.get(action.name)?.play(cluster, action.args);
    if (said === undefined) continue;
    played?.push(action);
    cluster.injected(action.name);
    cluster.history.add(cluster.nowMs, codeOf(action.name), 0);
    cluster.say(() => `— ${said}`);
    if (cluster.violation !== undefined) return false;
  }
  return cluster.runUntil(lastsMs, maxSteps) || cluster.violation === undefined;
}

/** How long it takes at most until the machines that are gone count as silent. */
function reclaimDueMs({ nodes }: Cluster): number {
  if (!nodes.some(({ isGone }) => isGone)) return 0;
  return Math.max(0, ...nodes.map(({ state }) => state?.tuning.reclaimMs ?? 0));
}

/** Healing, a time to settle, a wish on each node, and a time of quiet. */
function finish(cluster: Cluster, most: number, { operator, fillsPools }: ClusterOptions): void {
  cluster.heal();
  if (operator === 'early') followAdvice(cluster, most);
  if (!cluster.runUntil(cluster.nowMs + reclaimDueMs(cluster) + settleMs, most)) return;
  for (const node of cluster.nodes) {
    node.containers.lookAtAll();
    for (const pool of cluster.poolNames) node.take({ type: 'wanted', pool });
  }
  if (!cluster.runUntil(cluster.nowMs + settleMs / 2, most)) return;
  cluster.quiet = { sent: cluster.links.sent, steps: cluster.steps, sinceMs: cluster.nowMs };
  if (!cluster.runUntil(cluster.nowMs + settleMs / 2, most)) return;
  cluster.settled();
  if (operator !== 'late' && fillsPools !== true) return;
  // The operator's commands and new containers cause writes, which the quiet period forbids.
  cluster.quiet = undefined;
  if (operator === 'late') followAdvice(cluster, most);
  if (fillsPools === true) fillPools(cluster, most);
}
