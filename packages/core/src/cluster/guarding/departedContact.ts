/**
 * Extends hold-downs while a forgotten member is still in contact, because its containers may be running.
 *
 * Guarantees: no hold-down ends while this node is connected to a departed member, or rejects its connections because
 * it was revoked, or while one of its guardians reports contact. Example: only the link between the operator's node and
 * X is cut, and X is forgotten. The heir has no contact with X, but X's guardians do, and report it once per heartbeat.
 * Their reports extend the hold-down in memory only.
 */
import type { MemberId } from '../../crypto/types.ts';
import { extendHoldDowns } from '../blocks/index.ts';
import type { Piece } from '../contract/index.ts';
import { connectedPeers, mayBeReachable, turnedAway } from '../members/index.ts';
import { send, type Turn } from '../state/index.ts';

/**
 * Once per heartbeat: if this node is in contact with a departed member, extends its own hold-downs. If it was that
 * member's guardian, tells its peers to extend theirs.
 */
export function reportDepartedContact(turn: Turn): void {
  const { state, env } = turn;
  const { registers } = env.replica;
  const connected = connectedPeers(turn);
  const departed = [...connected, ...turnedAway(turn)].filter((member) => registers.isGone(member));
  if (departed.length > 0) extendHoldDowns(turn);
  for (const owner of departed) {
    // Use the published proofs to tell whether this node guarded the owner, because this node may have deleted its copy
    // of that register long ago.
    if (!registers.hasKept(state.member, owner)) continue;
    for (const to of connected) {
      if (!registers.isGone(to)) send(turn, to, { type: 'stillHeard', owner });
    }
  }
}

/**
 * Once per heartbeat, notifies other members if containers on this node still use their blocks. Example: this machine
 * lost its state directory, and rejoined as a new member. When the old member is forgotten, the notice is its heir's
 * only sign that the containers still run.
 */
export function reportBlocksInUse(turn: Turn): void {
  const { state, env } = turn;
  for (const { pool, prefix, phase, used } of state.blocks.values()) {
    if ((phase !== 'lost' && phase !== 'borrowed') || used === 0) continue;
    const owner = env.replica.view.lookup(pool, prefix)?.owner;
    if (owner === undefined || owner === state.member || env.replica.registers.isGone(owner))
      continue;
    if (mayBeReachable(turn, owner)) send(turn, owner, { type: 'stillUsed', pool, prefix });
  }
}

/**
 * Extends the hold-down of a block in which another member has containers. A false report can only delay the block's
 * reuse.
 */
export function onBlockStillUsed(turn: Turn, { pool, prefix }: Piece): void {
  extendHoldDowns(turn, { pool, prefix });
}

/**
 * Extends hold-downs if the sender, which must have been a guardian of the departed `owner`, is still in contact with
 * it.
 */
export function onDepartedContact(turn: Turn, from: MemberId, owner: MemberId): void {
  const { registers, admissions } = turn.env.replica;
  // Ignore an owner that was never admitted. Any member could invent an id, and forge proofs that its register is
  // sealed and that this member guarded it.
  if (!admissions.wasAdmitted(owner)) return;
  if (registers.isGone(owner) && registers.hasKept(from, owner)) extendHoldDowns(turn);
}
