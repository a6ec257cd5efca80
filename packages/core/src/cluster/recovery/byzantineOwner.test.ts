/** A Byzantine owner can store any value in its register. A reader must accept nothing from it that it cannot publish, or that would corrupt its own estate. */
import { describe, expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { recordId, signRecord } from '../../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Estate } from '../../estate/index.ts';
import { estateRules } from '../../register/index.ts';
import { latestAcceptor } from '../guarding/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { grantRecord, network } from '../reducer/testEntries.ts';

const byzantine = 'c';

/** Makes all guardians of the Byzantine member accept this as its estate. */
function poison(cluster: TestCluster, change: (estate: Estate) => Estate): void {
  const rules = estateRules(network, fakeSigner(byzantine), fakeVerify);
  const { epoch, members } = cluster.node(byzantine).estate.guardians;
  for (const { member } of members) {
    const kept = latestAcceptor(cluster.node(member).turn().state, byzantine)?.record;
    if (kept?.accepted === undefined) throw new Error(`${member} does not keep the register`);
    const { version, value } = kept.accepted.cell;
    const ballot = { counter: kept.promised.counter + 9, proposer: byzantine, bootNonce: 'start1' };
    const cell = { version: version + 1, mark: '', value: change(value) };
    const digest = rules.digest(byzantine, epoch, cell);
    const signature = rules.sign({ kind: 'proposal', owner: byzantine, epoch, ballot, digest });
    const body = { kind: 'whole', cell } as const;
    const ask = {
      type: 'accept',
      owner: byzantine,
      epoch,
      ballot,
      digest,
      signature,
      body,
    } as const;
    const done = tells(cluster, member, { type: 'register', ask });
    expect(done).toContain(`${byzantine}: accepted`);
  }
}

type Said = Extract<Parameters<TestCluster['apply']>[1], { type: 'message' }>['message'];

function tells(cluster: TestCluster, to: MemberId, message: Said): readonly string[] {
  return cluster.apply(to, { type: 'message', from: byzantine, message });
}

/** The target's effects after the Byzantine member has asked it to collect a grant. */
function lookedUp(cluster: TestCluster, target: MemberId): readonly string[] {
  const done = tells(cluster, target, { type: 'collect', owner: byzantine });
  return [...done, ...cluster.advance(30_000, target)];
}

/** A reclaim record for part of the Byzantine member's space. */
function takenOver(estate: Estate, owner: MemberId, prefix: string): SignedRecord {
  const [piece] = estate.holdings;
  if (piece === undefined) throw new Error('the liar owns nothing');
  const { pool, version, record } = piece;
  const body = { network, pool, prefix, version: version + 1, owner, predecessors: [record] };
  return signRecord(fakeSigner(byzantine), { ...body, kind: 'reclaim' });
}

describe("a node that reads a Byzantine owner's register", () => {
  it('ignores a record with an invalid signature, and keeps running', () => {
    const cluster = new TestCluster(['a', 'b', byzantine, 'd', 'e']);
    const forged = { ...grantRecord('10.0.3.0/26', 'b'), signature: new Uint8Array(64) };
    poison(cluster, (estate) => ({ ...estate, unpublished: [forged] }));
    lookedUp(cluster, 'b');
    expect(cluster.node('b').replica.view.status(recordId(forged.body))).toBeUndefined();
    expect(cluster.node('b').isBooted).toBe(true);
  });

  it.each([
    ['with an invalid signature', 26, new Uint8Array(64)],
    ['of less than a block', 30, undefined],
  ])('refuses a transfer %s, and raises an alarm', (_what, length, signature) => {
    const cluster = new TestCluster(['a', 'b', byzantine, 'd', 'e']);
    const { estate } = cluster.node(byzantine);
    const [start] = estate.holdings[0]?.prefix.split('/') ?? [];
    const signed = takenOver(estate, 'b', `${start}/${length}`);
    const record = signature === undefined ? signed : { ...signed, signature };
    const counter = (estate.out['b'] ?? 0) + 1;
    const before = cluster.node('b').holdings;
    poison(cluster, (value) => ({
      ...value,
      out: { ...value.out, b: counter },
      outbox: [{ to: 'b', counter, record }],
    }));
    lookedUp(cluster, 'b');
    expect(cluster.node('b').holdings).toEqual(before);
    expect(cluster.node('b').alarms).toEqual(['dispute']);
  });
});
