/**
 * How peers confirm a state directory that may be a copy, and so may have forgotten votes.
 *
 * Guarantees: the node neither boots nor votes until enough peers have sent `hello`. Four or more guardians then outvote
 * what it forgot. Three do not, so in such a register it makes no promise until it has accepted a new ballot, whose value
 * the other two have supplied. If one of those is a copy too, it answers the owner, or no quorum could form.
 *
 * Copies cannot vouch for each other, because none knows the members that joined after the backup. Without a voucher, a host
 * does not boot. A peer does, so that its program keeps its ranges, but it stays unconfirmed.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Change, Estate } from '../../estate/index.ts';
import { type Ask, sameBallot } from '../../register/index.ts';
import type { Message } from '../contract/index.ts';
import { acceptorKey, isBarredByCensus } from '../guarding/index.ts';
import { currentMembers, type NodeContext } from '../members/index.ts';
import { mayOpenBlocks, type NodeState, sliceOf, type Turn } from '../state/index.ts';
import { readOwnRegister } from './own.ts';
import { guardiansOf, storesRegisterAlone } from './quorum.ts';
import { markCopyConfirmed } from './unconfirmed.ts';

/** Two quorums of this many guardians may share only one of them. */
const fragileQuorumGuardianCount = 3;

/** True until peers or an operator have confirmed a state directory that may be a copy. */
export function isUnconfirmedCopy(state: NodeState): boolean {
  return state.copied !== undefined;
}

/** True while too few peers have sent `hello` to a copied state directory. */
export function awaitsHellos(state: NodeState): boolean {
  return state.copied?.hasEnoughHellos === false;
}

/** True while neither an operator nor a member that is no copy has vouched for this node's copied files. */
export function lacksVoucher(state: NodeState): boolean {
  return state.copied?.needsVoucher === true;
}

/** Records that a member vouches for the copied files, or that the program of a peer does. */
export function markCopyVouchedFor({ state }: Turn): void {
  const { copied } = sliceOf(state, 'register');
  if (copied !== undefined) copied.needsVoucher = false;
}

function hasDeparted({ state, env }: NodeContext, member: MemberId): boolean {
  const { registers, admissions } = env.replica;
  return (
    registers.isGone(member) || admissions.isRevoked(member) || isBarredByCensus(state, member)
  );
}

/** The peers that have not sent `hello`, or none if enough have: two, and a quorum of the guardians. */
function silentPeers(node: NodeContext): readonly MemberId[] {
  const { member, copied } = node.state;
  const { members, quorum } = guardiansOf(node.state);
  const all = storesRegisterAlone(node.state) ? currentMembers(node) : members;
  const peers = all.filter((each) => each !== member && !hasDeparted(node, each));
  const silent = peers.filter((each) => !copied?.isCopyBySender.has(each));
  const neededHelloCount = Math.max(
    fragileQuorumGuardianCount - 1,
    members.includes(member) ? quorum - 1 : quorum,
  );
  return peers.length - silent.length >= neededHelloCount ? [] : silent;
}

/** The other guardians of a register, if this node's acceptor may be outdated and they cannot outvote it. */
function requiredGuardians(node: NodeContext, key: string): readonly MemberId[] {
  const { acceptors, copied, member } = node.state;
  const record = acceptors.get(key)?.record;
  const ballotAtStart = copied?.ballots.get(key);
  if (ballotAtStart === undefined || record?.accepted === undefined) return [];
  const { owner, set, accepted, abstains } = record;
  if (
    set.members.length !== fragileQuorumGuardianCount ||
    !sameBallot(accepted.ballot, ballotAtStart)
  )
    return [];
  const isEpochOver = (node.env.replica.registers.latest(owner)?.epoch ?? 0) > set.epoch;
  if (isEpochOver || abstains !== undefined) return [];
  const others = set.members.map((each) => each.member).filter((each) => each !== member);
  return [owner, ...others].some((each) => hasDeparted(node, each)) ? [] : others;
}

/** The members that this node's copied state directory still waits for. */
export function membersAwaitedToConfirmCopy(node: NodeContext): readonly MemberId[] {
  const { copied, acceptors, member } = node.state;
  if (copied === undefined) return [];
  if (!copied.hasEnoughHellos) return silentPeers(node);
  const awaited = [...acceptors].flatMap(([key, { record }]) => {
    const others = requiredGuardians(node, key);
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
  if (!copied.hasEnoughHellos) return true;
  const others = requiredGuardians(turn, key);
  if (request.type === 'accept' || others.length === 0) return false;
  const isVoteNeeded = others.some((each) => copied.isCopyBySender.get(each) === true);
  return !(isVoteNeeded && from === request.owner && from !== member);
}

/** Counts a peer's `hello`. If the peer is a copied guardian of this node, plans the rewrite that makes it current. */
export function recordHelloForCopyCheck(
  turn: Turn,
  from: MemberId,
  { isCopied, awaitsOperator }: Extract<Message, { type: 'hello' }>,
): void {
  const { state } = turn;
  const slice = sliceOf(state, 'register');
  slice.copied?.isCopyBySender.set(from, isCopied === true);
  // Before the boot, a `hello` that contradicts the register stops the start. A peer may already have booted.
  const isContradicted = state.booted && state.needsConfirmation;
  if (!isCopied && !awaitsOperator && !isContradicted) markCopyVouchedFor(turn);
  if (isCopied && guardiansOf(state).members.includes(from)) slice.wantsRewrite = true;
}

/** Rewrites this node's register for a copied guardian, as soon as no write is under way. */
export function rewriteRegisterIfRequested(turn: Turn): void {
  if (turn.state.wantsRewrite && mayOpenBlocks(turn.state)) readOwnRegister(turn);
}

/** Advances the confirmation. Returns true when the node begins to vote, and so can accept its owners' rewrites. */
export function confirmCopiedStateDirectory(turn: Turn): boolean {
  const slice = sliceOf(turn.state, 'register');
  const { copied } = slice;
  if (copied === undefined || copied.needsOperator || membersAwaitedToConfirmCopy(turn).length > 0)
    return false;
  if (copied.hasEnoughHellos) {
    if (slice.booted && !copied.needsVoucher) markCopyConfirmed(turn);
    return false;
  }
  const isPeer = turn.state.offline?.chosen !== undefined;
  if (copied.needsVoucher && !isPeer) return false;
  copied.hasEnoughHellos = true;
  return true;
}
