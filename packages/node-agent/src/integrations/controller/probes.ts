/** `/healthz` and `/readyz` of the controller, for the kubelet. */
import { createServer } from 'node:http';
import { ok, type Result } from '@hedgerow/core';
import { type Endpoint, listenOn } from '../../api/index.ts';

/** Each returns why its probe fails, or undefined if it passes. */
interface Probes {
  notLive(): string | undefined;
  notReady(): string | undefined;
}

/** Answers 200, or 503 with the reason. Code: `http`. */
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
