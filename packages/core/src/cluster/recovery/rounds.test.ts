import { describe, expect, it, vi } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import type { Estate } from '../../estate/index.ts';
import { certificateOf, proofOf, setOf } from '../../register/fixtures.ts';
import type { Answer } from '../../register/index.ts';
import { estateRules, patience } from '../../register/index.ts';
import type { Effect, Message } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { network, pool } from '../reducer/testEntries.ts';
import type { TestNode } from '../reducer/testNode.ts';
import type { RecoveryCase } from '../state/index.ts';
import { startRecovery } from './cases.ts';

const tuning = { heartbeatMs: 10_000, reclaimMs: 3_600_000 };
const minute = 60_000;
const forget = { type: 'forget', member: 'b', now: true } as const;
const read: Message = { type: 'errand', owner: 'b', errand: { want: 'read', accepted: 0 } };

/** Three members that are each other's guardians, of which these are down. */
function without(...silent: readonly string[]): TestCluster {
  const cluster = new TestCluster(['a', 'b', 'c'], tuning);
  cluster.down(...silent);
  return cluster;
}

/** The recovery case of `a` for the register of `b`. */
function caseOf(cluster: TestCluster): RecoveryCase | undefined {
  return cluster.node('a').turn().state.recoveries.get('b') as RecoveryCase | undefined;
}

/** `d` forwards a read of the register of `b` to `a`. */
function asks(cluster: TestCluster): void {
  cluster.apply('a', { type: 'message', from: 'd', message: read });
}

function hasFailed(node: TestNode): boolean {
  return node.turn().state.failedForgets.has('b');
}

describe('a round of a recovery case', () => {
  it('reads the register with the votes of its guardians, and ends the case when nothing is left to do', () => {
    const cluster = without('b');
    const took = vi.spyOn(cluster.node('a'), 'applyRaw');
    asks(cluster);
    expect(cluster.advance(5_000)).toEqual(expect.arrayContaining(['c: prepare', 'c: accept']));
    const effects = took.mock.results.flatMap(({ value }) => value as readonly Effect[]);
    const told = effects.flatMap((each) => (each.type === 'send' && each.to === 'd' ? [each] : []));
    expect(told).toMatchObject([{ message: { result: { outcome: 'read', epoch: 2 } } }]);
    expect(caseOf(cluster)).toBeUndefined();
  });

  it('waits while this node is in quarantine', () => {
    const cluster = without('b');
    asks(cluster);
    cluster.apply('a', { type: 'wiped', pool: pool.name, prefix: '10.0.0.0/26', lost: 'notes' });
    expect(cluster.advance(minute)).not.toContain('c: prepare');
  });
});

describe('without a quorum', () => {
  it('a forwarded read fails after two rounds, and the requester is told', () => {
    const cluster = without('b', 'c');
    asks(cluster);
    const told = [1, 2].map(() => cluster.advance(0.6 * minute).includes('d: errandDone'));
    expect(told).toEqual([false, true]);
  });

  it('a forget fails after six rounds, which permits a census, and succeeds once the quorum returns', () => {
    const cluster = without('b', 'c');
    cluster.apply('a', forget);
    expect(cluster.advance(2.5 * minute)).not.toContain('forgotten b: refused');
    expect(cluster.advance(minute)).toContain('forgotten b: refused');
    expect(hasFailed(cluster.node('a'))).toBe(true);
    cluster.up('c');
    cluster.apply('a', forget);
    expect(cluster.advance(minute)).toContain('forgotten b: done');
    expect(hasFailed(cluster.node('a'))).toBe(false);
    expect(cluster.node('a').turn().state.endedRegisters.has('b')).toBe(true);
  });

  it('a forget is refused early if a guardian has reported contact with the owner', () => {
    const cluster = without('b', 'c');
    cluster.apply('a', forget);
    caseOf(cluster)?.hearing.set('c', { isHeard: true, atMs: cluster.clock.nowMs });
    expect(cluster.advance(minute)).toContain('forgotten b: refused');
  });
});

describe("a guardian's report of contact with the owner during a forget", () => {
  it.each<[string, Partial<Answer<Estate>>, boolean | undefined]>([
    ['counts', {}, true],
    ['does not count for another epoch', { epoch: 1 }, undefined],
    ['does not count from another store', { guardian: { member: 'c', store: 'new' } }, undefined],
  ])('%s', (_what, more, expected) => {
    const cluster = without('b');
    cluster.apply('a', forget);
    caseOf(cluster)?.hearing.clear();
    const ballot = { counter: 1, proposer: 'a', bootNonce: 'n' };
    const about = { owner: 'b', epoch: 2, guardian: { member: 'c', store: 'sc' }, ballot };
    const refused = { type: 'refused', of: 'accept', because: 'heard', promised: ballot } as const;
    const answer = { ...about, ...refused, ...more } as Answer<Estate>;
    cluster.node('a').receive('c', { type: 'registerAnswer', answer });
    expect(caseOf(cluster)?.hearing.get('c')?.isHeard).toBe(expected);
  });
});

it('a forget of a frozen register is refused, which permits a census', () => {
  const cluster = without('b', 'c');
  cluster.apply('a', forget);
  cluster.advance(5_000);
  const { sign } = estateRules(network, fakeSigner('b'), fakeVerify);
  const ballot = { counter: 1, proposer: 'b', bootNonce: 'n' };
  const digests = ['1'.repeat(64), '2'.repeat(64)] as const;
  const [one, two] = digests.map((digest) =>
    sign({ kind: 'proposal', owner: 'b', epoch: 2, ballot, digest }),
  ) as [Uint8Array, Uint8Array];
  const proof = { ballot, digests, signatures: [one, two] } as const;
  const guardian = { member: 'c', store: 'sc' };
  const answer: Answer<Estate> = { owner: 'b', epoch: 2, guardian, type: 'frozen', proof };
  const did = cluster.node('a').receive('c', { type: 'registerAnswer', answer });
  expect(did).toContain('forgotten b: refused');
  expect(hasFailed(cluster.node('a'))).toBe(true);
});

it('a recovery case abandons a change of guardians that gets no votes, and starts again', () => {
  const cluster = without('b', 'c');
  cluster.apply('a', forget);
  cluster.advance(5_000);
  const { proposing } = caseOf(cluster) as RecoveryCase;
  const goal = { kind: 'move', next: setOf(3, 'a', 'c', 'd') } as const;
  const phase = { ...proposing.proposer.phase, kind: 'accepting' } as never;
  proposing.proposer = { ...proposing.proposer, goal, phase, tries: patience + 1 };
  cluster.apply('a', { type: 'tick' });
  expect(caseOf(cluster)?.proposing.proposer.phase.kind).toBe('idle');
  expect(cluster.advance(minute)).toContain('c: prepare');
});

it('a recovery case abandons a change of guardians that another guardian has completed, if the old ones are gone', () => {
  const cluster = without('b', 'c');
  cluster.apply('a', forget);
  cluster.advance(5_000);
  const { proposing } = caseOf(cluster) as RecoveryCase;
  const next = setOf(3, 'a');
  const goal = { kind: 'move', next, ready: true } as const;
  proposing.proposer = { ...proposing.proposer, goal, tries: patience + 1 };
  cluster.apply('a', { type: 'tick' });
  expect(caseOf(cluster)?.proposing.proposer.phase.kind).toBe('preparing');
  const moved = { network, owner: 'b', set: setOf(2, 'a', 'b', 'c'), next };
  cluster.node('a').receiveGossip(proofOf(network, certificateOf(moved)));
  cluster.apply('a', { type: 'tick' });
  expect(caseOf(cluster)?.proposing.proposer.set).toEqual(next);
});

describe('if a register moves to other guardians during a recovery case', () => {
  const next = setOf(3, 'c', 'd', 'e');
  const moved = { network, owner: 'b', set: setOf(2, 'a', 'b', 'c'), next };

  /** What `a` does once it finds that out. */
  function afterMove(cluster: TestCluster): readonly string[] {
    const { proposing } = caseOf(cluster) as RecoveryCase;
    proposing.proposer = { ...proposing.proposer, set: next };
    cluster.node('a').receiveGossip(proofOf(network, certificateOf(moved)));
    const did = cluster.advance(5_000);
    expect(caseOf(cluster)).toBeUndefined();
    return did;
  }

  it('the former guardian closes the case and answers the requester', () => {
    const cluster = without('b');
    asks(cluster);
    expect(afterMove(cluster)).toContain('d: errandDone');
  });

  it.each(['forget', 'collect'] as const)(
    'the former guardian forwards its %s to the new guardians',
    (kind) => {
      const cluster = without('b');
      if (kind === 'forget') cluster.apply('a', forget);
      else startRecovery(cluster.node('a').turn(), 'b', kind);
      expect(afterMove(cluster)).toContain('c: errand');
    },
  );

  it('the former guardian answers a remote operator instead of forwarding the forget', () => {
    const cluster = without('b');
    cluster.apply('a', forget);
    const { operators } = caseOf(cluster) as RecoveryCase;
    operators.clear();
    operators.add('d');
    expect(afterMove(cluster)).toContain('d: errandDone');
    expect(cluster.node('a').turn().state.forwardedRequests.size).toBe(0);
  });
});
