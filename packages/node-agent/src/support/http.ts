/** Runs a Hono app on Node's HTTP server. Import this file on demand, because it loads Node's `fetch` classes. */
import type { IncomingMessage, RequestListener } from 'node:http';
import { getRequestListener, type HttpBindings } from '@hono/node-server';
import type { Hono } from 'hono/tiny';

/** Gives a handler Node's own request and response, as `env.incoming` and `env.outgoing`. */
export interface NodeEnv {
  readonly Bindings: HttpBindings;
}

/** The request listener for `app`. `rejectUrl` answers a request whose URL cannot be parsed. */
export function listenerOf(
  app: Hono<NodeEnv>,
  rejectUrl: () => Response = () => new Response(null, { status: 400 }),
): RequestListener {
  const listener = getRequestListener(app.fetch, {
    // The globals belong to the program that embeds Hedgerow.
    overrideGlobalObjects: false,
    autoCleanupIncoming: false,
    errorHandler: rejectUrl,
  });
  return (request, response) => {
    // No route depends on the host. Clients of a Unix socket may send its path, which Hono would reject.
    request.headers.host = 'localhost';
    void listener(request, response);
  };
}

/**
 * Reads a request's body, or returns undefined as soon as it exceeds `maxBytes`. Rejects if the client disconnects first.
 * Hono's `bodyLimit` would hold several copies of a large import.
 */
export async function readBytes(
  request: IncomingMessage,
  maxBytes: number,
): Promise<Buffer | undefined> {
  if (Number(request.headers['content-length']) > maxBytes) return undefined;
  const chunks: Buffer[] = [];
  let size = 0;
  // Do not destroy the request if its body is rejected, because the connection must still carry the response.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    size += chunk.length;
    if (size > maxBytes) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks.splice(0));
}
