/**
 * Pins this node's offline blocks: it publishes them in a statement, and asks every member to store that.
 *
 * Guarantees: a block may be recorded on disk as pinned only once every member has stored the pin. It leaves the
 * statement only after that record is durably gone. See docs/explanation/protocol/pins.md.
 * For a block that a program has chosen, a quorum of this node's guardians suffices: see ranges.md in that folder.
 */
import { sha256Hex, utf8 } from '../../crypto/bytes.ts';
import type { MemberId } from '../../crypto/types.ts';
import {
  isFirstStatement,
  isPinStatement,
  maxPins,
  type PinStatement,
  signPins,
} from '../../membership/pins.ts';
import type { Message, Piece } from '../contract/index.ts';
import {
  isInCrowd,
  isReachable,
  mayBeReachable,
  type NodeContext,
  stretchInCrowd,
} from '../members/index.ts';
import { awaitsMoreGuardians, guardiansOf, storesRegisterAlone } from '../register/index.ts';
import { requestDiff } from '../replication/index.ts';
import {
  blocksAmong,
  blocksWith,
  blocksWithout,
  isLargeCluster,
  mayOpenBlocks,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { isEntryPending, queueIntent } from '../writes/index.ts';

/** The first pause between two rounds of the poll. It doubles up to one heartbeat. Milliseconds. */
const firstPollPauseMs = 250;
/** The poll of a new range first asks only a quorum, because each reply costs a sync. It asks the others after this many milliseconds. */
const quorumHeadStartMs = 50;
/** How many members one round asks in a large cluster, where each needs a new connection. */
const maxConcurrentPolls = 16;

/** The members that could become an heir. That includes one that has not announced itself, because it may have synced. */
function possibleHeirs({ env }: NodeContext): readonly MemberId[] {
  const { admissions, registers } = env.replica;
  return admissions.members().filter((member) => !registers.isGone(member));
}

function memberListHash(members: readonly MemberId[]): string {
  return sha256Hex(utf8(members.join(' ')));
}

/**
 * The blocks that this node's statement should list: first those that its disk pins, then its other offline blocks. A
 * block that a program has chosen stays in the statement even while the disk lacks it, as after a restore.
 */
function blocksToPin({ state, env }: NodeContext): readonly Piece[] {
  const { stored, writing, pins, chosen, awaitsChoice } = state.offline ?? {};
  const published = env.replica.pins.of(state.member)?.blocks ?? [];
  if (awaitsChoice && !state.isLeaving) return published;
  const pinned = blocksWith(stored?.pinned, writing?.pinned);
  const kept = blocksWith(pinned, blocksAmong(published, chosen));
  const all = pins ? blocksWith(kept, stored?.blocks) : kept;
  return all.length > maxPins ? all.slice(0, maxPins) : all;
}

/** The doubted members of this node's statement that no operator has confirmed since. */
function doubtsToKeep({ state, env }: NodeContext): readonly MemberId[] {
  const { pins } = env.replica;
  const published = pins.of(state.member)?.doubted ?? [];
  if (state.offline?.awaitsChoice) return published;
  return published.filter((member) => !pins.confirmations().some((each) => each.member === member));
}

/** Adds a replaced peer to the doubted members of this node's statement. The caller repeats it until the statement has it. */
export function publishDoubt(turn: Turn, former: MemberId): void {
  const { state, env } = turn;
  const latest = env.replica.pins.of(state.member);
  if (latest === undefined || isPublishingPins(state)) return;
  const doubted = [...latest.doubted, former];
  const statement = signPins(env.signer, state.network, latest, latest.blocks, doubted);
  queueIntent(turn, { kind: 'publish', entries: [statement] });
}

function isSubset(subset: readonly Piece[], all: readonly Piece[] | undefined): boolean {
  return blocksWithout(subset, all).length === 0;
}

function isPublishingPins(state: NodeState): boolean {
  return isEntryPending(state, (entry) => entry.type === 'register' && isPinStatement(entry));
}

/** Publishes this node's pin statement if it is outdated, and otherwise continues the poll. Called in every step. */
export function advancePinning(turn: Turn): void {
  const { state, env } = turn;
  const slice = sliceOf(state, 'supply');
  const latest = env.replica.pins.of(state.member);
  const publishedPins = latest?.blocks ?? [];
  if (!state.offline?.pins && publishedPins.length === 0) return;
  const previousPoll = slice.pinPoll;
  slice.pinPoll = undefined;
  if (!mayOpenBlocks(state) || isPublishingPins(state)) return;
  const blocks = blocksToPin(turn);
  const awaitsChoice = state.offline?.awaitsChoice === true;
  // A program's first statement is empty. It gives the poll something to ask about, and never outranks a later one.
  const lacksStatement = awaitsChoice && latest === undefined;
  const doubted = doubtsToKeep(turn);
  const isCurrent =
    blocks.length === publishedPins.length &&
    isSubset(blocks, publishedPins) &&
    doubted.length === (latest?.doubted.length ?? 0);
  // A peer without ranges repeats that statement, or the others would take it for a newcomer that was refused.
  const seemsNew = state.offline?.isEstablished && latest !== undefined && isFirstStatement(latest);
  if (lacksStatement || seemsNew || !isCurrent) {
    queueIntent(turn, {
      kind: 'publish',
      entries: [signPins(env.signer, state.network, latest, blocks, doubted)],
    });
    return;
  }
  if (latest === undefined) return;
  // Without guardians, the poll would ask each member that connects, and again whenever another is admitted.
  if (isFirstStatement(latest) && isInCrowd(state) && awaitsMoreGuardians(turn)) return;
  if (!awaitsChoice && isSubset(publishedPins, state.offline?.stored?.pinned)) return;
  const { id } = latest;
  slice.pinPoll =
    previousPoll?.id === id
      ? previousPoll
      : {
          id,
          storedBy: new Set(),
          isComplete: false,
          askAtMs: env.nowMs,
          pauseMs: firstPollPauseMs,
        };
  pollPinsIfDue(turn);
}

function pollPinsIfDue(turn: Turn): void {
  const { state, env } = turn;
  const poll = sliceOf(state, 'supply').pinPoll;
  if (poll === undefined || poll.isComplete || env.nowMs < poll.askAtMs) return;
  const awaited = membersBlockingPins(turn);
  poll.isComplete = awaited.length === 0;
  const isForRange = state.offline?.chosen !== undefined && !state.offline.awaitsChoice;
  const asksQuorumFirst = (isForRange || isInCrowd(state)) && poll.members === undefined;
  const quorum = asksQuorumFirst ? smallestQuorum(state) : undefined;
  const pauseMs = quorum && !isInCrowd(state) ? quorumHeadStartMs : poll.pauseMs;
  poll.askAtMs = env.nowMs + stretchInCrowd(state, pauseMs);
  poll.pauseMs = Math.min(2 * poll.pauseMs, state.tuning.heartbeatMs);
  poll.members = memberListHash(possibleHeirs(turn));
  const pinPollMessage = { type: 'pins', id: poll.id, members: poll.members } as const;
  // A peer needs only its guardians, which stay connected. Members that are off would crowd them out of a round.
  const reachable = (quorum ?? awaited).filter((member) =>
    state.offline?.chosen ? isReachable(state, member) : mayBeReachable(turn, member),
  );
  for (const member of isLargeCluster(state) ? reachable.slice(0, maxConcurrentPolls) : reachable)
    send(turn, member, pinPollMessage);
}

/** As few connected guardians as make a quorum together with this node. Undefined if too few are connected. */
function smallestQuorum(state: NodeState): readonly MemberId[] | undefined {
  const { members, quorum } = guardiansOf(state);
  const others = members.filter((each) => each !== state.member && isReachable(state, each));
  const count = quorum - (members.includes(state.member) ? 1 : 0);
  return count > 0 && others.length >= count ? others.slice(0, count) : undefined;
}

/** The members that keep this node from pinning its offline blocks, because they have not stored the pins. */
export function membersBlockingPins(node: NodeContext): readonly MemberId[] {
  const { member, pinPoll, offline } = node.state;
  if (!offline?.pins || (!offline.awaitsChoice && blocksToPin(node).length === 0)) return [];
  if (pinPoll === undefined || pinPoll.isComplete) return [];
  const others = possibleHeirs(node).filter(
    (each) => each !== member && !pinPoll.storedBy.has(each),
  );
  if (!offline.chosen || !isGuardianQuorum(node.state, pinPoll.storedBy)) return others;
  if (!offline.awaitsChoice || !storesRegisterAlone(node.state)) return [];
  // A joining node waits for one reply, which it gets only once it has synced, and so knows all pools.
  if (offline.chosen.length === 0 && pinPoll.storedBy.size === 0) return others;
  // A register without guardians is restored with its disk, so only other members can know of a later statement.
  return others.filter((each) => isReachable(node.state, each));
}

/** This node's pin statement, once the poll of this start has confirmed that no later one exists. */
export function confirmedStatement({ state, env }: NodeContext): PinStatement | undefined {
  const { member, pinPoll } = state;
  const latest = env.replica.pins.of(member);
  return pinPoll?.isComplete && pinPoll.id === latest?.id ? latest : undefined;
}

/** True if these members and this node include a quorum of its guardians. */
function isGuardianQuorum(state: NodeState, others: ReadonlySet<MemberId>): boolean {
  const { members, quorum } = guardiansOf(state);
  if (members.length === 0) return true;
  return members.filter((each) => each === state.member || others.has(each)).length >= quorum;
}

/** Repeats the poll soon, because a member has answered, connected or departed. */
export function pollPinsSoon(turn: Turn): void {
  const { state, env } = turn;
  const poll = sliceOf(state, 'supply').pinPoll;
  if (poll === undefined) return;
  // No member confirms a round that named another list of members.
  const isVoid = isAwaited(state) && poll.members !== memberListHash(possibleHeirs(turn));
  poll.askAtMs = Math.min(
    poll.askAtMs,
    env.nowMs + (isVoid ? 0 : stretchInCrowd(state, firstPollPauseMs)),
  );
  poll.pauseMs = firstPollPauseMs;
}

/** Repeats a poll that a program waits for to one member. That member has connected, or has synced instead of confirming. */
export function repeatPinPoll(turn: Turn, member: MemberId): void {
  const { pinPoll } = turn.state;
  if (pinPoll === undefined || !isAwaited(turn.state) || pinPoll.storedBy.has(member)) return;
  const members = memberListHash(possibleHeirs(turn));
  send(turn, member, { type: 'pins', id: pinPoll.id, members });
}

function isAwaited({ offline, pinPoll }: NodeState): boolean {
  return offline?.chosen !== undefined && pinPoll?.isComplete === false;
}

/** When the poll next has work to do, in monotonic milliseconds. */
export function pinsWakeMs(state: NodeState): number {
  const { pinPoll } = state;
  return pinPoll?.isComplete === false ? pinPoll.askAtMs : Number.POSITIVE_INFINITY;
}

/** Confirms another member's pin statement. If this node lacks it or knows other members, it syncs instead. */
export function onPinPollRequest(
  turn: Turn,
  from: MemberId,
  { id, members }: Extract<Message, { type: 'pins' }>,
): void {
  const isKnown = turn.env.replica.pins.of(from)?.id === id;
  if (!isKnown || members !== memberListHash(possibleHeirs(turn)))
    return void requestDiff(turn, from);
  const message = { type: 'pinsStored', id } as const;
  turn.effects.push({ type: 'send', to: from, message, isAfterStore: true });
}

/** Counts a member's confirmation that it has stored this node's pin statement. */
export function onPinsStored(turn: Turn, from: MemberId, id: string): void {
  const poll = sliceOf(turn.state, 'supply').pinPoll;
  if (poll?.id !== id || poll.storedBy.has(from)) return;
  poll.storedBy.add(from);
  poll.isComplete ||= membersBlockingPins(turn).length === 0;
  pollPinsSoon(turn);
}

/** Those of `blocks` that the disk may record as pinned. Call it after `advancePinning`. */
export function pinnableBlocks({ state, env }: Turn, blocks: readonly Piece[]): readonly Piece[] {
  if (!state.offline?.pins) return [];
  const publishedPins = state.pinPoll?.isComplete
    ? env.replica.pins.of(state.member)?.blocks
    : undefined;
  const { pinned } = state.offline.stored ?? {};
  return blocksAmong(blocks, blocksWith(pinned, publishedPins));
}
