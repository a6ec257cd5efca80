/**
 * Serves `/healthz` and `/readyz` for supervisors, and `/metrics` for Prometheus, on a separate listener. An
 * unauthenticated client can read only the state and the metrics there; everything else is on the Unix socket.
 */
import { createServer } from 'node:http';
import { ok, type Result } from '@hedgerow/core';
import type { Status } from '../contract/status.ts';
import type { AgentHandle } from './handle.ts';
import { endpointOf, listenOn } from './listen.ts';
import type { Metrics } from './metrics.ts';
import type { ApiServer } from './server.ts';

/**
 * Listens on `host:port`. Refusals: `http`.
 *
 * - `/healthz` is 200 whenever the process responds.
 * - `/readyz` is 200 if the node is ready or isolated and its host accepts the routes to other nodes, else 503 with its
 *   state. A node that has only `durable=only` pools also needs a name log that serves calls.
 * - `/metrics` exists only if `metrics` is given.
 */
export async function startHealth(
  endpoint: string,
  agent: Pick<AgentHandle, 'status'>,
  metrics?: Pick<Metrics, 'text' | 'contentType'>,
): Promise<Result<ApiServer & { readonly port: number }>> {
  const server = createServer(async (request, response) => {
    const [path = ''] = (request.url ?? '').split('?');
    if (path === '/metrics' && metrics !== undefined) {
      const text = await metrics.text();
      response.writeHead(200, { 'content-type': metrics.contentType }).end(text);
      return;
    }
    const { status, text } = answer(path, agent);
    response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(`${text}\n`);
  });
  const port = await listenOn(server, endpointOf(endpoint), 'health checks');
  if (!port.ok) return port;
  const close = (): Promise<void> =>
    new Promise((done) => {
      server.close(() => done());
      server.closeIdleConnections();
    });
  return ok({ port: port.value, close });
}

function answer(
  path: string,
  agent: Pick<AgentHandle, 'status'>,
): { readonly status: number; readonly text: string } {
  if (path === '/healthz') return { status: 200, text: 'ok' };
  if (path !== '/readyz') return { status: 404, text: 'not found' };
  const status = agent.status();
  const { state, waiting } = status;
  const isRefused = waiting.some(({ code }) => code === 'route-refused');
  if (isRefused) return { status: 503, text: `${state}, and this host refuses routes` };
  if (state !== 'ready' && state !== 'isolated') return { status: 503, text: state };
  const problem = nameLogProblem(status);
  return problem ? { status: 503, text: `names: ${problem}` } : { status: 200, text: state };
}

/** Why a node without containers cannot serve names. Containers do not depend on the name log. */
function nameLogProblem({ pools, sharedNames, waiting }: Status): string | undefined {
  if (sharedNames === undefined || pools.length > 0) return undefined;
  if (waiting.some(({ code, cause }) => code === 'names' && cause === 'storage')) return 'storage';
  return sharedNames.state === 'serving' ? undefined : sharedNames.state;
}
