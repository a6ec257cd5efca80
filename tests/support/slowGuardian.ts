// Three agents that guard each other's registers, of which one has a disk that can become slow.

import type { AgentProcess } from './agentProcess.ts';
import type { Cleanup } from './cleanup.ts';
import { createNodes, formCluster, startReady, untilGuarded } from './processCluster.ts';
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
  const slowNode = await createNode(cleanup, home, 'cedar', disk.enter);
  const nodes = [...(await createNodes(cleanup, ['alder', 'birch'], home)), slowNode] as const;
  for (const node of nodes) node.install(programs);
  const start = (node: TestNode) => startReady(node, ...(node === slowNode ? slowArgs : []));
  const { started } = await formCluster(nodes, ['vpn=10.218.0.0/16,routes=none'], start, 'at once');
  await untilGuarded(started);
  const [writer, healthy, slow] = started;
  const write = (name: string): Promise<unknown> =>
    writer.ask('/v1/durable', { name, pools: ['vpn'] });
  await until('a first write succeeds', () => write('first'));
  return { disk, slowNode, slow, healthy, write };
}
