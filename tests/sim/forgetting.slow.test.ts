// Scripted cases in which an operator forgets a member that still runs, or that has blocks in hold-down.

import { forgetRefusalText } from '@hedgerow/core/internal/diagnostics';
import type { SimNode } from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';
import {
  blockUses,
  committedPrefixes,
  cutLink,
  die,
  forget,
  forgetRestMs,
  heirOf,
  isSealed,
  minute,
  nodeAt,
  reclaimMs,
  startCluster,
  triggerWrite,
  tuning,
} from './forgets.ts';

describe("a member that the operator's node cannot reach", () => {
  const cases = [1, 2, 3, 4, 5, 6].map((seed) => ({ seed, now: seed % 2 === 0 }));

  it.each(cases)('is not forgotten while guardians reach it, seed $seed', ({ seed, now }) => {
    // Among five, every node is a guardian of every other, so the operator's node would itself vote for the seal.
    const cluster = startCluster(seed, seed % 3 === 0 ? 8 : 5);
    const [operator, victim] = [nodeAt(cluster, 0), nodeAt(cluster, 2)];
    cutLink(cluster, operator, victim);
    cluster.runUntil(cluster.nowMs + 5_000);
    forget(operator, victim, now);
    cluster.runUntil(cluster.nowMs + minute);
    expect(operator.forgotten).toMatchObject([{ outcome: 'refused' }]);
    const message = operator.forgotten[0]?.message ?? '';
    const set = victim.state?.register.proposing?.proposer.set.members ?? [];
    const hearing = set
      .map(({ member }) => member)
      .filter((member) => member !== victim.member && message.includes(member));
    expect(hearing.length).toBeGreaterThan(0);
    expect(message).toBe(
      forgetRefusalText('still-running', { member: victim.member, seenBy: hearing.sort() }),
    );
    // No guardian has accepted a seal that the owner's next write could complete.
    triggerWrite(victim);
    expect(isSealed(victim)).toBe(false);
    expect(victim.state?.quarantined).toBe(false);
    expect(victim.alarms).toEqual([]);
    cluster.links.mendAll();
    cluster.runUntil(cluster.nowMs + 4 * reclaimMs);
    expect(isSealed(victim)).toBe(false);
    expect(cluster.violation).toBe(undefined);
  });

  it.each([1, 2, 3])(
    'is not forgotten if the only guardian that reaches it is slow to answer, seed %i',
    (seed) => {
      const cluster = startCluster(seed, 5);
      const [operator, victim] = [nodeAt(cluster, 0), nodeAt(cluster, 2)];
      const hearer = cluster.nodes.find((node) => {
        const set = victim.state?.register.proposing?.proposer.set.members ?? [];
        return node !== operator && set.some(({ member }) => member === node.member);
      }) as SimNode;
      for (const node of cluster.nodes)
        if (node !== victim && node !== hearer) cutLink(cluster, node, victim);
      cluster.runUntil(cluster.nowMs + 5 * minute);
      // Less than the three heartbeats after which it would count as hanging.
      hearer.pausedUntilMs = cluster.nowMs + 20_000;
      forget(operator, victim, true);
      cluster.runUntil(cluster.nowMs + 2 * minute);
      expect(operator.forgotten).toMatchObject([{ outcome: 'refused' }]);
      expect(isSealed(victim)).toBe(false);
    },
  );

  it.each([3, 5])(
    'is not forgotten while a cluster of %i reconnects after losing all its links',
    (size) => {
      for (let seed = 1; seed <= 10; seed += 1) {
        const cluster = startCluster(seed, size);
        const [operator, victim] = [nodeAt(cluster, 0), nodeAt(cluster, 2)];
        const pairs = cluster.nodes.flatMap((one, index) =>
          cluster.nodes.slice(index + 1).map((other) => [one, other] as const),
        );
        for (const [one, other] of pairs) cutLink(cluster, one, other);
        cluster.runUntil(cluster.nowMs + minute);
        forget(operator, victim, true);
        cluster.runUntil(cluster.nowMs + 5_000 + seed * 500);
        for (const [one, other] of pairs) {
          cluster.links.mend(one, other);
          cluster.links.mend(other, one);
        }
        cluster.runUntil(cluster.nowMs + 2 * minute);
        expect(operator.forgotten).toMatchObject([{ outcome: 'refused' }]);
        expect(isSealed(victim)).toBe(false);
      }
    },
  );

  it('can be forgotten seconds after its process has died', () => {
    const cluster = startCluster(7, 5);
    const [operator, victim] = [nodeAt(cluster, 0), nodeAt(cluster, 2)];
    cutLink(cluster, operator, victim);
    cluster.runUntil(cluster.nowMs + minute);
    victim.crash('kill -9', false);
    cluster.runUntil(cluster.nowMs + 4_000);
    forget(operator, victim, false);
    cluster.runUntil(cluster.nowMs + minute);
    expect(operator.forgotten).toMatchObject([{ outcome: 'done' }]);
    expect(cluster.violation).toBe(undefined);
  });
});

it("another guardian becomes the heir if the operator's node has lost its own quorum", () => {
  const cluster = startCluster(1, 12);
  const keepersOf = ({ state }: SimNode): readonly SimNode[] =>
    (state?.register.proposing?.proposer.set.members ?? []).flatMap(({ member }) =>
      cluster.nodesOf(member),
    );
  const cases = cluster.nodes.flatMap((operator) =>
    keepersOf(operator).flatMap((victim) => {
      const theirs = keepersOf(victim);
      const others = keepersOf(operator).filter(
        (each) => each !== victim && !theirs.includes(each),
      );
      const isFit = theirs.includes(operator) && others.length >= 2;
      return isFit ? [[operator, victim, ...others.slice(0, 2)]] : [];
    }),
  );
  const [operator, victim, ...others] = cases[0] as [SimNode, SimNode, ...SimNode[]];
  for (const node of [victim, ...others]) die(node);
  cluster.runUntil(cluster.nowMs + minute);
  forget(operator, victim, false);
  cluster.runUntil(cluster.nowMs + minute);
  expect(operator.forgotten).toMatchObject([{ outcome: 'done' }]);
  expect(heirOf(operator)).not.toBe(operator);
  expect(cluster.violation).toBe(undefined);
});

/** No node reaches the victim while it is forgotten; then all but the heir reach it again. */
function heardByOthers(seed: number): {
  heir: SimNode;
  victim: SimNode;
  blocks: readonly string[];
} {
  const cluster = startCluster(seed, 6);
  const [typed, victim] = [nodeAt(cluster, 0), nodeAt(cluster, 2)];
  const others = cluster.nodes.filter((node) => node !== victim);
  for (const node of others) cutLink(cluster, node, victim);
  cluster.runUntil(cluster.nowMs + 5_000);
  const blocks = committedPrefixes(victim);
  expect(blocks).not.toEqual([]);
  forget(typed, victim, false);
  cluster.runUntil(cluster.nowMs + minute);
  const heir = heirOf(typed);
  expect(blockUses(heir, blocks)).toEqual(blocks.map(() => 'resting'));
  for (const node of others.filter((each) => each !== heir)) {
    cluster.links.mend(node, victim);
    cluster.links.mend(victim, node);
  }
  return { heir, victim, blocks };
}

it.each([1, 2, 3])(
  'the hold-down lasts while any guardian reaches the forgotten member, even if the heir does not, seed %i',
  (seed) => {
    const { heir, victim, blocks } = heardByOthers(seed);
    heir.cluster.runUntil(heir.cluster.nowMs + 4 * forgetRestMs);
    expect(heir.state?.peers.get(victim.member)?.connected).toBe(false);
    expect(blockUses(heir, blocks)).toEqual(blocks.map(() => 'resting'));
    die(victim);
    heir.cluster.runUntil(heir.cluster.nowMs + forgetRestMs);
    expect(blockUses(heir, blocks)).not.toContain('resting');
    expect(heir.cluster.violation).toBe(undefined);
  },
);

/** Forgets a member, then its heir with `now`. Returns the states of the blocks of both at the second heir. */
function chain(seed: number, now: boolean): readonly (readonly string[])[] {
  const cluster = startCluster(seed, 8, { tuning: { ...tuning, forgetRestMs: 60 * minute } });
  const [dead, typed] = [nodeAt(cluster, 2), nodeAt(cluster, 4)];
  const first = committedPrefixes(dead);
  die(dead);
  cluster.runUntil(cluster.nowMs + 10_000);
  forget(typed, dead, false);
  cluster.runUntil(cluster.nowMs + minute);
  const heir = heirOf(typed);
  expect(blockUses(heir, first)).toEqual(first.map(() => 'resting'));
  const second = committedPrefixes(heir);
  die(heir);
  cluster.runUntil(cluster.nowMs + 10_000);
  const other = cluster.nodes.find((each) => each.isUp && each !== heir) as SimNode;
  forget(other, heir, now);
  cluster.runUntil(cluster.nowMs + minute);
  const next = heirOf(other);
  expect([first.length, second.length]).not.toContain(0);
  return [blockUses(next, first), blockUses(next, second)];
}

describe('blocks in hold-down at an heir that is itself forgotten', () => {
  it.each([1, 2, 3])('stay in hold-down at the next heir, seed %i', (seed) => {
    const [first, second] = chain(seed, false);
    expect(new Set([...(first ?? []), ...(second ?? [])])).toEqual(new Set(['resting']));
  });

  it.each([1, 2, 3])('stay in hold-down with --now, unlike its open blocks, seed %i', (seed) => {
    const [first, second] = chain(seed, true);
    expect(new Set(first)).toEqual(new Set(['resting']));
    expect(second).not.toContain('resting');
  });
});
