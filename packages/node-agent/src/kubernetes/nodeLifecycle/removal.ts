/**
 * Removes the members of destroyed machines, under `nodes.deletedMeansDestroyed`.
 *
 * Guarantees: each order rests on complete lists of the Nodes and pods that were read for it, never on the watch. No order names a
 * member that answers, or one whose addresses a pod on an existing Node has. See docs/explanation/protocol/kubernetes-nodes.md.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { contains, prefixOf } from '@hedgerow/core/address';
import { unattendedSteps } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { GiveUpOrder } from '@hedgerow/core/internal/entries';
import { callAgent, type WithBase64Signature } from '../../api/index.ts';
import type { ForgetReport, RemovalStep } from '../../contract/departures.ts';
import type { Status } from '../../contract/status.ts';
import type { Log } from '../../member/index.ts';
import { nameOrId } from '../../support/text.ts';
import {
  type KubernetesClient,
  type PodAddress,
  readNodes,
  readPodAddresses,
} from '../client/index.ts';
import { type ManagerView, readManagerView, readRemovalPlan } from './view.ts';

/** What a removal needs. */
export interface RemovalContext {
  readonly client: KubernetesClient;
  readonly runDir: string;
  readonly log: Log;
  /** When the manager learned that a member had started during its removal. */
  readonly restartedAtMs: Map<MemberId, number>;
  /** Signs an authority's orders to force-forget these members, with the agent of `status` as the heir. */
  signForceForget(
    status: Status,
    members: readonly MemberId[],
  ): Promise<Result<readonly WithBase64Signature<GiveUpOrder>[]>>;
  /** Revokes a member that never started, as an authority. */
  revoke(member: MemberId): Promise<Result<unknown>>;
}

/** The steps that remove the members of deleted Nodes now. Codes: those of the agent. */
export async function dueRemovalSteps(
  runDir: string,
  view: ManagerView,
): Promise<Result<readonly RemovalStep[]>> {
  const destroyed = new Set(view.deleted);
  for (const { member, connected } of view.members) if (connected) destroyed.delete(member);
  const plan = await readRemovalPlan(runDir, destroyed);
  return plan.ok ? ok(unattendedSteps(plan.value.steps, destroyed)) : plan;
}

/** Sends the orders that are due, and returns what holds up the others. Codes: those of the client and the agent. */
export async function removeDeletedMembers(
  context: RemovalContext,
  { roster }: ManagerView,
): Promise<Result<readonly string[]>> {
  const { client, runDir } = context;
  const pods = await readPodAddresses(client);
  if (!pods.ok) return pods;
  const nodes = await readNodes(client);
  if (!nodes.ok) return nodes;
  const view = await readManagerView(runDir, nodes.value, roster);
  if (!view.ok) return view;
  const live = pods.value.filter(({ node, isStale }) => nodes.value.has(node) && !isStale);
  const steps = await dueRemovalSteps(runDir, view.value);
  if (!steps.ok) return steps;
  const results: Result<unknown>[] = [];
  for (const { action, members } of steps.value) {
    const [member = ''] = members;
    if (action === 'force-forget')
      results.push(await forceForget(context, view.value, members, live));
    else if (action === 'revoke') results.push(await context.revoke(member));
    else results.push(await forget(context, member, live));
  }
  return ok(results.flatMap((result) => (result.ok ? [] : result.error.message)));
}

/** After a member has started during its removal, it gets this long to reconnect before the next order. Milliseconds. */
const restartPauseMs = 300_000;

/** True while the member's last order was refused for a restart, and the pause after that is not over. */
function isPausedAfterRestart(
  { restartedAtMs }: RemovalContext,
  { member, hasRestarted }: ForgetReport,
): boolean {
  if (!hasRestarted) {
    restartedAtMs.delete(member);
    return false;
  }
  const sinceMs = restartedAtMs.get(member) ?? performance.now();
  const isPaused = performance.now() - sinceMs < restartPauseMs;
  if (isPaused) restartedAtMs.set(member, sinceMs);
  else restartedAtMs.delete(member);
  return isPaused;
}

async function forget(
  context: RemovalContext,
  member: MemberId,
  live: readonly PodAddress[],
): Promise<Result<unknown>> {
  const { runDir, log } = context;
  const report = await checkRemovable(runDir, member, live);
  if (!report.ok) return report;
  const { state, preview, name, message } = report.value;
  if (state === 'running') return report;
  if (preview?.obstacle !== undefined) return removalRefusal(report.value, preview.obstacle);
  if (isPausedAfterRestart(context, report.value))
    return removalRefusal(report.value, 'it may have started since its removal was ordered');
  const started = await callAgent(runDir, 'POST /v1/forget', { member, now: true });
  if (!started.ok) return started;
  if (state === 'refused') return removalRefusal(report.value, `${message}`);
  log.info({ member, name }, `forgetting ${name}: its Node was deleted or replaced`);
  return started;
}

async function forceForget(
  { runDir, log, signForceForget }: RemovalContext,
  view: ManagerView,
  members: readonly MemberId[],
  live: readonly PodAddress[],
): Promise<Result<unknown>> {
  const reports: ForgetReport[] = [];
  for (const member of members) {
    const report = await checkRemovable(runDir, member, live);
    if (!report.ok || report.value.state === 'running') return report;
    reports.push(report.value);
  }
  const [first] = reports;
  if (first === undefined) return ok(undefined);
  const orders = await signForceForget(view.status, members);
  if (!orders.ok) return orders;
  // The lost members may have held down space of earlier ones. That can end only if those were destroyed too.
  const allDestroyed = view.members.every((each) => !each.isGone || view.deleted.has(each.member));
  const unsafe = { orders: orders.value, allDestroyed };
  const request = { member: first.member, now: true, unsafe };
  const started = await callAgent(runDir, 'POST /v1/forget', request);
  if (!started.ok) return started;
  if (started.value.state === 'refused') return removalRefusal(first, `${started.value.message}`);
  const names = reports.map(nameOrId).join(', ');
  log.info({ members }, `force-forgetting ${names}: a quorum was lost with their Nodes`);
  return started;
}

/** Refuses a member that shows any sign of use. Code: `refused`. */
async function checkRemovable(
  runDir: string,
  member: MemberId,
  live: readonly PodAddress[],
): Promise<Result<ForgetReport>> {
  const report = await callAgent(runDir, 'GET /v1/forget', { member });
  if (!report.ok) return report;
  const { isConnected, answers, durable, owned } = report.value;
  if (isConnected || answers !== undefined)
    return removalRefusal(report.value, 'its agent answers');
  if (durable) return removalRefusal(report.value, 'it has durable addresses');
  const prefixes = owned.map(({ prefix }) => prefixOf(prefix));
  const pod = live.find(({ address }) => prefixes.some((prefix) => contains(prefix, address)));
  if (pod === undefined) return report;
  return removalRefusal(report.value, `the pod ${pod.holder} has one of its addresses`);
}

function removalRefusal(report: ForgetReport, why: string): Result<never> {
  return refuse('refused', `${nameOrId(report)} is not forgotten yet: ${why}`);
}
