/** What a connected peer may do when it is not a member, has reached its publishing limit, or is revoked. */

import type { Env, Message, NodeState } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { encodeEntry } from '@hedgerow/core/internal/entries';
import { isFull, isRetired } from '@hedgerow/core/internal/replica';
import type { Log } from '../../contract/log.ts';
import type { Transport } from '../transport/index.ts';

/** How long a peer with another checkpoint has to prove its membership. Milliseconds. */
const proofTimeoutMs = 5_000;
/**
 * A guest that was connected for longer than this must reconnect once it is a member, because the transport has refused
 * its gossip and notices meanwhile.
 */
const reconnectThresholdMs = 2_000;

/**
 * Tracks guests: peers that this node does not know as members, and that may stay connected to exchange a checkpoint. A
 * retired member needs the checkpoint to learn that its membership has ended. A new member may have its admission in a
 * later checkpoint than this node's.
 */
export class GuestTracker {
  readonly #env: Pick<Env, 'replica' | 'nowMs'>;
  readonly #state: Pick<NodeState, 'checkpoints'>;
  /** Connected non-members whose `hello` named another checkpoint, and when. */
  readonly #guestSinceMs = new Map<MemberId, number>();

  constructor(env: Pick<Env, 'replica' | 'nowMs'>, state: Pick<NodeState, 'checkpoints'>) {
    this.#env = env;
    this.#state = state;
  }

  has(peer: MemberId): boolean {
    const { replica, nowMs } = this.#env;
    if (replica.admissions.isAdmitted(peer) || replica.admissions.isRevoked(peer)) return false;
    if (isRetired(replica, peer)) return true;
    const sinceMs = this.#guestSinceMs.get(peer);
    if (sinceMs === undefined) return false;
    return nowMs - sinceMs < proofTimeoutMs || this.#state.checkpoints?.reports.has(peer) === true;
  }

  /** Call it for every message. A non-member becomes a guest when its `hello` names another checkpoint. */
  onMessage(from: MemberId, message: Message): void {
    if (message.type !== 'hello' || message.checkpoint === undefined) return;
    const { replica, nowMs } = this.#env;
    if (message.checkpoint === replica.checkpoint?.id || replica.admissions.isAdmitted(from))
      return;
    if (!this.#guestSinceMs.has(from)) this.#guestSinceMs.set(from, nowMs);
  }

  disconnected(peer: MemberId): void {
    this.#guestSinceMs.delete(peer);
  }

  /** Removes the guests that a new checkpoint has made members, and returns those that must reconnect. */
  takeAdmitted(): readonly MemberId[] {
    const { replica, nowMs } = this.#env;
    const admittedGuests = [...this.#guestSinceMs].filter(([peer]) =>
      replica.admissions.isAdmitted(peer),
    );
    for (const [peer] of admittedGuests) this.#guestSinceMs.delete(peer);
    return admittedGuests.flatMap(([peer, sinceMs]) =>
      nowMs - sinceMs > reconnectThresholdMs ? [peer] : [],
    );
  }
}

/**
 * Returns a function that tells whether a member is still below its publishing limit. The caller ignores the updates of
 * a member that is not. The function logs each such member once.
 */
export function createPublishLimitCheck(
  { replica }: { readonly replica: Pick<Env['replica'], 'published'> },
  log: Pick<Log, 'warn'>,
): (member: MemberId) => boolean {
  const warnedMembers = new Set<MemberId>();
  return (member) => {
    const publishedVolume = replica.published(member);
    if (!isFull(publishedVolume)) return true;
    if (!warnedMembers.has(member)) {
      warnedMembers.add(member);
      log.warn(
        { member, ...publishedVolume },
        'a host exceeded its publishing limit, and its further entries are rejected: it is faulty or ' +
          'compromised. To remove it, run: hedgerow member revoke',
      );
    }
    return false;
  };
}

/**
 * Sends a revoked member its revocation, after the entries that prove the authority; an honest member then stops. Gossip is not
 * enough: the member would have to request any missing earlier entry, and no member answers it any more.
 */
export async function sendRevocation(
  env: Env,
  transport: Pick<Transport, 'orderLeave'>,
  member: MemberId,
): Promise<void> {
  for (const entry of env.replica.admissions.proofOfEnd(member)) {
    if (!(await transport.orderLeave(member, encodeEntry(entry)))) return;
  }
}
