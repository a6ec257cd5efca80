/** Serves the local API over HTTP on a Unix socket that only its owner may open. */

import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { Socket } from 'node:net';
import { issueText, ok, type Result } from '@hedgerow/core';
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response';
import type { Context } from 'hono';
import type { NodeEnv } from '../support/http.ts';
import { clearSocket, listenPrivately } from '../support/privateSocket.ts';
import { jsonInTurns } from '../support/turns.ts';
import { type AgentHandle, apiSocketPath } from './handle.ts';
import { addJournalStream } from './journal.ts';
import type { Operation } from './operation.ts';
import { operations } from './operations.ts';
import { isForHostsOnly, refuseOnPeer } from './peers.ts';
import { type RequestInput, readBody } from './requestBody.ts';
import {
  createRouter,
  errorResponse,
  jsonResponse,
  queryOf,
  type Router,
  rejectClient,
  serveRouter,
} from './router.ts';

/** A listener that can be closed; open requests are answered first. */
export interface ApiServer {
  close(): Promise<void>;
}

/** How often to check whether the socket is still there. */
const socketCheckIntervalMs = 1000;
/** How long an idle connection stays open. */
const keepAliveTimeout = 72_000;
/** Matches the paths that answer all invalid input with status 400. Older paths keep the statuses of earlier releases. */
const strictValidationPaths = /^\/v1\/(durable|cluster\/)/;

/** Starts serving `<run>/api.sock`. Refusals: `already-running`, `socket`. */
export async function startApi(runDir: string, agent: AgentHandle): Promise<Result<ApiServer>> {
  const path = apiSocketPath(runDir);
  let apiServer = await serve(path, agent);
  if (!apiServer.ok) return apiServer;
  let isReopening = false;
  /**
   * Recreates the socket after the run directory was wiped, which is when operators need the API to see what is wrong.
   */
  async function reopen(): Promise<void> {
    if (isReopening || existsSync(path) || !existsSync(runDir)) return;
    isReopening = true;
    // Close the old server first, because closing unlinks the socket's path.
    if (apiServer.ok) await apiServer.value.close();
    apiServer = await serve(path, agent);
    isReopening = false;
  }
  const timer = setInterval(reopen, socketCheckIntervalMs).unref();
  return ok({
    async close() {
      clearInterval(timer);
      if (apiServer.ok) await apiServer.value.close();
    },
  });
}

async function serve(path: string, agent: AgentHandle): Promise<Result<ApiServer>> {
  const cleared = await clearSocket(path);
  if (!cleared.ok) return cleared;
  const router = serveRouter(createApi(agent));
  const server = createServer(router.listener).on('clientError', rejectClient);
  Object.assign(server, { keepAliveTimeout, requestTimeout: 0 });
  const listening = await listenPrivately(server, path);
  if (!listening.ok) return listening;
  return ok({
    close() {
      router.close();
      return new Promise((closed) => server.close(() => closed()));
    },
  });
}

/** Creates the router of the local API, without listening on a socket. */
export function createApi(agent: AgentHandle): Router {
  const router = createRouter();
  router.get('/openapi.json', async () => {
    const { openApi } = await import('./openApi.ts');
    return jsonResponse(200, JSON.stringify(openApi()));
  });
  addOperations(router, agent, operations);
  addJournalStream(router, agent);
  return router;
}

/** Serves these operations. */
export function addOperations(
  router: Router,
  agent: AgentHandle,
  served: readonly Operation[],
): void {
  for (const operation of served) {
    router.on(operation.method, operation.path, async (context) => {
      if (operation.method === 'GET')
        return runOperation(operation, agent, context, { fields: queryOf(context.req.url) });
      const body = await readBody(context.env.incoming, operation.path);
      if ('fields' in body) return runOperation(operation, agent, context, body);
      context.env.outgoing.setHeader('connection', 'close');
      return errorResponse(body.status, body);
    });
  }
}

async function runOperation(
  operation: Operation,
  agent: AgentHandle,
  { env: { incoming, outgoing } }: Context<NodeEnv>,
  { fields, file }: RequestInput,
): Promise<Response> {
  const input = operation.input.safeParse(fields, { error: issueText });
  if (!input.success) {
    const issue = input.error.issues[0];
    const fieldPath = issue?.path.join('.') || 'the input';
    return errorResponse(400, { code: 'input', message: `${fieldPath}: ${issue?.message}.` });
  }
  if (operation.method !== 'GET' && (await hasDisconnected(incoming.socket)))
    return RESPONSE_ALREADY_SENT;
  const connection = new AbortController();
  outgoing.once('close', () => connection.abort());
  const result =
    agent.isPeer && isForHostsOnly(operation)
      ? refuseOnPeer()
      : await operation.run(agent, input.data, connection.signal, file);
  if (result.ok) return jsonResponse(200, await jsonInTurns(result.value));
  const isInvalid =
    strictValidationPaths.test(operation.path) && /^(bad-|address$)/.test(result.error.code);
  return errorResponse(isInvalid ? 400 : 409, result.error);
}

/**
 * True if the client has disconnected. A command that timed out while the agent was suspended must not take effect when
 * the agent resumes.
 */
async function hasDisconnected(socket: Socket): Promise<boolean> {
  // Wait two turns of the event loop, which is enough to read an end of stream that arrived with the request.
  for (let turn = 0; turn < 2; turn += 1) await new Promise((next) => setImmediate(next));
  return socket.destroyed || socket.readableEnded;
}
