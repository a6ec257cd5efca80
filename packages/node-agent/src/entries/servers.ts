/** Adds the local API and the health checks to a member of any entry point. */
import { ok, type Result } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import type { AgentHandle } from '../api/handle.ts';
import type { ApiServer } from '../api/server.ts';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { createEventBuffer } from '../member/runtime/eventBuffer.ts';
import { createSocketDir } from '../support/socketDir.ts';

/** Starts the servers that the options ask for, and returns the agent whose `stop` closes them. A refusal stops the agent. */
export async function withServers(
  agent: Agent,
  options: AgentOptions,
  { isPeer = false }: { readonly isPeer?: boolean } = {},
): Promise<Result<Agent>> {
  const { api, http, runDir = defaultRunDir } = options;
  const serverStarters: (() => Promise<Result<ApiServer>>)[] = [];
  if (api) serverStarters.push(() => serveApi(runDir, { ...agent, isPeer }));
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
