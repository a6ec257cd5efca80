/**
 * `hedgerow controller`: forgets members whose Nodes are gone, through the agent of its own node, and has those leave whose Nodes say so.
 * Several may run: one acts. What may come of it is written down before it acts, so that the bounds hold whoever goes on.
 */
import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Order } from '@hedgerow/core/entries';
import type { Log } from '../agent/index.ts';
import { callAgent, type Encoded } from '../api/index.ts';
import { type KubernetesClient, watchNodes } from '../kubernetes/index.ts';
import type { PeerStatus } from '../report/index.ts';
import { decide } from './decide.ts';
import { type Lease, openLease } from './lease.ts';

/** What a controller needs. */
export interface ControllerOptions {
  readonly client: KubernetesClient;
  /** Run directory of the agent of this node. */
  readonly runDir: string;
  /** Name of the Lease in its own namespace. It must be there. */
  readonly lease: string;
  /** For so long a Node must be gone. */
  readonly afterMs: number;
  readonly lookMs: number;
  /** What the agent takes beside the name of a member: nothing, where its own word counts. */
  readonly order: (
    member: MemberId,
    what: 'forget' | 'leave',
  ) => Promise<Result<{ readonly order?: Encoded<Order> }>>;
  readonly log: Log;
}

/** A member that others still hear is ordered to be forgotten no more often than this. */
const againMs = 300_000;
/** A controller that is gone is replaced after so many looks. */
const looksHeld = 3;

/** Looks again and again until `untilStopped` says why it ends. */
export async function runController(
  options: ControllerOptions,
  untilStopped: () => Promise<string>,
): Promise<Result<undefined>> {
  const { client, log, lookMs } = options;
  const end = new AbortController();
  const remembered = { say: sayOnce(log), ordered: new Map<MemberId, number>() };
  const nodes = watchNodes(client, end.signal, (problem) => log.warn({}, problem));
  const holder = `${hostname()}_${randomBytes(4).toString('hex')}`;
  const lease = openLease(client, options.lease, holder, looksHeld * lookMs);
  const looking = (async () => {
    let lastMs: number | undefined;
    while (!end.signal.aborted) {
      const nowMs = performance.now();
      // A process that stood still did not look meanwhile.
      const passedMs = lastMs === undefined ? 0 : Math.min(nowMs - lastMs, looksHeld * lookMs);
      const looked = await look(options, lease, nodes(), passedMs, remembered);
      if (!looked.ok) log.warn({}, looked.error.message);
      lastMs = looked.ok && looked.value ? nowMs : undefined;
      await sleep(lookMs, undefined, { signal: end.signal }).catch(() => undefined);
    }
  })();
  log.info({ holder }, 'watching Kubernetes Nodes');
  const reason = await untilStopped();
  log.info({ reason }, 'stopping');
  end.abort();
  await looking;
  return ok(undefined);
}

/** What one controller keeps in mind from look to look. */
interface Remembered {
  readonly say: (problems: readonly string[]) => void;
  /** When it last ordered to forget a member. */
  readonly ordered: Map<MemberId, number>;
}

/** True while this controller is the one that acts. */
async function look(
  options: ControllerOptions,
  lease: Lease,
  nodes: ReturnType<ReturnType<typeof watchNodes>>,
  passedMs: number,
  { say, ordered }: Remembered,
): Promise<Result<boolean>> {
  if (nodes === undefined) return ok(false);
  // Without its agent it could do nothing, and leaves the Lease to another one.
  const status = await callAgent(options.runDir, 'GET /v1/status');
  if (!status.ok) return status;
  if (!/^(ready|isolated)$/.test(status.value.state)) {
    return refuse('not-ready', `the agent of this node is ${status.value.state}`);
  }
  const memory = await lease.look();
  if (!memory.ok || memory.value === undefined) return memory.ok ? ok(false) : memory;
  const { afterMs } = options;
  const decided = decide(memory.value, { nodes, status: status.value, passedMs, afterMs });
  const held = await lease.hold(decided.memory);
  if (!held.ok || !held.value) return held;
  say(decided.problems);
  for (const peer of decided.leave) await haveLeave(options, peer);
  for (const peer of decided.forget) await forget(options, peer, ordered);
  // Last, as another controller goes on then: this one's agent orders nothing any more.
  const left = decided.leavesHere
    ? await callAgent(options.runDir, 'POST /v1/leave')
    : ok(undefined);
  return left.ok ? ok(true) : left;
}

async function forget(
  { runDir, order, log, afterMs }: ControllerOptions,
  { member, name }: PeerStatus,
  ordered: Map<MemberId, number>,
): Promise<void> {
  const nowMs = performance.now();
  const lastMs = ordered.get(member) ?? Number.NEGATIVE_INFINITY;
  if (nowMs - lastMs < Math.min(againMs, afterMs)) return;
  const before = await callAgent(runDir, 'GET /v1/forget', { member });
  if (before.ok && (before.value.isGone || before.value.state === 'running')) return;
  if (before.ok && before.value.state === 'refused')
    log.warn({ member, name }, `not forgotten: ${before.value.message}`);
  ordered.set(member, nowMs);
  const signed = await order(member, 'forget');
  const body = { member, ...(signed.ok ? signed.value : {}) };
  const begun = signed.ok ? await callAgent(runDir, 'POST /v1/forget', body) : signed;
  if (begun.ok)
    log.info({ member, name }, `forgetting ${name}: its Node was deleted, and it is unreachable`);
  else log.warn({ member, name }, `cannot forget ${name}: ${begun.error.message}`);
}

async function haveLeave(
  { runDir, order, log }: ControllerOptions,
  { member, name }: PeerStatus,
): Promise<void> {
  const signed = await order(member, 'leave');
  const body = { member, ...(signed.ok ? signed.value : {}) };
  const told = signed.ok ? await callAgent(runDir, 'POST /v1/members/leave', body) : signed;
  if (!told.ok) log.warn({ member, name }, `cannot order ${name} to leave: ${told.error.message}`);
  else log.info({ member, name }, `ordered ${name} to leave, as its Node requests`);
}

/** Tells each problem when it begins. */
function sayOnce(log: Log): (problems: readonly string[]) => void {
  let said: readonly string[] = [];
  return (problems) => {
    for (const problem of problems) if (!said.includes(problem)) log.warn({}, problem);
    said = problems;
  };
}
