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
  type CensusOf,
  type Dealings,
  type Message,
  maxCounted,
} from '../contract/index.ts';
import { feed, latestAcceptor } from '../guarding/index.ts';
import { isReachable, knownMembers } from '../members/index.ts';
import { dropRecovery, ensureInSet, publishedTakeBacks, withOwnVotes } from '../recovery/index.ts';
import { isStuck, ownStuck } from '../register/index.ts';
import { unprovenReclaims } from '../replication/index.ts';
import {
  type Counting,
  estateOf,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { intend, isChangeOnItsWay, isOnItsWay } from '../writes/index.ts';
import { unpublishedPoolAdditions } from './additions.ts';
import { publishAccepted } from './lostRecords.ts';
import { apartMs, areOrdered } from './mayTake.ts';

type Question = Extract<Message, { type: 'census' }>;

/** The reason that an acceptor stores when a census stops its voting. */
const reason = 'census';

/**
 * Handles a census poll, which the heir repeats until it gets an answer. Ignores a poll without an authority's order.
 * Sends a refusal at once, and leaves any other answer to `countDue`. If this node is the heir, returns the refusal
 * instead of sending it.
 */
export function onCensus(
  turn: Turn,
  from: MemberId,
  { owners, stuck, orders }: Question,
): CensusAnswer | undefined {
  const { state, env } = turn;
  if (!areOrdered(turn, from, owners, orders) || env.replica.registers.isGone(from))
    return undefined;
  // Require each member's own signature on the claim that it has lost its quorum. A Byzantine heir could otherwise make
  // a healthy member's guardians stop voting.
  if (!stuck.every((each) => isStuckSigned(state.network, env.verify, each))) return undefined;
  if (state.quarantined || state.hasLeft) return undefined;
  const of = { owners, stuck };
  const isNew = (each: MemberId): boolean => !env.replica.registers.isOverridden(each);
  const reachableOwner = owners.find((each) => isNew(each) && isReachable(state, each));
  if (reachableOwner !== undefined) {
    return answer(turn, from, {
      ...refusal(of),
      problem: `${state.member} is connected to ${reachableOwner}`,
    });
  }
  const counting = state.censuses.answered;
  const isOther = counting !== undefined && counting.from !== from;
  if (isOther && env.nowMs - counting.sinceMs < apartMs(turn)) {
    return answer(turn, from, {
      ...refusal(of),
      problem: `${counting.from} is also running a census`,
    });
  }
  sliceOf(state, 'census').censuses.answered = {
    from,
    of,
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
export function countDue(turn: Turn): CensusAnswer | undefined {
  const { state } = turn;
  const counting = state.censuses.answered;
  if (counting === undefined || counting.isAnswered) return undefined;
  const { owners, stuck } = counting.of;
  for (const { member } of [...stuck, ...owners.map((member) => ({ member }))]) {
    dropRecovery(turn, member);
  }
  if (!fenceAll(turn, counting)) return undefined;
  for (const owner of owners) publishAccepted(turn, owner);
  if (isOnItsWay(state, ({ kind }) => kind === 'publish' || kind === 'republish')) return undefined;
  const isLost = isStuck(turn, owners);
  if (!isLost && (!state.booted || !barMembers(turn, owners))) return undefined;
  sliceOf(state, 'census').censuses.answered = { ...counting, isAnswered: true };
  const counted = count(turn, counting.of, !isLost);
  return answer(
    turn,
    counting.from,
    isLost ? { ...counted, ...lostQuorumFields(turn, stuck) } : counted,
  );
}

/**
 * Builds this node's signed statement, for a census, that it has lost its quorum. If the heir already lists this node
 * in `stuck`, adds this node's consent to become its own only guardian.
 */
function lostQuorumFields(
  turn: Turn,
  stuck: CensusOf['stuck'],
): Pick<CensusAnswer, 'own' | 'consent'> {
  const { state, env } = turn;
  const own = ownStuck(turn);
  const isListed = stuck.some(({ member, epoch }) => member === own.member && epoch === own.epoch);
  return isListed ? { own, consent: signConsent(state.network, env.signer, own) } : { own };
}

/**
 * Stops voting on the registers that the census concerns, and returns true once that is stored. A failed write is
 * retried after a pause, not in every step.
 */
function fenceAll(turn: Turn, counting: Counting): boolean {
  const { state, env } = turn;
  const { owners, stuck } = counting.of;
  const isDue = env.nowMs >= counting.fencesAtMs;
  let areAll = true;
  for (const [key, { record, flight }] of state.acceptors) {
    const { owner, set } = record;
    const ends = stuck.some(({ member, epoch }) => member === owner && set.epoch <= epoch);
    if (!ends && !owners.includes(owner)) continue;
    if (record.abstains !== undefined || record.frozen !== undefined) continue;
    areAll = false;
    if (!isDue || flight?.record.abstains !== undefined) continue;
    const fencesAtMs = env.nowMs + state.tuning.persistRetryMs;
    sliceOf(state, 'census').censuses.answered = { ...counting, fencesAtMs };
    feed(turn, key, { type: 'suspect', reason });
  }
  return areAll;
}

/**
 * Bars `owners`, the members being force-forgotten, in this node's register. Returns true once that change is stored
 * and no other write is under way.
 */
function barMembers(turn: Turn, owners: readonly MemberId[]): boolean {
  const { state } = turn;
  const estate = estateOf(state);
  const missing = owners.filter((owner) => !isShut(estate, owner));
  for (const member of missing) {
    const isComing = isChangeOnItsWay(state, 'shut', (change) => change.member === member);
    if (isComing) continue;
    const unproven = unprovenReclaims(turn, estate, member);
    for (const record of unproven) ensureInSet(turn, withOwnVotes(turn, record));
    if (unproven.length > 0) continue;
    for (const change of publishedTakeBacks(turn, estate, member))
      intend(turn, { kind: 'change', change });
    intend(turn, { kind: 'change', change: { kind: 'shut', member } });
  }
  if (missing.length > 0 || estate.unpublished !== undefined) return false;
  return state.register.decided.length === 0 && state.register.writing === undefined;
}

function count(turn: Turn, of: CensusOf, isDone: boolean): CensusAnswer {
  const { state } = turn;
  const estate = estateOf(state);
  const held = heldPrefixes(estate);
  const leaving = estate.outbox.map(({ to, record: { body } }) => ({
    pool: body.pool,
    prefix: body.prefix,
    to,
  }));
  const dealings = dealingsOf(state, of);
  const longestList = Math.max(held.length, leaving.length, dealings.length);
  if (longestList > maxCounted) {
    return {
      ...refusal(of),
      problem: `${state.member} has ${longestList} prefixes to report, and the limit of a census reply is ${maxCounted}`,
    };
  }
  const owned = ownedHash(turn, of);
  const additions = unpublishedPoolAdditions(state, of);
  return { ...of, isShut: isDone, held, leaving, additions, dealings, owned };
}

/**
 * Returns this node's grant counters for the members that have lost their quorum. If this node has lost its own,
 * returns all its counters.
 */
function dealingsOf(state: NodeState, { stuck }: CensusOf): readonly Dealings[] {
  const estate = estateOf(state);
  const isAbout = (member: MemberId): boolean => stuck.some((each) => each.member === member);
  const all = new Set([...Object.keys(estate.in), ...Object.keys(estate.out)]);
  return [...all]
    .filter((member) => stuck.length > 0 && (isAbout(state.member) || isAbout(member)))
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
export function ownedHash(turn: Turn, { owners, stuck }: CensusOf): string {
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

function refusal(of: CensusOf): CensusAnswer {
  return { ...of, isShut: false, held: [], leaving: [], additions: [], dealings: [], owned: '' };
}

function answer(turn: Turn, to: MemberId, reply: CensusAnswer): CensusAnswer | undefined {
  if (to === turn.state.member) return reply;
  send(turn, to, { type: 'censusAnswer', ...reply });
  return undefined;
}
