// Three agents that guard each other's registers, of which one has a disk that can become slow.

import type { AgentProcess } from './agentProcess.ts';
import type { Cleanup } from './cleanup.ts';
import { createSlowDisk, type SlowDisk } from './slowDisk.ts';
import { createHome, createNode, type Programs, type TestNode, thisBuild } from './testNode.ts';
import { until } from './until.ts';

export interface SlowGuardian {
  readonly disk: SlowDisk;
  readonly slowNode: TestNode;
  readonly slow: AgentProcess;
  /** The healthy guardian. Without it, each write needs the slow one. */
  readonly healthy: AgentProcess;
  /** Allocates a durable address on the third agent, which writes its register. Rejects if it is refused. */
  write(name: string): Promise<unknown>;
}

/** Starts the cluster, with all disks still fast. `slowArgs` are further options of the slow agent. */
export async function startSlowGuardian(
  cleanup: Cleanup,
  programs: Programs = thisBuild,
  slowArgs: readonly string[] = [],
): Promise<SlowGuardian> {
  const home = createHome(cleanup);
  const disk = await createSlowDisk(home);
  const first = await createNode(cleanup, home, 'alder');
  const second = await createNode(cleanup, home, 'birch');
  const slowNode = await createNode(cleanup, home, 'cedar', disk.enter);
  for (const node of [first, second, slowNode]) node.install(programs);
  const token = await first.init('vpn=10.218.0.0/16,routes=none');
  const writer = first.start();
  await writer.untilReady();
  for (const node of [second, slowNode]) await node.join(token);
  const [healthy, slow] = [second.start(), slowNode.start(...slowArgs)];
  await until('all have three guardians', async () => {
    const all = await Promise.all([writer, healthy, slow].map((agent) => agent.status()));
    return all.every(({ state, guardians }) => state === 'ready' && guardians.reachable === 3);
  });
  const write = (name: string): Promise<unknown> =>
    writer.ask('/v1/durable', { name, pools: ['vpn'] });
  await until('a first write succeeds', () => write('first'));
  return { disk, slowNode, slow, healthy, write };
}
