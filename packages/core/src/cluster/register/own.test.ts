import { describe, expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import type { Estate } from '../../estate/index.ts';
import type { Answer, Equivocation } from '../../register/index.ts';
import { estateRules } from '../../register/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { network, pool } from '../reducer/testEntries.ts';

const five = ['a', 'b', 'c', 'd', 'e'];
const wanted = { type: 'wanted', pool: pool.name } as const;
const asks = (what: string): readonly string[] =>
  ['b', 'c', 'd', 'e'].map((to) => `${to}: ${what}`);

describe('a change to a register with guardians', () => {
  it('is decided by the guardians, then stored locally, and only then takes effect', () => {
    const cluster = new TestCluster(five);
    const did = cluster.apply('a', wanted);
    expect(did).toEqual([...asks('accept'), 'persist', 'publishBlock 10.0.0.64/26']);
    expect(cluster.node('b').guardedEstate('a')).toEqual(cluster.node('a').estate);
  });

  it('is neither stored nor acted on until a quorum is reachable', () => {
    const cluster = new TestCluster(five);
    cluster.down('b', 'c');
    const before = cluster.node('a').estate;
    expect(cluster.apply('a', wanted)).toEqual(asks('accept'));
    expect(new Set(cluster.advance(5_000))).toEqual(new Set(['b: accept', 'c: accept']));
    expect(cluster.node('a').estate).toBe(before);
    expect(cluster.node('a').waiting.find(({ code }) => code === 'quorum')).toMatchObject({
      args: { quorum: 3, guardians: 4, reachable: 2 },
    });
    cluster.up('b');
    expect(cluster.advance(20_000)).toContain('publishBlock 10.0.0.64/26');
  });
});

it('a register read that finds nothing new writes nothing, because peers can trigger reads at will', () => {
  const cluster = new TestCluster(five);
  const ask = { type: 'request', pool: pool.name, length: 26, needed: true } as const;
  const message = { ...ask, inCounter: 99 };
  const did = cluster.apply('a', { type: 'message', from: 'b', message });
  expect(did).toEqual([...asks('prepare'), 'b: refusal not-ready']);
});

describe('a reclaim that happened while the owner was partitioned', () => {
  /** The guardians of `a` gave its reserve to one of them, and `a` runs on without knowing it. */
  function reclaimed(): TestCluster {
    const cluster = new TestCluster(five, { reclaimMs: 300_000, heartbeatMs: 10_000 });
    cluster.down('a');
    cluster.advance(600_000);
    expect(cluster.node('b').guardedEstate('a')?.holdings).toHaveLength(1);
    expect(cluster.node('a').holdings).not.toHaveLength(1);
    return cluster;
  }

  it('is adopted by the owner, and not overwritten', () => {
    const cluster = reclaimed();
    cluster.up('a');
    cluster.advance(20_000);
    const { estate, holdings, alarms } = cluster.node('a');
    expect(estate).toEqual(cluster.node('b').guardedEstate('a'));
    expect(holdings[0]).toBe('10.0.0.0/26 committed');
    expect(holdings).not.toContain('10.0.0.64/26 reserve');
    expect(alarms).toEqual([]);
  });

  it('does not keep the owner from answering a request that it received meanwhile', () => {
    const cluster = reclaimed();
    const ask = { type: 'request', pool: pool.name, length: 26, needed: true } as const;
    // `b` may be the one that took the reserve: it knows of more grants than `a` does then.
    const inCounter = cluster.node('a').estate.out.b ?? 0;
    const lost = cluster.node('a').receive('b', { ...ask, inCounter });
    expect(lost).toEqual(asks('accept'));
    cluster.up('a');
    expect(cluster.advance(20_000).join()).toMatch(/b: (grant|refusal no-reserve)/);
  });

  it('is read by the restarted owner before it writes anything', () => {
    const cluster = reclaimed();
    const did = cluster.restart('a');
    expect(did.indexOf('b: prepare')).toBe(0);
    expect(did.indexOf('persist')).toBeGreaterThan(did.indexOf('b: accept'));
    expect(cluster.node('a').estate).toEqual(cluster.node('b').guardedEstate('a'));
  });
});

it('a register in which one proposer signed two values under one ballot stops its owner', () => {
  const cluster = new TestCluster(five);
  const { sign } = estateRules(network, fakeSigner('a'), fakeVerify);
  const { epoch, members } = cluster.node('a').estate.guardians;
  const ballot = { counter: 1, proposer: 'a', bootNonce: 'n' };
  const digests = ['1'.repeat(64), '2'.repeat(64)] as const;
  const signed = digests.map((digest) =>
    sign({ kind: 'proposal', owner: 'a', epoch, ballot, digest }),
  );
  const proof: Equivocation = { ballot, digests, signatures: signed as [Uint8Array, Uint8Array] };
  const [guardian] = members as [(typeof members)[number]];
  const answer: Answer<Estate> = { owner: 'a', epoch, guardian, type: 'frozen', proof };
  cluster.down('c', 'd');
  cluster.apply('a', wanted);
  const did = cluster.node('a').receive(guardian.member, { type: 'registerAnswer', answer });
  expect(did).toContain('closeBlock 10.0.0.0/26');
  expect(did.at(-1)).toBe('alarm frozen');
  expect(cluster.node('a').isQuarantined).toBe(true);
});
