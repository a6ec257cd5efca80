/**
 * Votes under proofs of the set that this store found true before: a start does not check them again. In a cluster of a thousand that
 * would take seconds, and longer with each member that ever left.
 *
 * Guarantee: only what was checked, every byte of it, is taken for checked. What a crash forgets is checked once more.
 */
import { hash } from 'node:crypto';
import type { MemberId, Verify } from '@hedgerow/core/crypto';
import type { Store } from '../../store/index.ts';
import type { Log } from '../contract/index.ts';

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
  /** What earlier starts checked; empty once the set is loaded. */
  readonly #before = new Set<string>();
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
    if (this.#before.has(sum)) return true;
    if (!this.#verify(member, bytes, signature)) return false;
    this.#fresh.push(sum);
    if (this.#fresh.length >= atOnce) this.save();
    return true;
  };

  /** The set is loaded: what earlier starts checked is asked for no more. */
  loaded(): void {
    this.#before.clear();
  }

  /** Notes what was checked since the last time. */
  save(): void {
    if (this.#fresh.length === 0) return;
    this.#notes += 1;
    const name = `${noteName}${String(this.#notes).padStart(8, '0')}`;
    const noted = this.#store.putNotes({ [name]: this.#fresh.join('') });
    this.#fresh = [];
    if (!noted.ok)
      this.#log.debug({ problem: noted.error.message }, 'cannot store the list of verified votes');
  }
}

function sumOf(member: MemberId, bytes: Uint8Array, signature: Uint8Array): string {
  const text = Buffer.concat([Buffer.from(`${member} `), signature, bytes]);
  return hash('sha256', text, 'base64').slice(0, sumLength);
}
