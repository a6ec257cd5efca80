// How a node spreads new entries: its own by gossip, and those from a sync by notifying its other peers.
import type { Update } from '../../replica/types.ts';
import { connectedPeers, inCompanySinceMs } from '../members/index.ts';
import { isLargeCluster, type NodeState, send, sliceOf, type Turn } from '../state/index.ts';

// A node gossips each entry together with those that it published while it had no peers, such as a new member's announcement.
// Otherwise no peer could accept the later entry without first requesting the start of the log.

/** Who has just met somebody mostly publishes something soon. What it published before waits so long for that. Milliseconds. */
const greetingMs = 1_000;

/** Gossips an update that was stored and is in the set, once somebody is there to hear it. */
export function tellAll(turn: Turn, update: Update): void {
  sliceOf(turn.state, 'replication').untold = update;
  if (inCompanySinceMs(turn.state) !== undefined) tell(turn, update);
}

/** Gossips what was published while nobody was there, where nothing else took it along. */
export function tellAllDue(turn: Turn): void {
  const { untold } = turn.state;
  if (untold !== undefined && turn.env.nowMs >= tellAllMs(turn.state)) tell(turn, untold);
}

/** When that is. */
export function tellAllMs(state: NodeState): number {
  const sinceMs = state.untold === undefined ? undefined : inCompanySinceMs(state);
  return sinceMs === undefined ? Number.POSITIVE_INFINITY : sinceMs + greetingMs;
}

function tell({ state, env, effects }: Turn, update: Update): void {
  effects.push({ type: 'gossip', update, since: state.toldPlaces });
  const slice = sliceOf(state, 'replication');
  slice.toldPlaces = env.replica.ownPlaces;
  slice.untold = undefined;
}

// What came by comparing sets goes on to this node's other peers. Example: two halves of a large cluster were apart, and have just a few
// connections to each other again. Gossip carries only what is said from now on, and what was said before would go on from node to node
// whenever two of them happen to compare.
//
// Once nothing new has come for a moment the peers are told the mark of this set, and those whose set is another one ask for the difference.
// While many join, sets always differ by what is on its way, so that moment is waited for; but not for ever, and after that there is a pause:
// a member that lies can tell one node at a time what others lack.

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
