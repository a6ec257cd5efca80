/**
 * Peers that are not members here, and may stay connected to exchange a checkpoint: a retired member, which needs it to learn that it
 * has ended, and a member that joined after this node's checkpoint, whose admission is in a later one.
 */
import type { Env, Message, NodeState } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { isRetired } from '@hedgerow/core/internal/checkpoint';

/** How long a peer with another checkpoint has to prove its membership. Milliseconds. */
const proofMs = 5_000;
/** The transport has refused the gossip and the notices of a peer that was not a member for longer. Milliseconds. */
const briefMs = 2_000;

/** See the head of this file. */
export class Guests {
  readonly #env: Pick<Env, 'replica' | 'nowMs'>;
  readonly #state: Pick<NodeState, 'checkpoints'>;
  /** Connected non-members whose `hello` named another checkpoint, and when. */
  readonly #sinceMs = new Map<MemberId, number>();

  constructor(env: Pick<Env, 'replica' | 'nowMs'>, state: Pick<NodeState, 'checkpoints'>) {
    this.#env = env;
    this.#state = state;
  }

  has(peer: MemberId): boolean {
    const { replica, nowMs } = this.#env;
    if (replica.admissions.isAdmitted(peer) || replica.admissions.isRevoked(peer)) return false;
    if (isRetired(replica, peer)) return true;
    const sinceMs = this.#sinceMs.get(peer);
    if (sinceMs === undefined) return false;
    return nowMs - sinceMs < proofMs || this.#state.checkpoints?.reports.has(peer) === true;
  }

  /** Takes any message. */
  hear(from: MemberId, message: Message): void {
    if (message.type !== 'hello' || message.checkpoint === undefined) return;
    const { replica, nowMs } = this.#env;
    if (message.checkpoint === replica.checkpoint?.id || replica.admissions.isAdmitted(from))
      return;
    if (!this.#sinceMs.has(from)) this.#sinceMs.set(from, nowMs);
  }

  disconnected(peer: MemberId): void {
    this.#sinceMs.delete(peer);
  }

  /** After a checkpoint: the guests that it has made members, and whose connections must be opened again. */
  takeAdmitted(): readonly MemberId[] {
    const { replica, nowMs } = this.#env;
    const admitted = [...this.#sinceMs].filter(([peer]) => replica.admissions.isAdmitted(peer));
    for (const [peer] of admitted) this.#sinceMs.delete(peer);
    return admitted.flatMap(([peer, sinceMs]) => (nowMs - sinceMs > briefMs ? [peer] : []));
  }
}
