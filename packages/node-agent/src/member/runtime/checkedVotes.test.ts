import { ok, refuse } from '@hedgerow/core';
import { fakeSigner, fakeVerify } from '@hedgerow/core/internal/crypto';
import { expect, it } from 'vitest';
import { silentLog } from '../../contract/log.ts';
import type { Store } from '../store/index.ts';
import { VerifiedVoteCache } from './checkedVotes.ts';

const votes = Array.from({ length: 3000 }, (_, n) => {
  const bytes = Uint8Array.of(n >> 8, n & 255);
  return { member: `m${n % 7}`, bytes, signature: fakeSigner(`m${n % 7}`).sign(bytes) };
});

/** A store of notes, and a function that starts a vote cache on it and counts the signature checks. */
function createStore(): {
  readonly start: () => { votes: VerifiedVoteCache; checked: () => number };
} {
  const kept = new Map<string, string>();
  const store = {
    notes: () => ok(kept),
    putNotes: (notes) => {
      for (const [name, text] of Object.entries(notes)) {
        if (text === undefined) kept.delete(name);
        else kept.set(name, text);
      }
      return ok(undefined);
    },
  } satisfies Pick<Store, 'notes' | 'putNotes'>;
  const start = () => {
    let count = 0;
    const verify: typeof fakeVerify = (...vote) => {
      count += 1;
      return fakeVerify(...vote);
    };
    return { votes: new VerifiedVoteCache(verify, store, silentLog), checked: () => count };
  };
  return { start };
}

const areTrue = ({ verify }: VerifiedVoteCache, some = votes): boolean =>
  some.every(({ member, bytes, signature }) => verify(member, bytes, signature));

it('a restart verifies no vote again, and after a crash only the last unsaved batch', () => {
  const { start } = createStore();
  const first = start();
  expect([areTrue(first.votes), first.checked()]).toEqual([true, votes.length]);
  const afterCrash = start();
  expect(areTrue(afterCrash.votes)).toBe(true);
  expect(afterCrash.checked()).toBe(votes.length % 1024);
  afterCrash.votes.save();
  const next = start();
  expect([areTrue(next.votes), next.checked()]).toEqual([true, 0]);
});

it('rebuilding the ledger verifies no vote again, and pruning drops the cached votes that it no longer uses', () => {
  const { start } = createStore();
  const first = start();
  const kept = votes.slice(0, 100);
  for (const ledger of [votes, votes, votes]) areTrue(first.votes, ledger);
  first.votes.prune();
  for (const ledger of [kept, kept]) areTrue(first.votes, ledger);
  expect(first.checked()).toBe(votes.length);
  first.votes.prune();
  const next = start();
  expect([areTrue(next.votes, kept), next.checked()]).toEqual([true, 0]);
  expect([areTrue(next.votes), next.checked()]).toEqual([true, votes.length - kept.length]);
  areTrue(first.votes);
  expect(first.checked()).toBe(2 * votes.length - kept.length);
});

it('a vote whose member, bytes or signature differ from a cached one is verified and rejected at every start', () => {
  const { start } = createStore();
  const first = start();
  expect(areTrue(first.votes)).toBe(true);
  first.votes.save();
  const [vote] = votes;
  if (vote === undefined) throw new Error('no vote');
  const { member, bytes, signature } = vote;
  for (const { votes: next, checked } of [start(), start()]) {
    expect(next.verify('m1', bytes, signature)).toBe(false);
    expect(next.verify(member, Uint8Array.of(0, 1), signature)).toBe(false);
    expect(next.verify(member, bytes, signature.with(3, 1 + (signature[3] ?? 0)))).toBe(false);
    expect(checked()).toBe(3);
    next.save();
  }
});

it('votes are still verified if the store cannot be read or written', () => {
  const broken = refuse('storage-full', 'the disk is full');
  const store = { notes: () => broken, putNotes: () => broken } as Pick<
    Store,
    'notes' | 'putNotes'
  >;
  const checked = new VerifiedVoteCache(fakeVerify, store, silentLog);
  expect(areTrue(checked)).toBe(true);
});
