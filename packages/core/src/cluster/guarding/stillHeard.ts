/**
 * A member was forgotten, and some still hear it: its containers may live. As long as that is so, no block that was
 * its may be used.
 *
 * Guarantees: while this node is connected to a member that is gone, or turns it away as it was revoked, or a guardian of it says so, no rest
 * ends. Example: only the cable between the operator's node and X is cut, and X is forgotten. The heir hears nothing
 * of X. The guardians of X do, and say so once an interval. What they say postpones the end of a rest, and changes
 * nothing that is stored.
 */
import type { MemberId } from '../../crypto/types.ts';
import { postpone } from '../blocks/index.ts';
import type { Piece } from '../contract/index.ts';
import { connectedPeers, isInReach, turnedAway } from '../members/index.ts';
import { send, type Turn } from '../state/index.ts';

/**
 * Once an interval: whom does this node hear that is gone? Then its own blocks go on resting, and, where it was a
 * guardian of that member, those of all others.
 */
export function tellStillHeard(turn: Turn): void {
  const { state, env } = turn;
  const { registers } = env.replica;
  const connected = connectedPeers(turn);
  const gone = [...connected, ...turnedAway(turn)].filter((member) => registers.isGone(member));
  if (gone.length > 0) postpone(turn);
  for (const owner of gone) {
    // What it kept of that register it may have dropped long ago.
    if (!registers.hasKept(state.member, owner)) continue;
    for (const to of connected) {
      if (!registers.isGone(to)) send(turn, to, { type: 'stillHeard', owner });
    }
  }
}

/**
 * Once an interval: are there containers here that live in blocks of others? The state directory was lost, say, and the machine came back as a new
 * member. When the old one is forgotten its heir hears this, and nobody hears the old one.
 */
export function tellStillUsed(turn: Turn): void {
  const { state, env } = turn;
  for (const { pool, prefix, phase, used } of state.blocks.values()) {
    if ((phase !== 'lost' && phase !== 'borrowed') || used === 0) continue;
    const owner = env.replica.view.lookup(pool, prefix)?.owner;
    if (owner === undefined || owner === state.member || env.replica.registers.isGone(owner))
      continue;
    if (isInReach(turn, owner)) send(turn, owner, { type: 'stillUsed', pool, prefix });
  }
}

/** A member has containers in this block. Whoever lies about that keeps blocks of forgotten members from use, and nothing else. */
export function onStillUsed(turn: Turn, { pool, prefix }: Piece): void {
  postpone(turn, { pool, prefix });
}

/** A member says that it hears one that is gone. Only a guardian of that one is believed. */
export function onStillHeard(turn: Turn, from: MemberId, owner: MemberId): void {
  const { registers, admissions } = turn.env.replica;
  // Anybody can prove the end of a name that it made up, and that it kept its register.
  if (!admissions.wasAdmitted(owner)) return;
  if (registers.isGone(owner) && registers.hasKept(from, owner)) postpone(turn);
}
