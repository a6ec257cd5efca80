/** In a large cluster a node is connected to a few others. */
import { seemsAlive } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Parts } from '../runtime/parts.ts';

/** True for a member that this node neither stays connected to nor has called in vain. Nobody knows whether it lives. */
export function isApart(
  { shell: { state }, env }: Pick<Parts, 'shell' | 'env'>,
  member: MemberId,
): boolean {
  const { stayConnectedTo } = state;
  const isLetGo = stayConnectedTo !== undefined && !stayConnectedTo.has(member);
  return isLetGo && seemsAlive({ state, env }, member);
}
