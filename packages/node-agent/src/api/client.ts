/** The typed client of the local API. It imports only the types of the operations, so commands load neither the server nor its schemas. */
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { ok, type Result, refuse } from '@hedgerow/core';
import { readAgentFile } from '@hedgerow/core/internal/claims';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import { startAndStopReasons } from '../containers/rundir/heartbeat.ts';
import { libraryOpenerOf } from '../containers/rundir/libraryMarker.ts';
import { nodeFiles } from '../containers/rundir/nodeFiles.ts';
import type { JournalEntry } from '../contract/journal.ts';
import { version } from '../support/version.ts';
import { joinFileBody } from './fileBody.ts';
import { apiSocketPath, importPath, streamPath } from './handle.ts';
import type { Responses, Routes } from './operations.ts';

/**
 * Matches the paths that get a longer timeout. To answer them, the agent may have to dial other members over a slow
 * link, or queue behind other queries.
 */
const slowPaths =
  /^\/v1\/(cluster\/|node\/|nodes$|migrations$|reconnect$|pools\/(prepare|confirm)$)/;

/**
 * Returns how long to wait for an answer, in milliseconds. Imports and exports get the most time, because a file of
 * durable addresses may have 65,536 rows for each pool.
 */
function timeoutOf(path: string): number {
  if (path === importPath) return 3_600_000;
  if (slowPaths.test(path)) return 60_000;
  return path === '/v1/durable/export' ? 120_000 : 10_000;
}

/** A route of the local API, such as `GET /v1/status`. */
export type RouteName = keyof Routes;

/** What a route answers. */
export type OutputOf<Name extends RouteName> = Responses[Name];

/** The arguments after a route's name: its input, which is optional if it has no required field. */
export type CallArguments<Name extends RouteName> =
  Record<never, never> extends Routes[Name]['input']
    ? readonly [input?: Routes[Name]['input']]
    : readonly [input: Routes[Name]['input']];

/** Calls one route of this node's agent. Refusals: `agent-down`, `agent`, and those of the agent. */
export function callAgent<Name extends RouteName>(
  runDir: string,
  route: Name,
  ...[input]: CallArguments<Name>
): Promise<Result<OutputOf<Name>>> {
  const [method, path = ''] = route.split(' ');
  if (method === 'POST') return send(runDir, path, input ?? {});
  return send(runDir, `${path}${queryOf(input ?? {})}`);
}

/** Calls the import route with a file in UTF-8, which it sends in slices. Refusals: those of `callAgent`. */
export function sendImport(
  runDir: string,
  file: Buffer,
  options: Omit<Routes['POST /v1/durable/import']['input'], 'data'>,
): Promise<Result<OutputOf<'POST /v1/durable/import'>>> {
  return send(runDir, importPath, Readable.from(joinFileBody(options, file)));
}

function queryOf(input: object): string {
  const pairs = Object.entries(input)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  return pairs.length === 0 ? '' : `?${pairs.join('&')}`;
}

/** Refuses when an agent answers whose version is not that of this program. Code: `agent-version`. */
export async function checkAgentVersion(runDir: string): Promise<Result<void>> {
  const status = await send<{ readonly version?: string } | null>(runDir, '/v1/status');
  if (!status.ok || status.value === null) return ok(undefined);
  const running = status.value.version ?? 'unknown';
  return running === version ? ok(undefined) : refuseAgentVersion(running);
}

function send<T>(runDir: string, path: string, body?: unknown): Promise<Result<T>> {
  const socketPath = apiSocketPath(runDir);
  return new Promise((resolve) => {
    const timeoutMs = timeoutOf(path);
    const method = body === undefined ? 'GET' : 'POST';
    const headers = body === undefined ? {} : { 'content-type': 'application/json' };
    // Use a new connection for each request: a pooled one may lead to an agent that has exited.
    const options = { socketPath, path, method, headers, timeout: timeoutMs, agent: false };
    const call = request(options, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        text += chunk;
      });
      response.on('error', (error) => resolve(explainSocketError(runDir, error)));
      response.on('end', () => resolve(readAnswer(path, response.statusCode ?? 0, text)));
    });
    call.on('timeout', () => {
      const error = new Error(`no answer within ${timeoutMs / 1000} s`);
      call.destroy(Object.assign(error, { code: 'ETIMEDOUT' }));
    });
    call.on('error', (error: NodeJS.ErrnoException) => resolve(explainSocketError(runDir, error)));
    if (body instanceof Readable) body.pipe(call);
    else call.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

/**
 * Passes each event after the number `after` to `onEvent`, until the agent ends. Refusals: `agent-down`, `agent`; a stream
 * that ended is `agent-down` too.
 */
export function followEvents(
  runDir: string,
  after: number,
  onEvent: (event: JournalEntry) => void,
): Promise<Result<never>> {
  const path = `${streamPath}${queryOf({ after })}`;
  const socketPath = apiSocketPath(runDir);
  return new Promise((resolve) => {
    const call = request({ socketPath, path, agent: false }, (response) => {
      if (response.statusCode === 404) resolve(refuseUnknownPath(path));
      const lines = createInterface(response);
      // Ignore the error that a killed agent causes, because the `close` handler below reports the end of the stream.
      lines.on('error', () => undefined);
      lines.on('line', (line) => {
        if (line.startsWith('data: ')) onEvent(JSON.parse(line.slice('data: '.length)));
      });
      response.on('close', () => resolve(refusal('agent-down', 'ended', {})));
    });
    call.on('error', (error: NodeJS.ErrnoException) => resolve(explainSocketError(runDir, error)));
    call.end();
  });
}

function readAnswer<T>(path: string, status: number, text: string): Result<T> {
  if (status === 404) return refuseUnknownPath(path);
  try {
    const data = JSON.parse(text);
    if (status === 200) return ok(data);
    const {
      code = 'agent',
      message = `The agent refused the request without a reason (HTTP ${status}). Check its log.`,
    } = data;
    return refuse(`${code}`, `${message}`);
  } catch {
    return refuse(
      'agent',
      `The agent's response is not JSON (HTTP ${status}). Check that --run names its run directory.`,
    );
  }
}

/**
 * The refusal when no agent runs. Includes any reason that the last agent left for plugins, such as a failed start or a
 * leave.
 */
function refuseNotRunning(runDir: string, socket: string): Result<never> {
  const opener = libraryOpenerOf(runDir);
  if (opener !== undefined) return refusal('agent-down', 'library', { socket, opener });
  const agentFile = readAgentFile(nodeFiles, runDir);
  const { ready = false, reasons = [] } =
    typeof agentFile !== 'string' && agentFile.ok ? agentFile.value : {};
  const [reason] = reasons;
  if (ready || reason === undefined || startAndStopReasons.includes(reason))
    return refusal('agent-down', 'not-running', { socket });
  // agent.json has only the text of a reason, and no code.
  if (reason.startsWith('This host has left its cluster'))
    return refusal('agent-down', 'left', { detail: reason });
  return refusal('agent-down', 'failed', { socket, detail: reason });
}

function explainSocketError(runDir: string, error: NodeJS.ErrnoException): Result<never> {
  const socketPath = apiSocketPath(runDir);
  if (error.code === 'ENOENT' || error.code === 'ECONNREFUSED') {
    return refuseNotRunning(runDir, socketPath);
  }
  if (error.code === 'EACCES') {
    return refusal('agent-down', 'no-permission', { socket: socketPath });
  }
  if (error.code === 'ENOTDIR') {
    return refuse(
      'config',
      `Cannot open ${socketPath}: part of that path is a file. Pass the run directory of the agent with --run.`,
    );
  }
  const isTimeout = error.code === 'ETIMEDOUT';
  const advice = isTimeout
    ? ' The agent is hung or overloaded. Run `hedgerow status` later to see whether the request took effect.'
    : '';
  return refuse('agent', `Cannot reach the agent on ${socketPath}: ${error.message}.${advice}`);
}

// The functions below handle a running agent of an earlier version, which was not restarted after an upgrade.

/** Returns the refusal for an agent of another version whose answer is unreadable. Code: `agent-version`. */
function refuseAgentVersion(running: string): Result<never> {
  return refuse(
    'agent-version',
    `The running agent has version ${running}, and this command (version ${version}) cannot read its answer. ` +
      'Restart the agent so that it runs the installed version, or use the hedgerow program of its version.',
  );
}

/** Returns the refusal for a path that an older agent does not serve. It keeps the agent's code, `not-found`. */
function refuseUnknownPath(path: string): Result<never> {
  return refuse(
    'not-found',
    `The running agent does not serve ${path.split('?')[0]}: it is older than this command (version ${version}). Nothing was changed. ` +
      'Restart the agent so that it runs the installed version.',
  );
}
