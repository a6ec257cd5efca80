/** Starts an embedded agent together with the servers that its options ask for. */
import { mkdirSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/claims';
import { createOutlet } from '../agent/runtime/outlet.ts';
import type { ApiServer } from '../api/server.ts';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { fileErrorText } from '../support/fileErrorText.ts';
import { nextTurn } from '../support/turns.ts';

/**
 * Opens the state directory, starts the agent and connects to the cluster. A refusal leaves nothing running. Codes: `bad-option`,
 * `relative-path`, `state-...`, `storage-...`, `key-...`, `run-directory`, `left`, the codes for a failure to listen and, for the
 * servers, `already-running`, `socket` and `http`.
 */
export async function createAgent(options: AgentOptions): Promise<Result<Agent>> {
  // The agent is most of the library's code. Loading it here shortens the stall that importing the library causes.
  const { createAgent: startAgent } = await import('../agent/createAgent.ts');
  await nextTurn();
  const started = await startAgent(options);
  if (!started.ok) return started;
  const agent = started.value;
  const { api, http, runDir = defaultRunDir } = options;
  const starts: (() => Promise<Result<ApiServer>>)[] = [];
  if (api) starts.push(() => serveApi(runDir, agent));
  if (http !== undefined) starts.push(() => serveHttp(http, agent));
  if (starts.length === 0) return started;

  // The servers take some turns of the event loop to start. The caller must still get the events of that time.
  const events = createOutlet(agent);
  const servers: ApiServer[] = [];
  let stopping: Promise<unknown> | undefined;
  async function stop(): Promise<void> {
    // A server waits for its open requests, which the agent ends by stopping.
    stopping ??= Promise.all([...servers.map((server) => server.close()), agent.stop()]);
    await stopping;
  }
  for (const start of starts) {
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

async function serveApi(runDir: string, agent: Agent): Promise<Result<ApiServer>> {
  try {
    // An agent that serves no containers has not created this directory.
    mkdirSync(runDir, { recursive: true, mode: 0o700 });
  } catch (error) {
    return refuse(
      'socket',
      `Cannot create ${runDir} for the socket of the local API: ${fileErrorText(error)}. Set \`runDir\` to a directory that this user may write.`,
    );
  }
  const { startApi } = await import('../api/server.ts');
  return startApi(runDir, agent);
}

async function serveHttp(endpoint: string, agent: Agent): Promise<Result<ApiServer>> {
  const { startMonitoring } = await import('../api/monitoring.ts');
  return startMonitoring(endpoint, agent);
}
