/** The context of a running step, and helpers that send messages and raise alarms in it. */
import type { MemberId } from '../../crypto/types.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Refusal } from '../../result.ts';
import type { Alarm, BlockUsage, Effect, Env, Message } from '../contract/index.ts';
import { isClone, isLargeCluster, type NodeState, sliceOf } from './state.ts';

/** A message between this node's own proposers and acceptors, which is delivered before the step ends. */
export type LocalMessage = Extract<Message, { type: 'register' | 'registerAnswer' }>;

/**
 * An internal event, by which a module notifies higher layers without knowing them. `reducer/internalEvents.ts` lists the
 * handlers in order.
 */
export type InternalEvent =
  /** A proof about a member's register arrived in the replicated set. */
  | { readonly type: 'proof'; readonly owner: MemberId }
  /** Announcements, admissions, revocations or register proofs arrived. */
  | { readonly type: 'members' }
  /** Pool properties changed, and with them perhaps the usable addresses. */
  | { readonly type: 'pools' }
  /** The name may belong to a new pool already. */
  | { readonly type: 'poolRemoved'; readonly pool: string }
  /** Migration fences may have changed. */
  | { readonly type: 'fences' }
  /** These records are new in the replicated set. */
  | { readonly type: 'records'; readonly records: readonly SignedRecord[] }
  /** This node's register has moved to other guardians. */
  | { readonly type: 'guardians' }
  /**
   * The replicated set continues from a new checkpoint. Unless this node computed the checkpoint itself, anything in
   * the set may have changed.
   */
  | { readonly type: 'checkpoint'; readonly isChecked: boolean }
  /** A joining node has finished its first sync, and now acts on its replicated set. */
  | { readonly type: 'joined' };

/** The context of one running step: the state, the environment, and the effects so far. */
export interface Turn {
  readonly state: NodeState;
  readonly env: Env;
  readonly effects: Effect[];
  readonly localMessages: LocalMessage[];
  /** Emits an internal event. All its handlers have run when this returns. */
  readonly emit: (turn: Turn, event: InternalEvent) => void;
}

/** Sends a register message to a member, which may be this node itself. */
export function sendRegisterMessage(turn: Turn, to: string, message: LocalMessage): void {
  if (to === turn.state.member) turn.localMessages.push(message);
  else send(turn, to, message);
}

/** An unanswered on-demand dial is forgotten after this many heartbeats without another message. */
export const dialExpiryHeartbeats = 10;
/**
 * After this long without a message, a member that did not connect gets another attempt, since it may be back.
 * Milliseconds.
 */
const dialRetryMs = 30_000;

/**
 * Emits the effect that sends a message. In a large cluster, a message to an unconnected member opens an on-demand
 * connection, so this function also records in `state.called` when the dialling began.
 */
export function send(turn: Turn, to: string, message: Message): void {
  const { state, env } = turn;
  if (isClone(state)) return;
  if (isLargeCluster(state) && state.peers.get(to)?.connected !== true) {
    const lastMs = env.nowMs;
    const previous = state.pendingDials.get(to) ?? { sinceMs: lastMs, triedMs: lastMs, lastMs };
    const isExpired = lastMs - previous.lastMs > dialExpiryHeartbeats * state.tuning.heartbeatMs;
    const sinceMs = isExpired ? lastMs : previous.sinceMs;
    const triedMs = isExpired || isRedialDue(turn, to) ? lastMs : previous.triedMs;
    sliceOf(state, 'state').pendingDials.set(to, { sinceMs, triedMs, lastMs });
  }
  const checkpointId = env.replica.checkpoint?.id;
  const needsCheckpointId = checkpointId !== undefined && carriesCheckpointId(message);
  turn.effects.push({
    type: 'send',
    to,
    message: needsCheckpointId
      ? { ...message, checkpoint: message.checkpoint ?? checkpointId }
      : message,
  });
}

const typesWithCheckpointId = ['hello', 'syncHash', 'syncVector', 'syncSlice', 'syncIds'] as const;

/**
 * True for the messages that mean something only between peers with the same checkpoint. `send` adds its id to them.
 */
export function carriesCheckpointId(
  message: Message,
): message is Extract<Message, { type: (typeof typesWithCheckpointId)[number] }> {
  return (typesWithCheckpointId as readonly string[]).includes(message.type);
}

/** True if this node has not dialled the member for `dialRetryMs`, so the next message starts a new attempt. */
export function isRedialDue(
  { state, env }: Pick<Turn, 'state' | 'env'>,
  member: MemberId,
): boolean {
  const lastMs = state.pendingDials.get(member)?.lastMs ?? Number.NEGATIVE_INFINITY;
  return env.nowMs - lastMs >= dialRetryMs;
}

/** Drops the record of an on-demand dial, because the member has connected or the dial is old. */
export function clearDial({ state }: Turn, member: MemberId): void {
  sliceOf(state, 'state').pendingDials.delete(member);
}

/** Raises an alarm, once for each code and subject. */
export function raiseAlarm(turn: Turn, subject: string, alarm: Alarm): void {
  if (findAlarm(turn, alarm.code, subject) !== undefined) return;
  sliceOf(turn.state, 'state').alarms.set(alarmKey(alarm.code, subject), alarm);
  const reported = withInUseAddressCount(turn.state, alarm);
  turn.effects.push({ type: 'event', event: { type: 'alarm', alarm: reported } });
}

/** The alarm of this code and subject, while it stands. */
export function findAlarm(
  { state }: Turn,
  code: Alarm['code'],
  subject: string,
): Alarm | undefined {
  return state.alarms.get(alarmKey(code, subject));
}

/** Clears an alarm whose cause is gone. */
export function clearAlarm({ state }: Turn, code: Alarm['code'], subject: string): void {
  sliceOf(state, 'state').alarms.delete(alarmKey(code, subject));
}

/** Clears all alarms of one code. */
export function clearAlarms({ state }: Turn, code: Alarm['code']): void {
  const { alarms } = sliceOf(state, 'state');
  for (const [key, alarm] of alarms) if (alarm.code === code) alarms.delete(key);
}

function alarmKey(code: Alarm['code'], subject: string): string {
  return `${code} ${subject}`;
}

/** Throws for a violated invariant, so that the node stops before it does harm. */
export function failInvariant(violation: Refusal): never {
  throw new Error(`invariant broken: ${violation.code}: ${violation.message}`);
}

// This section appends the current number of addresses in use to the messages of some alarms.

/**
 * The alarm as it is reported now. With `countsLive`, its message ends with the number of addresses still in use, which
 * falls as containers end.
 */
export function withInUseAddressCount(state: NodeState, alarm: Alarm): Alarm {
  if (alarm.countsLive !== true) return alarm;
  const { code } = alarm;
  const blocks = [...state.blocks.values()].filter(
    ({ phase }) => code !== 'strays' || phase === 'lost',
  );
  const inUseText = stillUsed(blocks, code === 'forgotten' || code === 'strays');
  if (inUseText === '') return alarm;
  const inUse = blocks.reduce((sum, { used }) => sum + used, 0);
  return { ...alarm, args: { ...alarm.args, inUse }, message: `${alarm.message}. ${inUseText}` };
}

/**
 * Describes for an alarm how many addresses of these blocks are in use, or returns an empty string if none is.
 * `areLost` means that other members certainly own the blocks.
 */
export function stillUsed(blocks: Iterable<Pick<BlockUsage, 'used'>>, areLost: boolean): string {
  const counts = [...blocks].flatMap(({ used }) => (used > 0 ? [used] : []));
  const usedCount = counts.reduce((sum, each) => sum + each, 0);
  const blocksText = counts.length === 1 ? '(in 1 block)' : `(in ${counts.length} blocks)`;
  if (usedCount === 0) return '';
  const countText =
    usedCount === 1
      ? '1 address is still in use here'
      : `${usedCount} addresses are still in use here`;
  const adviceText =
    usedCount === 1 ? ': stop its container immediately' : ': stop those containers immediately';
  return `${countText}${areLost ? adviceText : ''} ${blocksText}`;
}

/** The brand of `ProofOfPersist`, by which the compiler checks that a write is stored before its consequences. */

declare const isOnDisk: unique symbol;

/**
 * Proof that a write is on disk. Only the commit module creates one, for each `persisted`. Functions that need a
 * durable write take it as an argument, so no code can send or acknowledge a grant, boot, or open a block too early.
 */
export interface ProofOfPersist {
  readonly [isOnDisk]: true;
}
