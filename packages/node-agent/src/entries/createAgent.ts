/** Starts an embedded agent together with the servers that its options ask for. */

import type { Result } from '@hedgerow/core';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { nextTurn } from '../support/turns.ts';
import { withServers } from './servers.ts';

/**
 * Opens the state directory, starts the agent and connects to the cluster. A refusal leaves nothing running. Codes: `bad-option`,
 * `relative-path`, `state-...`, `storage-...`, `key-...`, `run-directory`, `interfaces`, `left`, the codes for a failure to listen and, for the
 * servers, `already-running`, `socket` and `http`.
 */
export async function createAgent(options: AgentOptions): Promise<Result<Agent>> {
  // Load the agent on demand. It is most of the library's code, so a static import would stall the program longer.
  const { startAgent } = await import('./startAgent.ts');
  await nextTurn();
  const started = await startAgent(options);
  return started.ok ? withServers(started.value, options) : started;
}
