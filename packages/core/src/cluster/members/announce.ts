/** Publishes this node's announcement, and the membership entries that the shell passes in. */

import { entryId, signMember } from '../../entries/idsAndSignatures.ts';
import type { MemberBody, SignedEntry } from '../../entries/types.ts';
import { signLevel } from '../../membership/levels.ts';
import type { Input } from '../contract/index.ts';
import { sliceOf, type Turn } from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';
import { durableCountToAnnounce } from './durable.ts';

/** Sets this node's announcement and feature level, and publishes them if they changed. */
export function onAnnounce(turn: Turn, input: Extract<Input, { type: 'announce' }>): void {
  sliceOf(turn.state, 'members').announcement = input.body;
  if (input.level !== undefined) sliceOf(turn.state, 'members').level = input.level;
  announce(turn);
}

/**
 * A start that has not reached its guardians after this time announces itself anyway, because both they and this node
 * may have new addresses. Example: all hosts but one are renumbered. They can all dial that one, but find each other
 * only through new announcements. Milliseconds.
 */
const earlyAnnounceDelayMs = 10_000;

/**
 * True if a start that is cut off from its guardians may announce itself before it has booted. The intervals grow,
 * because it may be a clone: with no guardian to tell it so, it would keep contradicting the real node's announcement.
 */
function mayAnnounceEarly({ state, env }: Turn, isCutOff: boolean): boolean {
  if (!isCutOff || state.isInDoubt || state.quarantined) return false;
  const { startedAtMs, earlyAnnouncedAtMs } = state;
  const isFirst = earlyAnnouncedAtMs < startedAtMs;
  const earliestMs = isFirst
    ? startedAtMs + earlyAnnounceDelayMs
    : earlyAnnouncedAtMs + 4 * (earlyAnnouncedAtMs - startedAtMs);
  return env.nowMs >= earliestMs;
}

/**
 * Publishes this node's announcement if the replicated set has a different one, and the node is admitted. `isCutOff`:
 * the node is starting, and cannot reach a quorum of its guardians.
 */
export function announce(turn: Turn, isCutOff: boolean = false): void {
  const { state, env } = turn;
  const { announcement, level = 0 } = state;
  if (announcement === undefined || (!state.booted && !mayAnnounceEarly(turn, isCutOff))) return;
  if (!env.replica.admissions.isAdmitted(state.member)) return;
  const published = env.replica.members.get(state.member);
  const newDurableCountField = durableCountToAnnounce(turn);
  const durableCountField = newDurableCountField ?? published?.durable;
  const isAnnounced =
    published !== undefined && isSameAnnouncement(published, announcement) && !newDurableCountField;
  const isLevelKnown = level === 0 || env.replica.levels.of(state.member) >= level;
  if (isAnnounced && isLevelKnown) return;
  if (state.queue.some((intent) => intent.kind === 'publish')) return;
  const body: MemberBody = {
    ...announcement,
    ...(durableCountField && { durable: durableCountField }),
    network: state.network,
    member: state.member,
    sequence: (published?.sequence ?? 0) + 1,
  };
  if (!state.booted) sliceOf(state, 'members').earlyAnnouncedAtMs = env.nowMs;
  if (newDurableCountField) sliceOf(state, 'members').durableAnnouncedAtMs = env.nowMs;
  const entries: SignedEntry[] = isLevelKnown ? [] : [signLevel(env.signer, state.network, level)];
  if (!isAnnounced) entries.push(signMember(env.signer, body));
  queueIntent(turn, { kind: 'publish', entries });
}

function isSameAnnouncement(
  published: MemberBody,
  wanted: Omit<MemberBody, 'network' | 'member' | 'sequence'>,
) {
  return (
    published.name === wanted.name &&
    published.zone === wanted.zone &&
    published.store === wanted.store &&
    published.tunnelKey === wanted.tunnelKey &&
    published.value === wanted.value &&
    isSameList(published.nodeAddresses, wanted.nodeAddresses) &&
    isSameList(published.dial, wanted.dial) &&
    isSameList(published.inPools ?? [], wanted.inPools ?? [])
  );
}

function isSameList(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((each, index) => each === other[index]);
}

/**
 * Publishes the given membership entries that the replicated set lacks. This works even before the node has read its
 * register.
 */
export function onMembership(turn: Turn, input: Extract<Input, { type: 'membership' }>): void {
  const entries = input.entries.filter((entry) => !turn.env.replica.has(entryId(entry)));
  if (entries.length > 0) queueIntent(turn, { kind: 'publish', entries });
}
