/**
 * Serves `/healthz` and `/readyz` for supervisors, and `/metrics` for Prometheus, on a separate listener. An
 * unauthenticated client can read only the state and the metrics there; everything else is on the Unix socket.
 */
import { createServer, type ServerResponse } from 'node:http';
import { ok, type Result } from '@hedgerow/core';
import type { Log } from '../contract/log.ts';
import type { Status } from '../contract/status.ts';
import { listenOn, parseEndpoint } from '../support/listen.ts';
import { warnProgram } from '../support/warnProgram.ts';
import type { AgentHandle } from './handle.ts';
import type { Metrics } from './metrics.ts';
import type { ApiServer } from './server.ts';

const plainTextHeaders = { 'content-type': 'text/plain; charset=utf-8' };

/**
 * Listens on `host:port`. Refusals: `http`.
 *
 * - `/healthz` is 200 whenever the process responds, unless the agent has stopped after an internal failure.
 * - `/readyz` is 200 if the node is ready or isolated and its host accepts the routes to other nodes, else 503 with its
 *   state. A node that has only `durable=only` pools also needs a name log that serves calls.
 * - `/metrics` exists only if `metrics` is given.
 */
export async function startHealth(
  endpoint: string,
  agent: Pick<AgentHandle, 'status'>,
  metrics?: Pick<Metrics, 'text' | 'contentType'>,
  hasFailed: () => boolean = () => false,
  log?: Log,
): Promise<Result<ApiServer & { readonly port: number }>> {
  async function respond(url: string, response: ServerResponse): Promise<void> {
    const [path = ''] = url.split('?');
    if (path === '/metrics' && metrics !== undefined) {
      const text = await metrics.text();
      response.writeHead(200, { 'content-type': metrics.contentType }).end(text);
      return;
    }
    const { status, text } = hasFailed()
      ? { status: 503, text: 'failed' }
      : healthResponse(path, agent);
    response.writeHead(status, plainTextHeaders).end(`${text}\n`);
  }
  const server = createServer(({ url = '' }, response) => {
    respond(url, response).catch((error: unknown) => {
      // The client is not authenticated, so only the program learns the cause.
      response.writeHead(500, plainTextHeaders).end('internal error\n');
      warnProgram(
        log,
        'HEDGEROW_INTERNAL',
        `Hedgerow could not answer a monitoring request: ${error}`,
      );
    });
  });
  const port = await listenOn(server, parseEndpoint(endpoint), 'health checks');
  if (!port.ok) return port;
  const close = (): Promise<void> =>
    new Promise((done) => {
      server.close(() => done());
      server.closeIdleConnections();
    });
  return ok({ port: port.value, close });
}

function healthResponse(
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
