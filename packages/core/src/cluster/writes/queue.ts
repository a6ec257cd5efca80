/**
 * Pending writes: queued, proposed to guardians, or being stored. Any module may queue one, and only `commit` writes
 * it.
 */

import { overlaps, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import { entryId } from '../../entries/idsAndSignatures.ts';
import type { SignedEntry, SignedRecord } from '../../entries/types.ts';
import type { Change } from '../../estate/index.ts';
import {
  type AppliedIntent,
  estateOf,
  type Intent,
  type NodeState,
  sliceOf,
  type Turn,
} from '../state/index.ts';

/** Queues a pending write; `flush` at the end of the step starts the write. */
export function queueIntent(turn: Turn, intent: Intent): void {
  const { queue } = sliceOf(turn.state, 'writes');
  const index =
    intent.kind === 'republish' ? queue.findIndex(({ kind }) => kind === intent.kind) : -1;
  const other = queue[index];
  if (intent.kind !== 'republish' || other?.kind !== 'republish') queue.push(intent);
  else queue[index] = { kind: 'republish', ids: [...new Set([...other.ids, ...intent.ids])] };
}

/** Removes pending writes from the queue, as they are about to be proposed or stored. */
export function dequeueIntents({ state }: Turn, intents: readonly Intent[]): void {
  const removed = new Set(intents);
  sliceOf(state, 'writes').queue = state.queue.filter((each) => !removed.has(each));
}

/** Returns the intents of a failed write to the front of the queue, so that they keep their original order. */
export function requeueIntents({ state }: Turn, intents: readonly Intent[]): void {
  sliceOf(state, 'writes').queue = [...intents, ...state.queue];
}

/** Discards all queued writes. */
export function dropQueue({ state }: Turn): void {
  sliceOf(state, 'writes').queue = [];
}

/** True if a matching write is queued, proposed, or being stored. */
export function isIntentPending(state: NodeState, matches: (intent: Intent) => boolean): boolean {
  const { decided, writing } = state.register;
  const isIdle = state.queue.length === 0 && decided.length === 0 && writing === undefined;
  if (isIdle && state.inFlight === undefined) return false;
  const anyMatches = (applied: readonly AppliedIntent[]): boolean =>
    applied.some(({ intent }) => matches(intent));
  if (state.queue.some(matches) || decided.some(({ applied }) => anyMatches(applied))) return true;
  if (writing !== undefined && anyMatches(writing)) return true;
  return state.inFlight !== undefined && anyMatches(state.inFlight.applied);
}

/** True if a matching change of the estate is queued, proposed, or being stored. */
export function isChangePending<Kind extends Change['kind']>(
  state: NodeState,
  kind: Kind,
  matches: (change: Change & { readonly kind: Kind }) => boolean = () => true,
): boolean {
  const hasKind = (change: Change): change is Change & { kind: Kind } => change.kind === kind;
  return isIntentPending(
    state,
    (each) => each.kind === 'change' && hasKind(each.change) && matches(each.change),
  );
}

/** True if a matching entry is queued for publishing or being stored. */
export function isEntryPending(
  state: NodeState,
  matches: (entry: SignedEntry) => boolean,
): boolean {
  return isIntentPending(state, (each) => each.kind === 'publish' && each.entries.some(matches));
}

/** True while a grant of this pool to `to` is on its way and not acknowledged. Ignores counters up to `after`. */
export function hasOutstandingGrant(
  state: NodeState,
  to: MemberId,
  pool: string,
  after = 0,
): boolean {
  return (
    estateOf(state).outbox.some(
      (entry) => entry.to === to && entry.counter > after && entry.record.body.pool === pool,
    ) ||
    isIntentPending(
      state,
      (intent) => intent.kind === 'grant' && intent.to === to && intent.pool === pool,
    )
  );
}

/** True if a pending write removes from the outbox all grants to the member `to`, at least up to `counter`. */
export function isAcknowledgementPending(state: NodeState, to: MemberId, counter: number): boolean {
  return isChangePending(
    state,
    'acknowledged',
    (change) => change.to === to && change.counter >= counter,
  );
}

/** True while a pending write yields some of these addresses because of a dispute resolution. */
export function isYielding(state: NodeState, pool: string, prefix: Cidr): boolean {
  return isChangePending(
    state,
    'yield',
    (change) => change.pool === pool && overlaps(prefixOf(change.prefix), prefixOf(prefix)),
  );
}

/** True while exactly this record is waiting to be published in the replicated set. */
export function isPublishingRecord(state: NodeState, record: SignedRecord): boolean {
  const id = entryId(record);
  return isEntryPending(state, (entry) => entryId(entry) === id);
}

/** The last counter of a grant from a member whose acceptance is on its way to the register; 0 when there is none. */
export function lastPendingAcceptCounter(state: NodeState, from: MemberId): number {
  let last = 0;
  isIntentPending(state, (intent) => {
    const isAccept = intent.kind === 'change' && intent.change.kind === 'accept';
    if (isAccept && intent.change.from === from) last = Math.max(last, intent.change.counter);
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
export function storedAcceptCounter(state: NodeState, from: MemberId): number {
  let accepted = estateOf(state).in[from] ?? 0;
  isIntentPending(state, (intent) => {
    const isAccept = intent.kind === 'change' && intent.change.kind === 'accept';
    if (isAccept && intent.change.from === from)
      accepted = Math.min(accepted, intent.change.counter - 1);
    return false;
  });
  return accepted;
}

/** True when a grant's acceptance is already on its way to the register. */
export function isAcceptancePending(
  state: NodeState,
  record: SignedRecord,
  from: MemberId,
): boolean {
  return isChangePending(
    state,
    'accept',
    (change) => change.from === from && change.record.body.prefix === record.body.prefix,
  );
}
