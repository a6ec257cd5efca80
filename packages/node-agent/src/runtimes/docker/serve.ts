/** The socket on which Docker calls: HTTP, one JSON object each way. */
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { ok, type Result, refuse } from '@hedgerow/core';
import { clearSocket, listenPrivately } from '../../support/privateSocket.ts';
import type { RequestBody } from './requestBody.ts';

/** Handles one call, and returns the response body. Undefined for an unknown path. */
export type CallHandler = (path: string, requestBody: RequestBody) => Promise<object | undefined>;

const contentType = 'application/vnd.docker.plugins.v1.2+json';
/** The size limit of a request body. Docker's have a few hundred bytes. */
const maxBytes = 64 * 1024;

/** Serves `handler` over HTTP. Reports its exceptions to Docker and to `onBug`. */
export function createCallServer(handler: CallHandler, onBug: (error: unknown) => void): Server {
  return createServer(async (request, response) => {
    const { status, body } = await replyTo(request, handler).catch((error: unknown) => {
      onBug(error);
      return { status: 200, body: { Error: `internal error in the driver: ${error}` } };
    });
    // Prevent connection reuse. If a reused connection turns out to be closed, as after a restart of the driver, Docker
    // retries the call without its body.
    response.writeHead(status, { 'content-type': contentType, connection: 'close' });
    response.end(JSON.stringify(body));
  });
}

async function replyTo(request: IncomingMessage, handler: CallHandler) {
  const requestBody = await read(request);
  const body = requestBody.ok
    ? await handler(request.url ?? '', requestBody.value)
    : { Error: requestBody.error.message };
  if (body !== undefined) return { status: 200, body };
  return { status: 404, body: { Err: `Unknown endpoint ${request.url}.` } };
}

async function read(request: IncomingMessage): Promise<Result<RequestBody>> {
  let text = '';
  request.setEncoding('utf8');
  for await (const chunk of request) {
    text += chunk;
    if (text.length > maxBytes)
      return refuse('too-long', `The request body must be at most ${maxBytes} bytes.`);
  }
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
