/**
 * Serves `/healthz` and `/readyz` for supervisors, and `/metrics` for Prometheus, on a separate listener. An
 * unauthenticated client can read only the state and the metrics there; everything else is on the Unix socket.
 */
import { createServer } from 'node:http';
import { ok, type Result } from '@hedgerow/core';
import type { AgentHandle } from './handle.ts';
import { endpointOf, listenOn } from './listen.ts';
import type { Metrics } from './metrics.ts';
import type { ApiServer } from './server.ts';

/**
 * Listens on `host:port`. Refusals: `http`.
 *
 * - `/healthz` is 200 whenever the process responds.
 * - `/readyz` is 200 if the node is ready or isolated and its host accepts the routes to other nodes, else 503 with its
 *   state.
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
  const { state, waiting } = agent.status();
  const isRefused = waiting.some(({ code }) => code === 'route-refused');
  if (isRefused) return { status: 503, text: `${state}, and this host refuses routes` };
  return { status: state === 'ready' || state === 'isolated' ? 200 : 503, text: state };
}
