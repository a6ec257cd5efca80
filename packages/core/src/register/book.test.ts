import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { recordId, signRecord } from '../entries/idsAndSignatures.ts';
import type { RecordBody, SignedRecord, SignedRegister } from '../entries/types.ts';
import type { GuardianSet } from '../estate/types.ts';
import { digestOfHead } from './estateRules.ts';
import { type CertificateSpec, certificateOf, proofOf, setOf } from './fixtures.ts';
import { type Certificate, createRegisterBook, encodeCertificate } from './index.ts';

const network = `sha256:${'ab'.repeat(32)}`;
const owner = 'x';
const first = setOf(1, 'x');
const second = setOf(2, 'a', 'b', 'x');
const third = setOf(3, 'a', 'b', 'c', 'd');
const fourth = setOf(4, 'b', 'c', 'd', 'e');

function certificate(shown: Partial<CertificateSpec> & Pick<CertificateSpec, 'set'>): Certificate {
  return certificateOf({ network, owner, ...shown });
}

function stop(set: GuardianSet, next: GuardianSet, ...voters: readonly string[]): SignedRegister {
  const voting = voters.length > 0 ? { voters: setOf(set.epoch, ...voters).members } : {};
  return proofOf(network, certificate({ set, next, ...voting }));
}

/** The Stops that lead from the owner's store to the last set. */
const toSecond = stop(first, second);
const toThird = stop(second, third);
const stops = [toSecond, toThird, stop(third, fourth)];
const book = (...proofs: readonly SignedRegister[]) => {
  const filled = createRegisterBook(network, { authorities: new Set(), verify: fakeVerify });
  return { book: filled, learned: proofs.map((proof) => filled.add(proof)) };
};

describe('a chain of guardian sets', () => {
  it('is reconstructed from its proofs in any order', async () => {
    await fc.assert(
      fc.property(fc.shuffledSubarray(stops, { minLength: 3 }), (proofs) => {
        const { book: filled, learned } = book(...proofs, ...proofs);
        const found = [1, 2, 3, 4].map((epoch) => filled.setOf(owner, epoch));
        expect(found).toEqual([first, second, third, fourth]);
        expect(filled.latest(owner)).toEqual(fourth);
        expect([1, 2, 3, 4].map((epoch) => filled.stopsOf(owner, epoch).length)).toEqual([
          0, 1, 1, 0,
        ]);
        const believed = proofs.indexOf(toSecond);
        expect(learned.indexOf(true)).toBe(believed);
        expect(learned.slice(3)).toEqual([false, false, false]);
      }),
    );
  });

  it('of 3,000 epochs that arrives in reverse is accepted once its first proof arrives', () => {
    const long = Array.from({ length: 3_000 }, (_, index) => {
      return stop(setOf(index + 1, owner), setOf(index + 2, owner));
    });
    const { book: filled, learned } = book(...long.reverse());
    expect(learned.filter((each) => each)).toEqual([true]);
    expect(learned.at(-1)).toBe(true);
    expect(filled.latest(owner)?.epoch).toBe(3_001);
  });

  it('counts a register as stored by its current guardians only, and by none once it is sealed', () => {
    const counts = (filled: ReturnType<typeof book>['book']) =>
      [...second.members, ...third.members, ...fourth.members].map((each) => filled.keptBy(each));
    const known = (set: GuardianSet) =>
      [...second.members, ...third.members, ...fourth.members].map(
        ({ member }) => +set.members.some((each) => each.member === member),
      );
    const { book: filled } = book();
    for (const [proof, set] of [
      [stops[0], second],
      [stops[1], third],
      [stops[2], fourth],
    ] as const) {
      filled.add(proof as SignedRegister);
      expect(counts(filled)).toEqual(known(set));
    }
    filled.add(proofOf(network, certificate({ set: fourth, sealed: true })));
    expect(new Set(counts(filled))).toEqual(new Set([0]));
  });

  it('returns the reconfiguration that ended an epoch, with its votes', () => {
    const { ballot, head, votes } = certificate({ set: second, next: third });
    const digest = digestOfHead(network, owner, 2, head);
    const again = stop(second, third, 'a', 'b');
    const { book: filled } = book(toSecond, toThird, again);
    expect(filled.stopsOf(owner, 2)).toEqual([{ ballot, digest, votes, next: third }]);
  });

  it('is not known before the first change, and ends where a proof is missing', () => {
    const ended = book(proofOf(network, certificate({ set: first, sealed: true }))).book;
    expect([book().book.latest(owner), ended.latest(owner)]).toEqual([undefined, undefined]);
    expect(ended.setOf(owner, 1)).toEqual(first);
    const { book: filled } = book(toSecond, stop(third, fourth));
    expect(filled.latest(owner)).toEqual(second);
    expect(filled.setOf(owner, 3)).toBeUndefined();
    expect(filled.stopsOf(owner, 3)).toEqual([]);
    expect(filled.latest('a')).toBeUndefined();
  });

  it.each<[string, SignedRegister]>([
    ['has too few votes', stop(second, third, 'a')],
    ['has votes of non-guardians', stop(second, third, 'a', 'c', 'd')],
    ['skips an epoch', stop(second, setOf(4, 'e'))],
    ["ends the first epoch without the owner's vote", stop(setOf(1, 'a'), setOf(2, 'e'))],
    ['belongs to another cluster', { ...toThird, body: { ...toThird.body, network: '' } }],
    ['names another owner', { ...toThird, body: { ...toThird.body, owner: 'a' } }],
    ['names a guardian with an invalid id', stop(second, setOf(3, 'a/s', 'b'))],
    [
      'is not a valid certificate',
      { ...toThird, body: { ...toThird.body, certificate: new Uint8Array(9) } },
    ],
    [
      'has one vote twice',
      proofOf(network, {
        ...certificate({
          set: second,
          next: third,
          voters: setOf(2, 'a', 'a').members,
        }),
      }),
    ],
  ])('ignores a proof that %s', (_, proof) => {
    const { book: filled, learned } = book(toSecond, proof);
    expect(learned).toEqual([true, false]);
    expect(filled.latest(owner)).toEqual(second);
    expect(filled.latest('a')).toBeUndefined();
  });

  it('lists guardians in canonical order, whatever their order in the proof', () => {
    const turned = { ...second, members: [...second.members].reverse() };
    const proofs = [toSecond, stop(first, turned)];
    for (const some of [proofs, [...proofs].reverse()]) {
      const { book: filled, learned } = book(...some);
      expect(learned).toEqual([true, false]);
      expect(filled.latest(owner)).toEqual(second);
    }
  });

  it('that a Byzantine owner has forked accepts certificates of both branches, and reports one in any order of arrival', async () => {
    const other = setOf(2, 'y', 'z', 'x');
    const later = setOf(3, 'y');
    const proofs = [...stops, stop(first, other), stop(other, later, 'y', 'z')];
    const turned = { ...other, members: [...other.members].reverse() };
    await fc.assert(
      fc.property(
        fc.shuffledSubarray([...proofs, stop(first, turned)], { minLength: 6 }),
        (some) => {
          const { book: filled } = book(...some);
          expect(filled.setOf(owner, 2)).toEqual(second);
          expect(filled.latest(owner)).toEqual(fourth);
          expect(filled.stopsOf(owner, 2)).toHaveLength(2);
          expect(filled.vouchedBy(reclaim(second))).toBe(owner);
          expect(filled.vouchedBy(reclaim({ ...other, members: other.members.slice(0, 2) }))).toBe(
            owner,
          );
        },
      ),
    );
  });
});

const bare: RecordBody = {
  network,
  pool: 'default',
  prefix: '10.0.0.0/24',
  version: 2,
  owner: 'heir',
  predecessors: ['1'.repeat(64)],
  kind: 'reclaim',
};

/** A reclaim with the votes of a set, or a take-back with those of a seal. */
function reclaim(
  set: GuardianSet,
  kind: 'reclaim' | 'take-back' = 'reclaim',
  sealed = false,
): SignedRecord {
  const body = { ...bare, kind };
  const shown = certificate({ set, sealed, record: recordId(body) });
  return { ...signRecord(fakeSigner('heir'), body), certificate: encodeCertificate(shown) };
}

describe("a record's certificate", () => {
  it("counts as the register owner's signature once the guardians of its epoch are proven", () => {
    const record = reclaim(third);
    const { book: filled } = book(toSecond);
    expect(filled.vouchedBy(record)).toBeUndefined();
    filled.add(toThird);
    expect(filled.vouchedBy(record)).toBe(owner);
    expect(filled.vouchedBy(reclaim(setOf(3, 'a', 'b')))).toBeUndefined();
    expect(filled.vouchedBy({ ...record, body: { ...bare, owner: 'thief' } })).toBeUndefined();
    expect(filled.vouchedBy(signRecord(fakeSigner(owner), bare))).toBeUndefined();
    expect(filled.vouchedBy({ ...record, certificate: Uint8Array.of(0xff) })).toBeUndefined();
  });

  it("of the first epoch is valid only with the owner's own vote, from any of its stores", () => {
    const { book: filled } = book();
    expect(filled.vouchedBy(reclaim(setOf(1, owner)))).toBe(owner);
    expect(
      filled.vouchedBy(reclaim({ epoch: 1, members: [{ member: owner, store: 'new' }] })),
    ).toBe(owner);
    expect(filled.vouchedBy(reclaim(setOf(1, 'heir')))).toBeUndefined();
    expect(filled.vouchedBy(reclaim(setOf(0, owner)))).toBeUndefined();
  });

  it('proves a take-back only if the register is sealed', () => {
    const { book: filled } = book();
    expect(filled.vouchedBy(reclaim(setOf(1, owner), 'take-back', true))).toBe(owner);
    expect(filled.vouchedBy(reclaim(setOf(1, owner), 'take-back'))).toBeUndefined();
  });
});

describe('a member counts as departed', () => {
  it('once its seal is proven, whether that arrives before or after the proof of its guardians', () => {
    const seal = proofOf(network, certificate({ set: second, sealed: true }));
    const early = book(seal, toSecond, seal);
    expect(early.learned).toEqual([false, true, false]);
    expect([early.book.isGone(owner), early.book.isGone('a')]).toEqual([true, false]);
    const late = book(toSecond, seal, seal);
    expect(late.learned).toEqual([true, true, false]);
    expect(late.book.isGone(owner)).toBe(true);
  });

  it('only if a quorum voted for its seal', () => {
    const seal = certificate({
      set: second,
      sealed: true,
      voters: setOf(2, 'a').members,
    });
    expect(book(toSecond, proofOf(network, seal)).book.isGone(owner)).toBe(false);
  });
});
