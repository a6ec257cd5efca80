/** Starts an embedded agent together with the servers that its options ask for. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import type { AgentHandle } from '../api/handle.ts';
import type { ApiServer } from '../api/server.ts';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { createEventBuffer } from '../member/runtime/eventBuffer.ts';
import type { LibraryRole } from '../member/runtime/parts.ts';
import type { StartedMember } from '../member/startMember.ts';
import { mkdirDurably } from '../support/disk.ts';
import { fileErrorText } from '../support/fileErrorText.ts';
import { nextTurn } from '../support/turns.ts';

/**
 * Opens the state directory, starts the agent and connects to the cluster. A refusal leaves nothing running. Codes: `bad-option`,
 * `relative-path`, `state-...`, `storage-...`, `key-...`, `run-directory`, `interfaces`, `left`, the codes for a failure to listen and, for the
 * servers, `already-running`, `socket` and `http`.
 */
export async function createAgent(options: AgentOptions): Promise<Result<Agent>> {
  const started = await startWithServers(options);
  return started.ok ? ok(started.value.agent) : started;
}

/** Like `createAgent`, for any kind of agent. @internal */
export async function startWithServers(
  options: AgentOptions,
  role?: LibraryRole,
): Promise<Result<StartedMember>> {
  // Load the agent on demand. It is most of the library's code, so a static import would stall the program longer.
  const { startAgent } = await import('./startAgent.ts');
  await nextTurn();
  const started = await startAgent(options, role);
  if (!started.ok) return started;
  const served = await withServers(started.value.agent, options, role);
  return served.ok ? ok({ ...started.value, agent: served.value }) : served;
}

/** Starts the servers that the options ask for, and returns the agent whose `stop` closes them. A refusal stops the agent. @internal */
export async function withServers(
  agent: Agent,
  options: AgentOptions,
  role?: LibraryRole,
): Promise<Result<Agent>> {
  const { api, http, runDir = defaultRunDir } = options;
  const serverStarters: (() => Promise<Result<ApiServer>>)[] = [];
  if (api) serverStarters.push(() => serveApi(runDir, { ...agent, isPeer: role?.kind === 'peer' }));
  if (http !== undefined) serverStarters.push(() => serveHttp(http, agent, options.log));
  if (serverStarters.length === 0) return ok(agent);

  // Buffer the agent's events while the servers start, so that the caller still gets them.
  const events = createEventBuffer(agent);
  const servers: ApiServer[] = [];
  let stopping: Promise<unknown> | undefined;
  async function stop(): Promise<void> {
    // Stop the agent and the servers together. A server waits for its open requests, which end when the agent stops.
    stopping ??= Promise.all([...servers.map((server) => server.close()), agent.stop()]);
    await stopping;
  }
  for (const start of serverStarters) {
    const server = await start();
    if (!server.ok) {
      await stop();
      return server;
    }
    servers.push(server.value);
  }
  events.open();
  return ok({ ...agent, on: events.on, off: events.off, stop, [Symbol.asyncDispose]: stop });
}

/** Creates the run directory for the socket, which an agent without containers lacks. Code: `socket`. @internal */
export function createSocketDir(runDir: string): Result<void> {
  try {
    mkdirDurably(runDir, 0o700);
    return ok(undefined);
  } catch (error) {
    return refuse(
      'socket',
      `Cannot create ${runDir} for the socket of the local API: ${fileErrorText(error)}. Set \`runDir\` to a directory that this user may write.`,
    );
  }
}

async function serveApi(runDir: string, agent: AgentHandle): Promise<Result<ApiServer>> {
  const created = createSocketDir(runDir);
  if (!created.ok) return created;
  const { startApi } = await import('../api/server.ts');
  return startApi(runDir, agent);
}

async function serveHttp(
  endpoint: string,
  agent: Agent,
  log: AgentOptions['log'],
): Promise<Result<ApiServer>> {
  const { startMonitoring } = await import('../api/monitoring.ts');
  return startMonitoring(endpoint, agent, log);
}
