/**
 * The manager's work on Nodes: it tells the agents which members drain or have lost their Node, removes those of destroyed machines,
 * and reports problems. Each job has its own loop, so that a slow API call never delays a drain.
 *
 * Two managers may run at once, as while one is evicted. Both derive their orders from the same Nodes, and every order is idempotent.
 */

import { ok, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { callAgent } from '../../api/index.ts';
import type { NodeAlarm } from '../../contract/status.ts';
import { hasReadyManager, type Nodes, pause, watchNodes } from '../client/index.ts';
import {
  createDepartureCheck,
  createProblemLogger,
  type DepartureOptions,
} from '../controller/index.ts';
import { createDrainLog, type DrainLog } from './drainLog.ts';
import { createPodComparison, type PodComparison, podListIntervalMs } from './duplicatePods.ts';
import { isHandoverPending } from './handover.ts';
import type { HealthContext } from './health.ts';
import { createAddressAdoption } from './lateAddresses.ts';
import { findLeavingOutsiders } from './leavingOutsiders.ts';
import { type ForgetCommand, lostMemberProblems } from './problems.ts';
import { dueRemovalSteps, type RemovalContext, removeDeletedMembers } from './removal.ts';
import { createReporting } from './reporting.ts';
import { type Roster, updateRoster } from './roster.ts';
import { openTimers, readRoster, writeRoster } from './rosterStore.ts';
import {
  drainOrderOf,
  type ManagerView,
  readManagerView,
  readRemovalPlan,
  silentMembers,
} from './view.ts';

/** What following the Nodes needs. */
interface FollowOptions extends Omit<RemovalContext, 'restartedAtMs'>, HealthContext {
  readonly rosterSecret: string;
  readonly deletedMeansDestroyed: boolean;
  /** If set, the manager forgets the members of Nodes that were deleted this long ago, and obeys requests to leave. */
  readonly forgetDeletedAfterMs: number | undefined;
  readonly order: DepartureOptions['order'];
  /** Ends all loops. The Kubernetes client must use the same signal. */
  readonly signal: AbortSignal;
  /** The problems that the manager's other duties have found, by Node. */
  otherProblems(): ReadonlyMap<string, NodeAlarm>;
  readonly forgetCommand: ForgetCommand;
}

/** The running loops. */
interface NodeLoops {
  readonly ended: Promise<unknown>;
  /** If the manager's own node drains, waits for its handover and for the next manager, for at most `maxDrainDelayMs`. */
  finishOwnDrain(): Promise<void>;
}

interface LoopState extends FollowOptions, RemovalContext {
  /** The watched Nodes, or undefined while no watch is open. */
  nodes(): Nodes | undefined;
  readonly logDrains: DrainLog;
  /** The roster as it was last read or written. */
  storedRoster: Roster | undefined;
  /** False while the roster may be that of another Kubernetes cluster. The manager then has no view, and gives no order. */
  isRosterRead: boolean;
  /** The last view, unless the Nodes or the agent are unavailable. */
  view: ManagerView | undefined;
  duplicates: PodComparison['alarms'];
  /** Undefined until the manager has tried to list the pods. */
  pods: PodComparison['byNode'] | undefined;
  leavingOutsiders: ReadonlySet<MemberId>;
  /** Ends the pause between two orders. */
  wake: AbortController;
  /** Since when the removal has had work, on the monotonic clock. */
  removingSinceMs: number | undefined;
}

const pollIntervalMs = 2_000;
const reportIntervalMs = 15_000;
const departureIntervalMs = 15_000;
/** Also the pause between the restarts of two agents. */
const addressCheckIntervalMs = 30_000;
const outsiderCheckIntervalMs = 10_000;
/** The longest pause between two attempts at a removal. Each attempt lists all Nodes and pods. */
const maxRemovalRetryMs = 30_000;
/** A removal that takes this long is reported. Guardians wait up to 4 minutes for a machine that lost power. */
const removalOverdueMs = 300_000;
/** How long an evicted manager may delay the drain of its node. It must be less than the pod's grace period. */
const maxDrainDelayMs = 40_000;

/** Starts the loops. They log their failures, and keep trying. */
export function followNodes(options: FollowOptions): NodeLoops {
  const { client, signal, log } = options;
  const warn = (problem: string): void => log.warn({}, `cannot watch the Nodes: ${problem}`);
  const state: LoopState = {
    ...options,
    nodes: watchNodes(client, signal, warn, { onChange: () => state.wake.abort() }),
    logDrains: createDrainLog(log),
    storedRoster: undefined,
    isRosterRead: false,
    view: undefined,
    duplicates: [],
    pods: undefined,
    leavingOutsiders: new Set(),
    wake: new AbortController(),
    removingSinceMs: undefined,
    restartedAtMs: new Map(),
  };
  signal.addEventListener('abort', () => state.wake.abort());
  const loops = [
    runDrainLoop(state),
    runRosterLoop(state),
    runDuplicateAddressLoop(state),
    runReportLoop(state),
  ];
  loops.push(runOutsiderLoop(state), runAddressLoop(state));
  const { deletedMeansDestroyed, forgetDeletedAfterMs: afterMs } = options;
  if (deletedMeansDestroyed) loops.push(runRemovalLoop(state));
  if (afterMs !== undefined) loops.push(runDepartureLoop(state, afterMs));
  return { ended: Promise.all(loops), finishOwnDrain: () => finishOwnDrain(state) };
}

/** Returns a function that logs each new failure of one job. The manager's main loop reports a missing agent. */
function createFailureLogger(
  { log, signal }: LoopState,
  job: string,
): (result: Result<unknown>) => void {
  const logProblems = createProblemLogger(log);
  return (result) => {
    if (result.ok || signal.aborted || result.error.code === 'agent-down') return logProblems([]);
    const advice = result.error.code === 'forbidden' ? ' Apply the current manifests.' : '';
    logProblems([`cannot ${job}: ${result.error.message}${advice}`]);
  };
}

async function runDrainLoop(state: LoopState): Promise<void> {
  const logFailure = createFailureLogger(state, 'tell the agents which nodes drain');
  while (!state.signal.aborted) {
    state.wake = new AbortController();
    logFailure(await orderDrains(state));
    await pause(pollIntervalMs, state.wake.signal);
  }
}

async function orderDrains(state: LoopState): Promise<Result<unknown>> {
  const nodes = state.isRosterRead ? state.nodes() : undefined;
  const viewResult = nodes
    ? await readManagerView(state.runDir, nodes, state.storedRoster)
    : ok(undefined);
  state.view = viewResult.ok ? viewResult.value : undefined;
  if (state.view === undefined) return viewResult;
  const { members } = state.view;
  const { draining, cordoned, deleted } = drainOrderOf(state.view, state.leavingOutsiders);
  const report = await callAgent(state.runDir, 'POST /v1/drains', { draining, cordoned, deleted });
  if (report.ok) state.logDrains(report.value, members);
  return report;
}

async function runRosterLoop(state: LoopState): Promise<void> {
  const logFailure = createFailureLogger(state, 'record which Node each member has');
  while (!state.signal.aborted) {
    logFailure(await syncRoster(state));
    await pause(pollIntervalMs, state.signal);
  }
}

/** Reads the roster at the start, and again before each change, because another manager may have written it. */
async function syncRoster(state: LoopState): Promise<Result<unknown>> {
  const { client, rosterSecret, view } = state;
  const isCurrent =
    view === undefined || JSON.stringify(view.roster) === JSON.stringify(state.storedRoster);
  if (state.isRosterRead && isCurrent) return ok(undefined);
  const read = await readRoster(client, rosterSecret);
  if (!read.ok) return read;
  state.storedRoster = read.value.roster;
  state.isRosterRead = read.value.isOfThisCluster;
  state.wake.abort();
  if (view === undefined || !state.isRosterRead) return read;
  const roster = updateRoster(state.storedRoster, view);
  const written = await writeRoster(client, read.value, roster);
  if (written.ok) state.storedRoster = roster;
  return written;
}

async function runRemovalLoop(state: LoopState): Promise<void> {
  const logFailure = createFailureLogger(state, 'remove the members of deleted Nodes');
  const logProblems = createProblemLogger(state.log);
  let lastAttempt = { plan: '', atMs: 0 };
  while (!state.signal.aborted) {
    const { view } = state;
    const dueSteps = view ? await dueRemovalSteps(state.runDir, view) : ok([]);
    if (!dueSteps.ok) logFailure(dueSteps);
    const plan = dueSteps.ok
      ? dueSteps.value.map(({ action, members }) => `${action} ${members}`).join()
      : '';
    const nowMs = performance.now();
    if (view === undefined || plan === '') state.removingSinceMs = undefined;
    else {
      state.removingSinceMs ??= nowMs;
      const retryMs = Math.min(lastAttempt.atMs - state.removingSinceMs, maxRemovalRetryMs);
      if (plan !== lastAttempt.plan || nowMs - lastAttempt.atMs >= retryMs) {
        lastAttempt = { plan, atMs: nowMs };
        const obstacles = await removeDeletedMembers(state, view);
        logFailure(obstacles);
        if (obstacles.ok) logProblems(obstacles.value);
      }
    }
    await pause(pollIntervalMs, state.signal);
  }
}

async function runOutsiderLoop(state: LoopState): Promise<void> {
  while (!state.signal.aborted) {
    const { runDir, view, leavingOutsiders } = state;
    if (view !== undefined)
      state.leavingOutsiders = await findLeavingOutsiders(runDir, view, leavingOutsiders);
    await pause(outsiderCheckIntervalMs, state.signal);
  }
}

async function runAddressLoop(state: LoopState): Promise<void> {
  const logFailure = createFailureLogger(state, "give the agents their Nodes' addresses");
  const adopt = createAddressAdoption(state.client, () => callAgent(state.runDir, 'GET /v1/nodes'));
  while (!state.signal.aborted) {
    await pause(addressCheckIntervalMs, state.signal);
    if (state.view === undefined || state.signal.aborted) continue;
    const restarted = await adopt(state.view.nodes);
    logFailure(restarted);
    if (restarted.ok && restarted.value !== undefined)
      state.log.info(
        {},
        `restarted the agent of ${restarted.value}, so that it uses its Node's address`,
      );
  }
}

async function runDepartureLoop(state: LoopState, afterMs: number): Promise<void> {
  const logFailure = createFailureLogger(state, 'check which members must be forgotten or leave');
  const timers = openTimers(state.client, state.rosterSecret);
  const check = createDepartureCheck(
    { ...state, afterMs, checkIntervalMs: departureIntervalMs },
    timers,
    () => state.view,
  );
  while (!state.signal.aborted) {
    const hasView = state.view !== undefined;
    if (hasView) logFailure(await check());
    await pause(hasView ? departureIntervalMs : pollIntervalMs, state.signal);
  }
}

async function runDuplicateAddressLoop(state: LoopState): Promise<void> {
  const logFailure = createFailureLogger(state, "compare the pods' addresses");
  const compare = createPodComparison(state.client, async (address) => {
    const detail = await callAgent(state.runDir, 'GET /v1/address', { address });
    return detail.ok ? detail.value.owner?.name : undefined;
  });
  while (!state.signal.aborted) {
    if (state.view === undefined) {
      await pause(pollIntervalMs, state.signal);
      continue;
    }
    const compared = await compare(state.view.status.pools, state.view);
    logFailure(compared);
    if (compared.ok) state.duplicates = compared.value.alarms;
    state.pods = compared.ok ? compared.value.byNode : (state.pods ?? new Map());
    await pause(compared.ok ? compared.value.pauseMs : podListIntervalMs, state.signal);
  }
}

async function runReportLoop(state: LoopState): Promise<void> {
  const { client, signal } = state;
  const logEventFailure = createFailureLogger(state, 'report problems as Events');
  const logConditionFailure = createFailureLogger(
    state,
    'report problems as conditions of the Nodes',
  );
  const report = createReporting(client, state, signal);
  while (!signal.aborted) {
    const losses = await unrepairedNodeLosses(state);
    const { view, pods, duplicates } = state;
    const nodes = state.nodes();
    // Without a first list of the pods, a Node whose runtime ignores Hedgerow would look healthy.
    const hasViewAndPods = view !== undefined && pods !== undefined;
    if (nodes !== undefined && (hasViewAndPods || view === undefined)) {
      const problems = [...duplicates, ...losses, ...state.otherProblems()];
      const written = await report({ nodes, view, pods: pods ?? new Map(), problems });
      logEventFailure(written.events);
      logConditionFailure(written.conditions);
    }
    await pause(hasViewAndPods ? reportIntervalMs : pollIntervalMs, signal);
  }
}

/** The losses that the manager will not repair, or has failed to. */
async function unrepairedNodeLosses(state: LoopState): Promise<ReadonlyMap<string, NodeAlarm>> {
  const { view, removingSinceMs } = state;
  const isRepairing =
    removingSinceMs !== undefined && performance.now() - removingSinceMs < removalOverdueMs;
  if (view === undefined || isRepairing) return new Map();
  const drains = await callAgent(state.runDir, 'GET /v1/drains');
  const deletedOwners = drains.ok ? drains.value.deleted.filter(({ owned }) => owned > 0) : [];
  const plan = await readRemovalPlan(state.runDir, silentMembers(view));
  if (!plan.ok) return new Map();
  return lostMemberProblems(
    view,
    plan.value,
    deletedOwners.map(({ member }) => member),
    state.forgetCommand,
  );
}

/**
 * A drain evicts the manager at the moment when it must give the order. The drain waits for this pod, so the machine stays on during
 * the handover, and the next drain does not begin before another manager can see it.
 */
async function finishOwnDrain(state: LoopState): Promise<void> {
  const deadline = AbortSignal.timeout(maxDrainDelayMs);
  while (!deadline.aborted && (await isOwnDrainPending(state)))
    await pause(pollIntervalMs, deadline);
}

async function isOwnDrainPending(state: LoopState): Promise<boolean> {
  await orderDrains(state);
  if (state.view === undefined) return false;
  const { status, nodes } = state.view;
  const hasStayingNode = [...nodes.values()].some(({ isDraining }) => !isDraining);
  if (!hasStayingNode || !nodes.get(status.name)?.isDraining) return false;
  const drains = await callAgent(state.runDir, 'GET /v1/drains');
  const ownDrain =
    drains.ok && drains.value.draining.find(({ member }) => member === status.member);
  if (ownDrain && isHandoverPending(ownDrain, status)) return true;
  return !(await hasReadyManager(state.client));
}
