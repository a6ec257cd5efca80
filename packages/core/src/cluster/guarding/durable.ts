/** What this node knows about the durable addresses of another member, without a quorum of that member's guardians. */
import type { MemberId } from '../../crypto/types.ts';
import { durableCount } from '../../estate/durable.ts';
import type { Env } from '../contract/index.ts';
import type { NodeState } from '../state/index.ts';
import { latestKept } from './acceptors.ts';

/**
 * Returns the member's number of durable addresses from its announcement, or from this node's copy of its register if
 * that is newer.
 */
export function knownDurable(
  state: NodeState,
  { replica }: Pick<Env, 'replica'>,
  member: MemberId,
): number {
  if (replica.registers.isGone(member)) return 0;
  const { count = 0, serial = 0 } = replica.members.get(member)?.durable ?? {};
  const kept = latestKept(state, member)?.record.accepted?.cell.value;
  return kept && !kept.sealed && (kept.durableSerial ?? 0) > serial ? durableCount(kept) : count;
}
