/** Serves the local API over HTTP on a Unix socket that only its owner may open. */

import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { Socket } from 'node:net';
import { issueText, ok, type Result } from '@hedgerow/core';
import { clearSocket, listenPrivately } from '../support/privateSocket.ts';
import { jsonInTurns } from '../support/turns.ts';
import { type AgentHandle, apiSocketPath } from './handle.ts';
import { addJournalStream } from './journal.ts';
import type { Operation } from './operation.ts';
import { operations } from './operations.ts';
import { isForHostsOnly, refuseOnPeer } from './peers.ts';
import {
  jsonType,
  type RequestContext,
  Router,
  rejectClient,
  send,
  sendError,
  sendJson,
  strictValidationPaths,
} from './router.ts';

/** A listener that can be closed; open requests are answered first. */
export interface ApiServer {
  close(): Promise<void>;
}

/** How often to check whether the socket is still there. */
const socketCheckIntervalMs = 1000;
/** How long an idle connection stays open. */
const keepAliveTimeout = 72_000;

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
  const router = createApi(agent);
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
  const router = new Router();
  router.routes.set('GET /openapi.json', async ({ response }) => {
    const { openApi } = await import('./openApi.ts');
    sendJson(response, 200, openApi());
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
    const { method, path } = operation;
    router.routes.set(`${method} ${path}`, (context) => runOperation(operation, agent, context));
  }
}

async function runOperation(
  operation: Operation,
  agent: AgentHandle,
  { request, response, query, body, file }: RequestContext,
): Promise<void> {
  const isGet = operation.method === 'GET';
  const input = operation.input.safeParse(isGet ? query : (body ?? {}), { error: issueText });
  if (!input.success) {
    const issue = input.error.issues[0];
    const fieldPath = issue?.path.join('.') || 'the input';
    return sendError(response, 400, { code: 'input', message: `${fieldPath}: ${issue?.message}.` });
  }
  if (!isGet && (await hasDisconnected(request.socket))) return;
  const connection = new AbortController();
  response.once('close', () => connection.abort());
  const result =
    agent.isPeer && isForHostsOnly(operation)
      ? refuseOnPeer()
      : await operation.run(agent, input.data, connection.signal, file);
  if (result.ok) return send(response, 200, jsonType, await jsonInTurns(result.value));
  const isInvalid =
    strictValidationPaths.test(operation.path) && /^(bad-|address$)/.test(result.error.code);
  sendError(response, isInvalid ? 400 : 409, result.error);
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
