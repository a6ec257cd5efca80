/**
 * Pending writes: queued, proposed to guardians, or being stored. Any module may queue one, and only `commit` writes
 * it.
 */

import { overlaps, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import { entryId } from '../../entries/names.ts';
import type { SignedEntry, SignedRecord } from '../../entries/types.ts';
import type { Change } from '../../estate/index.ts';
import {
  type Applied,
  estateOf,
  type Intent,
  type NodeState,
  sliceOf,
  type Turn,
} from '../state/index.ts';

/** Queues a pending write; `flush` at the end of the step starts the write. */
export function intend(turn: Turn, intent: Intent): void {
  const { queue } = sliceOf(turn.state, 'writes');
  const at = intent.kind === 'republish' ? queue.findIndex(({ kind }) => kind === intent.kind) : -1;
  const other = queue[at];
  if (intent.kind !== 'republish' || other?.kind !== 'republish') queue.push(intent);
  else queue[at] = { kind: 'republish', ids: [...new Set([...other.ids, ...intent.ids])] };
}

/** Removes pending writes from the queue, as they are about to be proposed or stored. */
export function takeOut({ state }: Turn, intents: readonly Intent[]): void {
  const taken = new Set(intents);
  sliceOf(state, 'writes').queue = state.queue.filter((each) => !taken.has(each));
}

/** Returns the intents of a failed write to the front of the queue, so that they keep their original order. */
export function putBack({ state }: Turn, intents: readonly Intent[]): void {
  sliceOf(state, 'writes').queue = [...intents, ...state.queue];
}

/** Discards all queued writes. */
export function dropQueue({ state }: Turn): void {
  sliceOf(state, 'writes').queue = [];
}

/** True if a matching write is queued, proposed, or being stored. */
export function isOnItsWay(state: NodeState, matches: (intent: Intent) => boolean): boolean {
  const { decided, writing } = state.register;
  const isIdle = state.queue.length === 0 && decided.length === 0 && writing === undefined;
  if (isIdle && state.inFlight === undefined) return false;
  const among = (applied: readonly Applied[]): boolean =>
    applied.some(({ intent }) => matches(intent));
  if (state.queue.some(matches) || decided.some(({ applied }) => among(applied))) return true;
  if (writing !== undefined && among(writing)) return true;
  return state.inFlight !== undefined && among(state.inFlight.applied);
}

/** True if a matching change of the estate is queued, proposed, or being stored. */
export function isChangeOnItsWay<Kind extends Change['kind']>(
  state: NodeState,
  kind: Kind,
  matches: (change: Change & { readonly kind: Kind }) => boolean = () => true,
): boolean {
  const hasKind = (change: Change): change is Change & { kind: Kind } => change.kind === kind;
  return isOnItsWay(
    state,
    (each) => each.kind === 'change' && hasKind(each.change) && matches(each.change),
  );
}

/** True if a matching entry is queued for publishing or being stored. */
export function isEntryOnItsWay(
  state: NodeState,
  matches: (entry: SignedEntry) => boolean,
): boolean {
  return isOnItsWay(state, (each) => each.kind === 'publish' && each.entries.some(matches));
}

/** True while a grant of this pool to `to` is on its way and not acknowledged. Ignores counters up to `after`. */
export function isOutstanding(state: NodeState, to: MemberId, pool: string, after = 0): boolean {
  return (
    estateOf(state).outbox.some(
      (entry) => entry.to === to && entry.counter > after && entry.record.body.pool === pool,
    ) ||
    isOnItsWay(
      state,
      (intent) => intent.kind === 'grant' && intent.to === to && intent.pool === pool,
    )
  );
}

/** True if a pending write removes from the outbox all grants to the member `to`, at least up to `counter`. */
export function isAcknowledging(state: NodeState, to: MemberId, counter: number): boolean {
  return isChangeOnItsWay(
    state,
    'acknowledged',
    (change) => change.to === to && change.counter >= counter,
  );
}

/** True while a pending write yields some of these addresses because of a dispute resolution. */
export function isYielding(state: NodeState, pool: string, prefix: Cidr): boolean {
  return isChangeOnItsWay(
    state,
    'yield',
    (change) => change.pool === pool && overlaps(prefixOf(change.prefix), prefixOf(prefix)),
  );
}

/** True while exactly this record is waiting to be published in the replicated set. */
export function isPublishingRecord(state: NodeState, record: SignedRecord): boolean {
  const id = entryId(record);
  return isEntryOnItsWay(state, (entry) => entryId(entry) === id);
}

/** The last counter of a grant from a member whose acceptance is on its way to the register; 0 when there is none. */
export function lastAccepting(state: NodeState, from: MemberId): number {
  let last = 0;
  isOnItsWay(state, (intent) => {
    const isOne = intent.kind === 'change' && intent.change.kind === 'accept';
    if (isOne && intent.change.from === from) last = Math.max(last, intent.change.counter);
    return false;
  });
  return last;
}

/**
 * The counter of grants from a member that this node may report as accepted. It excludes those that the guardians have
 * decided but this node has not stored. Example: the disk is full. If the donor were told, it would drop the grant from
 * its outbox. If this node then died and its guardians were force-forgotten, no member would know who owns the
 * addresses.
 */
export function acceptedFrom(state: NodeState, from: MemberId): number {
  let accepted = estateOf(state).in[from] ?? 0;
  isOnItsWay(state, (intent) => {
    const isOne = intent.kind === 'change' && intent.change.kind === 'accept';
    if (isOne && intent.change.from === from)
      accepted = Math.min(accepted, intent.change.counter - 1);
    return false;
  });
  return accepted;
}

/** True when a grant's acceptance is already on its way to the register. */
export function isAccepting(state: NodeState, record: SignedRecord, from: MemberId): boolean {
  return isChangeOnItsWay(
    state,
    'accept',
    (change) => change.from === from && change.record.body.prefix === record.body.prefix,
  );
}
