/**
 * This node answers a census that an authority ordered: it gives the owners up, and tells what it has itself.
 *
 * Guarantees: it answers only once nothing of the owners can come to it any more. Its register refuses their grants.
 * What was on its way to them counts as theirs, and is in the set. Its acceptors for them say nothing for ever. And
 * nothing that it is still doing can bring a record of theirs into the set.
 */
import { encode } from 'cborg';
import { sha256Hex } from '../../crypto/bytes.ts';
import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/names.ts';
import { acknowledgedCounter, heldPrefixes, isShut } from '../../estate/index.ts';
import { isStuckSigned, signConsent } from '../../register/index.ts';
import {
  type CensusAnswer,
  type CensusOf,
  type Dealings,
  type Message,
  maxCounted,
} from '../contract/index.ts';
import { feed, latestKept } from '../guarding/index.ts';
import { isReachable, knownMembers } from '../members/index.ts';
import { dropRecovery, ensureInSet, publishedTakeBacks } from '../recovery/index.ts';
import { isStuck, ownStuck } from '../register/index.ts';
import {
  type Counting,
  estateOf,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { intend, isChangeOnItsWay, isOnItsWay } from '../writes/index.ts';
import { keptAdditions } from './additions.ts';
import { apartMs, areOrdered } from './mayTake.ts';

type Question = Extract<Message, { type: 'census' }>;

/** Why an acceptor abstains. */
const reason = 'census';

/**
 * An heir asks, and repeats that until it has an answer. Without the order of an authority it gets none, and nothing is
 * done. The answer comes later, from `countDue`, unless this node must refuse. What this node answers to itself is returned; others get a message.
 */
export function onCensus(
  turn: Turn,
  from: MemberId,
  { owners, stuck, orders }: Question,
): CensusAnswer | undefined {
  const { state, env } = turn;
  if (!areOrdered(turn, from, owners, orders) || env.replica.registers.isGone(from))
    return undefined;
  // Without this a liar could call a healthy member stuck, and its guardians would fall silent.
  if (!stuck.every((each) => isStuckSigned(state.network, env.verify, each))) return undefined;
  if (state.quarantined || state.hasLeft) return undefined;
  const of = { owners, stuck };
  const isNew = (each: MemberId): boolean => !env.replica.registers.isOverridden(each);
  const heard = owners.find((each) => isNew(each) && isReachable(state, each));
  if (heard !== undefined) {
    return answer(turn, from, {
      ...refusal(of),
      problem: `${state.member} is connected to ${heard}`,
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
 * Does what is left to do before the answer, and answers when nothing is. Called in every step; returns the answer to
 * this node itself.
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
  if (!isLost && (!state.booted || !shutOut(turn, owners))) return undefined;
  sliceOf(state, 'census').censuses.answered = { ...counting, isAnswered: true };
  const counted = count(turn, counting.of, !isLost);
  return answer(turn, counting.from, isLost ? { ...counted, ...ownWord(turn, stuck) } : counted);
}

/**
 * A node that stops while it accepts a grant may hold the space without the record, and relies on the donor to send that again. If it
 * is the donor's guardian, its copy of the donor's register is the last source.
 */
function publishAccepted(turn: Turn, donor: MemberId): void {
  const outbox = latestKept(turn.state, donor)?.record.accepted?.cell.value.outbox ?? [];
  const { holdings } = estateOf(turn.state);
  for (const { record } of outbox) {
    const id = recordId(record.body);
    if (holdings.some((each) => each.record === id)) ensureInSet(turn, record);
  }
}

/** What this node says of itself when it is stuck; that it goes on alone, once all others have heard so. */
function ownWord(turn: Turn, stuck: CensusOf['stuck']): Pick<CensusAnswer, 'own' | 'consent'> {
  const { state, env } = turn;
  const own = ownStuck(turn);
  const isHeard = stuck.some(({ member, epoch }) => member === own.member && epoch === own.epoch);
  return isHeard ? { own, consent: signConsent(state.network, env.signer, own) } : { own };
}

/**
 * True once all acceptors for these registers abstain, durably. A disk that refuses the write is tried again after a
 * pause, not in every step.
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

/** True once the owners are shut out of this node's register, and nothing that concerns them is under way. */
function shutOut(turn: Turn, owners: readonly MemberId[]): boolean {
  const { state } = turn;
  const estate = estateOf(state);
  const missing = owners.filter((owner) => !isShut(estate, owner));
  for (const member of missing) {
    const isComing = isChangeOnItsWay(state, 'shut', (change) => change.member === member);
    if (isComing) continue;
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
  const most = Math.max(held.length, leaving.length, dealings.length);
  if (most > maxCounted) {
    return {
      ...refusal(of),
      problem: `${state.member} has ${most} prefixes to report, and the limit of a census reply is ${maxCounted}`,
    };
  }
  const owned = ownedHash(turn, of);
  const additions = keptAdditions(state, of);
  return { ...of, isShut: isDone, held, leaving, additions, dealings, owned };
}

/** The grants between this node and the stuck members; between it and everybody, where it is stuck itself. */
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
 * Hash of who lives, what these members own, and in which epochs the stuck are, as this node knows it. Two nodes that
 * know the same have the same hash.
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
    const kept = latestKept(turn.state, member)?.record.set.epoch ?? 1;
    return Math.max(kept, registers.latest(member)?.epoch ?? 1);
  });
  return sha256Hex(encode([knownMembers(turn), pieces, epochs]));
}

function refusal(of: CensusOf): CensusAnswer {
  return { ...of, isShut: false, held: [], leaving: [], additions: [], dealings: [], owned: '' };
}

function answer(turn: Turn, to: MemberId, given: CensusAnswer): CensusAnswer | undefined {
  if (to === turn.state.member) return given;
  send(turn, to, { type: 'censusAnswer', ...given });
  return undefined;
}
