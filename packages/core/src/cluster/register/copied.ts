/**
 * How peers confirm a state directory that may be a copy, and so may have forgotten votes.
 *
 * Guarantees: the node neither boots nor votes until enough peers have sent `hello`. Four or more guardians then outvote
 * what it forgot. Three do not, so in such a register it makes no promise until it has accepted a new ballot, whose value
 * the other two have supplied. If one of those is a copy too, it answers the owner, or no quorum could form.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Change, Estate } from '../../estate/index.ts';
import { type Ask, sameBallot } from '../../register/index.ts';
import type { Message } from '../contract/index.ts';
import { acceptorKey, isBarredByCensus } from '../guarding/index.ts';
import { type Knowledge, livingMembers } from '../members/index.ts';
import { mayOpen, type NodeState, sliceOf, stateOf, type Turn } from '../state/index.ts';
import { guardiansOf, storesRegisterAlone } from './inReach.ts';
import { readOwn } from './own.ts';
import { endCopied } from './unconfirmed.ts';

/** Two quorums of this many guardians may share only one of them. */
const fragileSize = 3;

/** True until peers or an operator have confirmed a state directory that may be a copy. */
export function isUnconfirmedCopy(state: NodeState): boolean {
  return stateOf(state).copied !== undefined;
}

/** True while too few peers have sent `hello` to a copied state directory. */
export function awaitsGreetings(state: NodeState): boolean {
  return stateOf(state).copied?.isGreeted === false;
}

function hasDeparted({ state, env }: Knowledge, member: MemberId): boolean {
  const { registers, admissions } = env.replica;
  return (
    registers.isGone(member) || admissions.isRevoked(member) || isBarredByCensus(state, member)
  );
}

/** The peers that have not sent `hello`, or none if enough have: two, and a quorum of the guardians. */
function silentPeers(node: Knowledge): readonly MemberId[] {
  const { member, copied } = stateOf(node.state);
  const { members, quorum } = guardiansOf(node.state);
  const all = storesRegisterAlone(node.state) ? livingMembers(node) : members;
  const peers = all.filter((each) => each !== member && !hasDeparted(node, each));
  const silent = peers.filter((each) => !copied?.greeted.has(each));
  const needed = Math.max(fragileSize - 1, members.includes(member) ? quorum - 1 : quorum);
  return peers.length - silent.length >= needed ? [] : silent;
}

/** The other guardians of a register, if this node's acceptor may be outdated and they cannot outvote it. */
function dependsOn(node: Knowledge, key: string): readonly MemberId[] {
  const { acceptors, copied, member } = stateOf(node.state);
  const record = acceptors.get(key)?.record;
  const loaded = copied?.ballots.get(key);
  if (loaded === undefined || record?.accepted === undefined) return [];
  const { owner, set, accepted, abstains } = record;
  if (set.members.length !== fragileSize || !sameBallot(accepted.ballot, loaded)) return [];
  const isOver = (node.env.replica.registers.latest(owner)?.epoch ?? 0) > set.epoch;
  if (isOver || abstains !== undefined) return [];
  const others = set.members.map((each) => each.member).filter((each) => each !== member);
  return [owner, ...others].some((each) => hasDeparted(node, each)) ? [] : others;
}

/** The members that this node's copied state directory still waits for. */
export function awaitedByCopy(node: Knowledge): readonly MemberId[] {
  const { copied, acceptors, member } = stateOf(node.state);
  if (copied === undefined) return [];
  if (!copied.isGreeted) return silentPeers(node);
  const awaited = [...acceptors].flatMap(([key, { record }]) => {
    const others = dependsOn(node, key);
    return others.length === 0 || record.owner === member ? others : [record.owner];
  });
  return [...new Set(awaited)];
}

/** True if this node must not answer a proposer, because its state directory is an unconfirmed copy. */
export function withholdsVote(turn: Turn, from: MemberId, request: Ask<Estate, Change>): boolean {
  const { copied, acceptors, member } = turn.state;
  if (copied === undefined) return false;
  if (!('ballot' in request)) return copied.needsOperator;
  const key = acceptorKey(request.owner, request.epoch);
  // A register that this node stores alone is confirmed by the counters in `hello`, which it must read first.
  if (acceptors.get(key)?.record.set.members.length === 1) return false;
  if (!copied.isGreeted) return true;
  const others = dependsOn(turn, key);
  if (request.type === 'accept' || others.length === 0) return false;
  const isNeeded = others.some((each) => copied.greeted.get(each) === true);
  return !(isNeeded && from === request.owner && from !== member);
}

/** Counts a peer's `hello`. If the peer is a copied guardian of this node, plans the rewrite that makes it current. */
export function learnCopied(
  turn: Turn,
  from: MemberId,
  { isCopied }: Extract<Message, { type: 'hello' }>,
): void {
  const { state } = turn;
  const own = sliceOf(state, 'register');
  own.copied?.greeted.set(from, isCopied === true);
  if (isCopied && guardiansOf(state).members.includes(from)) own.wantsRewrite = true;
}

/** Rewrites this node's register for a copied guardian, as soon as no write is under way. */
export function rewriteDue(turn: Turn): void {
  if (turn.state.wantsRewrite && mayOpen(turn.state)) readOwn(turn);
}

/** Advances the confirmation. Returns true when the node begins to vote, and so can accept its owners' rewrites. */
export function confirmCopy(turn: Turn): boolean {
  const own = sliceOf(turn.state, 'register');
  const { copied } = own;
  if (copied === undefined || copied.needsOperator || awaitedByCopy(turn).length > 0) return false;
  if (copied.isGreeted) {
    if (own.booted) endCopied(turn);
    return false;
  }
  copied.isGreeted = true;
  return true;
}
