/** Members that may vanish at any time, such as spot machines. */
import type { MemberId } from '../../crypto/types.ts';
import type { Env } from '../contract/index.ts';
import type { NodeState } from '../state/index.ts';

/** As `NodeContext`, whose module imports this one. */
type Node = { readonly state: NodeState; readonly env: Pick<Env, 'replica'> };

/** True if the member, by default this node, was admitted as ephemeral. */
export function isEphemeral({ state, env }: Node, member: MemberId = state.member): boolean {
  return env.replica.admissions.isEphemeral(member);
}
