/**
 * `hedgerow controller`: through its own node's agent, it forgets members whose Nodes were deleted, and orders members
 * to leave whose Nodes are annotated for that. It also reports alarms as Events. The manager runs it with
 * `--forget-deleted-after`.
 *
 * Several replicas may run, and one is active. It records each order before sending it, so the rate limit survives a
 * failover.
 */
import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Order } from '@hedgerow/core/entries';
import type { Log } from '../../agent/index.ts';
import { callAgent, type Encoded, type Endpoint, listenOn } from '../../api/index.ts';
import type { PeerStatus, Status } from '../../contract/status.ts';
import { type KubernetesClient, type Nodes, pause, watchNodes } from '../kubernetes/index.ts';
import { createAlarmPoll } from './alarms.ts';
import { decide } from './decide.ts';
import { createReporter, type Reporter } from './events.ts';
import { type Lease, openLease } from './lease.ts';

/** What a controller needs. */
export interface ControllerOptions {
  readonly client: KubernetesClient;
  /** Run directory of the agent of this node. */
  readonly runDir: string;
  /** The name of an existing Lease in the controller's namespace. */
  readonly lease: string;
  /** How long a Node must be gone before its member is forgotten. */
  readonly afterMs: number;
  readonly lookMs: number;
  /** Where to serve `/healthz` and `/readyz`. */
  readonly health: Endpoint | undefined;
  readonly hasEvents: boolean;
  /** Inside the manager: its watch, and the members that its roster shows to have lost their Nodes. */
  readonly manager?: { nodes(): Nodes | undefined; deleted(): ReadonlySet<MemberId> };
  /** Stops the controller. The Kubernetes client must use the same signal. */
  readonly signal: AbortSignal;
  /** Signs an order to forget a member or to make it leave. Returns no order if the agent's own role suffices. */
  readonly order: (
    member: MemberId,
    what: 'forget' | 'leave',
  ) => Promise<Result<{ readonly order?: Encoded<Order> }>>;
  readonly log: Log;
}

/** The interval between orders to forget the same member, which guardians refuse while they can reach it. */
const againMs = 300_000;
/** The duration of the Lease, in poll intervals. After that, another replica takes over. */
const looksHeld = 3;
/** The controller counts as stuck after this long without progress. Each of its calls has a shorter deadline. */
const stuckMs = 300_000;
/** The minimum time between writes of one series of Events, in poll intervals. */
const looksQuiet = 4;
const noNodes = 'the Kubernetes Nodes are not known: no watch is open';

/** The controller's state between polls. */
interface Run {
  readonly options: ControllerOptions;
  readonly lease: Lease;
  readonly nodes: () => Nodes | undefined;
  readonly say: (problems: readonly string[]) => void;
  readonly sayRefusedLeave: (problems: readonly string[]) => void;
  /** When the controller last sent the order to forget each member. */
  readonly ordered: Map<MemberId, number>;
  /** The agent's status at the last poll, while this controller holds the Lease. */
  acting: Status | undefined;
  /** Why the last poll failed. */
  failure: string | undefined;
  progressMs: number;
}

/** Runs the controller until `options.signal` aborts. Code: `http`. */
export async function runController(options: ControllerOptions): Promise<Result<undefined>> {
  const { client, log, lookMs, signal, health } = options;
  const holder = `${hostname()}_${randomBytes(4).toString('hex')}`;
  const run: Run = {
    options,
    lease: openLease(client, options.lease, holder, looksHeld * lookMs),
    nodes: options.manager?.nodes ?? watchNodes(client, signal, (problem) => log.warn({}, problem)),
    say: sayOnce(log),
    sayRefusedLeave: sayOnce(log),
    ordered: new Map(),
    acting: undefined,
    failure: noNodes,
    progressMs: performance.now(),
  };
  const notLive = (): string | undefined =>
    performance.now() - run.progressMs > lookMs + stuckMs ? 'the controller is stuck' : undefined;
  const probes = health && (await serveProbes(health, { notLive, notReady: () => run.failure }));
  if (probes?.ok === false) return probes;
  log.info({ holder, healthPort: probes?.value.port }, 'watching Kubernetes Nodes');
  try {
    await Promise.all([keepLooking(run), options.hasEvents && keepReporting(run)]);
  } finally {
    probes?.value.close();
  }
  return ok(undefined);
}

async function keepLooking(run: Run): Promise<void> {
  const { log, lookMs, signal } = run.options;
  const sayFailure = sayOnce(log);
  let lastMs: number | undefined;
  while (!signal.aborted) {
    const nowMs = performance.now();
    // Cap the elapsed time, because a suspended process observed nothing meanwhile.
    const passedMs = lastMs === undefined ? 0 : Math.min(nowMs - lastMs, looksHeld * lookMs);
    const looked = await look(run, passedMs);
    if (signal.aborted) return;
    run.progressMs = performance.now();
    run.acting = looked.ok ? looked.value : undefined;
    run.failure = looked.ok ? undefined : looked.error.message;
    lastMs = run.acting && nowMs;
    // While the list of Nodes is unavailable, retry soon and log nothing. Such a poll sends no request, and the watch
    // logs its own failures.
    const isBlind = run.failure === noNodes;
    if (!isBlind) sayFailure(run.failure === undefined ? [] : [run.failure]);
    await pause(isBlind ? Math.min(lookMs, 1_000) : lookMs, signal);
  }
}

/**
 * Reports alarms as Events. It has its own loop, so that slow members or rejected Events never delay the renewal of the
 * Lease.
 */
async function keepReporting(run: Run): Promise<void> {
  const { client, runDir, log, lookMs, signal } = run.options;
  const say = sayOnce(log);
  const poll = createAlarmPoll(async (member) => {
    if (signal.aborted) return undefined;
    const answer = await callAgent(runDir, 'GET /v1/node/alarms', { member });
    return answer.ok ? answer.value : undefined;
  });
  let report: Reporter | undefined;
  while (!signal.aborted) {
    const [status, nodes] = [run.acting, run.nodes()];
    if (status === undefined) report = undefined;
    else if (nodes?.has(status.name)) {
      report ??= createReporter(client, looksQuiet * lookMs);
      const done = await report(await poll(status), nodes, performance.now());
      if (signal.aborted) return;
      say(done.ok ? [] : [`cannot report alarms as Events: ${done.error.message} ${eventsAdvice}`]);
    }
    await pause(lookMs, signal);
  }
}

const eventsAdvice =
  'The controller needs get, list, create and update on Events in the namespace default.';

/**
 * One poll: renews the Lease and sends the orders that are due. Returns the agent's status if this replica is active.
 */
async function look(run: Run, passedMs: number): Promise<Result<Status | undefined>> {
  const { options, lease } = run;
  const { runDir, afterMs, signal } = options;
  if (run.nodes() === undefined) return refuse('not-ready', noNodes);
  const memory = await lease.look();
  if (!memory.ok) return memory;
  // Read the status after the Lease, because reading the Lease may take a minute. If the agent does not answer, this
  // controller leaves the Lease to another replica.
  const status = await callAgent(runDir, 'GET /v1/status');
  if (!status.ok) return status;
  if (!/^(ready|isolated)$/.test(status.value.state)) {
    return refuse('not-ready', `the agent of this node is ${status.value.state}`);
  }
  const nodes = run.nodes();
  if (nodes === undefined) return refuse('not-ready', noNodes);
  if (memory.value === undefined) return ok(undefined);
  const deleted = options.manager?.deleted();
  const decided = decide(memory.value, { nodes, deleted, status: status.value, passedMs, afterMs });
  const held = await lease.hold(decided.memory);
  if (!held.ok || !held.value) return held.ok ? ok(undefined) : held;
  run.say(decided.problems);
  const orders = [
    ...decided.leave.map((peer) => () => haveLeave(options, peer)),
    ...decided.forget.map((peer) => () => forget(options, peer, run.ordered)),
  ];
  for (const order of orders) {
    run.progressMs = performance.now();
    if (!signal.aborted) await order();
  }
  // This node leaves last, because a leaving agent gives no more orders. Another replica then takes over.
  const left = decided.leavesHere ? await callAgent(runDir, 'POST /v1/leave') : ok(undefined);
  // Only log a refused leave. Failing the poll would stop the timers of deleted Nodes and the reports of alarms.
  run.sayRefusedLeave(left.ok ? [] : [`this node cannot leave: ${left.error.message}`]);
  return status;
}

async function forget(
  { runDir, order, log, afterMs }: ControllerOptions,
  { member, name }: PeerStatus,
  ordered: Map<MemberId, number>,
): Promise<void> {
  const nowMs = performance.now();
  for (const [other, atMs] of ordered) if (nowMs - atMs >= againMs) ordered.delete(other);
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

/** Returns a function that logs each problem once, when it first appears. */
export function sayOnce(log: Log): (problems: readonly string[]) => void {
  let said: readonly string[] = [];
  return (problems) => {
    for (const problem of problems) if (!said.includes(problem)) log.warn({}, problem);
    said = problems;
  };
}

/** The controller's health checks. Each method returns why its check fails, or undefined if it passes. */
interface Probes {
  notLive(): string | undefined;
  notReady(): string | undefined;
}

/** `/healthz` and `/readyz` of the controller, for the kubelet. Answers 200, or 503 with the reason. Code: `http`. */
export async function serveProbes(
  endpoint: Endpoint,
  { notLive, notReady }: Probes,
): Promise<Result<{ readonly port: number; close(): void }>> {
  const server = createServer(({ url = '' }, response) => {
    const [path] = url.split('?');
    response.setHeader('content-type', 'text/plain; charset=utf-8');
    if (path !== '/healthz' && path !== '/readyz') {
      response.writeHead(404).end('not found\n');
      return;
    }
    const why = notLive() ?? (path === '/readyz' ? notReady() : undefined);
    response.writeHead(why === undefined ? 200 : 503).end(`${why ?? 'ok'}\n`);
  });
  const port = await listenOn(server, endpoint, 'health checks');
  if (!port.ok) return port;
  return ok({ port: port.value, close: () => server.close().closeAllConnections() });
}
