/**
 * The policy of `--forget-after`: `dueToForget` for an agent whose only evidence is its own contact with each member. Pure.
 *
 * Time counts against a member only while this node tries to reach it and is not itself cut off. Members that other operators forget
 * count toward this node's hourly limit.
 */
import type { MemberId } from '@hedgerow/core/crypto';
import type { PeerStatus } from '../../contract/status.ts';
import {
  dueToForget,
  graceMs,
  hourSeconds,
  isInContact,
  keyOf,
  type Memory,
  wasTracked,
} from './policy.ts';

/** What an agent keeps between observations. Only `forgotten` should outlive a restart: a stopped agent observes nothing. */
export interface Watch extends Memory {
  /** The members at the last observation; undefined before the first. */
  readonly members?: ReadonlySet<MemberId>;
  /** For each member that joined within the last hour, how many seconds ago. */
  readonly joined?: readonly number[];
  /** The member at which the round-robin dialing stopped. */
  readonly dialed?: MemberId;
}

/** One observation of this node's contact with the other members. */
export interface Contacts {
  /** The other members, as the agent's status lists them. */
  readonly peers: readonly PeerStatus[];
  /** The time since the last observation, or 0 at the first. */
  readonly passedMs: number;
  readonly afterMs: number;
  /** Members whose `forget` was refused since the last observation. Their time as unreachable restarts from zero. */
  readonly refused?: readonly MemberId[];
}

/** What the agent must do after an observation. It must store `watch.forgotten` before it orders a `forget`. */
export interface Orders {
  readonly watch: Watch;
  /** The members to forget. Each stays listed until it has departed or its `forget` is refused. */
  readonly forget: readonly MemberId[];
  /** Members without a direct connection. Dial them, so that the next observation shows contact with those that run. */
  readonly dial: readonly MemberId[];
  /** True if this node may be partitioned: it lost contact with at least half of the remaining cluster at once. */
  readonly isCutOff: boolean;
}

/** Each observation dials at most this many members in rotation, and as many again that have not answered. */
const maxDials = 16;

/** Returns the interval between checks for members to forget: an eighth of `--forget-after`, and at most 15 s. */
export function observeEveryMs(afterMs: number): number {
  return Math.min(15_000, afterMs / 8);
}

/** The members to forget and to dial now. A revoked member is never due: it cannot connect, whether it runs or not. */
export function unattendedOrders(before: Watch, seen: Contacts): Orders {
  const { passedMs, afterMs } = seen;
  const members = seen.peers.filter(({ gone }) => gone !== true);
  const silent = members.filter((peer) => peer.revoked !== true && !isInContact(peer, afterMs));
  const apart = silent.flatMap(({ member, apart }) => (apart ? [member] : [])).sort();
  const inTurn = nextInTurn(apart, before.dialed, seen);
  const memory = withOutcomes(before, members, seen.refused ?? []);
  const missing = silent.filter(
    ({ member, apart }) => !apart || wasTracked(memory, member) || inTurn.includes(member),
  );
  const secondsOf = (member: MemberId): number => memory.gone[keyOf(member)] ?? 0;
  const isRecent = (member: MemberId): boolean => secondsOf(member) * 1000 < togetherMs(afterMs);
  const lostTogether = missing.filter(({ member }) => isRecent(member)).length;
  const isCutOff = lostTogether >= members.length + 1 - missing.length;
  const joined = joinsOf(before, members, passedMs);
  const absent = new Set(isCutOff ? [] : missing.map(({ member }) => member));
  // Use ids as names, because `dueToForget` skips members that share a name, and autoscaled machines reuse names.
  const status = { name: '', peers: members.map((peer) => ({ ...peer, name: peer.member })) };
  const verdict = dueToForget(
    memory,
    { status, passedMs, afterMs, joined: joined.length, isConcurrent: true },
    ({ member }) => (absent.has(member) ? 'absent' : 'untracked'),
  );
  // While this node is cut off, the timers of recently lost members are reset, and those of the others are paused.
  const held = missing.map(({ member }) => [
    keyOf(member),
    isRecent(member) ? 0 : secondsOf(member),
  ]);
  const dialed = inTurn.at(-1) ?? before.dialed;
  const longestAbsent = apart
    .filter((member) => wasTracked(memory, member))
    .sort((a, b) => secondsOf(b) - secondsOf(a));
  const forget = verdict.forget.map(({ member }) => member);
  return {
    watch: {
      gone: isCutOff ? Object.fromEntries(held) : verdict.memory.gone,
      forgotten: verdict.memory.forgotten,
      members: new Set(members.map(({ member }) => member)),
      joined,
      ...(dialed === undefined ? {} : { dialed }),
    },
    forget,
    dial: [...new Set([...inTurn, ...longestAbsent.slice(0, maxDials)])],
    isCutOff,
  };
}

/**
 * Returns the least time until the member is due to be forgotten, counted from `passedMs` after the last observation.
 * It is 0 if the member is due, and undefined if no countdown is running.
 */
export function forgetInMs(
  watch: Watch,
  peer: PeerStatus,
  { afterMs, passedMs }: Pick<Contacts, 'afterMs' | 'passedMs'>,
): number | undefined {
  if (peer.connected || peer.gone || peer.revoked || peer.durable) return undefined;
  if (isInContact(peer, afterMs))
    return peer.apart ? undefined : afterMs + graceMs(afterMs) - (peer.lastHeardMs ?? 0);
  const seconds = watch.gone[keyOf(peer.member)];
  if (seconds === undefined) return peer.apart ? undefined : afterMs;
  return Math.max(0, Math.round(afterMs - seconds * 1000 - passedMs));
}

/** Returns the time window within which members that become unreachable count as lost at the same moment. */
function togetherMs(afterMs: number): number {
  return Math.min(afterMs / 2, hourSeconds * 1000);
}

/** Picks the next members to dial, round robin. It aims to dial each member twice within `togetherMs`. */
function nextInTurn(
  apart: readonly MemberId[],
  last: MemberId | undefined,
  { afterMs }: Contacts,
): readonly MemberId[] {
  const wanted = Math.ceil((2 * apart.length * observeEveryMs(afterMs)) / togetherMs(afterMs));
  const next = apart.findIndex((member) => last === undefined || member > last);
  const from = Math.max(0, next);
  return [...apart.slice(from), ...apart.slice(0, from)].slice(0, Math.min(wanted, maxDials));
}

/**
 * Updates the policy's memory with the outcomes of earlier `forget` orders. A refused order does not count toward the
 * hourly limit. A forgotten member does, even if another operator forgot it.
 */
function withOutcomes(
  before: Watch,
  members: readonly PeerStatus[],
  refused: readonly MemberId[],
): Memory {
  const gone = { ...before.gone };
  const forgotten = { ...before.forgotten };
  for (const key of refused.map(keyOf)) {
    if (gone[key] !== undefined) gone[key] = 0;
    delete forgotten[key];
  }
  const present = new Set(members.map(({ member }) => keyOf(member)));
  for (const key of Object.keys(gone)) if (!present.has(key)) forgotten[key] ??= 0;
  return { gone, forgotten };
}

function joinsOf(
  { members: known, joined = [] }: Watch,
  members: readonly PeerStatus[],
  passedMs: number,
): readonly number[] {
  const earlier = joined.map((ago) => ago + passedMs / 1000).filter((ago) => ago < hourSeconds);
  const added = known === undefined ? [] : members.filter(({ member }) => !known.has(member));
  return [...earlier, ...added.map(() => 0)];
}
