/** The ways in which an operator stops and starts an agent. */
import type { FaultEvent, Machine } from '../contract/index.ts';
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

/** The time that a stopping agent gets to send its last messages, in milliseconds. */
const shutdownGraceMs = 5;

/** An agent stops cleanly, and starts again. */
export const cleanRestartEvent: FaultEvent = defineFault('stop', (cluster, [pick, downMs = 0]) => {
  const node = nodeAt(cluster, pick);
  if (!node.isUp) return undefined;
  const { life } = node;
  node.take({ type: 'stopping' });
  cluster.after(shutdownGraceMs, () => {
    if (life !== node.life) return;
    node.crash('stop', false);
    cluster.after(downMs, () => node.start());
  });
  return `the agent of ${node.name} is stopped for ${downMs} ms`;
});

/** An operator passes `--alone` although other members run. That is harmless, because no disk was rolled back. */
export const startAloneEvent: FaultEvent = defineFault('alone', (cluster, [pick, downMs = 0]) => {
  const node = nodeAt(cluster, pick);
  if (!node.isUp) return undefined;
  node.crash('alone', false);
  cluster.after(downMs, () => node.start({ isAlone: true }));
  return `the agent of ${node.name} restarts with --alone`;
});

/** How long an operator takes to confirm a disk after its machine id has changed, in milliseconds. */
const confirmDelayMs = 180_000;

/** A machine gets another id, even if that costs a quorum. Its agent restarts, and an operator later confirms the disk. */
export const machineIdChangeEvent: FaultEvent = defineFault(
  'suspect',
  (cluster, [pick, downMs = 0]) => {
    const node = nodeAt(cluster, pick);
    if (!node.isUp) return undefined;
    node.crash('suspect', false);
    node.disk.hasOtherMachine = true;
    cluster.after(downMs, () => node.start());
    cluster.after(downMs + confirmDelayMs, () => confirmDisk(node));
    return `the agent of ${node.name} restarts with another machine id`;
  },
);

/** The operator confirms the disk of a running agent whose machine id changed, unless another machine has its key. */
export function confirmDisk(node: Machine): void {
  const { cluster, disk, member } = node;
  if (!disk.hasOtherMachine || node.isGone) return;
  const hasClone = cluster.nodesOf(member).some((each) => each !== node && !each.isGone);
  if (hasClone || !node.isUp) return cluster.after(10_000, () => confirmDisk(node));
  cluster.say(() => `— the operator confirms the disk of ${node.name}`);
  node.crash('advice', false);
  node.start({ isAdopted: true });
}
