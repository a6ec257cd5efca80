/**
 * The only write path to the disk and the register. Intents (pending writes) are queued, applied together to the
 * register's estate, and combined into one write. Their consequences happen only once that write is stored.
 *
 * While this node stores its register alone, a write is one persist. With guardians, they decide a change of the estate
 * first and this node stores it afterwards. Entries of the replicated set do not wait for the guardians.
 *
 * Example: B requests space. A grant is queued, decided by the guardians, stored, and only then sent. A crash before
 * the persist leaves the grant in the register: the next start reads it there, and sends it.
 *
 * Guarantees: at most one persist and one proposal are in flight; no consequence of a write is emitted before its
 * `onPersisted`; after a failed persist or a conflict the same intents are applied afresh.
 */

import { prefixOf } from '../../address/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import { entryId } from '../../entries/idsAndSignatures.ts';
import type { SignedEntry } from '../../entries/types.ts';
import { type Change, containing } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { SelfState, Versioned } from '../../register/index.ts';
import type { Update } from '../../replica/types.ts';
import { hasDurableAddress, openBlock, recordBlockReleased } from '../blocks/index.ts';
import { type Input, maxChangesPerWrite, type Piece } from '../contract/index.ts';
import {
  acknowledge,
  completeRound,
  sendGrant,
  writesPostponedUntilMs,
} from '../exchange/index.ts';
import {
  awaitsConfirmation,
  boot,
  mayWriteRegister,
  onRegisterStored,
  onRegisterStoreFailed,
  openRediscoveredBlocks,
  proposeChanges,
  proposeToSelf,
  takeDecidedWrites,
} from '../register/index.ts';
import { applyUpdate, gossipUpdate, isInReplica } from '../replication/index.ts';
import {
  type AppliedIntent,
  blockKey,
  clearAlarm,
  estateOf,
  type InFlightWrite,
  type Intent,
  type ProofOfPersist,
  raiseAlarm,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { dequeueIntents, isChangePending, queueIntent, requeueIntents } from '../writes/index.ts';
import { applyIntents, assertInvariants, withMergedGrants } from './applyIntents.ts';

/**
 * Starts the writes that the queued intents need: a proposal to the guardians, a disk write, or both. At most one of
 * each kind is in flight.
 */
export function startQueuedWrites(turn: Turn): void {
  const { state, env } = turn;
  sliceOf(state, 'commit').proposeAtMs = undefined;
  if (mayWriteRegister(state) && !awaitsConfirmation(state)) propose(turn);
  while (state.inFlight === undefined) {
    const { queue, register } = state;
    const isIdle =
      register.decided.length === 0 &&
      !(queue.length > 0 && queue.some(storableIntentFilter(state)));
    if (isIdle || (state.retryAtMs !== undefined && env.nowMs < state.retryAtMs)) return;
    sliceOf(state, 'commit').retryAtMs = undefined;
    // The log positions of a write would fall before the checkpoint's cut, or collide with the carried entries.
    if (state.checkpoints?.carried !== undefined) return;
    const { self } = state.register;
    if (self !== undefined && !awaitsConfirmation(state)) storeWithoutGuardians(turn, self);
    else storeDecidedValues(turn);
  }
}

/**
 * Selects the queued writes that can be persisted directly: all while this node stores its register alone, otherwise
 * only entries of the replicated set.
 */
function storableIntentFilter(state: Turn['state']): (intent: Intent) => boolean {
  const mayStoreWithoutGuardians = state.register.self !== undefined && !awaitsConfirmation(state);
  return ({ kind }) => mayStoreWithoutGuardians || kind === 'publish' || kind === 'republish';
}

/** Proposes all queued changes of the estate to the guardians, in one write. */
function propose(turn: Turn): void {
  const { state, env } = turn;
  if (state.queue.length === 0) return;
  const isDeferred = (intent: Intent): boolean =>
    intent.kind === 'publish' || intent.kind === 'republish' || !mayProposeNow(turn, intent);
  const intents = state.queue.filter((intent) => !isDeferred(intent)).slice(0, maxChangesPerWrite);
  if (intents.length === 0) return;
  const untilMs = writesPostponedUntilMs(state, intents);
  if (env.nowMs < untilMs && intents.length < maxChangesPerWrite) {
    sliceOf(state, 'commit').proposeAtMs = untilMs;
    return;
  }
  dequeueIntents(turn, intents);
  const { estate, applied, changes } = applyIntents(turn, withMergedGrants(turn, intents));
  if (changes.length === 0) return;
  assertInvariants(state, estate);
  proposeChanges(turn, applied, changes);
}

/**
 * True if a change may be proposed now. A record may leave the outbox only once it is in the replicated set: the
 * guardians decide before this node stores, so a crash in between would lose the record.
 */
function mayProposeNow(turn: Turn, intent: Intent): boolean {
  if (intent.kind !== 'change') return true;
  const { change } = intent;
  if (change.kind !== 'acknowledged' && change.kind !== 'takeBack') return true;
  if (change.kind === 'takeBack' && !isInReplica(turn, change.record)) return false;
  return estateOf(turn.state).outbox.every(
    ({ to, counter, record }) =>
      to !== change.to || counter > change.counter || isInReplica(turn, record),
  );
}

/** Starts a disk write of the values that the guardians have decided, and of the entries to publish. */
function storeDecidedValues(turn: Turn): void {
  const { state } = turn;
  const { register } = state;
  const storableIntents = state.queue.filter(storableIntentFilter(state));
  const intents = withoutConflictingRepublish(turn, storableIntents, register.decided.length > 0);
  dequeueIntents(turn, intents);
  const decided = takeDecidedWrites(turn);
  const applied = [
    ...decided.flatMap((each) => each.applied),
    ...intents.map((intent) => ({ intent })),
  ];
  const entries = [...decided.flatMap((each) => each.entries), ...entriesOf(intents)];
  const update = buildUpdate(turn, entries, intents);
  const value = decided.length > 0 ? register.value : undefined;
  if (value === undefined && update === undefined) return;
  const write = beginDiskWrite(turn, { applied, entries, decided, isSelf: false, update });
  turn.effects.push(persistEffect(write, value, update));
}

/** Persists the estate and new entries in one write, while this node stores its register alone. */
function storeWithoutGuardians(turn: Turn, self: SelfState): void {
  const { state } = turn;
  const all = state.queue;
  dequeueIntents(turn, all);
  const intents = withoutConflictingRepublish(turn, all, false);
  const { estate, applied, changes } = applyIntents(turn, intents);
  const accepted = changes.flatMap((change) => (change.kind === 'accept' ? [change.record] : []));
  const entries = [...entriesOf(intents), ...accepted];
  const update = buildUpdate(turn, entries, intents);
  const hasRegisterChanges = changes.length > 0;
  if (!hasRegisterChanges && update === undefined) return;
  const write = beginDiskWrite(turn, {
    applied,
    entries,
    decided: [],
    isSelf: hasRegisterChanges,
    update,
  });
  if (!hasRegisterChanges) {
    turn.effects.push(persistEffect(write, undefined, update));
    return;
  }
  assertInvariants(state, estate);
  turn.effects.push(persistEffect(write, proposeToSelf(turn, self, estate), update));
}

/** Records that a disk write is in flight, and returns its number. */
function beginDiskWrite({ state }: Turn, diskWrite: Omit<InFlightWrite, 'write'>): number {
  const slice = sliceOf(state, 'commit');
  const write = slice.nextWrite++;
  slice.inFlight = { write, ...diskWrite };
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

function buildUpdate(
  { env }: Turn,
  entries: readonly SignedEntry[],
  intents: readonly Intent[],
): Update | undefined {
  if (entries.length > 0) return env.replica.prepare(entries);
  const ids = intents.flatMap((intent) => (intent.kind === 'republish' ? intent.ids : []));
  return ids.length === 0 ? undefined : env.replica.republish(ids);
}

/**
 * Defers the intents that republish existing entries if the write also publishes new entries, because one update cannot
 * hold both kinds. `hasNewContent` is true if the write has new content besides `intents`.
 */
function withoutConflictingRepublish(
  turn: Turn,
  intents: readonly Intent[],
  hasNewContent: boolean,
): readonly Intent[] {
  const publishesEntries = (intent: Intent): boolean =>
    intent.kind === 'publish' || (intent.kind === 'change' && intent.change.kind === 'accept');
  if (!hasNewContent && !intents.some(publishesEntries)) return intents;
  if (turn.state.register.self !== undefined) {
    for (const intent of intents) if (intent.kind === 'republish') queueIntent(turn, intent);
  }
  return intents.filter(({ kind }) => kind !== 'republish');
}

/** A write is stored: publishes its entries and carries out its consequences. */
export function onPersisted(turn: Turn, input: Extract<Input, { type: 'persisted' }>): void {
  const { state } = turn;
  const diskWrite = state.inFlight;
  if (diskWrite === undefined || diskWrite.write !== input.write) return;
  sliceOf(state, 'commit').inFlight = undefined;
  clearAlarm(turn, 'storage', '');
  onRegisterStored(turn, diskWrite);
  if (diskWrite.update !== undefined) {
    const { refused } = applyUpdate(turn, diskWrite.update);
    if (refused === undefined) gossipUpdate(turn, diskWrite.update);
    else republishMissingEntries(turn, diskWrite);
  }
  const proof = createStoredProof();
  for (const each of diskWrite.applied) actOnStoredChange(turn, proof, each, diskWrite.update);
  openRediscoveredBlocks(turn, proof);
}

/**
 * Publishes the missing entries of a stored write again, at new log positions. The replicated set refused them because
 * this node had used those positions before: its disk was rolled back, and it has just received its own later entries.
 */
function republishMissingEntries(turn: Turn, { entries }: InFlightWrite): void {
  const { replica } = turn.env;
  const missing = entries.filter((entry) => !replica.has(entryId(entry)));
  if (missing.length > 0) queueIntent(turn, { kind: 'publish', entries: missing });
}

/**
 * Handles a failed disk write by queuing its changes for a retry after a pause. That is safe, because the node acts on
 * a write only once it is stored.
 */
export function onPersistFailed(
  turn: Turn,
  input: Extract<Input, { type: 'persistFailed' }>,
): void {
  const { state, env } = turn;
  const slice = sliceOf(state, 'commit');
  const diskWrite = state.inFlight;
  if (diskWrite === undefined || diskWrite.write !== input.write) return;
  slice.inFlight = undefined;
  onRegisterStoreFailed(turn, diskWrite);
  env.replica.abandon();
  const decidedIntents = new Set(diskWrite.decided.flatMap((each) => each.applied));
  const retryIntents = diskWrite.applied
    .filter((each) => !decidedIntents.has(each))
    .map((each) => each.intent);
  requeueIntents(turn, retryIntents);
  slice.retryAtMs = env.nowMs + state.tuning.persistRetryMs;
  raiseAlarm(turn, '', alarm('storage', 'write-failed', { detail: input.reason }));
}

/**
 * Creates the type-level proof that a write is stored. This is its only source; call it only after `onPersisted` has
 * arrived.
 */
export function createStoredProof(): ProofOfPersist {
  return {} as ProofOfPersist;
}

// This section carries out the consequences of a write. None of them happens before the write is durable.

/** Carries out the consequences of one stored change, such as sending a grant or opening a block. */
export function actOnStoredChange(
  turn: Turn,
  durable: ProofOfPersist,
  { change }: AppliedIntent,
  update: Update | undefined,
): void {
  switch (change?.kind) {
    case 'boot':
      return boot(turn, durable);
    case 'commit':
      return openCommittedBlock(turn, durable, change);
    case 'release':
      return recordBlockReleased(turn, change.pool, change.block);
    case 'grant':
      if (change.durableKeys !== undefined)
        recordBlockReleased(turn, change.record.body.pool, change.record.body.prefix);
      return sendGrant(turn, durable, change);
    case 'takeBack':
      if (hasDurableAddress(turn.state, change.record.body))
        openHandedOverBlock(turn, durable, change.record.body);
      return;
    case 'rested':
      return openHandedOverBlock(turn, durable, change);
    case 'accept':
      if (change.promisedTo !== undefined || change.durableKeys !== undefined)
        openHandedOverBlock(turn, durable, change.record.body);
      acknowledge(turn, durable, change, update);
      return completeRound(turn, change.record.body.pool);
  }
}

/**
 * Opens a block that this node received in a handover, or inherited with durable addresses. Such a block becomes
 * committed when it arrives or when its hold-down ends, and its addresses may already be in use.
 */
function openHandedOverBlock(
  turn: Turn,
  durable: ProofOfPersist,
  { pool: name, prefix }: Piece,
): void {
  const { state } = turn;
  // If a commit of this block is pending, leave the block to that commit, which opens it once it is stored.
  if (isChangePending(state, 'commit', ({ block }) => block === prefix)) return;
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

/**
 * Opens a committed block if this node still owns it. While disk errors delayed the commit, a dispute resolution may
 * have assigned it to another member.
 */
function openCommittedBlock(
  turn: Turn,
  durable: ProofOfPersist,
  { pool, block }: Extract<Change, { kind: 'commit' }>,
): void {
  const { state } = turn;
  if (containing(estateOf(state).holdings, pool, prefixOf(block)) === undefined) return;
  // Do not open the block again if an earlier change of the same write has opened it. With a shell that omits request
  // numbers, the reducer could not tell the answers to the two requests apart.
  const phase = state.blocks.get(blockKey(pool, block))?.phase;
  if (phase === 'opening' || phase === 'withdrawing') return;
  openBlock(turn, durable, state.pools.get(pool) as Pool, block, true);
}
