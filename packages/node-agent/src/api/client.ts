/** Asks the agent of this node. Light on purpose: commands that only ask start fast. */
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { ok, type Result, refuse } from '@hedgerow/core';
import { readAgentFile } from '@hedgerow/core/claims';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import { layoutIn } from '@hedgerow/core/internal/layouts';
import { version } from '../report/index.ts';
import { nodeFiles, ordinaryReasons } from '../rundir/index.ts';
import { apiSocketPath } from './handle.ts';
import { agentLacks, agentOf623671a, agentOfVersion, isOf623671a } from './olderAgent.ts';

const timeoutMs = 10_000;

/** What the agent of 623671a answers in the shape of today. It would misread other requests, or ignore some of their fields. */
const sharedWith623671a = /^\/v1\/(map|addresses|address|address\/release|gc|leave)(\?|$)/;

/** One question. `body` makes it a POST. Refusals: `agent-down`, `agent`, `agent-version`, and what the agent refuses. */
export async function askAgent<T>(
  runDir: string,
  path: string,
  body?: unknown,
): Promise<Result<T>> {
  if (sharedWith623671a.test(path) || layoutIn(nodeFiles, runDir) !== 1)
    return send(runDir, path, body);
  const status = await send(runDir, '/v1/status');
  if (!status.ok) return status;
  return isOf623671a(status.value) ? agentOf623671a() : send(runDir, path, body);
}

/** Refuses when an agent answers whose version is not that of this program. Code: `agent-version`. */
export async function checkAgentVersion(runDir: string): Promise<Result<void>> {
  const status = await send<{ readonly version: string } | null>(runDir, '/v1/status');
  if (!status.ok || status.value === null) return ok(undefined);
  if (isOf623671a(status.value)) return agentOf623671a();
  return status.value.version === version ? ok(undefined) : agentOfVersion(status.value.version);
}

function send<T>(runDir: string, path: string, body?: unknown): Promise<Result<T>> {
  const socketPath = apiSocketPath(runDir);
  return new Promise((resolve) => {
    const method = body === undefined ? 'GET' : 'POST';
    const headers = body === undefined ? {} : { 'content-type': 'application/json' };
    // Each question on a connection of its own: one kept from before may lead to an agent that is gone.
    const how = { socketPath, path, method, headers, timeout: timeoutMs, agent: false };
    const call = request(how, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        text += chunk;
      });
      response.on('end', () => resolve(readAnswer(path, response.statusCode ?? 0, text)));
    });
    call.on('timeout', () => {
      const error = new Error(`no answer within ${timeoutMs / 1000} s`);
      call.destroy(Object.assign(error, { code: 'ETIMEDOUT' }));
    });
    call.on('error', (error: NodeJS.ErrnoException) => resolve(explain(runDir, error)));
    call.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

/**
 * Gives each server-sent event of a path to `read`, parsed, until the agent ends. Refusals: `agent-down`, `agent`; a stream
 * that ended is `agent-down` too.
 */
export function followAgent<T>(
  runDir: string,
  path: string,
  read: (event: T) => void,
): Promise<Result<never>> {
  const socketPath = apiSocketPath(runDir);
  return new Promise((resolve) => {
    const call = request({ socketPath, path, agent: false }, (response) => {
      if (response.statusCode === 404) resolve(agentLacks(path));
      createInterface(response).on('line', (line) => {
        if (line.startsWith('data: ')) read(JSON.parse(line.slice('data: '.length)));
      });
      response.on('close', () => resolve(refusal('agent-down', 'ended', {})));
    });
    call.on('error', (error: NodeJS.ErrnoException) => resolve(explain(runDir, error)));
    call.end();
  });
}

function readAnswer<T>(path: string, status: number, text: string): Result<T> {
  if (status === 404) return agentLacks(path);
  try {
    const data = JSON.parse(text);
    if (status === 200) return ok(data);
    const {
      code = 'agent',
      message = `The agent refused, and does not say why (HTTP ${status}).`,
    } = data;
    return refuse(`${code}`, `${message}`);
  } catch {
    return refuse('agent', `The agent answered something that is not JSON (HTTP ${status}).`);
  }
}

/** What to do where none runs. The last one may have left word for plugins: that it could not start, or that its node left. */
function notRunning(runDir: string, socket: string): Result<never> {
  const read = readAgentFile(nodeFiles, runDir);
  const { ready = false, reasons = [] } = typeof read !== 'string' && read.ok ? read.value : {};
  const [reason] = reasons;
  if (ready || reason === undefined || ordinaryReasons.includes(reason))
    return refusal('agent-down', 'not-running', { socket });
  return refusal('agent-down', 'failed', { socket, detail: reason });
}

function explain(runDir: string, error: NodeJS.ErrnoException): Result<never> {
  const socketPath = apiSocketPath(runDir);
  if (error.code === 'ENOENT' || error.code === 'ECONNREFUSED') {
    return notRunning(runDir, socketPath);
  }
  if (error.code === 'EACCES') {
    return refusal('agent-down', 'no-permission', { socket: socketPath });
  }
  if (error.code === 'ENOTDIR') {
    return refuse(
      'config',
      `There can be no ${socketPath}: a part of that path is a file. Name the run directory of the agent with --run.`,
    );
  }
  const isSlow = error.code === 'ETIMEDOUT';
  const advice = isSlow
    ? ' It hangs, or is very busy: `hedgerow status` shows later whether anything was done.'
    : '';
  return refuse('agent', `Cannot ask the agent on ${socketPath}: ${error.message}.${advice}`);
}
