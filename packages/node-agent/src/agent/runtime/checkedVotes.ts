/**
 * Votes under proofs of the set that this store found true before: neither a start nor a checkpoint, which both rebuild the
 * ledger, checks them again. In a cluster of a thousand that would take seconds.
 *
 * Guarantee: only what was checked, every byte of it, is taken for checked. What a crash forgets is checked once more.
 */
import { hash } from 'node:crypto';
import type { MemberId, Verify } from '@hedgerow/core/crypto';
import type { Log } from '../../contract/log.ts';
import type { Store } from '../../store/index.ts';

/** Notes with this name and a number have the sums of some votes, one after the other. */
const noteName = 'votes ';
/** Characters of a sum in base64: 132 bits. */
const sumLength = 22;
/** So many are noted together. */
const atOnce = 1024;

/** See the head of this file. */
export class CheckedVotes {
  readonly #verify: Verify;
  readonly #store: Pick<Store, 'notes' | 'putNotes'>;
  readonly #log: Log;
  /** Checked votes that were asked for since the start or the last checkpoint, and the others. */
  #wanted = new Set<string>();
  #before = new Set<string>();
  /** Not stored yet. */
  #fresh: string[] = [];
  #notes = 0;

  constructor(verify: Verify, store: Pick<Store, 'notes' | 'putNotes'>, log: Log) {
    this.#verify = verify;
    this.#store = store;
    this.#log = log;
    const notes = store.notes(noteName);
    // Whoever cannot read them checks everything, as the first start does.
    if (!notes.ok) return;
    for (const [name, sums] of notes.value) {
      this.#notes = Math.max(this.#notes, Number(name.slice(noteName.length)) || 0);
      for (let at = 0; at < sums.length; at += sumLength)
        this.#before.add(sums.slice(at, at + sumLength));
    }
  }

  /** For who judges proofs. */
  readonly verify: Verify = (member, bytes, signature) => {
    const sum = sumOf(member, bytes, signature);
    if (this.#wanted.has(sum)) return true;
    const isKnown = this.#before.delete(sum);
    if (!isKnown && !this.#verify(member, bytes, signature)) return false;
    this.#wanted.add(sum);
    if (!isKnown) this.#fresh.push(sum);
    if (this.#fresh.length >= atOnce) this.save();
    return true;
  };

  /** After a checkpoint: drops the votes that were not asked for since the one before, in memory and in the store. */
  prune(): void {
    [this.#before, this.#wanted] = [this.#wanted, new Set()];
    const stored = this.#store.notes(noteName);
    if (!stored.ok) return;
    this.#fresh = [...this.#before];
    this.#write(Object.fromEntries([...stored.value.keys()].map((name) => [name, undefined])));
  }

  /** Notes what was checked since the last time. */
  save(): void {
    if (this.#fresh.length > 0) this.#write({});
  }

  #write(dropped: Readonly<Record<string, undefined>>): void {
    this.#notes += 1;
    const name = `${noteName}${String(this.#notes).padStart(8, '0')}`;
    const noted = this.#store.putNotes({ ...dropped, [name]: this.#fresh.join('') });
    this.#fresh = [];
    if (!noted.ok)
      this.#log.debug({ problem: noted.error.message }, 'cannot store the list of verified votes');
  }
}

function sumOf(member: MemberId, bytes: Uint8Array, signature: Uint8Array): string {
  const text = Buffer.concat([Buffer.from(`${member} `), signature, bytes]);
  return hash('sha256', text, 'base64').slice(0, sumLength);
}
