/**
 * Serves `/healthz` and `/readyz` for supervisors, and `/metrics` for Prometheus, on a separate listener. An
 * unauthenticated client can read only the state and the metrics there; everything else is on the Unix socket.
 */
import { createServer } from 'node:http';
import { ok, type Result } from '@hedgerow/core';
import { Hono } from 'hono/tiny';
import type { Log } from '../contract/log.ts';
import type { Status } from '../contract/status.ts';
import { listenerOf, type NodeEnv } from '../support/http.ts';
import { listenOn, parseEndpoint } from '../support/listen.ts';
import { warnProgram } from '../support/warnProgram.ts';
import type { AgentHandle } from './handle.ts';
import type { Metrics } from './metrics.ts';
import type { ApiServer } from './server.ts';

/**
 * Listens on `host:port`. Refusals: `http`.
 *
 * - `/healthz` is 200 whenever the process responds, unless the agent has stopped after an internal failure.
 * - `/readyz` is 200 if the node is ready or isolated and its host accepts the routes to other nodes, else 503 with its
 *   state. A node that has only `durable=only` pools also needs a name log that serves calls. A peer fails from a
 *   refused name until `confirmRestore`.
 * - `/metrics` exists only if `metrics` is given.
 */
export async function startHealth(
  endpoint: string,
  agent: Pick<AgentHandle, 'status'>,
  metrics?: Pick<Metrics, 'text' | 'contentType'>,
  hasFailed: () => boolean = () => false,
  log?: Log,
): Promise<Result<ApiServer & { readonly port: number }>> {
  const app = new Hono<NodeEnv>();
  if (metrics !== undefined) {
    const headers = { 'content-type': metrics.contentType };
    app.all('/metrics', async () => new Response(await metrics.text(), { headers }));
  }
  app.use(async (_, next) => (hasFailed() ? plainText(503, 'failed') : next()));
  app.all('/healthz', () => plainText(200, 'ok'));
  app.all('/readyz', () => readiness(agent.status()));
  app.notFound(() => plainText(404, 'not found'));
  app.onError((error) => {
    // The client is not authenticated, so only the program learns the cause.
    warnProgram(
      log,
      'HEDGEROW_INTERNAL',
      `Hedgerow could not answer a monitoring request: ${error}`,
    );
    return plainText(500, 'internal error');
  });
  const server = createServer(listenerOf(app));
  const port = await listenOn(server, parseEndpoint(endpoint), 'health checks');
  if (!port.ok) return port;
  const close = (): Promise<void> =>
    new Promise((done) => {
      server.close(() => done());
      server.closeIdleConnections();
    });
  return ok({ port: port.value, close });
}

function plainText(status: number, line: string): Response {
  return new Response(`${line}\n`, {
    status,
    headers: { 'content-type': 'text/plain; charset=utf-8' },
  });
}

function readiness(status: Status): Response {
  const { state, waiting } = status;
  const isRefused = waiting.some(({ code }) => code === 'route-refused');
  if (isRefused) return plainText(503, `${state}, and this host refuses routes`);
  if (state !== 'ready' && state !== 'isolated') return plainText(503, state);
  const problem = hasRefusedName(status) ? 'unverified' : nameLogProblem(status);
  return problem ? plainText(503, `names: ${problem}`) : plainText(200, state);
}

/** A peer whose program never calls `allocate` needs no `confirmRestore`, so only a refusal counts. */
function hasRefusedName({ notices = [] }: Status): boolean {
  return notices.some(({ code, cause }) => code === 'names-unverified' && cause === 'refused');
}

/** Why a node without containers cannot serve names. Containers do not depend on the name log. */
function nameLogProblem({ pools, sharedNames, waiting }: Status): string | undefined {
  if (sharedNames === undefined || pools.length > 0) return undefined;
  if (waiting.some(({ code, cause }) => code === 'names' && cause === 'storage')) return 'storage';
  return sharedNames.state === 'serving' ? undefined : sharedNames.state;
}
