/** Asks the guardians of a silent owner to reclaim one block of its reserve. */
import type { Cidr } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Pool } from '../../pool/types.ts';
import { knownGuardians, reclaimBlockFor } from '../recovery/index.ts';
import { send, type Turn } from '../state/index.ts';

/** The guardians are asked once a connected owner has left a request unanswered for this long. Milliseconds. */
export const ownerTimeoutMs = 350;

/** The guardians of a member's register, without that member. */
export function otherGuardiansOf(turn: Turn, owner: MemberId): readonly MemberId[] {
  const guardians = knownGuardians(turn, owner)?.members ?? [];
  return guardians.map(({ member }) => member).filter((member) => member !== owner);
}

/** Asks each guardian once. If this node is one of them, it returns its own refusal; the others send theirs. */
export function requestFromGuardians(
  turn: Turn,
  pool: Pool,
  block: Cidr,
  owner: MemberId,
): ReturnType<typeof reclaimBlockFor> {
  let refusal: ReturnType<typeof reclaimBlockFor>;
  for (const member of otherGuardiansOf(turn, owner)) {
    if (member === turn.state.member) refusal = reclaimBlockFor(turn, member, pool, block);
    else send(turn, member, { type: 'handOut', pool: pool.name, block });
  }
  return refusal;
}
