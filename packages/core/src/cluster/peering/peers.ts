/**
 * Whom this node stays connected to. In a small cluster that is everybody. In a larger one:
 *
 *  1. the guardians of its register, and those whose registers it keeps: they must hear each other;
 *  2. while blocks of forgotten members rest here, the guardians of those: one of them may still hear its owner;
 *  3. a few others, drawn at random. Over all these connections together gossip reaches everybody.
 *
 * With six guardians and three others each, a node has some eighteen connections, whatever the size of the cluster. A
 * random graph of that degree stays whole when a third of its nodes die at once. Everybody else is connected to when
 * there is something to say (see `send`).
 *
 * Guarantee: a cluster that was in two parts for long grows together again. Every few minutes another neighbour is drawn, from all
 * members, those that were out of reach too.
 */
import type { MemberId } from '../../crypto/types.ts';
import { isGuardian } from '../../register/index.ts';
import { keptNow } from '../guarding/index.ts';
import { livingMembers, missedMs } from '../members/index.ts';
import { estateOf, isLargeCluster, sliceOf, type Turn } from '../state/index.ts';

/** A neighbour that was not reached within this time makes way for another one. Milliseconds. */
const patienceMs = 30_000;
/** So many heartbeats after the last one the next neighbour is drawn, in place of the oldest. */
const renewal = 10;
/** A cluster that shrinks below this share of `meshUpTo` is small again. */
const shrunk = 0.75;
/** Forgotten members whose guardians are heard while blocks rest here: those from whom this node took something last. */
const mostRested = 8;

/** Members, guardians or connections changed: this node looks again whom it needs. */
export function peersChanged({ state }: Turn): void {
  if (!state.arePeersStale) sliceOf(state, 'peering').arePeersStale = true;
}

/** Works out whom to stay connected to, and tells it where that changed. */
export function peersDue(turn: Turn): void {
  const { state, env } = turn;
  const own = sliceOf(state, 'peering');
  own.arePeersStale = false;
  const { meshUpTo } = state.tuning;
  const wasLarge = isLargeCluster(state);
  if (!wasLarge && env.replica.members.size <= meshUpTo) return;
  const needed = neededPeers(turn);
  const staying = state.neighbours.filter((member) => mayStay(turn, member, needed));
  // While a thousand join this node hears of members a thousand times: it goes through all of them only where it has to draw.
  const isComplete = wasLarge && staying.length >= state.tuning.neighbours;
  if (!isComplete || env.nowMs >= state.renewAtMs) {
    const living = livingMembers(turn);
    const isLarge = living.length > (wasLarge ? meshUpTo * shrunk : meshUpTo);
    if (!isLarge) return stayConnectedToAll(turn);
    own.neighbours = drawNeighbours(turn, living, needed, staying);
  }
  const before = state.stayConnectedTo;
  const all = [...new Set([...needed, ...own.neighbours])];
  if (all.length === before?.size && all.every((member) => before.has(member))) return;
  own.stayConnectedTo = new Map(all.map((member) => [member, before?.get(member) ?? env.nowMs]));
  turn.effects.push({ type: 'peers', stayConnectedTo: all });
}

function stayConnectedToAll({ state, effects }: Turn): void {
  if (!isLargeCluster(state)) return;
  const own = sliceOf(state, 'peering');
  own.stayConnectedTo = undefined;
  own.neighbours = [];
  effects.push({ type: 'peers', stayConnectedTo: undefined });
}

/** Those whom this node must hear, or who must hear it. */
function neededPeers(turn: Turn): ReadonlySet<MemberId> {
  const { state, env } = turn;
  const { registers } = env.replica;
  const guardians = state.register.proposing?.proposer.set.members ?? [];
  const needed = new Set(guardians.map(({ member }) => member));
  for (const owner of state.keptEpochs.keys()) {
    const record = registers.isGone(owner) ? undefined : keptNow(turn, owner)?.record;
    if (record !== undefined && isGuardian(record.set, state)) needed.add(owner);
  }
  if (state.rests.size > 0) {
    const from = Object.keys(estateOf(state).in).filter((member) => registers.isGone(member));
    for (const owner of from.slice(-mostRested)) {
      for (const { member } of registers.latest(owner)?.members ?? []) needed.add(member);
    }
  }
  needed.delete(state.member);
  return new Set([...needed].filter((member) => !registers.isGone(member)));
}

/** Neighbours stay while they answer. */
function mayStay(turn: Turn, member: MemberId, needed: ReadonlySet<MemberId>): boolean {
  const { admissions, registers } = turn.env.replica;
  const lives = admissions.isAdmitted(member) && !registers.isGone(member);
  return lives && !needed.has(member) && missedMs(turn, member) < patienceMs;
}

/** Free places beside those who are `staying` go to others at random. Now and then one more is drawn. */
function drawNeighbours(
  turn: Turn,
  living: readonly MemberId[],
  needed: ReadonlySet<MemberId>,
  staying: readonly MemberId[],
): readonly MemberId[] {
  const { state, env } = turn;
  const { neighbours: count, heartbeatMs } = state.tuning;
  const drawn = [...staying];
  const isRenewed = env.nowMs >= state.renewAtMs && drawn.length === count;
  if (env.nowMs >= state.renewAtMs) {
    sliceOf(state, 'peering').renewAtMs = env.nowMs + renewal * heartbeatMs * (0.5 + env.random());
  }
  const wanted = isRenewed ? count + 1 : count;
  for (let tries = 8 * count; drawn.length < wanted && tries > 0; tries -= 1) {
    const member = living[Math.floor(env.random() * living.length)] as MemberId;
    const isNew = member !== state.member && !needed.has(member) && !drawn.includes(member);
    if (isNew) drawn.push(member);
  }
  return drawn.slice(-count);
}
