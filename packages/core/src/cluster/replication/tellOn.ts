/**
 * What came by comparing sets goes on to this node's other peers. Example: two halves of a large cluster were apart, and have just a few
 * connections to each other again. Gossip carries only what is said from now on, and what was said before would go on from node to node
 * whenever two of them happen to compare.
 *
 * Once nothing new has come for a moment the peers are told the mark of this set, and those whose set is another one ask for the difference.
 * While many join, sets always differ by what is on its way, so that moment is waited for; but not for ever, and after that there is a pause:
 * a member that lies can tell one node at a time what others lack.
 */
import { connectedPeers } from '../members/index.ts';
import { isLargeCluster, send, sliceOf, type Turn } from '../state/index.ts';

/** Gossip has reached everybody within this time. Milliseconds. */
const quietMs = 1_000;
/** So long at most is waited for a quiet moment, and so long at least until peers are told again. Milliseconds. */
const patienceMs = 10_000;

/** Something new came, by gossip or by comparing sets. */
export function noteNews({ state, env }: Turn, by: 'gossip' | 'comparing'): void {
  if (!isLargeCluster(state) || state.isNew) return;
  const { tellOn } = state;
  const { nowMs } = env;
  if (tellOn.atMs === undefined && by === 'gossip') return;
  const lastMs = tellOn.atMs === undefined ? nowMs + patienceMs : tellOn.lastMs;
  const firstMs = tellOn.toldMs + patienceMs;
  const atMs = Math.max(firstMs, Math.min(nowMs + quietMs, lastMs));
  sliceOf(state, 'replication').tellOn = { ...tellOn, atMs, lastMs };
}

/** Tells all peers what this node has, where some may lack it. */
export function tellOnDue(turn: Turn): void {
  const { state, env } = turn;
  const { atMs = Number.POSITIVE_INFINITY, lastMs } = state.tellOn;
  if (env.nowMs < atMs) return;
  sliceOf(state, 'replication').tellOn = { atMs: undefined, lastMs, toldMs: env.nowMs };
  const hash = env.replica.mark();
  for (const member of connectedPeers(turn)) send(turn, member, { type: 'syncHash', hash });
}
