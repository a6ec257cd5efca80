// Both kinds of replica compute the same checkpoint from a cut, and continue from it.

import { decode, encode } from 'cborg';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  baseId,
  buildCheckpoint,
  type CheckpointBase,
  type EncodedEntries,
  readCheckpoint,
  Tombstones,
} from '../checkpoint/index.ts';
import { concat, fakeSigner, sha256Hex } from '../crypto/index.ts';
import {
  recordId,
  type SignedEntry,
  type SignedRecord,
  signAdmission,
  signRecord,
} from '../entries/index.ts';
import { certificateOf, proofOf, setOf } from '../register/fixtures.ts';
import { must } from '../result.ts';
import { runSlice, type Work } from '../work.ts';
import {
  adoptCheckpoint,
  adoptSuccessor,
  computeBaseAt,
  computeBaseInSlices,
  currentCut,
  entriesAfterCut,
  followsCheckpoint,
  isRetired,
  isSafeToAdopt,
  prepareSuccessor,
} from './checkpoints.ts';
import { announcement, authority, grant, network, proof, sample } from './fixtures.ts';
import { retentionGenerations } from './fold.ts';
import { kinds, makePlain, makeYjs, publish, pull } from './testReplicas.ts';
import type { Replica } from './types.ts';

/** The next checkpoint, as it comes back from a disk. */
function next(replica: Replica, cut = currentCut(replica)) {
  return must(
    readCheckpoint(
      buildCheckpoint(computeBaseAt(replica, cut) as CheckpointBase, 1, new Map()).bytes,
    ),
  );
}

/** The owner of `before` grants a prefix of it. */
function passOn(before: SignedEntry, owner: string, part?: string) {
  const { body } = before as SignedRecord;
  const prefix = part ?? body.prefix;
  const lineage = { version: body.version + 1, predecessors: [recordId(body)] };
  return signRecord(fakeSigner(body.owner), { ...body, ...lineage, owner, prefix });
}

const admission = (member: string) =>
  signAdmission(authority, { network, member, sequence: 1, role: 'member', salt: '0'.repeat(32) });
const ownerOf = (replica: Replica, prefix: string) => replica.view.lookup('default', prefix)?.owner;

/** Samples of all sorts, without those that make a dispute or a second guardian set for one epoch. */
const undisputed = Array.from({ length: 120 }, (_, n) => n).filter(
  (n) => n % 7 !== 6 && n % 36 !== 20,
);

describe.each(kinds)('a %s replica', (_, make) => {
  it('has the same view after a checkpoint as with the whole history, wherever the cut is', async () => {
    const order = fc.shuffledSubarray(undisputed, { minLength: 2, maxLength: 40 });
    const property = fc.property(order, fc.nat(), (numbers, at) => {
      const entries = numbers.map(sample);
      const [whole, cut] = [make('a'), make('a')];
      publish(whole, ...entries);
      const early = 1 + (at % (entries.length - 1));
      publish(cut, ...entries.slice(0, early));
      const checkpoint = next(cut);
      const update = cut.prepare(entries.slice(early));
      if (update !== undefined) cut.receive(update);
      adoptCheckpoint(cut, checkpoint);
      expect(cut.view.canonicalBytes()).toEqual(whole.view.canonicalBytes());
      expect(cut.admissions.members()).toEqual(whole.admissions.members());
      expect(cut.registers.isGone('silent')).toBe(whole.registers.isGone('silent'));
    });
    await fc.assert(property, { numRuns: 25 });
  });

  it("keeps entries after the checkpoint's cut at their log positions, so a peer without the checkpoint can sync", () => {
    const [a, b] = [make('a'), make('b')];
    publish(a, grant(1), grant(2));
    pull(b, a);
    const checkpoint = next(a);
    publish(a, grant(3));
    expect(adoptCheckpoint(a, checkpoint)).toEqual([]);
    publish(a, grant(4));
    expect(entriesAfterCut(a)).toBe(2);
    expect(pull(b, a)?.added).toHaveLength(2);
    expect(next(b, new Map(checkpoint.base.logs.map((log) => [log.client, log.next]))).id).toBe(
      checkpoint.id,
    );
    adoptCheckpoint(b, checkpoint);
    expect(b.mark()).toBe(a.mark());
  });

  it('computes, checks and adopts the same checkpoint while entries arrive between slices', () => {
    const a = make('a');
    let count = 0;
    const grow = () => publish(a, grant(++count));
    function interrupted<T>(work: Work<T>): T {
      for (;;) {
        const ended = runSlice(work, 8);
        grow();
        if (ended) return ended.value;
      }
    }
    while (count < 20) grow();
    const checkpoint = next(a);
    const base = interrupted(computeBaseInSlices(a, currentCut(a))) as CheckpointBase;
    expect(baseId(base)).toBe(checkpoint.id);
    expect(interrupted(isSafeToAdopt(a, base))).toBe(true);
    const successor = interrupted(prepareSuccessor(a, checkpoint));
    const view = a.view.canonicalBytes();
    expect(adoptSuccessor(a, successor)).toEqual([]);
    expect(a.view.canonicalBytes()).toEqual(view);
    expect(count).toBeGreaterThan(40);
    expect(entriesAfterCut(a)).toBe(count - 20);
  });

  it('lets no member grant again what it granted before the checkpoint', () => {
    const a = make('a');
    const first = grant(1, 'x');
    publish(a, first, passOn(first, 'y', '10.0.1.0/25'));
    adoptCheckpoint(a, next(a));
    const view = a.view.canonicalBytes();
    publish(a, grant(1, 'thief'), passOn(first, 'thief'), passOn(first, 'thief', '10.0.1.0/26'));
    expect(a.view.canonicalBytes()).toEqual(view);
    publish(a, passOn(first, 'z', '10.0.1.128/25'));
    expect([ownerOf(a, '10.0.1.0/25'), ownerOf(a, '10.0.1.128/25')]).toEqual(['y', 'z']);
  });

  it('keeps a record that waits for its predecessor', () => {
    const a = make('a');
    const first = grant(1, 'x');
    publish(a, passOn(first, 'y'));
    adoptCheckpoint(a, next(a));
    publish(a, first);
    expect(ownerOf(a, '10.0.1.0/24')).toBe('y');
  });

  it('computes no checkpoint while addresses are disputed, or entries before the cut are missing', () => {
    const [a, b] = [make('a'), make('b')];
    publish(a, grant(1, 'x'));
    expect(computeBaseAt(b, currentCut(a))).toBeUndefined();
    publish(a, grant(1, 'y'));
    expect(computeBaseAt(a, currentCut(a))).toBeUndefined();
  });

  it('that was rolled back returns its own entry for republishing if a checkpoint covers that log position', () => {
    const [original, restored] = [make('a'), make('a')];
    publish(original, grant(1), grant(2));
    publish(restored, grant(3));
    expect(adoptCheckpoint(restored, next(original))).toEqual([grant(3)]);
    expect([restored.ownPlaces, restored.isFromPast]).toEqual([2, true]);
  });

  it('retires a member some generations after it ended, permanently', () => {
    const a = make('a');
    publish(a, admission('silent'), announcement('silent', 1), proof(0), proof(1), proof(3));
    for (let count = 0; count < retentionGenerations; count += 1) adoptCheckpoint(a, next(a));
    expect([isRetired(a, 'silent'), a.registers.latest('silent')?.epoch]).toEqual([false, 3]);
    adoptCheckpoint(a, next(a));
    expect([isRetired(a, 'silent'), a.size]).toEqual([true, 0]);
    publish(a, admission('silent'), announcement('silent', 2));
    adoptCheckpoint(a, next(a));
    expect([a.admissions.isAdmitted('silent'), a.registers.isGone('silent'), a.size]).toEqual([
      false,
      true,
      0,
    ]);
  });

  it('does not retire a member that still guards a living member', () => {
    const a = make('a');
    const [set, guardians] = [setOf(1, 'x'), setOf(2, 'x', 'y', 'silent')];
    const moved = proofOf(network, certificateOf({ network, owner: 'x', set, next: guardians }));
    publish(a, admission('silent'), moved, proof(0), proof(1), proof(3));
    for (let count = 0; count < 2 * retentionGenerations; count += 1) adoptCheckpoint(a, next(a));
    expect([a.registers.isGone('silent'), isRetired(a, 'silent')]).toEqual([true, false]);
  });

  it('does not retire a member that still owns addresses', () => {
    const a = make('a');
    publish(a, admission('silent'), grant(1, 'silent'), proof(0), proof(1), proof(3));
    for (let count = 0; count < 2 * retentionGenerations; count += 1) adoptCheckpoint(a, next(a));
    expect(isRetired(a, 'silent')).toBe(false);
  });
});

describe('a checkpoint that does not follow from the previous one', () => {
  it('is detected if it lacks the tombstone of a retired member', () => {
    const a = makePlain('a');
    publish(a, admission('silent'), proof(0), proof(1), proof(3));
    for (let count = 0; count <= retentionGenerations; count += 1) adoptCheckpoint(a, next(a));
    const { base } = next(a);
    const variants = [
      base.tombstones.with(['x', 'y']),
      new Tombstones().with(['x']),
      new Tombstones(),
    ];
    expect(variants.map((tombstones) => followsCheckpoint(a, { ...base, tombstones }))).toEqual([
      true,
      false,
      false,
    ]);
  });

  it('makes a replica that adopts it return the dropped entries for republishing', () => {
    const a = makePlain('a');
    publish(a, admission('x'));
    adoptCheckpoint(a, next(a));
    const base = { ...next(a).base, entries: new Map() };
    expect(adoptCheckpoint(a, buildCheckpoint(base, 1, new Map()))).toEqual([admission('x')]);
  });
});

describe('the id of a checkpoint', () => {
  it('is the same for both kinds of replica, whichever member published a proof', () => {
    const [plain, yjs] = [makePlain('a'), makeYjs('a')];
    publish(plain, grant(1), proof(0, 'one'));
    publish(yjs, grant(1), proof(0, 'other'));
    expect(baseId(computeBaseAt(plain, currentCut(plain)) as CheckpointBase)).toBe(next(yjs).id);
  });

  it('changes, or the checkpoint is refused, when a byte of its base changes', () => {
    const a = makePlain('a');
    publish(a, grant(1), grant(2));
    const { bytes, id } = next(a);
    // The last two bytes are the round and the empty list of votes.
    for (let at = 0; at < bytes.length - 2; at += 1) {
      const read = readCheckpoint(bytes.with(at, (bytes[at] ?? 0) ^ 1));
      expect(read.ok && read.value.id).not.toBe(id);
    }
  });
});

it("a Yjs replica frees the entries before a checkpoint's cut, and skips them when it loads stored updates", () => {
  const a = makeYjs('a');
  const stored = [publish(a, grant(1)), publish(a, grant(2))];
  const checkpoint = next(a);
  stored.push(publish(a, grant(3)));
  adoptCheckpoint(a, checkpoint);
  expect(a.doc.getMap('entries').size).toBe(1);
  for (const updates of [stored, [...a.snapshot()]]) {
    const restarted = makeYjs('a');
    adoptCheckpoint(restarted, checkpoint);
    expect(restarted.load(updates as Uint8Array[])).toEqual({ places: 1, problems: [] });
    expect(restarted.mark()).toBe(a.mark());
  }
});

describe('the bytes of a checkpoint', () => {
  const replica = makePlain('a');
  publish(replica, ...Array.from({ length: 300 }, (_, at) => admission(`m${at}`)), grant(1));
  const made = buildCheckpoint(
    computeBaseAt(replica, currentCut(replica)) as CheckpointBase,
    1,
    new Map([['a', new Uint8Array(64)]]),
  );

  it('match a one-pass CBOR encoding, and so does its id', () => {
    const whole = decode(made.bytes);
    expect(sha256Hex(encode(whole))).toBe(sha256Hex(made.bytes));
    expect(made.id).toBe(
      sha256Hex(encode([whole[0], whole[1], [...made.base.entries.keys()].sort()])),
    );
  });

  it('are shared with its entries instead of being copied', () => {
    for (const { base } of [made, must(readCheckpoint(made.bytes))]) {
      const encoded = [...(base.entries as EncodedEntries).encoded.values()];
      expect(encoded.filter(({ buffer }) => buffer !== made.bytes.buffer)).toHaveLength(0);
      expect([...base.entries.values()]).toContainEqual(admission('m299'));
    }
  });

  it('are refused if they are truncated or have trailing data', () => {
    const short = [0, 1, 30, 5_000, -1].map((end) => made.bytes.subarray(0, end));
    for (const bytes of [...short, concat(made.bytes, Uint8Array.of(0))])
      expect(readCheckpoint(bytes).ok).toBe(false);
  });
});
