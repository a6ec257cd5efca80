/** Runs a script: injects faults, ends them, lets the cluster recover, and then checks the remaining invariants. */

import { bitsOf, formatPrefix, prefixOf } from '../../address/index.ts';
import { isFault, listedFates, mixTuning, Random, randomFates } from '../chance/index.ts';
import { allCheckers } from '../checkers/index.ts';
import type {
  Action,
  Fates,
  FaultEvent,
  Machine,
  NetFault,
  RunOptions,
  Script,
  Violation,
  World,
} from '../contract/index.ts';
import { confirmDisk, containerHoldings, waitForAddress, workloadEvents } from '../events/index.ts';
import { Cluster, checkScript, codeOf } from '../world/index.ts';
import { excusedDuplicate, strictViolation } from './excuses.ts';
import { faultEventsOf } from './faultEvents.ts';
import { followAdvice } from './operator.ts';
import { startStuckCopiesAlone } from './overrideCopies.ts';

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
  /** The script's `actions` that did not happen, because they found no target or the cluster could not survive them. */
  readonly skipped: readonly Action[];
}

/**
 * How long a cluster gets to recover after the last fault, in milliseconds. Block requests and the quiet period follow.
 */
const recoveryTimeMs = 1_200_000;

/** The number of steps that no faults can explain: a run that reaches it has an endless message loop. */
function runawayStepLimit({ nodes, lastsMs }: Script): number {
  return 400_000 + nodes * (lastsMs / 1_000) * 40;
}

/** The record of the events that a run carried out. */
interface RecordedEvents {
  readonly actions: Action[];
  readonly net: NetFault[];
}

/**
 * Runs a script until the final invariant has been checked, or until the first violation. Unlike `check`, it turns on only the
 * features that the options name, and only counts the duplicates that documented limits excuse.
 */
export function simulate(
  script: Script,
  givenOptions: RunOptions & {
    /** Reports a failure that a documented limit excused as the run's violation, as in `check`. */
    readonly strict?: boolean;
    /** @internal Reports such a failure if it is a duplicate. `check` sets this. */
    readonly failsOnDuplicates?: boolean;
  } = {},
): Outcome {
  const { strict = false, failsOnDuplicates = false, ...options } = givenOptions;
  if (typeof strict !== 'boolean')
    throw new Error(`strict must be true or false, not ${JSON.stringify(strict)}`);
  const skipped: Action[] = [];
  const cluster = runScript(script, options, undefined, skipped);
  return {
    violation:
      cluster.violation ??
      (strict ? strictViolation(cluster) : undefined) ??
      (failsOnDuplicates ? excusedDuplicate(cluster) : undefined),
    hash: cluster.history.hash,
    steps: cluster.steps,
    simulatedMs: cluster.nowMs,
    get listed() {
      return toExplicitScript(script, options);
    },
    cluster,
    skipped,
  };
}

/**
 * Lists all events of a script by running it again. The first run does not record them, because the list can be large
 * and is rarely needed.
 */
function toExplicitScript(script: Script, options: RunOptions): Script {
  if (!('faults' in script.events)) return script;
  const recorded: RecordedEvents = { actions: [], net: [] };
  runScript(script, { ...options, isTraced: false }, recorded);
  const writeErrors = script.events.faults.writeError ?? 0;
  return { ...script, isDrawn: true, events: { ...recorded, writeErrors } };
}

function runScript(
  script: Script,
  options: RunOptions,
  recorded: RecordedEvents | undefined,
  skipped: Action[] = [],
): Cluster {
  const { events } = script;
  const isRandom = 'faults' in events;
  const faultEvents = [...(isRandom ? [] : workloadEvents), ...faultEventsOf(options)];
  checkScript(script, faultEvents);
  const clusterOptions = { checkers: allCheckers, ...mixTuning(script.seed), ...options };
  const cluster = new Cluster(script.seed, script.nodes, clusterOptions);
  const messageFaults: Fates = isRandom
    ? randomFates(script.seed, events.faults)
    : listedFates(events.net);
  const actionSource = isRandom ? randomActions(faultEvents, events, script) : events.actions;
  cluster.links.fates = messageFaults;
  const writeErrors = isRandom ? (events.faults.writeError ?? 0) : events.writeErrors;
  for (const node of cluster.nodes) node.writeErrors = writeErrors;
  cluster.links.struck = recorded?.net;
  const maxSteps = Math.min(options.maxSteps ?? Number.POSITIVE_INFINITY, runawayStepLimit(script));
  const { untilMs = Number.POSITIVE_INFINITY } = options;
  const lastsMs = Math.min(script.lastsMs, untilMs);
  const scripted = new Set(events.actions);
  const playOptions = {
    faultEvents,
    source: actionSource,
    lastsMs,
    maxSteps,
    recorded: recorded?.actions,
    onSkipped: (action: Action) => void (scripted.has(action) && skipped.push(action)),
  };
  if (playActions(cluster, playOptions) && untilMs >= script.lastsMs)
    healAndSettle(cluster, runawayStepLimit(script), options);
  if (cluster.steps >= runawayStepLimit(script)) {
    cluster.violated('L4', `${cluster.steps} steps in ${cluster.nowMs / 1000} seconds: a storm`);
  }
  return cluster;
}

interface PlaybackOptions {
  readonly faultEvents: readonly FaultEvent[];
  readonly source: Iterable<Action>;
  readonly lastsMs: number;
  readonly maxSteps: number;
  readonly recorded: Action[] | undefined;
  onSkipped(action: Action): void;
}

function playActions(
  cluster: Cluster,
  { faultEvents, source, lastsMs, maxSteps, recorded, onSkipped }: PlaybackOptions,
): boolean {
  const byName = new Map(faultEvents.map((event) => [event.name, event]));
  for (const action of source) {
    if (action.atMs > lastsMs) break;
    if (!cluster.runUntil(action.atMs, maxSteps)) return cluster.violation === undefined;
    cluster.tried.add(action.name);
    const description = byName.get(action.name)?.play(cluster, action.args);
    if (description === undefined) {
      onSkipped(action);
      continue;
    }
    recorded?.push(action);
    cluster.injected(action.name);
    cluster.history.add(cluster.nowMs, codeOf(action.name), 0);
    cluster.say(() => `— ${description}`);
    if (cluster.violation !== undefined) return false;
  }
  return cluster.runUntil(lastsMs, maxSteps) || cluster.violation === undefined;
}

/** The longest time until permanently stopped machines count as silent. */
function reclaimDelayMs({ nodes }: Cluster): number {
  if (!nodes.some(({ isGone }) => isGone)) return 0;
  return Math.max(0, ...nodes.map(({ state }) => state?.tuning.reclaimMs ?? 0));
}

/** How long an unused block stays open. Its withdrawal causes writes, and grants to nodes that still wait for space. */
function blockWithdrawalDelayMs({ nodes }: Cluster): number {
  return Math.max(0, ...nodes.map(({ state }) => state?.tuning.withdrawAfterMs ?? 0));
}

/**
 * Ends a run: stops the faults, lets the cluster recover, requests a block on each node, and observes a quiet period.
 */
function healAndSettle(
  cluster: Cluster,
  maxSteps: number,
  { operator, fillsPools }: RunOptions,
): void {
  cluster.heal();
  for (const node of cluster.nodes) confirmDisk(node);
  startStuckCopiesAlone(cluster);
  if (operator === 'early') followAdvice(cluster, maxSteps);
  if (!cluster.runUntil(cluster.nowMs + reclaimDelayMs(cluster) + recoveryTimeMs, maxSteps)) return;
  for (const node of cluster.nodes) {
    node.containers.lookAtAll();
    for (const pool of cluster.poolNames) node.take({ type: 'wanted', pool });
  }
  if (
    !cluster.runUntil(
      cluster.nowMs + blockWithdrawalDelayMs(cluster) + recoveryTimeMs / 2,
      maxSteps,
    )
  )
    return;
  cluster.quiet = { sent: cluster.links.sent, steps: cluster.steps, sinceMs: cluster.nowMs };
  if (!cluster.runUntil(cluster.nowMs + recoveryTimeMs / 2, maxSteps)) return;
  cluster.settled();
  if (operator !== 'late' && fillsPools !== true) return;
  // End the quiet period, because it forbids the writes that the operator's commands and new containers cause.
  cluster.quiet = undefined;
  if (operator === 'late') followAdvice(cluster, maxSteps);
  if (fillsPools !== true) return;
  if (cluster.nodes.some(({ program }) => program)) takeFreeRanges(cluster, maxSteps);
  else fillPools(cluster, maxSteps);
}

/** The events of a random script: fault rates, and any additional scripted actions. */
export type RandomEvents = Extract<Script['events'], { readonly faults: object }>;

/**
 * Yields the scripted actions, merged with random ones. Each kind of event follows a Poisson process over all nodes.
 */
function* randomActions(
  faultEvents: readonly FaultEvent[],
  events: RandomEvents,
  script: Script,
): Generator<Action, void> {
  const random = new Random(script.seed, 2);
  const rates = faultEvents.map((event) => hourlyRate(event, events, random) * script.nodes);
  const total = rates.reduce((sum, rate) => sum + rate, 0);
  const scriptedActions = (events.actions ?? []).toSorted((a, b) => a.atMs - b.atMs);
  const gapMs = (): number =>
    total === 0 ? Number.POSITIVE_INFINITY : random.wait(3_600_000 / total);
  for (let exactMs = gapMs(); exactMs <= script.lastsMs; exactMs += gapMs()) {
    const atMs = Math.round(exactMs * 1000) / 1000;
    while (scriptedActions[0] !== undefined && scriptedActions[0].atMs <= atMs)
      yield scriptedActions.shift() as Action;
    let remainingWeight = random.next() * total;
    const at = rates.findIndex((rate) => {
      remainingWeight -= rate;
      return remainingWeight < 0;
    });
    const event = faultEvents.at(at) as FaultEvent;
    yield { atMs, name: event.name, args: event.draw(random) };
  }
  yield* scriptedActions;
}

/** An event's rate per node and hour. A given `workload` sets the rates of all events that are not faults. */
function hourlyRate(event: FaultEvent, { faults, workload }: RandomEvents, random: Random): number {
  const defaultRate = event.hourly(faults, random);
  return workload === undefined || isFault(event.name) ? defaultRate : (workload[event.name] ?? 0);
}

/** A pause, in milliseconds, that outlasts a container's wait for an address. The next constant outlasts a cooldown. */
const addWaitMs = 5_500;
const cooldownMs = 31_000;
/** The most rounds of container starts, which is enough to fill pools of a few hundred addresses. */
const maxFillRounds = 60;

/**
 * The last phase of a run with `fillsPools`: containers use up the pools, half of them stop, and as many start on other nodes. Then all
 * stop, and nodes request single addresses. The checkers judge each wait.
 */
function fillPools(cluster: World, maxSteps: number): void {
  const random = new Random(cluster.seed, 21);
  const advance = (ms: number): boolean => cluster.runUntil(cluster.nowMs + ms, maxSteps);
  const nodes = cluster.nodes.filter(({ isUp }) => isUp);
  const countContainers = (): number =>
    nodes.reduce((sum, { containers }) => sum + containers.running.length, 0);
  const fill = (): void => {
    for (
      let fillRounds = 0, before = -1;
      fillRounds < maxFillRounds && countContainers() > before;
      fillRounds += 1
    ) {
      before = countContainers();
      for (let count = 1 + random.below(12); count > 0; count -= 1)
        nodes[random.below(nodes.length)]?.containers.add();
      if (!advance(addWaitMs)) return;
    }
  };
  fill();
  for (let count = countContainers() / 2; count > 0; count -= 1)
    nodes[random.below(nodes.length)]?.containers.del(random.below(1024));
  if (!advance(cooldownMs)) return;
  fill();
  for (const { containers } of nodes) while (containers.del(0) !== undefined);
  for (let count = 0; count < 8 && advance(count === 0 ? cooldownMs : addWaitMs); count += 1)
    requestRandomAddress(nodes, random);
  advance(addWaitMs);
}

/** How many ranges the peers request at the end of a run, and how long each call may take in milliseconds. */
const finalRangeRequests = 12;
const rangeRequestMs = 10_500;

/** The last phase of a run of peers with `fillsPools`: one peer is switched off, and the others request more ranges. */
function takeFreeRanges(cluster: World, maxSteps: number): void {
  const random = new Random(cluster.seed, 21);
  const peers = cluster.nodes.filter(({ isUp }) => isUp);
  const [stopped] = peers.splice(random.below(Math.max(1, peers.length)), 1);
  stopped?.crash('power cut', true);
  for (let count = 0; count < finalRangeRequests && peers.length > 0; count += 1) {
    if (!cluster.runUntil(cluster.nowMs + rangeRequestMs, maxSteps)) return;
    peers[random.below(peers.length)]?.program?.requestRange();
  }
  cluster.runUntil(cluster.nowMs + rangeRequestMs, maxSteps);
}

/** One node requests the first address of a holding of another. */
function requestRandomAddress(nodes: readonly Machine[], random: Random): void {
  const [node, owner] = [nodes[random.below(nodes.length)], nodes[random.below(nodes.length)]];
  const holdings = owner ? containerHoldings(owner) : [];
  const holding = holdings[random.below(Math.max(1, holdings.length))];
  if (node === undefined || holding === undefined) return;
  const { family, value } = prefixOf(holding.prefix);
  waitForAddress(node, holding.pool, formatPrefix({ family, value, length: bitsOf(family) }));
}
