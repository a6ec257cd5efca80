/** What the agent's shell and the operator do about checkpoints. */
import { checkpointStatus } from '../../cluster/checkpoints/index.ts';
import type { Alarm } from '../../cluster/contract/index.ts';
import type { TakenCheckpoint } from '../contract/index.ts';
import { compact } from './diskMemory.ts';
import type { InnerMachine } from './inner.ts';

/** How long the operator takes to react to the alarm, and to look again. Milliseconds. */
const reactionMs = 120_000;

/** The life of each agent whose alarm the operator is attending to. */
const attended = new WeakMap<InnerMachine, number>();

/** The shell replaces the stored updates with what the cut left. */
export function tookCheckpoint(node: InnerMachine, taken: TakenCheckpoint): void {
  const { replica, disk, cluster } = node;
  if (replica !== undefined) compact(disk, replica);
  cluster.tookCheckpoint?.(node, taken);
}

/** True for an alarm whose runbook leads to `checkpoint take`. */
export function asksToConfirm({ code, cause }: Alarm): boolean {
  return code === 'checkpoint' && (cause === 'unconfirmed' || cause === 'conflict');
}

/** While such an alarm stands, the operator confirms the offered checkpoint if honest nodes have taken it too. */
export function confirmLater(node: InnerMachine): void {
  const { cluster, life } = node;
  if (attended.get(node) === life) return;
  attended.set(node, life);
  cluster.after(reactionMs, () => {
    const { state, replica } = node;
    if (life !== node.life || state === undefined || replica === undefined) return;
    attended.delete(node);
    const { offered } = checkpointStatus(state, { replica });
    if (offered === undefined || ![...state.alarms.values()].some(asksToConfirm)) return;
    confirmLater(node);
    if (!cluster.checkpoints?.generations.has(offered.id)) return;
    cluster.checkpoints.confirmed += 1;
    cluster.say(() => `— the operator confirms checkpoint ${offered.generation} on ${node.name}`);
    node.take({ type: 'takeCheckpoint', id: offered.id });
  });
}
