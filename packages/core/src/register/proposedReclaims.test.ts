// Reclaims in a small cluster of guardians: one heir wins, and any node can verify its certificate.
import { encode } from 'cborg';
import { describe, expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { recordId, signRecord } from '../entries/idsAndSignatures.ts';
import type { SignedRegister } from '../entries/types.ts';
import { type Change, type Estate, type GuardianSet, reclaimBodies } from '../estate/index.ts';
import { proofOf, setOf } from './fixtures.ts';
import {
  type Certificate,
  certify,
  createRegisterBook,
  decodeCertificate,
  encodeCertificate,
  isCertified,
  openProposer,
  propose,
  vouchesFor,
} from './index.ts';
import {
  type Cluster,
  commit,
  initialGuardian,
  network,
  owner,
  rulesOf,
  withFourGuardians,
} from './testEstates.ts';

describe('a reclaim', () => {
  const heir = openProposer<Estate, Change>(owner, 'h', 'k', setOf(3, 'a', 'b', 'c', 'd'));

  function reclaim(member: string, estate: Estate): Change {
    const records = reclaimBodies(estate, network, member, 'reclaim').map((body) =>
      signRecord(fakeSigner(member), body),
    );
    return { kind: 'reclaim', to: member, counter: 1, records };
  }

  it("makes the owner's next write end in a conflict, and the owner adopts the new value", () => {
    const { cluster, state } = withFourGuardians();
    const read = cluster.run('h', propose(rulesOf('h'), heir, { kind: 'read' }));
    const estate = read.state.current?.cell.value as Estate;
    const goal = { kind: 'write' as const, changes: [reclaim('h', estate)] };
    const taken = cluster.run('h', propose(rulesOf('h'), read.state, goal));
    expect(taken.outcome).toMatchObject({ kind: 'decided' });
    const base = state.current?.digest as string;
    const write = { kind: 'write' as const, changes: [commit(0)], base };
    const late = cluster.run(owner, propose(rulesOf(owner), state, write));
    expect(late.outcome).toMatchObject({ kind: 'conflict' });
    expect(late.state.current?.cell.value.holdings).toEqual([]);
  });

  it('succeeds for only one of two competing heirs', () => {
    const { cluster } = withFourGuardians();
    const read = cluster.run('h', propose(rulesOf('h'), heir, { kind: 'read' }));
    const estate = read.state.current?.cell.value as Estate;
    const other = openProposer<Estate, Change>(owner, 'i', 'k', heir.set);
    const outcomes = ['h', 'i'].map((member) => {
      const goal = { kind: 'write' as const, changes: [reclaim(member, estate)] };
      const from = member === 'h' ? { ...heir, bootNonce: 'l' } : other;
      return cluster.run(member, propose(rulesOf(member), from, goal)).outcome?.kind;
    });
    expect(outcomes).toEqual(['decided', 'conflict']);
  });

  it('has a certificate that any node can verify along the chain of guardian sets', () => {
    const { cluster } = withFourGuardians();
    const proofs: SignedRegister[] = [];
    for (const [key, { record }] of cluster.acceptors) {
      const { accepted, set } = record;
      if (accepted?.cell.next === undefined) continue;
      const certificate = certificateOf(cluster, set.epoch, accepted.digest);
      if (certificate !== undefined && key.startsWith(`${set.members[0]?.member}`)) {
        proofs.push(proofOf(network, certificate));
      }
    }
    const book = createRegisterBook(network, { authorities: new Set(), verify: fakeVerify });
    expect(proofs.reverse().map((proof) => book.add(proof))).toEqual([false, true]);
    expect([1, 2, 3].map((epoch) => book.setOf(owner, epoch)?.members.length)).toEqual([1, 3, 4]);
    expect(book.setOf(owner, 1)).toEqual({ epoch: 1, members: [initialGuardian] });
    expect(book.latest(owner)).toEqual(setOf(3, 'a', 'b', 'c', 'd'));

    const read = cluster.run('h', propose(rulesOf('h'), heir, { kind: 'read' }));
    const estate = read.state.current?.cell.value as Estate;
    const change = reclaim('h', estate) as Extract<Change, { kind: 'reclaim' }>;
    const taken = cluster.run(
      'h',
      propose(rulesOf('h'), read.state, { kind: 'write', changes: [change] }),
    );
    const signed = change.records[0] as (typeof change.records)[0];
    const { body } = signed;
    const digest = taken.state.current?.digest as string;
    const bare = certificateOf(cluster, 3, digest, recordId(body)) as Certificate;
    const decoded = decodeCertificate(encodeCertificate(bare));
    if (!decoded.ok) throw new Error(decoded.error.message);
    const certificate = decoded.value;
    const set = book.setOf(owner, 3) as GuardianSet;
    expect(isCertified(network, fakeVerify, certificate, set)).toBe(true);
    expect(vouchesFor(certificate, body)).toBe(true);
    const record = { ...signed, certificate: encodeCertificate(bare) };
    expect(book.vouchedBy(record)).toBe(owner);
    expect(
      createRegisterBook(network, { authorities: new Set(), verify: fakeVerify }).vouchedBy(record),
    ).toBeUndefined();
    expect(book.vouchedBy(signed)).toBeUndefined();
    expect(book.vouchedBy({ ...record, body: { ...body, owner: 'i' } })).toBeUndefined();
    expect(vouchesFor(certificate, { ...body, owner: 'i' })).toBe(false);
    expect(vouchesFor(certificate, { ...body, kind: 'take-back' })).toBe(false);
    const forgeries: readonly Certificate[] = [
      { ...certificate, votes: certificate.votes.slice(0, 2) },
      { ...certificate, votes: [...certificate.votes.slice(0, 2), certificate.votes[0] as never] },
      { ...certificate, head: { ...certificate.head, sealed: true } },
      { ...certificate, head: { ...certificate.head, records: '0'.repeat(64) } },
      { ...certificate, owner: 'y' },
      { ...certificate, epoch: 2 },
      { ...certificate, ballot: { ...certificate.ballot, counter: 99 } },
    ];
    for (const forged of forgeries)
      expect(isCertified(network, fakeVerify, forged, set)).toBe(false);
    expect(isCertified('sha256:other', fakeVerify, certificate, set)).toBe(false);
    expect(encodeCertificate(bare).length).toBeLessThan(2048);
    for (const bytes of [
      Uint8Array.of(),
      Uint8Array.of(0xff),
      encode({ owner: 1 }),
      new Uint8Array(99_999),
    ]) {
      expect(decodeCertificate(bytes).ok).toBe(false);
    }
  });
});

/** Votes for what the acceptors of an epoch hold. */
function certificateOf(
  cluster: Cluster,
  epoch: number,
  digest: string,
  record?: string,
): Certificate | undefined {
  const holders = [...cluster.acceptors.values()].filter(
    (each) => each.record.set.epoch === epoch && each.record.accepted?.digest === digest,
  );
  const accepted = holders[0]?.record.accepted;
  if (accepted === undefined) return undefined;
  const { ballot, cell } = accepted;
  const votes = holders.map(({ record: { guardian } }) => ({
    guardian,
    signature: rulesOf(guardian.member).sign({
      kind: 'vote',
      owner,
      epoch,
      ballot,
      digest,
      guardian,
    }),
  }));
  return certify(owner, epoch, { ballot, cell, votes }, record);
}
