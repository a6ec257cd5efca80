/**
 * A persistent cache of the verified votes in the replicated set's proofs. Each start and each checkpoint rebuilds the
 * ledger, and verifying all votes again would take seconds in a cluster of a thousand.
 *
 * Guarantee: a vote counts as verified only if its signer, content and signature all match. Votes that a crash loses
 * from the cache are verified again.
 */
import { hash } from 'node:crypto';
import type { MemberId, Verify } from '@hedgerow/core/internal/crypto';
import type { Log } from '../../contract/log.ts';
import type { Store } from '../store/index.ts';

/** The prefix of the numbered notes that store the cache. Each holds the concatenated hashes of some votes. */
const voteNotePrefix = 'votes ';
/** The length of one hash in base64 characters: 132 bits. */
const hashLength = 22;
/** New hashes are stored in batches of this size. */
const saveBatchSize = 1024;

/** Verifies the signatures of votes, and remembers the valid ones across restarts. */
export class VerifiedVoteCache {
  readonly #verify: Verify;
  readonly #store: Pick<Store, 'notes' | 'putNotes'>;
  readonly #log: Log;
  /**
   * The hashes of verified votes that were used since the start or the last checkpoint. `#unusedHashes` has the cached hashes
   * that have not been used since then.
   */
  #usedHashes = new Set<string>();
  #unusedHashes = new Set<string>();
  /** The hashes of verified votes that are not in the database yet. */
  #unsavedHashes: string[] = [];
  #lastNoteNumber = 0;

  constructor(verify: Verify, store: Pick<Store, 'notes' | 'putNotes'>, log: Log) {
    this.#verify = verify;
    this.#store = store;
    this.#log = log;
    const notes = store.notes(voteNotePrefix);
    // Start with an empty cache if the notes cannot be read. Every vote is then verified again.
    if (!notes.ok) return;
    for (const [name, hashes] of notes.value) {
      this.#lastNoteNumber = Math.max(
        this.#lastNoteNumber,
        Number(name.slice(voteNotePrefix.length)) || 0,
      );
      for (let at = 0; at < hashes.length; at += hashLength)
        this.#unusedHashes.add(hashes.slice(at, at + hashLength));
    }
  }

  /** Verifies a signature, unless the cache already has it. */
  readonly verify: Verify = (member, bytes, signature) => {
    const voteHash = hashVote(member, bytes, signature);
    if (this.#usedHashes.has(voteHash)) return true;
    const isKnown = this.#unusedHashes.delete(voteHash);
    if (!isKnown && !this.#verify(member, bytes, signature)) return false;
    this.#usedHashes.add(voteHash);
    if (!isKnown) this.#unsavedHashes.push(voteHash);
    if (this.#unsavedHashes.length >= saveBatchSize) this.save();
    return true;
  };

  /**
   * Drops the votes that were not used since the previous checkpoint, also from the store. Call it after a checkpoint.
   */
  prune(): void {
    [this.#unusedHashes, this.#usedHashes] = [this.#usedHashes, new Set()];
    const stored = this.#store.notes(voteNotePrefix);
    if (!stored.ok) return;
    this.#unsavedHashes = [...this.#unusedHashes];
    this.#write(Object.fromEntries([...stored.value.keys()].map((name) => [name, undefined])));
  }

  /** Stores the hashes of newly verified votes. */
  save(): void {
    if (this.#unsavedHashes.length > 0) this.#write({});
  }

  #write(dropped: Readonly<Record<string, undefined>>): void {
    this.#lastNoteNumber += 1;
    const name = `${voteNotePrefix}${String(this.#lastNoteNumber).padStart(8, '0')}`;
    const noteResult = this.#store.putNotes({ ...dropped, [name]: this.#unsavedHashes.join('') });
    this.#unsavedHashes = [];
    if (!noteResult.ok)
      this.#log.debug(
        { problem: noteResult.error.message },
        'cannot store the list of verified votes',
      );
  }
}

function hashVote(member: MemberId, bytes: Uint8Array, signature: Uint8Array): string {
  const text = Buffer.concat([Buffer.from(`${member} `), signature, bytes]);
  return hash('sha256', text, 'base64').slice(0, hashLength);
}
