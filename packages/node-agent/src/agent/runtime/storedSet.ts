/** The replicated set of this node. Its store has all entries: their bytes are most of the set, and stay there. */
/// <reference lib="es2024.arraybuffer" />
import { must, ok, type Result } from '@hedgerow/core';
import type { NetworkId } from '@hedgerow/core/crypto';
import { adoptCheckpoint, readCheckpoint } from '@hedgerow/core/internal/checkpoint';
import {
  decodeGenesis,
  type Genesis,
  genesisRecords,
  networkIdOf,
} from '@hedgerow/core/membership';
import { createLedger, createYjsReplica, type YjsReplica } from '@hedgerow/core/replica';
import type { Log } from '../../contract/log.ts';
import { signerOf, verify } from '../../identity/keys/index.ts';
import type { State, Store } from '../../store/index.ts';
import type { CheckedVotes } from './checkedVotes.ts';

/** A set and its store. */
export interface StoredSet {
  readonly replica: YjsReplica;
  /** This update of the set was stored: its bytes leave memory. */
  readonly shelve: (update: Uint8Array) => void;
  /** Replaces the stored updates with the entries above the checkpoint. No update may be stored and not yet in the set. */
  readonly compact: () => void;
}

/** Who wants one entry reads the whole update that it is stored in. */
const storedBytes = 32_768;
const readAtOnce = 32;

/** The set as the store has it. */
export function openSet(
  { store, key }: State,
  genesis: Genesis,
  votes: CheckedVotes,
  log: Log,
): Result<StoredSet> {
  const { network } = store.identity;
  const roots = genesisRecords(genesis);
  const ledger = createLedger({ network, roots, verify: votes.verify, trust: genesis });
  let hasFailed = false;
  const readAgain = (number: number): Uint8Array => {
    const update = store.readUpdate(number);
    if (update.ok && update.value !== undefined) return update.value;
    const problem = update.ok ? `update ${number} is missing` : update.error.message;
    // Once: it is read again and again.
    if (!hasFailed)
      log.warn({ problem }, 'cannot read entries of the replicated set from the database');
    hasFailed = true;
    throw new Error(problem);
  };
  const signer = signerOf(key);
  const { storeId } = store;
  const replica = createYjsReplica({ network, signer, storeId, verify, ledger, readAgain });
  const shelve = (update: Uint8Array): void => {
    const number = store.numberOf(update);
    if (number !== undefined) replica.shelve(update, number);
  };
  const checkpoint = loadCheckpoint(store, replica);
  if (!checkpoint.ok) return checkpoint;
  const loaded = load(store, replica, log);
  if (!loaded.ok) return loaded;
  if (!checkpoint.value.isCompacted) compact(store, replica, log);
  return ok({ replica, shelve, compact: () => compact(store, replica, log) });
}

/** Starts the empty set from the stored checkpoint, if there is one. */
function loadCheckpoint(
  store: Store,
  replica: YjsReplica,
): Result<{ readonly isCompacted: boolean }> {
  const stored = store.loadCheckpoint();
  if (!stored.ok) return stored;
  if (stored.value === undefined) return ok({ isCompacted: true });
  // Its checksum matched, so these are bytes that the reducer had read before it stored them.
  adoptCheckpoint(replica, must(readCheckpoint(stored.value.bytes)));
  return ok({ isCompacted: stored.value.isCompacted });
}

/** Reads some updates at a time, whose bytes leave memory before the next ones come. */
function load(store: Store, replica: YjsReplica, log: Log): Result<unknown> {
  let read = store.loadUpdates(0, readAtOnce);
  function* updates(): Generator<Uint8Array> {
    while (read.ok && read.value.length > 0) {
      yield* read.value;
      read = store.loadUpdates(store.numberOf(read.value.at(-1) as Uint8Array), readAtOnce);
    }
  }
  const { problems } = replica.load(updates(), {
    numberOf: (update) => store.numberOf(update) as number,
    // At once: left to the collector they pile up, and what is made between them keeps the C library from giving that memory back.
    release: ({ buffer }) => void (buffer as ArrayBuffer).transfer(0),
  });
  for (const problem of problems) {
    log.warn({ problem }, 'a stored update is unusable; other members will send it again');
  }
  return read;
}

/** If this fails, the updates stay as they are until the next start or checkpoint. */
function compact(store: Store, replica: YjsReplica, log: Log): void {
  let whole: readonly Uint8Array[];
  try {
    whole = [...replica.snapshot(storedBytes)];
    must(store.compact(whole));
  } catch (error) {
    return log.warn({ problem: (error as Error).message }, 'cannot compact the stored updates');
  }
  for (const update of whole) replica.shelve(update, store.numberOf(update) as number, true);
}

// Stores what others published, a little later and several at once: losing the last second of it costs
// one round of anti-entropy, and one write a second is kinder to the disk than one per update.

const delayMs = 200;
/** Waiting updates are written at once above this. */
const maxWaiting = 256;

export interface LateStore {
  storeLater(update: Uint8Array): void;
  /** Does a write with what waits in it. What was refused goes on waiting. */
  storeWith(write: (waiting: readonly Uint8Array[]) => Result<void>): Result<void>;
  /** Writes what waits. True when all that ever came is stored. */
  flush(): boolean;
}

/** Nothing waits at first. `onStored` hears of each update that was stored. */
export function createLateStore(
  store: Pick<Store, 'appendUpdates'>,
  log: Log,
  onStored: (update: Uint8Array) => void,
): LateStore {
  let waiting: Uint8Array[] = [];
  let timer: NodeJS.Timeout | undefined;
  let isWhole = true;
  function flush(): boolean {
    clearTimeout(timer);
    timer = undefined;
    if (waiting.length === 0) return isWhole;
    const stored = store.appendUpdates(waiting);
    // Kept in memory they would only grow: anti-entropy brings them again after a restart.
    if (!stored.ok)
      log.warn({ problem: stored.error.message }, 'cannot store updates from other members');
    isWhole &&= stored.ok;
    if (stored.ok) waiting.forEach(onStored);
    waiting = [];
    return isWhole;
  }
  return {
    storeLater(update) {
      waiting.push(update);
      if (waiting.length >= maxWaiting) flush();
      else timer ??= setTimeout(flush, delayMs);
    },
    storeWith(write) {
      const stored = write(waiting);
      if (stored.ok) {
        clearTimeout(timer);
        timer = undefined;
        waiting.forEach(onStored);
        waiting = [];
      }
      return stored;
    },
    flush,
  };
}

/** The genesis that a store was made with. Throws when the database holds another: it was tampered with. */
export function storedGenesis(bytes: Uint8Array, network: NetworkId): Genesis {
  const genesis = must(decodeGenesis(bytes));
  if (networkIdOf(genesis) !== network)
    throw new Error('the stored genesis belongs to another cluster');
  return genesis;
}
