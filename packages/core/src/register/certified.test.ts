// What a certificate cannot prove, even if Byzantine guardians have signed it.
import { expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import type { RecordBody } from '../entries/types.ts';
import { certificateOf, setOf } from './fixtures.ts';
import { digestOfHead, isCertified, statementBytes, vouchesFor } from './index.ts';

const network = `sha256:${'ab'.repeat(32)}`;
const owner = 'x';
const set = setOf(3, 'a', 'b', 'c');

it("the votes of one epoch's guardians cannot certify a decision of a later epoch", () => {
  const { ballot, head } = certificateOf({ network, owner, set });
  const digest = digestOfHead(network, owner, 4, head);
  const votes = set.members.map((guardian) => {
    const vote = { kind: 'vote', owner, epoch: 3, ballot, digest, guardian } as const;
    return {
      guardian,
      signature: fakeSigner(guardian.member).sign(statementBytes(network, vote)),
    };
  });
  const later = { owner, epoch: 4, ballot, head, votes };
  expect(isCertified(network, fakeVerify, later, set)).toBe(false);
});

it('a certificate can prove a reclaim but not a grant, which the owner must sign itself', () => {
  const about = { network, pool: 'p', prefix: '10.0.0.0/24', version: 2, owner: 'heir' };
  const bodies = (['reclaim', 'grant'] as const).map((kind): RecordBody => {
    return { ...about, predecessors: ['1'.repeat(64)], kind };
  });
  const isVouched = (body: RecordBody): boolean =>
    vouchesFor(certificateOf({ network, owner, set, record: recordId(body) }), body);
  expect(bodies.map(isVouched)).toEqual([true, false]);
});
