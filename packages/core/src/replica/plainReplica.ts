// The replica for simulations: the same set, logs and rules as the Yjs replica, over plain objects. Nothing is encoded
// and positions are not signed, so it trusts the stated publisher. Entries are validated as usual.
import type { Digest, Verify } from '../crypto/index.ts';
import type { MemberId, NetworkId } from '../crypto/types.ts';
import { checkEntry, type RecordId, type SignedEntry } from '../entries/index.ts';
import { type Refusal, type Result, refuse } from '../result.ts';
import { ReplicaCore, type StoredContent } from './core.ts';
import { acceptedResult, CoreReplica, rejectedResult } from './coreReplica.ts';
import { clientIdOf } from './envelope.ts';
import type { Ledger } from './ledger.ts';
import { maxUpdateEntries } from './limits.ts';
import type { UpdatePacker } from './outgoing.ts';
import type { Place, PlainUpdate, PlainVector, Received, Sender, Update, Vector } from './types.ts';
import { checkClusterAndSignature } from './validation.ts';

/** The size that `diff` assumes for each entry: about what a record takes in the Yjs replica. */
const nominalEntryBytes = 700;

/** Validates an entry for one cluster, and returns its id. */
export type EntryCheck = (entry: SignedEntry) => Result<RecordId, Refusal>;

/** Options of `createPlainReplica`. */
export interface PlainReplicaOptions {
  readonly network: NetworkId;
  readonly member: MemberId;
  readonly storeId: string;
  readonly verify: Verify;
  /** An empty ledger, of which the replica takes ownership. */
  readonly ledger: Ledger;
  /** A result of `createEntryCheck`. Share it among simulated nodes, so that each entry is validated once. */
  readonly check?: EntryCheck;
  /** The set's hash function. Default: SHA-256. A faster one is safe where no attacker searches for collisions. */
  readonly digest?: Digest;
}

/** A check that remembers its answers for as long as the entry objects live: entries are never mutated. */
export function createEntryCheck(network: NetworkId, verify: Verify): EntryCheck {
  const cache = new WeakMap<SignedEntry, Result<RecordId, Refusal>>();
  return (entry) => {
    const cached = cache.get(entry);
    if (cached !== undefined) return cached;
    const shape = checkEntry(entry);
    const result = shape.ok ? checkClusterAndSignature(entry, { network, verify }) : shape;
    if (typeof entry === 'object' && entry !== null) cache.set(entry, result);
    return result;
  };
}

/** Creates a replica for simulations, whose updates are plain objects instead of encoded bytes. */
export function createPlainReplica(options: PlainReplicaOptions): PlainReplica {
  const check = options.check ?? createEntryCheck(options.network, options.verify);
  const client = clientIdOf(options.member, options.storeId);
  return new PlainReplica(
    ReplicaCore.empty(plainPacker(client, options.member, check), options.ledger, options.digest),
    check,
  );
}

/** A plain replica's entries and logs at one moment. */
export interface PlainSnapshot {
  has(id: RecordId): boolean;
  readonly stored: StoredContent;
}

/** The replica for simulations, which encodes nothing. Create one with `createPlainReplica`. */
export class PlainReplica extends CoreReplica {
  readonly #check: EntryCheck;

  constructor(core: ReplicaCore, check: EntryCheck) {
    super(core);
    this.#check = check;
  }

  /**
   * An independent replica in the same state, including pending updates, to simulate crashes, snapshots and clones. It
   * shares the immutable positions and entries with the original. `ledger` must be empty, and receives all entries.
   */
  clone(ledger: Ledger): PlainReplica {
    return new PlainReplica(this.core.copy(ledger), this.#check);
  }

  /** Captures the current entries and logs for `reopened`. O(members and publishers). */
  snapshot(): PlainSnapshot {
    const stored = this.core.stored();
    return { has: (id) => stored.set.has(id), stored };
  }

  /** Simulates a restart from one of this replica's snapshots. `ledger` must already have the snapshot's entries. */
  reopened({ stored }: PlainSnapshot, ledger: Ledger): PlainReplica {
    return new PlainReplica(this.core.reopened(stored, ledger), this.#check);
  }

  receive(update: Update, sender?: Sender): Received {
    if (!isPlainUpdate(update)) return rejectedResult(wrongEncodingRefusal());
    const fault = this.faultOf(sender, update.places);
    if (fault !== undefined) return rejectedResult(fault);
    const isOwn = this.core.outgoing.placesOf(update) !== undefined;
    const problem = isOwn ? undefined : this.#findProblem(update.places);
    if (problem !== undefined) return rejectedResult(problem);
    const accepted = this.core.accept(update.places, isOwn, sender !== undefined);
    if (accepted.places.length === 0) return acceptedResult(accepted, undefined);
    const isAllAccepted = accepted.places.length === update.places.length;
    return acceptedResult(accepted, isAllAccepted ? update : { places: accepted.places });
  }

  sent(update: Update, since: number = Number.POSITIVE_INFINITY): Update {
    if (!isPlainUpdate(update)) throw new Error(wrongEncodingRefusal().message);
    const cached = this.before(update.places[0], since);
    return cached.length === 0 ? update : { places: [...cached, ...update.places] };
  }

  protected override sizeOf(): number {
    return nominalEntryBytes;
  }

  protected override write(positions: readonly Place[]): PlainUpdate {
    return { places: positions };
  }

  protected override writeVector(next: ReadonlyMap<number, number>): PlainVector {
    return { next };
  }

  protected override readVector(vector: Vector): ReadonlyMap<number, number> | undefined {
    return vector instanceof Uint8Array ? undefined : vector.next;
  }

  #findProblem(positions: readonly Place[]): Refusal<'invalid'> | undefined {
    for (const { id, entry } of positions) {
      const checked = this.#check(entry);
      if (!checked.ok) return { code: 'invalid', message: checked.error.message };
      if (checked.value !== id) return refuse('invalid', `entry ${id} has another id`).error;
    }
    return undefined;
  }
}

function isPlainUpdate(update: Update): update is PlainUpdate {
  return !(update instanceof Uint8Array);
}

function wrongEncodingRefusal(): Refusal<'invalid'> {
  return refuse('invalid', 'an encoded update was given to a plain replica; use one kind only')
    .error;
}

export function plainPacker(client: number, publisher: MemberId, check: EntryCheck): UpdatePacker {
  return {
    client,
    publisher,
    keep: (position) => position,
    idOf: (entry) => {
      const checked = check(entry);
      if (checked.ok) return checked.value;
      throw new Error(
        `about to publish an entry that all members would reject: ${checked.error.message}`,
      );
    },
    pack: (clock, entries) => {
      const positions: Place[] = [];
      for (const [id, entry] of entries) {
        if (positions.length === maxUpdateEntries) break;
        positions.push({ client, publisher, clock: clock + positions.length, id, entry });
      }
      return { update: { places: positions }, places: positions };
    },
  };
}
