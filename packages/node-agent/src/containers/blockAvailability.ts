/** Tells a program outside the agent whether this node can allocate. */
import { readAgent, usableBlocksOf } from '@hedgerow/core/internal/claims';
import { nodeHost, openRunDir } from './allocator/context.ts';

/** The blocks that this node allocates from: none, only its offline blocks, or all. */
export type BlockAvailability = 'none' | 'offline' | 'all';

/** Returns which blocks this node can allocate from. It reads the run directory, so it needs no running agent. */
export function blockAvailability(runDir: string): BlockAvailability {
  const runPaths = openRunDir({ host: nodeHost, root: runDir, network: '' });
  if (!runPaths.ok) return 'none';
  const agent = readAgent(nodeHost, runPaths.value);
  if (!agent.ok || !agent.value?.wasReady) return 'none';
  const usable = usableBlocksOf(nodeHost, agent.value);
  if (!usable.ok) return 'none';
  return agent.value.isOffline || usable.value !== undefined ? 'offline' : 'all';
}
