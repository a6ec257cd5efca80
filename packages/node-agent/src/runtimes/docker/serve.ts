/** The socket on which Docker calls: HTTP, one JSON object each way. */
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { ok, type Result, refuse } from '@hedgerow/core';
import { Hono } from 'hono/tiny';
import { listenerOf, type NodeEnv, readBytes } from '../../support/http.ts';
import { clearSocket, listenPrivately } from '../../support/privateSocket.ts';
import type { RequestBody } from './requestBody.ts';

/** Handles one call, and returns the response body. Undefined for an unknown path. */
export type CallHandler = (path: string, requestBody: RequestBody) => Promise<object | undefined>;

const contentType = 'application/vnd.docker.plugins.v1.2+json';
/** The size limit of a request body. Docker's have a few hundred bytes. */
const maxBytes = 64 * 1024;

/** Serves `handler` over HTTP. Reports its exceptions to Docker and to `onBug`. */
export function createCallServer(handler: CallHandler, onBug: (error: unknown) => void): Server {
  const app = new Hono<NodeEnv>();
  app.all('*', async ({ req, env }) => {
    const requestBody = await read(env.incoming);
    if (!requestBody.ok) return reply(200, { Error: requestBody.error.message });
    const body = await handler(req.path, requestBody.value);
    return body ? reply(200, body) : reply(404, { Err: `Unknown endpoint ${req.path}.` });
  });
  app.onError((error) => {
    onBug(error);
    return reply(200, { Error: `internal error in the driver: ${error}` });
  });
  return createServer(listenerOf(app));
}

function reply(status: number, body: object): Response {
  // Prevent connection reuse. If a reused connection turns out to be closed, as after a restart of the driver, Docker
  // retries the call without its body.
  const headers = { 'content-type': contentType, connection: 'close' };
  return Response.json(body, { status, headers });
}

async function read(request: IncomingMessage): Promise<Result<RequestBody>> {
  const bytes = await readBytes(request, maxBytes).catch(() => 'disconnected' as const);
  if (bytes === 'disconnected')
    return refuse('no-content', 'The caller disconnected before the end of its request.');
  const text = bytes?.toString();
  if (text === undefined)
    return refuse('too-long', `The request body must be at most ${maxBytes} bytes.`);
  if (text.trim() === '') return ok({});
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null) return ok({ ...value });
  } catch {
    // Invalid JSON gets the same refusal as any other body that is not an object.
  }
  return refuse('no-json', 'The request body must be a JSON object.');
}

/** The file descriptor of the first socket that systemd passes to a service: see sd_listen_fds(3). */
const firstActivationFd = 3;

/** True if socket activation, as by systemd, has passed a socket to this process. */
export function isSocketActivated(
  env: Readonly<Record<string, string | undefined>>,
  pid: number,
): boolean {
  return Number(env.LISTEN_PID) === pid && Number(env.LISTEN_FDS) >= 1;
}

/** Listens on `path` or, without one, on the socket that systemd passed. Codes: `already-running`, `socket`. */
export async function listen(server: Server, path: string | undefined): Promise<Result<unknown>> {
  if (path !== undefined) {
    const cleared = await clearSocket(
      path,
      `Another driver already serves ${path}. Stop it first.`,
    );
    return cleared.ok ? listenPrivately(server, path) : cleared;
  }
  return new Promise((resolve) => {
    server.once('error', ({ message }) => {
      resolve(refuse('socket', `Cannot use the socket that systemd passed: ${message}`));
    });
    server.listen({ fd: firstActivationFd }, () => resolve(ok(undefined)));
  });
}
