// A member's statement that it has lost its quorum, and the return of its register to one of its stores.
import { describe, expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { signRegister } from '../entries/idsAndSignatures.ts';
import { signGiveUp } from '../entries/order.ts';
import type { SignedRegister } from '../entries/types.ts';
import {
  consented,
  createRegisterBook,
  encodeOverride,
  isStuckSigned,
  merkleRoot,
  type Override,
  signConsent,
  signStuck,
} from './index.ts';

const network = `sha256:${'ab'.repeat(32)}`;
const owner = fakeSigner('x');

describe("a member's statement that it has lost its quorum", () => {
  const stuck = signStuck(network, owner, { epoch: 3, store: 's' });

  it('verifies only for that member, epoch, store and cluster', () => {
    const isSigned = (change: object): boolean =>
      isStuckSigned(network, fakeVerify, { ...stuck, ...change });
    expect(isSigned({})).toBe(true);
    const others = [{ member: 'y' }, { epoch: 4 }, { store: 'other' }];
    expect(others.map(isSigned)).toEqual([false, false, false]);
    expect(isStuckSigned('sha256:cd', fakeVerify, stuck)).toBe(false);
  });
});

describe('an override that returns a register to its owner', () => {
  /** After this epoch, to this store, as an entry of the replicated set. */
  function back(epoch: number, store: string): SignedRegister {
    const stuck = signStuck(network, owner, { epoch, store });
    const order = signGiveUp(network, fakeSigner('root'), { member: 'lost', heir: 'heir' });
    const override: Override = consented(stuck, signConsent(network, owner, stuck), order);
    expect(override.records).toBe(merkleRoot([]));
    const body = { network, owner: 'x', certificate: encodeOverride(override) };
    return signRegister(fakeSigner('publisher'), body);
  }

  function told(...proofs: readonly SignedRegister[]) {
    const authorities = new Set(['root']);
    const book = createRegisterBook(network, { authorities, verify: fakeVerify });
    return { learned: proofs.map((each) => book.add(each)), set: book.givenBack('x') };
  }

  it('is reported as new only once', () => {
    expect(told(back(3, 's'), back(3, 's')).learned).toEqual([true, false]);
  });

  it.each([
    ['a later epoch', back(6, 'a')],
    ['a lower store id in the same epoch', back(3, 'a')],
  ])('wins over another if it has %s, in either order of arrival', (_which, other) => {
    const first = back(3, 's');
    const { set } = told(first, other);
    expect(set?.members).toEqual([{ member: 'x', store: 'a' }]);
    expect(told(other, first).set).toEqual(set);
  });
});
