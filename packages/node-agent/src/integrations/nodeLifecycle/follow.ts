/**
 * The manager's work on Nodes: it tells the agents which members drain or have lost their Node, removes those of destroyed machines,
 * and reports problems. Each job has its own loop, so that a slow API call never delays a drain.
 *
 * Two managers may run at once, as while one is evicted. Both derive their orders from the same Nodes, and every order is idempotent.
 */

import { ok, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import { callAgent } from '../../api/index.ts';
import type { NodeAlarm } from '../../contract/status.ts';
import { createDepartures, type DepartureOptions, sayOnce } from '../controller/index.ts';
import { hasReadyManager, type Nodes, pause, watchNodes } from '../kubernetes/index.ts';
import { createDrainLog, type DrainLog } from './drainLog.ts';
import { createPodComparison, type PodComparison, podListMs } from './duplicatePods.ts';
import type { Examiner } from './health.ts';
import { findLeavingGuests } from './leavingGuests.ts';
import { type ForgetCommand, lossProblems } from './problems.ts';
import { dueSteps, type Remover, removeDestroyed } from './removal.ts';
import { createReporting } from './reporting.ts';
import { type Roster, updateRoster } from './roster.ts';
import { openTimers, readRoster, writeRoster } from './rosterStore.ts';
import { drainOrderOf, readPlan, readView, silentIn, type View } from './view.ts';

/** What following the Nodes needs. */
interface FollowOptions extends Remover, Examiner {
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
interface Following {
  readonly ended: Promise<unknown>;
  /** If the manager's own node drains, waits for its handover and for the next manager, for at most `lingerMs`. */
  finishOwnDrain(): Promise<void>;
}

interface Run extends FollowOptions {
  /** The watched Nodes, or undefined while no watch is open. */
  nodes(): Nodes | undefined;
  readonly logDrains: DrainLog;
  /** The roster as it was last read or written. */
  stored: Roster | undefined;
  /** False while the roster may be that of another Kubernetes cluster. The manager then has no view, and gives no order. */
  isRosterRead: boolean;
  /** The last view, unless the Nodes or the agent are unavailable. */
  view: View | undefined;
  duplicates: PodComparison['alarms'];
  /** Undefined until the manager has tried to list the pods. */
  pods: PodComparison['byNode'] | undefined;
  leavingGuests: ReadonlySet<MemberId>;
  /** Ends the pause between two orders. */
  wake: AbortController;
  /** Since when the removal has had work, on the monotonic clock. */
  removingSinceMs: number | undefined;
}

const lookMs = 2_000;
const reportMs = 15_000;
const departMs = 15_000;
const guestsMs = 10_000;
/** The longest pause between two attempts at a removal. Each attempt lists all Nodes and pods. */
const maxRetryMs = 30_000;
/** A removal that takes this long is reported. Guardians wait up to 4 minutes for a machine that lost power. */
const overdueMs = 300_000;
/** How long an evicted manager may delay the drain of its node. It must be less than the pod's grace period. */
const lingerMs = 40_000;

/** Starts the loops. They log their failures, and keep trying. */
export function followNodes(options: FollowOptions): Following {
  const { client, signal, log } = options;
  const warn = (problem: string): void => log.warn({}, `cannot watch the Nodes: ${problem}`);
  const run: Run = {
    ...options,
    nodes: watchNodes(client, signal, warn, { onChange: () => run.wake.abort() }),
    logDrains: createDrainLog(log),
    stored: undefined,
    isRosterRead: false,
    view: undefined,
    duplicates: [],
    pods: undefined,
    leavingGuests: new Set(),
    wake: new AbortController(),
    removingSinceMs: undefined,
  };
  signal.addEventListener('abort', () => run.wake.abort());
  const loops = [keepOrdering(run), keepRecording(run), keepComparing(run), keepReporting(run)];
  loops.push(keepFindingGuests(run));
  const { deletedMeansDestroyed, forgetDeletedAfterMs: afterMs } = options;
  if (deletedMeansDestroyed) loops.push(keepRemoving(run));
  if (afterMs !== undefined) loops.push(keepDeparting(run, afterMs));
  return { ended: Promise.all(loops), finishOwnDrain: () => finishOwnDrain(run) };
}

/** Returns a function that logs each new failure of one job. The manager's main loop reports a missing agent. */
function failureLog({ log, signal }: Run, job: string): (result: Result<unknown>) => void {
  const say = sayOnce(log);
  return (result) => {
    if (result.ok || signal.aborted || result.error.code === 'agent-down') return say([]);
    const advice = result.error.code === 'forbidden' ? ' Apply the current manifests.' : '';
    say([`cannot ${job}: ${result.error.message}${advice}`]);
  };
}

async function keepOrdering(run: Run): Promise<void> {
  const note = failureLog(run, 'tell the agents which nodes drain');
  while (!run.signal.aborted) {
    run.wake = new AbortController();
    note(await orderDrains(run));
    await pause(lookMs, run.wake.signal);
  }
}

async function orderDrains(run: Run): Promise<Result<unknown>> {
  const nodes = run.isRosterRead ? run.nodes() : undefined;
  const read = nodes ? await readView(run.runDir, nodes, run.stored) : ok(undefined);
  run.view = read.ok ? read.value : undefined;
  if (run.view === undefined) return read;
  const { members } = run.view;
  const { draining, cordoned, deleted } = drainOrderOf(run.view, run.leavingGuests);
  let report = await callAgent(run.runDir, 'POST /v1/drains', { draining, cordoned, deleted });
  // During an upgrade, this node's agent may be of release 0.5.0, which refuses the field `cordoned`.
  if (!report.ok && report.error.code === 'input')
    report = await callAgent(run.runDir, 'POST /v1/drains', { draining, deleted });
  if (report.ok) run.logDrains(report.value, members);
  return report;
}

async function keepRecording(run: Run): Promise<void> {
  const note = failureLog(run, 'record which Node each member has');
  while (!run.signal.aborted) {
    note(await record(run));
    await pause(lookMs, run.signal);
  }
}

/** Reads the roster at the start, and again before each change, because another manager may have written it. */
async function record(run: Run): Promise<Result<unknown>> {
  const { client, rosterSecret, view } = run;
  const isCurrent =
    view === undefined || JSON.stringify(view.roster) === JSON.stringify(run.stored);
  if (run.isRosterRead && isCurrent) return ok(undefined);
  const read = await readRoster(client, rosterSecret);
  if (!read.ok) return read;
  run.stored = read.value.roster;
  run.isRosterRead = read.value.isHome;
  run.wake.abort();
  if (view === undefined || !run.isRosterRead) return read;
  const roster = updateRoster(run.stored, view);
  const written = await writeRoster(client, read.value, roster);
  if (written.ok) run.stored = roster;
  return written;
}

async function keepRemoving(run: Run): Promise<void> {
  const note = failureLog(run, 'remove the members of deleted Nodes');
  const say = sayOnce(run.log);
  let last = { plan: '', atMs: 0 };
  while (!run.signal.aborted) {
    const { view } = run;
    const due = view ? await dueSteps(run.runDir, view) : ok([]);
    if (!due.ok) note(due);
    const plan = due.ok
      ? due.value.map(({ action, members }) => `${action} ${members}`).join()
      : '';
    const nowMs = performance.now();
    if (view === undefined || plan === '') run.removingSinceMs = undefined;
    else {
      run.removingSinceMs ??= nowMs;
      const retryMs = Math.min(last.atMs - run.removingSinceMs, maxRetryMs);
      if (plan !== last.plan || nowMs - last.atMs >= retryMs) {
        last = { plan, atMs: nowMs };
        const obstacles = await removeDestroyed(run, view);
        note(obstacles);
        if (obstacles.ok) say(obstacles.value);
      }
    }
    await pause(lookMs, run.signal);
  }
}

async function keepFindingGuests(run: Run): Promise<void> {
  while (!run.signal.aborted) {
    const { runDir, view, leavingGuests } = run;
    if (view !== undefined)
      run.leavingGuests = await findLeavingGuests(runDir, view, leavingGuests);
    await pause(guestsMs, run.signal);
  }
}

async function keepDeparting(run: Run, afterMs: number): Promise<void> {
  const note = failureLog(run, 'check which members must be forgotten or leave');
  const timers = openTimers(run.client, run.rosterSecret);
  const check = createDepartures({ ...run, afterMs, lookMs: departMs }, timers, () => run.view);
  while (!run.signal.aborted) {
    const hasView = run.view !== undefined;
    if (hasView) note(await check());
    await pause(hasView ? departMs : lookMs, run.signal);
  }
}

async function keepComparing(run: Run): Promise<void> {
  const note = failureLog(run, "compare the pods' addresses");
  const compare = createPodComparison(run.client, async (address) => {
    const detail = await callAgent(run.runDir, 'GET /v1/address', { address });
    return detail.ok ? detail.value.owner?.name : undefined;
  });
  while (!run.signal.aborted) {
    if (run.view === undefined) {
      await pause(lookMs, run.signal);
      continue;
    }
    const compared = await compare(run.view.status.pools, run.view.nodes);
    note(compared);
    if (compared.ok) run.duplicates = compared.value.alarms;
    run.pods = compared.ok ? compared.value.byNode : (run.pods ?? new Map());
    await pause(compared.ok ? compared.value.pauseMs : podListMs, run.signal);
  }
}

async function keepReporting(run: Run): Promise<void> {
  const { client, signal } = run;
  const noteEvents = failureLog(run, 'report problems as Events');
  const noteConditions = failureLog(run, 'report problems as conditions of the Nodes');
  const report = createReporting(client, run, signal);
  while (!signal.aborted) {
    const losses = await unrepairedLosses(run);
    const { view, pods, duplicates } = run;
    const nodes = run.nodes();
    // Without a first list of the pods, a Node whose runtime ignores Hedgerow would look healthy.
    const isInformed = view !== undefined && pods !== undefined;
    if (nodes !== undefined && (isInformed || view === undefined)) {
      const problems = [...duplicates, ...losses, ...run.otherProblems()];
      const written = await report({ nodes, view, pods: pods ?? new Map(), problems });
      noteEvents(written.events);
      noteConditions(written.conditions);
    }
    await pause(isInformed ? reportMs : lookMs, signal);
  }
}

/** The losses that the manager will not repair, or has failed to. */
async function unrepairedLosses(run: Run): Promise<ReadonlyMap<string, NodeAlarm>> {
  const { view, removingSinceMs } = run;
  const isRepairing =
    removingSinceMs !== undefined && performance.now() - removingSinceMs < overdueMs;
  if (view === undefined || isRepairing) return new Map();
  const drains = await callAgent(run.runDir, 'GET /v1/drains');
  const stranding = drains.ok ? drains.value.deleted.filter(({ owned }) => owned > 0) : [];
  const plan = await readPlan(run.runDir, silentIn(view));
  if (!plan.ok) return new Map();
  return lossProblems(
    view,
    plan.value,
    stranding.map(({ member }) => member),
    run.forgetCommand,
  );
}

/**
 * A drain evicts the manager at the moment when it must give the order. The drain waits for this pod, so the machine stays on during
 * the handover, and the next drain does not begin before another manager can see it.
 */
async function finishOwnDrain(run: Run): Promise<void> {
  const deadline = AbortSignal.timeout(lingerMs);
  while (!deadline.aborted && (await isStillNeeded(run))) await pause(lookMs, deadline);
}

async function isStillNeeded(run: Run): Promise<boolean> {
  await orderDrains(run);
  if (run.view === undefined) return false;
  const { status, nodes } = run.view;
  const hasStayingNode = [...nodes.values()].some(({ isDraining }) => !isDraining);
  if (!hasStayingNode || !nodes.get(status.name)?.isDraining) return false;
  const drains = await callAgent(run.runDir, 'GET /v1/drains');
  const own = drains.ok && drains.value.draining.find(({ member }) => member === status.member);
  if (own && own.guards + own.owned > 0) return true;
  return !(await hasReadyManager(run.client));
}
