import { beforeEach, describe, expect, it } from 'vitest';
import type { SignedRegister } from '../../entries/index.ts';
import type { GuardianSet } from '../../estate/index.ts';
import { certificateOf, proofOf, setOf } from '../../register/fixtures.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, founder, network, restoreProof } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { moveToGeneration } from '../reducer/testSets.ts';
import { maxEpochBurst } from './acceptors.ts';
import { departedRegistersToKeep, retentionInReclaimDelays } from './pruning.ts';

const [own, second, third, fourth] = [
  setOf(1, 'x'),
  setOf(2, 'g', 'h', 'x'),
  setOf(3, 'g', 'h', 'i'),
  setOf(4, 'h', 'i', 'j'),
];

/** The proof that one set handed the register of `x` to the next, or that it was sealed there. */
function stop(set: GuardianSet, next?: GuardianSet): SignedRegister {
  const end = next === undefined ? { sealed: true } : { next };
  return proofOf(network, certificateOf({ network, owner: 'x', set, ...end }));
}

describe("a guardian's copy of a register epoch", () => {
  let node: TestNode;

  beforeEach(() => {
    node = bootedNode({ member: 'g' });
    node.receiveGossip(...announcements('x'), stop(own, second));
    enlist(second, own);
  });

  function enlist(set: GuardianSet, previous: GuardianSet): readonly string[] {
    const ask = { type: 'enlist', owner: 'x', epoch: set.epoch, set, previous } as const;
    return node.receive('x', { type: 'register', ask });
  }

  function kept(): readonly string[] {
    return [...node.turn().state.acceptors.keys()];
  }

  it('is kept after the epoch ends, and deleted once the next epoch has ended too', () => {
    node.receiveGossip(stop(second, third));
    node.advance(60_000);
    expect(kept()).toEqual(['x 2']);
    node.receiveGossip(stop(third, fourth));
    expect(node.advance(60_000)).toContain('dropAcceptor');
    expect(kept()).toEqual([]);
    expect(node.turn().state.keptEpochs.size).toBe(0);
  });

  it('is kept if the register was sealed in the next epoch', () => {
    node.receiveGossip(stop(second, third), stop(third));
    node.advance(60_000);
    expect(kept()).toEqual(['x 2']);
  });

  it('is not needed for the guardian to report contact with the departed owner', () => {
    node.receiveGossip(
      ...announcements('y'),
      stop(second, third),
      stop(third, fourth),
      stop(fourth),
    );
    node.advance(60_000);
    expect(kept()).toEqual([]);
    node.connect('x', 'y');
    expect(node.advance(60_000)).toContain('y: stillHeard');
  });

  it('can have a huge epoch number, which a Byzantine owner may choose', () => {
    const epoch = 2 ** 47;
    node.receiveGossip(restoreProof('x', epoch, 'lost'));
    const back = node.turn().env.replica.registers.latest('x') ?? own;
    expect(back.epoch).toBe(epoch + 1);
    expect(enlist(setOf(epoch + 2, 'g', 'h', 'x'), back)).toContain('x: ready');
    node.advance(60_000);
    expect(node.guardedEstate('x')).toBe(undefined);
  });

  it('is deleted when its owner is retired, and cannot be recreated', () => {
    moveToGeneration(node.replica, 5, ['x']);
    expect(node.advance(60_000)).toContain('dropAcceptor');
    expect(enlist(second, own)).toEqual([]);
    expect(kept()).toEqual([]);
  });

  it('cannot be recreated by its owner after it was deleted', () => {
    node.receiveGossip(stop(second, third), stop(third, fourth));
    node.advance(60_000);
    expect(enlist(second, own)).toEqual([]);
    expect(enlist(third, second)).toEqual([]);
    expect(kept()).toEqual([]);
  });
});

it("a node drops its own register's past epochs, so it can change its guardians any number of times", () => {
  const cluster = new TestCluster([founder, 'm0', 'm1']);
  const epochs = (): readonly number[] =>
    cluster.node(founder).turn().state.keptEpochs.get(founder) ?? [];
  const rounds = maxEpochBurst / 2 + 4;
  for (let at = 0; at < rounds; at += 1) {
    cluster.join(`m${at + 2}`);
    cluster.advance(60_000);
    const leaver = `m${at}`;
    cluster.apply(leaver, { type: 'leave' });
    for (const { pool, prefix, use } of cluster.node(leaver).estate.holdings)
      if (use === 'committed') cluster.apply(leaver, { type: 'withdrawn', pool, prefix });
    cluster.advance(60_000);
    cluster.down(leaver);
  }
  expect(epochs()[0]).toBeGreaterThan(maxEpochBurst);
  expect(epochs().length).toBeLessThanOrEqual(4);
  expect(epochs()).toContain(1);
});

describe('the registers of departed members', () => {
  const owners = Array.from({ length: departedRegistersToKeep + 2 }, (_, at) => `m${at}`);
  const hourMs = 3_600_000;
  const setsOf = (owner: string) => ({ previous: setOf(1, owner), set: setOf(2, 'g', 'h', 'i') });
  const enlist = (node: TestNode, owner: string): readonly string[] =>
    node.receive(owner, {
      type: 'register',
      ask: { type: 'enlist', owner, epoch: 2, ...setsOf(owner) },
    });

  it('are deleted after a day, except for the most recent ones, and cannot be recreated', () => {
    const node = bootedNode({ member: 'g' });
    for (const owner of owners) {
      const { previous, set } = setsOf(owner);
      expect(enlist(node, owner)).toContain(`${owner}: ready`);
      node.receiveGossip(
        proofOf(network, certificateOf({ network, owner, set: previous, next: set })),
        proofOf(network, certificateOf({ network, owner, set, sealed: true })),
      );
    }
    const kept = (): readonly string[] => [...node.turn().state.keptEpochs.keys()];
    for (let hour = 0; hour < retentionInReclaimDelays; hour += 1) node.advance(hourMs);
    expect(kept()).toEqual(owners);
    for (let hour = 0; hour < 3 * retentionInReclaimDelays; hour += 1) node.advance(hourMs);
    expect(kept()).toEqual(owners.slice(2));
    expect(node.turn().state.epochAllowances.size).toBe(0);
    expect(enlist(node, 'm0')).toEqual([]);
  });
});
