/**
 * This node's side as a polled member of a census: it fences off the "owners" (the members being force-forgotten), and
 * reports its own space.
 *
 * Guarantees: it answers only once no space of the owners can reach it any more. Its register refuses their grants. Its
 * outstanding grants to them count as theirs, and are in the replicated set. It has permanently stopped voting on their
 * registers. And none of its pending work can publish a record of theirs.
 */
import { encode } from 'cborg';
import { sha256Hex } from '../../crypto/bytes.ts';
import type { MemberId } from '../../crypto/types.ts';
import { acknowledgedCounter, heldPrefixes, isShut } from '../../estate/index.ts';
import { isStuckSigned, signConsent } from '../../register/index.ts';
import {
  type CensusAnswer,
  type CensusScope,
  type GrantCounters,
  type Message,
  maxCensusItems,
} from '../contract/index.ts';
import { latestAcceptor, stepAcceptor } from '../guarding/index.ts';
import { isReachable, knownMembers } from '../members/index.ts';
import {
  dropRecovery,
  ensureInReplica,
  publishedTakeBacks,
  withOwnGuardiansVotes,
} from '../recovery/index.ts';
import { hasLostQuorum, signLostQuorumStatement } from '../register/index.ts';
import { unprovenReclaims } from '../replication/index.ts';
import {
  type CensusPoll,
  estateOf,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { isChangePending, isIntentPending, queueIntent } from '../writes/index.ts';
import { hasValidOrders, minCensusGapMs } from './conditions.ts';
import { publishAcceptedGrants } from './lostRecords.ts';
import { unpublishedPoolAdditions } from './poolAdditions.ts';

type CensusMessage = Extract<Message, { type: 'census' }>;

/** The reason that an acceptor stores when a census stops its voting. */
const stopVotingReason = 'census';

/**
 * Handles a census poll, which the heir repeats until it gets an answer. Ignores a poll without an authority's order.
 * Sends a refusal at once, and leaves any other answer to `answerCensusIfReady`. If this node is the heir, returns the refusal
 * instead of sending it.
 */
export function onCensus(
  turn: Turn,
  from: MemberId,
  { owners, stuck, orders }: CensusMessage,
): CensusAnswer | undefined {
  const { state, env } = turn;
  if (!hasValidOrders(turn, from, owners, orders) || env.replica.registers.isGone(from))
    return undefined;
  // Require each member's own signature on the claim that it has lost its quorum. A Byzantine heir could otherwise make
  // a healthy member's guardians stop voting.
  if (!stuck.every((each) => isStuckSigned(state.network, env.verify, each))) return undefined;
  if (state.quarantined || state.hasLeft) return undefined;
  const scope = { owners, stuck };
  const isNotForgotten = (each: MemberId): boolean => !env.replica.registers.isOverridden(each);
  const reachableOwner = owners.find((each) => isNotForgotten(each) && isReachable(state, each));
  if (reachableOwner !== undefined) {
    return sendAnswer(turn, from, {
      ...emptyAnswer(scope),
      problem: `${state.member} is connected to ${reachableOwner}`,
    });
  }
  const poll = state.censuses.answered;
  const isOtherHeir = poll !== undefined && poll.from !== from;
  if (isOtherHeir && env.nowMs - poll.sinceMs < minCensusGapMs(turn)) {
    return sendAnswer(turn, from, {
      ...emptyAnswer(scope),
      problem: `${poll.from} is also running a census`,
    });
  }
  sliceOf(state, 'census').censuses.answered = {
    from,
    of: scope,
    sinceMs: env.nowMs,
    fencesAtMs: env.nowMs,
    isAnswered: false,
  };
  return undefined;
}

/**
 * Completes the preparations for answering a census, then answers. Called in every step; returns the answer if the
 * census is this node's own.
 */
export function answerCensusIfReady(turn: Turn): CensusAnswer | undefined {
  const { state } = turn;
  const poll = state.censuses.answered;
  if (poll === undefined || poll.isAnswered) return undefined;
  const { owners, stuck } = poll.of;
  for (const { member } of [...stuck, ...owners.map((member) => ({ member }))]) {
    dropRecovery(turn, member);
  }
  if (!stopVotingForCensus(turn, poll)) return undefined;
  for (const owner of owners) publishAcceptedGrants(turn, owner);
  if (isIntentPending(state, ({ kind }) => kind === 'publish' || kind === 'republish'))
    return undefined;
  const hasNoQuorum = hasLostQuorum(turn, owners);
  if (!hasNoQuorum && (!state.booted || !barMembers(turn, owners))) return undefined;
  sliceOf(state, 'census').censuses.answered = { ...poll, isAnswered: true };
  const ownAnswer = buildAnswer(turn, poll.of, !hasNoQuorum);
  return sendAnswer(
    turn,
    poll.from,
    hasNoQuorum ? { ...ownAnswer, ...lostQuorumFields(turn, stuck) } : ownAnswer,
  );
}

/**
 * Builds this node's signed statement, for a census, that it has lost its quorum. If the heir already lists this node
 * in `stuck`, adds this node's consent to become its own only guardian.
 */
function lostQuorumFields(
  turn: Turn,
  stuck: CensusScope['stuck'],
): Pick<CensusAnswer, 'own' | 'consent'> {
  const { state, env } = turn;
  const ownStatement = signLostQuorumStatement(turn);
  const isListed = stuck.some(
    ({ member, epoch }) => member === ownStatement.member && epoch === ownStatement.epoch,
  );
  return isListed
    ? { own: ownStatement, consent: signConsent(state.network, env.signer, ownStatement) }
    : { own: ownStatement };
}

/**
 * Stops voting on the registers that the census concerns, and returns true once that is stored. A failed write is
 * retried after a pause, not in every step.
 */
function stopVotingForCensus(turn: Turn, poll: CensusPoll): boolean {
  const { state, env } = turn;
  const { owners, stuck } = poll.of;
  const isDue = env.nowMs >= poll.fencesAtMs;
  let areAllStopped = true;
  for (const [key, { record, flight }] of state.acceptors) {
    const { owner, set } = record;
    const endsEpoch = stuck.some(({ member, epoch }) => member === owner && set.epoch <= epoch);
    if (!endsEpoch && !owners.includes(owner)) continue;
    if (record.abstains !== undefined || record.frozen !== undefined) continue;
    areAllStopped = false;
    if (!isDue || flight?.record.abstains !== undefined) continue;
    const retryAtMs = env.nowMs + state.tuning.persistRetryMs;
    sliceOf(state, 'census').censuses.answered = { ...poll, fencesAtMs: retryAtMs };
    stepAcceptor(turn, key, { type: 'suspect', reason: stopVotingReason });
  }
  return areAllStopped;
}

/**
 * Bars `owners`, the members being force-forgotten, in this node's register. Returns true once that change is stored
 * and no other write is under way.
 */
function barMembers(turn: Turn, owners: readonly MemberId[]): boolean {
  const { state } = turn;
  const estate = estateOf(state);
  const unbarredOwners = owners.filter((owner) => !isShut(estate, owner));
  for (const member of unbarredOwners) {
    const isPending = isChangePending(state, 'shut', (change) => change.member === member);
    if (isPending) continue;
    const reclaimsWithoutProof = unprovenReclaims(turn, estate, member);
    for (const record of reclaimsWithoutProof)
      ensureInReplica(turn, withOwnGuardiansVotes(turn, record));
    if (reclaimsWithoutProof.length > 0) continue;
    for (const change of publishedTakeBacks(turn, estate, member))
      queueIntent(turn, { kind: 'change', change });
    queueIntent(turn, { kind: 'change', change: { kind: 'shut', member } });
  }
  if (unbarredOwners.length > 0 || estate.unpublished !== undefined) return false;
  return state.register.decided.length === 0 && state.register.writing === undefined;
}

function buildAnswer(turn: Turn, scope: CensusScope, hasBarred: boolean): CensusAnswer {
  const { state } = turn;
  const estate = estateOf(state);
  const held = heldPrefixes(estate);
  const outgoingGrants = estate.outbox.map(({ to, record: { body } }) => ({
    pool: body.pool,
    prefix: body.prefix,
    to,
  }));
  const counters = grantCounters(state, scope);
  const longestList = Math.max(held.length, outgoingGrants.length, counters.length);
  if (longestList > maxCensusItems) {
    return {
      ...emptyAnswer(scope),
      problem: `${state.member} has ${longestList} prefixes to report, and the limit of a census reply is ${maxCensusItems}`,
    };
  }
  const ownershipViewHash = ownershipHash(turn, scope);
  const additions = unpublishedPoolAdditions(state, scope);
  return {
    ...scope,
    isShut: hasBarred,
    held,
    leaving: outgoingGrants,
    additions,
    dealings: counters,
    owned: ownershipViewHash,
  };
}

/**
 * Returns this node's grant counters for the members that have lost their quorum. If this node has lost its own,
 * returns all its counters.
 */
function grantCounters(state: NodeState, { stuck }: CensusScope): readonly GrantCounters[] {
  const estate = estateOf(state);
  const lacksQuorum = (member: MemberId): boolean => stuck.some((each) => each.member === member);
  const all = new Set([...Object.keys(estate.in), ...Object.keys(estate.out)]);
  return [...all]
    .filter((member) => stuck.length > 0 && (lacksQuorum(state.member) || lacksQuorum(member)))
    .map((member) => ({
      member,
      out: estate.out[member] ?? 0,
      given: acknowledgedCounter(estate, member),
      taken: estate.in[member] ?? 0,
    }));
}

/**
 * A hash of this node's knowledge: the members, the space of those that the census concerns, and the epochs of those
 * that have lost their quorum. The heir compares it to check that all answers have the same basis.
 */
export function ownershipHash(turn: Turn, { owners, stuck }: CensusScope): string {
  const { view, registers } = turn.env.replica;
  const members = [...owners, ...stuck.map(({ member }) => member)].sort();
  const pieces = members.map((member) => [
    member,
    [...view.ownedBy(member)]
      .map(({ pool, prefix, version, record }) => `${pool} ${prefix} ${version} ${record}`)
      .sort(),
  ]);
  const epochs = stuck.map(({ member }) => {
    const storedEpoch = latestAcceptor(turn.state, member)?.record.set.epoch ?? 1;
    return Math.max(storedEpoch, registers.latest(member)?.epoch ?? 1);
  });
  return sha256Hex(encode([knownMembers(turn), pieces, epochs]));
}

function emptyAnswer(scope: CensusScope): CensusAnswer {
  return { ...scope, isShut: false, held: [], leaving: [], additions: [], dealings: [], owned: '' };
}

function sendAnswer(turn: Turn, to: MemberId, reply: CensusAnswer): CensusAnswer | undefined {
  if (to === turn.state.member) return reply;
  send(turn, to, { type: 'censusAnswer', ...reply });
  return undefined;
}
