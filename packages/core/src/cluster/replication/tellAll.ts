/**
 * What this node publishes goes to everybody by gossip, and what it published while it was alone goes with that. Example: a newcomer announces
 * itself before it has met anybody. Nobody could take what it says next without that, and all would have to ask for the beginning of its log.
 */
import type { Update } from '../../replica/types.ts';
import { inCompanySinceMs } from '../members/index.ts';
import { type NodeState, sliceOf, type Turn } from '../state/index.ts';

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
