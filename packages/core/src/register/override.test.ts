import { describe, expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { recordId, signRecord, signRegister } from '../entries/idsAndSignatures.ts';
import { type GiveUpOrder, signGiveUp } from '../entries/order.ts';
import type { RecordBody, SignedRegister } from '../entries/types.ts';
import { certificateOf, proofOf, setOf } from './fixtures.ts';
import {
  consented,
  createRegisterBook,
  decodeProof,
  encodeOverride,
  merklePaths,
  type Override,
  signConsent,
  signOverride,
  signStuck,
} from './index.ts';
import { type OverrideBody, overrideBytes } from './override.ts';

const network = `sha256:${'ab'.repeat(32)}`;
const authority = fakeSigner('root');
const bodies = ['10.0.0.0/24', '10.0.1.0/24', '10.0.2.0/24'].map(
  (prefix): RecordBody => ({
    network,
    pool: 'default',
    prefix,
    version: 4,
    owner: 'heir',
    predecessors: ['0'.repeat(64)],
    kind: 'reclaim',
  }),
);
const ids = bodies.map(recordId);
const given = { epoch: 3, records: ids };
const orderTo = (heir: string, by = authority) => signGiveUp(network, by, { member: 'x', heir });
const override = signOverride(network, fakeSigner('heir'), orderTo('heir'), given);

function proof(of: Override): SignedRegister {
  const body = { network, owner: of.owner, certificate: encodeOverride(of) };
  return signRegister(fakeSigner('publisher'), body);
}

function bookOf(...proofs: readonly SignedRegister[]) {
  const authorities = new Set(['other', 'root']);
  const book = createRegisterBook(network, { authorities, verify: fakeVerify });
  return { book, learned: proofs.map((each) => book.add(each)) };
}

function vouched(body: RecordBody, certificate: Override): string | undefined {
  const record = signRecord(fakeSigner('heir'), body);
  return bookOf().book.vouchedBy({ ...record, certificate: encodeOverride(certificate) });
}

describe('an override', () => {
  it('marks its member as departed, and is reported as new only once', () => {
    const { book, learned } = bookOf(proof(override), proof(override));
    expect(learned).toEqual([true, false]);
    expect(book.isGone('x')).toBe(true);
    expect(book.isOverridden('x')).toBe(true);
    expect([...book.overridden]).toEqual([['x', orderTo('heir')]]);
  });

  it('with the lowest heir id wins among several, in any order of arrival', () => {
    const order = orderTo('cousin', fakeSigner('other'));
    const other = signOverride(network, fakeSigner('cousin'), order, given);
    for (const proofs of [
      [override, other],
      [other, override],
    ]) {
      expect([...bookOf(...proofs.map(proof)).book.overridden]).toEqual([['x', order]]);
    }
  });

  it('proves each of its reclaim records, and no other record', () => {
    const paths = merklePaths(ids);
    for (const [index, body] of bodies.entries()) {
      const path = paths[index] ?? [];
      expect(vouched(body, { ...override, path })).toBe('x');
      expect(vouched({ ...body, version: 5 }, { ...override, path })).toBeUndefined();
      expect(vouched({ ...body, kind: 'take-back' }, { ...override, path })).toBeUndefined();
    }
    expect(vouched(bodies[0] as RecordBody, override)).toBeUndefined();
    expect(vouched(bodies[0] as RecordBody, { ...override, path: paths[1] ?? [] })).toBeUndefined();
  });

  const heir = fakeSigner('heir');
  const stuck = signStuck(network, fakeSigner('x'), { epoch: 3, store: 's' });
  const back = consented(stuck, signConsent(network, fakeSigner('x'), stuck), orderTo('heir'));
  const own = setOf(4, 'x');
  it.each<[string, Override]>([
    ['that its heir ordered itself', signOverride(network, heir, orderTo('heir', heir), given)],
    ['on an order for another heir', { ...override, order: orderTo('cousin') }],
    [
      'on an order about another member',
      { ...override, order: { ...orderTo('heir'), member: 'y' } },
    ],
    [
      'on an order of another cluster',
      signOverride(
        network,
        heir,
        signGiveUp('sha256:cd', authority, { member: 'x', heir: 'heir' }),
        given,
      ),
    ],
    [
      'that is not signed by the heir',
      signOverride(network, fakeSigner('y'), orderTo('heir'), given),
    ],
    ['of another cluster', signOverride('sha256:cd', heir, orderTo('heir'), given)],
    ['whose heir was changed after signing', { ...override, heir: 'thief' }],
    [
      'in the name of another authority',
      { ...override, order: { ...orderTo('heir'), by: 'other' } },
    ],
    ["that both takes a member's space and returns its register", { ...override, next: own }],
    [
      "that returns a register without its owner's consent",
      consented(stuck, signConsent(network, heir, stuck), orderTo('heir')),
    ],
    ['that names the owner as heir but no next guardians', { ...override, heir: 'x' }],
    ['that returns a register to further guardians', { ...back, next: setOf(4, 'x', 'y') }],
    ['that returns a register in another epoch', { ...back, next: { ...own, epoch: 9 } }],
    ['that returns a register to a store that was not signed for', { ...back, next: own }],
  ])('%s is ignored', (_name, wrong) => {
    const { book, learned } = bookOf(proof(wrong));
    expect(learned).toEqual([false]);
    expect(book.isGone('x')).toBe(false);
    expect(book.givenBack('x')).toBeUndefined();
    expect(vouched(bodies[0] as RecordBody, { ...wrong, path: merklePaths(ids)[0] ?? [] })).toBe(
      undefined,
    );
  });

  /** An override with any body, validly signed by the heir that it names. */
  const signed = (body: OverrideBody, order: GiveUpOrder): Override => {
    const signature = fakeSigner(body.heir).sign(overrideBytes(network, body));
    return { kind: 'override', ...body, order, signature };
  };
  const toItself = signGiveUp(network, authority, { member: 'x', heir: 'x' });
  const { records } = override;
  const backTo = (epoch: number, ...members: readonly string[]): Override =>
    signed({ owner: 'x', epoch: 3, heir: 'x', records, next: setOf(epoch, ...members) }, toItself);
  it.each<[string, Override]>([
    ['makes a member its own heir', signed({ owner: 'x', epoch: 3, heir: 'x', records }, toItself)],
    [
      'takes from one member on an order about another',
      signed({ owner: 'y', epoch: 3, heir: 'heir', records }, orderTo('heir')),
    ],
    [
      "returns another member's register",
      signed({ owner: 'x', epoch: 3, heir: 'heir', records, next: own }, orderTo('heir')),
    ],
    ['returns a register in a later epoch', backTo(5, 'x')],
    ['returns a register to two guardians', backTo(4, 'x', 'z')],
    ['returns a register to another member', backTo(4, 'y')],
    ['returns a register to an empty set', backTo(4)],
  ])('that %s is ignored, even if its heir signed it', (_name, wrong) => {
    const { book, learned } = bookOf(proof(wrong));
    expect(learned).toEqual([false]);
    expect(['x', 'y'].some((each) => book.isGone(each))).toBe(false);
    expect(book.givenBack('x')).toBeUndefined();
  });

  it('proves neither a take-back nor a record for another owner, even if it lists them', () => {
    const [body] = bodies as [RecordBody];
    for (const odd of [{ ...body, owner: 'thief' }, { ...body, kind: 'take-back' } as const]) {
      const of = { epoch: 3, records: [recordId(odd)] };
      const wide = signOverride(network, fakeSigner('heir'), orderTo('heir'), of);
      expect(vouched(odd, { ...wide, path: merklePaths(of.records)[0] ?? [] })).toBeUndefined();
    }
  });

  it('takes effect only once the signer of its order is known to be an authority', () => {
    const cousin = signOverride(network, fakeSigner('cousin'), orderTo('cousin'), given);
    for (const some of [
      [override, cousin],
      [cousin, override],
    ]) {
      const authorities = new Set<string>();
      const book = createRegisterBook(network, { authorities, verify: fakeVerify });
      expect(some.map((each) => book.add(proof(each)))).toEqual([false, false]);
      authorities.add('other');
      book.recheck();
      expect(book.isOverridden('x')).toBe(false);
      authorities.add('root');
      book.recheck();
      expect([...book.overridden]).toEqual([['x', orderTo('cousin')]]);
    }
  });

  it('has the same signed bytes for any order of its guardians', () => {
    const bytes = ['a b', 'b a'].map((names) => {
      const next = {
        epoch: 4,
        members: names.split(' ').map((member) => ({ member, store: 's' })),
      };
      return overrideBytes(network, { owner: 'x', epoch: 3, heir: 'x', records, next });
    });
    expect(bytes[0]).toEqual(bytes[1]);
    expect(bytes[0]).not.toEqual(overrideBytes(network, { ...override, heir: 'x' }));
  });

  it("returns a register to its owner's store, whose vote counts from then on", () => {
    const moved = proofOf(
      network,
      certificateOf({ network, owner: 'x', set: back.next ?? own, next: setOf(5, 'a', 'b', 'c') }),
    );
    for (const proofs of [
      [proof(back), moved],
      [moved, proof(back)],
    ]) {
      const { book } = bookOf(...proofs);
      expect(book.isGone('x')).toBe(false);
      expect(book.givenBack('x')).toEqual(back.next);
      expect(book.setOf('x', 4)).toEqual(back.next);
      expect(book.latest('x')?.epoch).toBe(5);
    }
  });

  it('round-trips through the codec, which refuses unknown fields and oversized input', () => {
    const path = merklePaths(ids)[1] ?? [];
    const absent = { ...override, path: undefined } as unknown as Override;
    expect(encodeOverride(absent)).toEqual(encodeOverride(override));
    const decoded = decodeProof(encodeOverride({ ...override, path }));
    expect(decoded).toEqual({ ok: true, value: { ...override, path } });
    const extra = encodeOverride({ ...override, more: 1 } as Override);
    expect(decodeProof(extra).ok).toBe(false);
    expect(decodeProof(new Uint8Array(20_000)).ok).toBe(false);
  });
});
