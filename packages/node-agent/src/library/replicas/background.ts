/** Runs the background work of a replica that has the option `replicas`. */
import type { Agent } from '../../contract/agent.ts';

/** Starts the loop. Returns the agent, whose `stop` now ends that too. */
export function withLoop(agent: Agent, run: (signal: AbortSignal) => Promise<void>): Agent {
  const stopping = new AbortController();
  const loop = run(stopping.signal);
  async function stop(): Promise<void> {
    stopping.abort();
    await Promise.all([agent.stop(), loop]);
  }
  return { ...agent, stop, [Symbol.asyncDispose]: stop };
}
