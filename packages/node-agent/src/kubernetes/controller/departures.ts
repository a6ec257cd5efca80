/**
 * Through its own node's agent, forgets the members whose Nodes were deleted long ago, and orders members to leave whose Nodes are
 * annotated for that. It records each order before sending it, so the rate limit survives a restart.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Order } from '@hedgerow/core/internal/entries';
import { callAgent, type WithBase64Signature } from '../../api/index.ts';
import type { PeerStatus, Status } from '../../contract/status.ts';
import type { ForgetHistory } from '../../member/forgetting/policy.ts';
import type { Log } from '../../member/index.ts';
import { decideDepartures, type NodeObservation } from './decide.ts';
import { createProblemLogger } from './logOnce.ts';

/** Where the timers are kept. Codes: those of the client. */
export interface TimerStore {
  /** Returns the stored state, or undefined while another process is in charge of it. */
  read(): Promise<Result<ForgetHistory | undefined>>;
  /** Replaces the state that `read` returned. False if another process wrote it first. */
  write(memory: ForgetHistory): Promise<Result<boolean>>;
}

/** What the departures need. */
export interface DepartureOptions {
  /** Run directory of the agent of this node. */
  readonly runDir: string;
  /** How long a Node must be gone before its member is forgotten. */
  readonly afterMs: number;
  /** The interval between two checks. */
  readonly checkIntervalMs: number;
  readonly signal: AbortSignal;
  /** Signs an order to forget a member or to make it leave. Returns no order if the agent's own role suffices. */
  readonly order: (
    member: MemberId,
    action: 'forget' | 'leave',
  ) => Promise<Result<{ readonly order?: WithBase64Signature<Order> }>>;
  readonly log: Log;
}

/** The refusal of a check while `observeNodes` returns nothing. */
export const noNodesMessage = 'the Kubernetes Nodes are not known: no watch is open';

/** The interval between orders to forget the same member, which guardians refuse while they can reach it. */
const forgetRetryIntervalMs = 300_000;
/** At most this many intervals count between two checks, because a suspended process observed nothing meanwhile. */
const maxCountedIntervals = 3;

/**
 * Returns a function that checks once, and sends the orders that are due. That returns the agent's status, unless another process
 * is in charge. `onOrder` is called before each order. Codes: `not-ready`, and those of the store and the agent.
 */
export function createDepartureCheck(
  options: DepartureOptions,
  store: TimerStore,
  observeNodes: () => Pick<NodeObservation, 'nodes' | 'deleted'> | undefined,
  onOrder?: () => void,
): () => Promise<Result<Status | undefined>> {
  const { runDir, afterMs: forgetAfterMs, checkIntervalMs, signal, log } = options;
  const [logProblems, logRefusedLeave] = [createProblemLogger(log), createProblemLogger(log)];
  const orderedAtMs = new Map<MemberId, number>();
  let lastCheckMs: number | undefined;

  async function check(elapsedMs: number): Promise<Result<Status | undefined>> {
    if (observeNodes() === undefined) return refuse('not-ready', noNodesMessage);
    const memory = await store.read();
    if (!memory.ok) return memory;
    // Read the status after the store, which may take a minute. Without an agent, this process leaves the store to another.
    const status = await callAgent(runDir, 'GET /v1/status');
    if (!status.ok) return status;
    if (!/^(ready|isolated)$/.test(status.value.state))
      return refuse('not-ready', `the agent of this node is ${status.value.state}`);
    const observed = observeNodes();
    if (observed === undefined) return refuse('not-ready', noNodesMessage);
    if (memory.value === undefined) return ok(undefined);
    const decision = decideDepartures(memory.value, {
      ...observed,
      status: status.value,
      elapsedMs,
      forgetAfterMs,
    });
    const written = await store.write(decision.memory);
    if (!written.ok || !written.value) return written.ok ? ok(undefined) : written;
    logProblems(decision.problems);
    const orders = [
      ...decision.leave.map((peer) => () => orderLeave(options, peer)),
      ...decision.forget.map((peer) => () => forget(options, peer, orderedAtMs)),
    ];
    for (const order of orders) {
      onOrder?.();
      if (!signal.aborted) await order();
    }
    // This node leaves last, because a leaving agent gives no more orders.
    const selfLeaveResult = decision.shouldSelfLeave
      ? await callAgent(runDir, 'POST /v1/leave')
      : ok(undefined);
    // Only log a refused leave. Failing the check would stop the timers of deleted Nodes and the reports of alarms.
    logRefusedLeave(
      selfLeaveResult.ok ? [] : [`this node cannot leave: ${selfLeaveResult.error.message}`],
    );
    return status;
  }

  return async () => {
    const nowMs = performance.now();
    const checkResult = await check(
      Math.min(nowMs - (lastCheckMs ?? nowMs), maxCountedIntervals * checkIntervalMs),
    );
    lastCheckMs = checkResult.ok && checkResult.value ? nowMs : undefined;
    return checkResult;
  };
}

async function forget(
  { runDir, order, log, afterMs }: DepartureOptions,
  { member, name }: PeerStatus,
  orderedAtMs: Map<MemberId, number>,
): Promise<void> {
  const nowMs = performance.now();
  for (const [other, atMs] of orderedAtMs)
    if (nowMs - atMs >= forgetRetryIntervalMs) orderedAtMs.delete(other);
  const lastMs = orderedAtMs.get(member) ?? Number.NEGATIVE_INFINITY;
  if (nowMs - lastMs < Math.min(forgetRetryIntervalMs, afterMs)) return;
  const forgetReport = await callAgent(runDir, 'GET /v1/forget', { member });
  if (forgetReport.ok && (forgetReport.value.isGone || forgetReport.value.state === 'running'))
    return;
  if (forgetReport.ok && forgetReport.value.state === 'refused')
    log.warn({ member, name }, `not forgotten: ${forgetReport.value.message}`);
  orderedAtMs.set(member, nowMs);
  const signedOrder = await order(member, 'forget');
  const body = { member, ...(signedOrder.ok ? signedOrder.value : {}) };
  const started = signedOrder.ok ? await callAgent(runDir, 'POST /v1/forget', body) : signedOrder;
  if (started.ok)
    log.info({ member, name }, `forgetting ${name}: its Node was deleted, and it is unreachable`);
  else log.warn({ member, name }, `cannot forget ${name}: ${started.error.message}`);
}

async function orderLeave(
  { runDir, order, log }: DepartureOptions,
  { member, name }: PeerStatus,
): Promise<void> {
  const signed = await order(member, 'leave');
  const body = { member, ...(signed.ok ? signed.value : {}) };
  const response = signed.ok ? await callAgent(runDir, 'POST /v1/members/leave', body) : signed;
  if (!response.ok)
    log.warn({ member, name }, `cannot order ${name} to leave: ${response.error.message}`);
  else log.info({ member, name }, `ordered ${name} to leave, as its Node requests`);
}
