/** Loads and stores this node's replicated set. The encoded entries, most of its size, stay on disk until needed. */
import { must, ok, type Result } from '@hedgerow/core';
import { readCheckpoint } from '@hedgerow/core/internal/checkpoint';
import type { NetworkId } from '@hedgerow/core/internal/crypto';
import {
  decodeGenesis,
  type Genesis,
  genesisRecords,
  networkIdOf,
} from '@hedgerow/core/internal/membership';
import {
  adoptCheckpoint,
  createLedger,
  createYjsReplica,
  type YjsReplica,
} from '@hedgerow/core/internal/replica';
import type { Log } from '../../contract/log.ts';
import type { OpenedState, Store } from '../store/index.ts';
import type { VerifiedVoteCache } from './checkedVotes.ts';
import type { Signatures } from './recentSignatures.ts';

/** The replicated set, with the operations that maintain its copy in the database. */
export interface StoredSet {
  readonly replica: YjsReplica;
  /** Call it once an update is stored, to drop its bytes from memory. */
  readonly evictUpdate: (update: Uint8Array) => void;
  /**
   * Replaces the stored updates with the entries after the checkpoint. Every stored update must already be in the set.
   */
  readonly compact: () => void;
}

/** The size of a compacted update. It is small, because reading one entry means reading its whole update. */
const compactedUpdateBytes = 32_768;
const readBatchSize = 32;

/** Loads the replicated set from the store. */
export function openReplicatedSet(
  { store, signer, verify }: Pick<OpenedState, 'store'> & Signatures,
  genesis: Genesis,
  votes: VerifiedVoteCache,
  log: Log,
): Result<StoredSet> {
  const { network } = store.identity;
  const roots = genesisRecords(genesis);
  const ledger = createLedger({ network, roots, verify: votes.verify, trust: genesis });
  let hasFailed = false;
  const reloadUpdate = (number: number): Uint8Array => {
    const update = store.readUpdate(number);
    if (update.ok && update.value !== undefined) return update.value;
    const problem = update.ok ? `update ${number} is missing` : update.error.message;
    // Log only the first failure, because the read is retried often.
    if (!hasFailed)
      log.warn({ problem }, 'cannot read entries of the replicated set from the database');
    hasFailed = true;
    throw new Error(problem);
  };
  const { storeId } = store;
  const replica = createYjsReplica({
    network,
    signer,
    storeId,
    verify,
    ledger,
    readAgain: reloadUpdate,
  });
  const evictUpdate = (update: Uint8Array): void => {
    const number = store.numberOf(update);
    if (number !== undefined) replica.shelve(update, number);
  };
  const checkpoint = loadCheckpoint(store, replica);
  if (!checkpoint.ok) return checkpoint;
  const loaded = loadStoredUpdates(store, replica, log);
  if (!loaded.ok) return loaded;
  if (!checkpoint.value.isCompacted) compact(store, replica, log);
  return ok({ replica, evictUpdate, compact: () => compact(store, replica, log) });
}

/** Initializes the empty replicated set from the stored checkpoint, if there is one. */
function loadCheckpoint(
  store: Store,
  replica: YjsReplica,
): Result<{ readonly isCompacted: boolean }> {
  const stored = store.loadCheckpoint();
  if (!stored.ok) return stored;
  if (stored.value === undefined) return ok({ isCompacted: true });
  // Decoding cannot fail: the checksum matched, and the reducer decoded these bytes before it stored them.
  adoptCheckpoint(replica, must(readCheckpoint(stored.value.bytes)));
  return ok({ isCompacted: stored.value.isCompacted });
}

/** Loads the updates in batches, and frees each batch before it reads the next. */
function loadStoredUpdates(store: Store, replica: YjsReplica, log: Log): Result<unknown> {
  let batch = store.loadUpdates(0, readBatchSize);
  function* updates(): Generator<Uint8Array> {
    while (batch.ok && batch.value.length > 0) {
      yield* batch.value;
      batch = store.loadUpdates(store.numberOf(batch.value.at(-1) as Uint8Array), readBatchSize);
    }
  }
  const { problems } = replica.load(updates(), {
    numberOf: (update) => store.numberOf(update) as number,
    // Free the buffer now. If buffers wait for the garbage collector, they fragment the heap, and the C library cannot
    // return that memory.
    release: ({ buffer }) => void (buffer as ArrayBuffer).transfer(0),
  });
  for (const problem of problems) {
    log.warn({ problem }, 'a stored update is unusable; other hosts will send it again');
  }
  return batch;
}

/**
 * Replaces the stored updates with a snapshot of the replicated set. After a failure, the next start or checkpoint
 * tries again.
 */
function compact(store: Store, replica: YjsReplica, log: Log): void {
  let snapshot: readonly Uint8Array[];
  try {
    snapshot = [...replica.snapshot(compactedUpdateBytes)];
    must(store.compact(snapshot));
  } catch (error) {
    return log.warn({ problem: (error as Error).message }, 'cannot compact the stored updates');
  }
  for (const update of snapshot) replica.shelve(update, store.numberOf(update) as number, true);
}

// Other members' updates are stored in batches after this delay, which saves disk writes. Losing a batch in a crash
// costs only one round of anti-entropy.

const flushDelayMs = 200;
/** The queue is written immediately when it has this many updates. */
const maxQueuedUpdates = 256;

export interface DeferredStore {
  storeLater(update: Uint8Array): void;
  /** Passes the queued updates to `write`, to store in its transaction. If that fails, they stay queued. */
  storeWith(write: (queued: readonly Uint8Array[]) => Result<void>): Result<void>;
  /** Writes the queued updates. True if every update that was ever queued has been stored. */
  flush(): boolean;
}

/** Creates an empty queue of updates. Calls `onStored` for each update once it is stored. */
export function createDeferredStore(
  store: Pick<Store, 'appendUpdates'>,
  log: Log,
  onStored: (update: Uint8Array) => void,
): DeferredStore {
  let queued: Uint8Array[] = [];
  let timer: NodeJS.Timeout | undefined;
  let isLossless = true;
  function flush(): boolean {
    clearTimeout(timer);
    timer = undefined;
    if (queued.length === 0) return isLossless;
    const stored = store.appendUpdates(queued);
    if (!stored.ok)
      log.warn({ problem: stored.error.message }, 'cannot store updates from other hosts');
    // After a failure, keep the updates for the next write. Drop a full queue, or it would keep growing; anti-entropy
    // restores those updates after a restart.
    if (!stored.ok && queued.length < maxQueuedUpdates) return false;
    isLossless &&= stored.ok;
    if (stored.ok) queued.forEach(onStored);
    queued = [];
    return isLossless;
  }
  return {
    storeLater(update) {
      queued.push(update);
      if (queued.length >= maxQueuedUpdates) flush();
      else timer ??= setTimeout(flush, flushDelayMs);
    },
    storeWith(write) {
      const stored = write(queued);
      if (stored.ok) {
        clearTimeout(timer);
        timer = undefined;
        queued.forEach(onStored);
        queued = [];
      }
      return stored;
    },
    flush,
  };
}

/**
 * Decodes the stored genesis. Throws if it does not match the cluster id, which means that the database was altered.
 */
export function storedGenesis(bytes: Uint8Array, network: NetworkId): Genesis {
  const genesis = must(decodeGenesis(bytes));
  if (networkIdOf(genesis) !== network)
    throw new Error('the stored genesis belongs to another cluster');
  return genesis;
}
