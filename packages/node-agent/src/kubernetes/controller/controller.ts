/**
 * `hedgerow controller`: the manager's departures and the Events of alarms, in pods of their own. Their account cannot read the
 * roster, so a Lease elects the active replica and keeps its timers.
 */
import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { ok, type Result } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import type { Status } from '../../contract/status.ts';
import { type Endpoint, listenOn } from '../../support/listen.ts';
import { type KubernetesClient, type Nodes, pause, watchNodes } from '../client/index.ts';
import { createAlarmPoll } from './alarms.ts';
import {
  createDepartureCheck,
  type DepartureOptions,
  noNodesMessage,
  type TimerStore,
} from './departures.ts';
import { createEventReporter, type EventReporter } from './events.ts';
import { openLease } from './lease.ts';
import { createProblemLogger } from './logOnce.ts';

/** What a controller needs. The Kubernetes client must use the same signal. */
export interface ControllerOptions extends DepartureOptions {
  readonly client: KubernetesClient;
  /** The name of an existing Lease in the controller's namespace. */
  readonly lease: string;
  /** Where to serve `/healthz` and `/readyz`. */
  readonly health: Endpoint | undefined;
  readonly hasEvents: boolean;
}

/** The duration of the Lease, in poll intervals. After that, another replica takes over. */
const leaseLengthInPolls = 3;
/** The controller counts as stuck after this long without progress. Each of its calls has a shorter deadline. */
const stuckTimeoutMs = 300_000;
/** The minimum time between writes of one series of Events, in poll intervals. */
const eventGapInPolls = 4;

/** The controller's state between polls. */
interface ControllerState {
  readonly options: ControllerOptions;
  readonly lease: TimerStore;
  readonly nodes: () => Nodes | undefined;
  /** The agent's status at the last poll, while this controller holds the Lease. */
  leaderStatus: Status | undefined;
  /** Why the last poll failed. */
  failure: string | undefined;
  lastProgressMs: number;
}

/** Runs the controller until `options.signal` aborts. Code: `http`. */
export async function runController(options: ControllerOptions): Promise<Result<undefined>> {
  const { client, log, checkIntervalMs, signal, health } = options;
  const holder = `${hostname()}_${randomBytes(4).toString('hex')}`;
  const state: ControllerState = {
    options,
    lease: openLease(client, options.lease, holder, leaseLengthInPolls * checkIntervalMs),
    nodes: watchNodes(client, signal, (problem) => log.warn({}, problem)),
    leaderStatus: undefined,
    failure: noNodesMessage,
    lastProgressMs: performance.now(),
  };
  const whyNotLive = (): string | undefined =>
    performance.now() - state.lastProgressMs > checkIntervalMs + stuckTimeoutMs
      ? 'the controller is stuck'
      : undefined;
  const healthServer =
    health && (await serveProbes(health, { notLive: whyNotLive, notReady: () => state.failure }));
  if (healthServer?.ok === false) return healthServer;
  log.info({ holder, healthPort: healthServer?.value.port }, 'watching Kubernetes Nodes');
  try {
    await Promise.all([runCheckLoop(state), options.hasEvents && runReportLoop(state)]);
  } finally {
    healthServer?.value.close();
  }
  return ok(undefined);
}

async function runCheckLoop(state: ControllerState): Promise<void> {
  const { log, checkIntervalMs, signal } = state.options;
  const logFailure = createProblemLogger(log);
  const observeNodes = (): { nodes: Nodes } | undefined => {
    const nodes = state.nodes();
    return nodes && { nodes };
  };
  const checkDepartures = createDepartureCheck(state.options, state.lease, observeNodes, () => {
    state.lastProgressMs = performance.now();
  });
  while (!signal.aborted) {
    const result = await checkDepartures();
    if (signal.aborted) return;
    state.lastProgressMs = performance.now();
    state.leaderStatus = result.ok ? result.value : undefined;
    state.failure = result.ok ? undefined : result.error.message;
    // While the list of Nodes is unavailable, retry soon and log nothing. Such a poll sends no request, and the watch
    // logs its own failures.
    const lacksNodes = state.failure === noNodesMessage;
    if (!lacksNodes) logFailure(state.failure === undefined ? [] : [state.failure]);
    await pause(lacksNodes ? Math.min(checkIntervalMs, 1_000) : checkIntervalMs, signal);
  }
}

/**
 * Reports alarms as Events. It has its own loop, so that slow members or rejected Events never delay the renewal of the
 * Lease.
 */
async function runReportLoop(state: ControllerState): Promise<void> {
  const { client, runDir, log, checkIntervalMs, signal } = state.options;
  const logProblems = createProblemLogger(log);
  const pollAlarms = createAlarmPoll(async (member) => {
    if (signal.aborted) return undefined;
    const answer = await callAgent(runDir, 'GET /v1/node/alarms', { member });
    return answer.ok ? answer.value : undefined;
  });
  let reportEvents: EventReporter | undefined;
  while (!signal.aborted) {
    const [status, nodes] = [state.leaderStatus, state.nodes()];
    if (status === undefined) reportEvents = undefined;
    else if (nodes?.has(status.name)) {
      reportEvents ??= createEventReporter(client, eventGapInPolls * checkIntervalMs);
      const reportResult = await reportEvents(await pollAlarms(status), nodes, performance.now());
      if (signal.aborted) return;
      logProblems(
        reportResult.ok
          ? []
          : [`cannot report alarms as Events: ${reportResult.error.message} ${eventsAdvice}`],
      );
    }
    await pause(checkIntervalMs, signal);
  }
}

const eventsAdvice =
  'The controller needs get, list, create and update on Events in the namespace default.';

/** The controller's health checks. Each method returns why its check fails, or undefined if it passes. */
interface HealthServer {
  notLive(): string | undefined;
  notReady(): string | undefined;
}

/** `/healthz` and `/readyz` of the controller, for the kubelet. Answers 200, or 503 with the reason. Code: `http`. */
export async function serveProbes(
  endpoint: Endpoint,
  { notLive, notReady }: HealthServer,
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
