/**
 * The one road to the disk and to the register. Intents queue up, are applied together to the estate that the register
 * holds, and go into one write. What follows from them happens when that write is stored.
 *
 * While the own store is the register, a write is one persist. Kept by guardians, changes of the estate are decided by
 * them first and stored here after; entries of the set do not wait for that.
 *
 * Example: B asks for space. A grant is queued, decided by the guardians, stored, and only then sent. A crash before
 * the persist leaves the grant in the register: the next start reads it there, and sends it.
 *
 * Guarantees: at most one persist and one proposal are in flight; nothing that follows from a write is emitted before
 * its `persisted`; after a failed persist or a conflict the same intents are applied afresh.
 */

import { prefixOf } from '../../address/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import { entryId } from '../../entries/names.ts';
import type { SignedEntry } from '../../entries/types.ts';
import { type Change, containing } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { SelfState, Versioned } from '../../register/index.ts';
import type { Update } from '../../replica/types.ts';
import { noteReleased, openBlock } from '../blocks/index.ts';
import { type Input, maxChanges, type Piece } from '../contract/index.ts';
import { acknowledge, roundSucceeded, sendGrant } from '../exchange/index.ts';
import {
  awaitsConfirmation,
  boot,
  mayWriteOwn,
  notStored,
  openUnknown,
  proposeOwn,
  proposeToSelf,
  stored,
  takeDecided,
} from '../register/index.ts';
import { absorb, isInSet, tellAll } from '../replication/index.ts';
import {
  type Applied,
  blockKey,
  type Durable,
  estateOf,
  type InFlight,
  type Intent,
  lower,
  raise,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { intend, isChangeOnItsWay, putBack, takeOut } from '../writes/index.ts';
import { checkChange, fold } from './fold.ts';

/** Starts what can be started now: a proposal to the guardians, a persist. */
export function flush(turn: Turn): void {
  const { state, env } = turn;
  if (mayWriteOwn(state) && !awaitsConfirmation(state)) propose(turn);
  while (state.inFlight === undefined) {
    const { queue, register } = state;
    const isIdle =
      register.decided.length === 0 && !(queue.length > 0 && queue.some(isStorable(state)));
    if (isIdle || (state.retryAtMs !== undefined && env.nowMs < state.retryAtMs)) return;
    sliceOf(state, 'commit').retryAtMs = undefined;
    const { self } = state.register;
    if (self !== undefined && !awaitsConfirmation(state)) storeBoth(turn, self);
    else storeDecided(turn);
  }
}

/** What a persist takes from the queue: everything while this store is the register, else only entries for the set. */
function isStorable(state: Turn['state']): (intent: Intent) => boolean {
  const isOwn = state.register.self !== undefined && !awaitsConfirmation(state);
  return ({ kind }) => isOwn || kind === 'publish' || kind === 'republish';
}

/** Proposes all queued changes of the estate to the guardians, in one write. */
function propose(turn: Turn): void {
  const { state } = turn;
  if (state.queue.length === 0) return;
  const waits = (intent: Intent): boolean =>
    intent.kind === 'publish' || intent.kind === 'republish' || !isSafe(turn, intent);
  const intents = state.queue.filter((intent) => !waits(intent)).slice(0, maxChanges);
  if (intents.length === 0) return;
  takeOut(turn, intents);
  const { estate, applied, changes } = fold(turn, intents);
  if (changes.length === 0) return;
  checkChange(state, estate);
  proposeOwn(turn, applied, changes);
}

/**
 * True for a change that may be written now. A record may leave the outbox only once it is in the set: the guardians
 * decide first and this disk stores later, and after a crash between the two nobody would know of the record.
 */
function isSafe(turn: Turn, intent: Intent): boolean {
  if (intent.kind !== 'change') return true;
  const { change } = intent;
  if (change.kind !== 'acknowledged' && change.kind !== 'takeBack') return true;
  if (change.kind === 'takeBack' && !isInSet(turn, change.record)) return false;
  return estateOf(turn.state).outbox.every(
    ({ to, counter, record }) =>
      to !== change.to || counter > change.counter || isInSet(turn, record),
  );
}

/** Stores what guardians decided, and what is to be published. */
function storeDecided(turn: Turn): void {
  const { state } = turn;
  const { register } = state;
  const storable = state.queue.filter(isStorable(state));
  const intents = withoutRepublish(turn, storable, register.decided.length > 0);
  takeOut(turn, intents);
  const decided = takeDecided(turn);
  const applied = [
    ...decided.flatMap((each) => each.applied),
    ...intents.map((intent) => ({ intent })),
  ];
  const entries = [...decided.flatMap((each) => each.entries), ...entriesOf(intents)];
  const update = updateOf(turn, entries, intents);
  const value = decided.length > 0 ? register.value : undefined;
  if (value === undefined && update === undefined) return;
  const write = launch(turn, { applied, entries, decided, isSelf: false, update });
  turn.effects.push(persistEffect(write, value, update));
}

/** The own store is the register: estate and entries go into one persist. */
function storeBoth(turn: Turn, self: SelfState): void {
  const { state } = turn;
  const all = state.queue;
  takeOut(turn, all);
  const intents = withoutRepublish(turn, all, false);
  const { estate, applied, changes } = fold(turn, intents);
  const accepted = changes.flatMap((change) => (change.kind === 'accept' ? [change.record] : []));
  const entries = [...entriesOf(intents), ...accepted];
  const update = updateOf(turn, entries, intents);
  const isSelf = changes.length > 0;
  if (!isSelf && update === undefined) return;
  const write = launch(turn, { applied, entries, decided: [], isSelf, update });
  if (!isSelf) {
    turn.effects.push(persistEffect(write, undefined, update));
    return;
  }
  checkChange(state, estate);
  turn.effects.push(persistEffect(write, proposeToSelf(turn, self, estate), update));
}

/** Notes the write that is about to be in flight; returns its number. */
function launch({ state }: Turn, flight: Omit<InFlight, 'write'>): number {
  const own = sliceOf(state, 'commit');
  const write = own.nextWrite++;
  own.inFlight = { write, ...flight };
  return write;
}

function persistEffect(
  write: number,
  register: Versioned | undefined,
  update: Update | undefined,
): Turn['effects'][number] {
  return {
    type: 'persist',
    write,
    ...(register === undefined ? {} : { register }),
    ...(update === undefined ? {} : { update }),
  };
}

function entriesOf(intents: readonly Intent[]): readonly SignedEntry[] {
  return intents.flatMap((intent) => (intent.kind === 'publish' ? intent.entries : []));
}

function updateOf(
  { env }: Turn,
  entries: readonly SignedEntry[],
  intents: readonly Intent[],
): Update | undefined {
  if (entries.length > 0) return env.replica.prepare(entries);
  const ids = intents.flatMap((intent) => (intent.kind === 'republish' ? intent.ids : []));
  return ids.length === 0 ? undefined : env.replica.republish(ids);
}

/**
 * Leaves out what is published again when something new is published in the same write: each goes into an update of
 * its own. `hasNews`: the write has something new beside these intents.
 */
function withoutRepublish(
  turn: Turn,
  intents: readonly Intent[],
  hasNews: boolean,
): readonly Intent[] {
  const publishes = (intent: Intent): boolean =>
    intent.kind === 'publish' || (intent.kind === 'change' && intent.change.kind === 'accept');
  if (!hasNews && !intents.some(publishes)) return intents;
  if (turn.state.register.self !== undefined) {
    for (const intent of intents) if (intent.kind === 'republish') intend(turn, intent);
  }
  return intents.filter(({ kind }) => kind !== 'republish');
}

/** A write is stored: what follows from it may happen now. */
export function persisted(turn: Turn, input: Extract<Input, { type: 'persisted' }>): void {
  const { state } = turn;
  const flight = state.inFlight;
  if (flight === undefined || flight.write !== input.write) return;
  sliceOf(state, 'commit').inFlight = undefined;
  lower(turn, 'storage', '');
  stored(turn, flight);
  if (flight.update !== undefined) {
    const { refused } = absorb(turn, flight.update);
    if (refused === undefined) tellAll(turn, flight.update);
    else publishAgain(turn, flight);
  }
  const proof = durable();
  for (const each of flight.applied) carryOut(turn, proof, each, flight.update);
  openUnknown(turn, proof);
}

/**
 * The set refused what was stored, since this node had already published something else in the same places: its disk
 * was restored from a snapshot, and it has just met its own later entries. What did not get into the set goes to new
 * places.
 */
function publishAgain(turn: Turn, { entries }: InFlight): void {
  const { replica } = turn.env;
  const lost = entries.filter((entry) => !replica.has(entryId(entry)));
  if (lost.length > 0) intend(turn, { kind: 'publish', entries: lost });
}

/** The disk refused a write. Nothing followed from it yet; what it was for is tried again after a pause. */
export function persistFailed(turn: Turn, input: Extract<Input, { type: 'persistFailed' }>): void {
  const { state, env } = turn;
  const own = sliceOf(state, 'commit');
  const flight = state.inFlight;
  if (flight === undefined || flight.write !== input.write) return;
  own.inFlight = undefined;
  notStored(turn, flight);
  env.replica.abandon();
  const isDecided = new Set(flight.decided.flatMap((each) => each.applied));
  const again = flight.applied.filter((each) => !isDecided.has(each)).map((each) => each.intent);
  putBack(turn, again);
  own.retryAtMs = env.nowMs + state.tuning.persistRetryMs;
  raise(turn, '', alarm('storage', 'write-failed', { detail: input.reason }));
}

/** The only source of this proof. Call it only when a `persisted` has arrived. */
export function durable(): Durable {
  return {} as Durable;
}

// What follows from a write once it is durable. Nothing here happens before.

/** What follows from one intent, now that it is stored. */
export function carryOut(
  turn: Turn,
  durable: Durable,
  { change }: Applied,
  update: Update | undefined,
): void {
  switch (change?.kind) {
    case 'boot':
      return boot(turn, durable);
    case 'commit':
      return openCommitted(turn, durable, change);
    case 'release':
      return noteReleased(turn, change.pool, change.block);
    case 'grant':
      return sendGrant(turn, durable, change);
    case 'rested':
      return openHandedOver(turn, durable, change);
    case 'accept':
      if (change.promisedTo !== undefined) openHandedOver(turn, durable, change.record.body);
      acknowledge(turn, durable, change, update);
      return roundSucceeded(turn, change.record.body.pool);
  }
}

/** A promised address arrives committed, or is so after its hold-down. A pod here may have it already. */
function openHandedOver(turn: Turn, durable: Durable, { pool: name, prefix }: Piece): void {
  const { state } = turn;
  // The estate may already show a later commit. That one opens the block when it is stored.
  if (isChangeOnItsWay(state, 'commit', ({ block }) => block === prefix)) return;
  const pool = state.pools.get(name);
  const holding = containing(estateOf(state).holdings, name, prefixOf(prefix));
  const { phase = 'borrowed' } = state.blocks.get(blockKey(name, prefix)) ?? {};
  if (
    pool !== undefined &&
    holding?.use === 'committed' &&
    (phase === 'borrowed' || phase === 'lost')
  )
    openBlock(turn, durable, pool, prefix, false);
}

/** Where the disk refused the commit for a while, the register may have let go of the block since: a ruling gave it to others. */
function openCommitted(
  turn: Turn,
  durable: Durable,
  { pool, block }: Extract<Change, { kind: 'commit' }>,
): void {
  const { state } = turn;
  if (containing(estateOf(state).holdings, pool, prefixOf(block)) === undefined) return;
  // An earlier change of the same write may have opened it. If the run directory answers that with `withdrawn`, the node
  // releases the block, which a second request would leave open.
  const phase = state.blocks.get(blockKey(pool, block))?.phase;
  if (phase === 'opening' || phase === 'withdrawing') return;
  openBlock(turn, durable, state.pools.get(pool) as Pool, block, true);
}
