/** Tells a joining node that knows only the genesis from a node that has received the cluster's replicated set. */
import type { NodeContext } from './reachability.ts';

/**
 * True if this node is a founder, or has received the cluster's replicated set. The evidence is a checkpoint, or a
 * founder's announcement or departure. A join delivers no such evidence, and two joining nodes cannot get it from each
 * other. The answer follows from the stored set alone, so it also holds after a restart, an upgrade or a rollback.
 */
export function hasSynchronized({ state, env }: NodeContext): boolean {
  const { admissions, checkpoint, members, registers } = env.replica;
  if (checkpoint !== undefined) return true;
  return admissions.roots.founders.some(
    ({ member }) => member === state.member || members.has(member) || registers.isGone(member),
  );
}
