/** One step in the making: the state, the world, and the effects so far. */
import type { MemberId } from '../../crypto/types.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Refusal } from '../../result.ts';
import type { Alarm, BlockUsage, Effect, Env, Message } from '../contract/index.ts';
import { isLargeCluster, type NodeState, type State, sliceOf } from './state.ts';

/** What this node's proposers and acceptors say to each other: worked off before the step ends. */
export type Local = Extract<Message, { type: 'register' | 'registerAnswer' }>;

/**
 * What happened in a room that others, further on in the house, may have to act on. A room tells it and knows nobody
 * who listens; who does, and in which order, stands in one place: `reducer/happenings.ts`.
 */
export type Happening =
  /** A proof about a member's register came into the set. */
  | { readonly type: 'proof'; readonly owner: MemberId }
  /** Members announced something, were admitted or taken out, or proofs came. */
  | { readonly type: 'members' }
  /** Pools are not as they were: containers may have other addresses. */
  | { readonly type: 'pools' }
  /** Migration fences may have changed. */
  | { readonly type: 'fences' }
  /** Records that are new in the set. */
  | { readonly type: 'records'; readonly records: readonly SignedRecord[] }
  /** Other guardians keep this node's register now. */
  | { readonly type: 'guardians' }
  /** The set continues from a new checkpoint. Unless this node computed it, anything in the set may have changed. */
  | { readonly type: 'checkpoint'; readonly isChecked: boolean }
  /** This node is new no more: it goes by its set. */
  | { readonly type: 'joined' };

/** One step in the making. */
export interface Turn {
  readonly state: State;
  readonly env: Env;
  readonly effects: Effect[];
  readonly local: Local[];
  /** Tells what happened; all rooms that have to act on it have done so when this returns. */
  readonly happens: (turn: Turn, happening: Happening) => void;
}

/** Brings what proposers and acceptors say to each other to a member, this node itself included. */
export function deliver(turn: Turn, to: string, message: Local): void {
  if (to === turn.state.member) turn.local.push(message);
  else send(turn, to, message);
}

/** A call that was not repeated for so many heartbeats is over: the next one begins anew. */
export const longestPause = 10;
/** After such a pause a member that did not come is called once more: it may be back. Milliseconds. */
const callAgainMs = 30_000;

/**
 * Sends a message once this step's effects are carried out. In a large cluster that connects the two, where they are not;
 * `called` knows since when that fails.
 */
export function send(turn: Turn, to: string, message: Message): void {
  const { state, env } = turn;
  if (isLargeCluster(state) && state.peers.get(to)?.connected !== true) {
    const lastMs = env.nowMs;
    const before = state.called.get(to) ?? { sinceMs: lastMs, triedMs: lastMs, lastMs };
    const isOver = lastMs - before.lastMs > longestPause * state.tuning.heartbeatMs;
    const sinceMs = isOver ? lastMs : before.sinceMs;
    const triedMs = isOver || isCallDue(turn, to) ? lastMs : before.triedMs;
    sliceOf(state, 'state').called.set(to, { sinceMs, triedMs, lastMs });
  }
  const checkpoint = env.replica.checkpoint?.id;
  const isStamped = checkpoint !== undefined && carriesCheckpointId(message);
  turn.effects.push({
    type: 'send',
    to,
    message: isStamped ? { ...message, checkpoint } : message,
  });
}

const stamped = ['hello', 'syncHash', 'syncVector', 'syncSlice', 'syncIds'] as const;

/** True for the messages that mean something only between peers with the same checkpoint. `send` adds its id to them. */
export function carriesCheckpointId(
  message: Message,
): message is Extract<Message, { type: (typeof stamped)[number] }> {
  return (stamped as readonly string[]).includes(message.type);
}

/** True for a member that nobody called for a while: whether it comes shows with the next message. */
export function isCallDue({ state, env }: Turn, member: MemberId): boolean {
  const lastMs = state.called.get(member)?.lastMs ?? Number.NEGATIVE_INFINITY;
  return env.nowMs - lastMs >= callAgainMs;
}

/** A member is connected, or was called long ago: nobody waits for it any more. */
export function endCall({ state }: Turn, member: MemberId): void {
  sliceOf(state, 'state').called.delete(member);
}

/** Raises an alarm, once for each code and subject. */
export function raise(turn: Turn, subject: string, alarm: Alarm): void {
  if (alarmOf(turn, alarm.code, subject) !== undefined) return;
  sliceOf(turn.state, 'state').alarms.set(alarmKey(alarm.code, subject), alarm);
  const told = withLiveCount(turn.state, alarm);
  turn.effects.push({ type: 'event', event: { type: 'alarm', alarm: told } });
}

/** The alarm of this code and subject, while it stands. */
export function alarmOf({ state }: Turn, code: Alarm['code'], subject: string): Alarm | undefined {
  return state.alarms.get(alarmKey(code, subject));
}

/** Takes back an alarm whose cause is gone. */
export function lower({ state }: Turn, code: Alarm['code'], subject: string): void {
  sliceOf(state, 'state').alarms.delete(alarmKey(code, subject));
}

/** Takes back all alarms of one code. */
export function lowerAll({ state }: Turn, code: Alarm['code']): void {
  const { alarms } = sliceOf(state, 'state');
  for (const [key, alarm] of alarms) if (alarm.code === code) alarms.delete(key);
}

function alarmKey(code: Alarm['code'], subject: string): string {
  return `${code} ${subject}`;
}

/** A broken promise of our own code: stop before it does harm. */
export function broken(what: Refusal): never {
  throw new Error(`invariant broken: ${what.code}: ${what.message}`);
}

// What an alarm says when it is told: some go on with what lives here at that moment.

/**
 * The alarm in words for now. One that counts what is in use here changes as containers end:
 * "... 3 addresses are still in use here: stop those containers at once (in 2 blocks)".
 */
export function withLiveCount(state: NodeState, alarm: Alarm): Alarm {
  if (alarm.countsLive !== true) return alarm;
  const { code } = alarm;
  const blocks = [...state.blocks.values()].filter(
    ({ phase }) => code !== 'strays' || phase === 'lost',
  );
  const live = stillUsed(blocks, code === 'forgotten' || code === 'strays');
  if (live === '') return alarm;
  const inUse = blocks.reduce((sum, { used }) => sum + used, 0);
  return { ...alarm, args: { ...alarm.args, inUse }, message: `${alarm.message}. ${live}` };
}

/** How many addresses of these blocks are in use; empty when none is. `areLost`: others own them for certain. */
export function stillUsed(blocks: Iterable<Pick<BlockUsage, 'used'>>, areLost: boolean): string {
  const counts = [...blocks].flatMap(({ used }) => (used > 0 ? [used] : []));
  const live = counts.reduce((sum, each) => sum + each, 0);
  const where = counts.length === 1 ? '(in 1 block)' : `(in ${counts.length} blocks)`;
  if (live === 0) return '';
  const what =
    live === 1 ? '1 address is still in use here' : `${live} addresses are still in use here`;
  const stop =
    live === 1 ? ': stop its container immediately' : ': stop those containers immediately';
  return `${what}${areLost ? stop : ''} ${where}`;
}

/** "Stored, then sent", checked by the compiler. */

declare const isOnDisk: unique symbol;

/**
 * Proof that a write is on the disk. Only the commit room makes one, for each `persisted`; what may only follow from a
 * durable write asks for it. So nobody can send a grant, acknowledge one, boot, or open a block too early.
 */
export interface Durable {
  readonly [isOnDisk]: true;
}
