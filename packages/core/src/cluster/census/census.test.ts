import { describe, expect, test } from 'vitest';
import { covers, prefixOf } from '../../address/index.ts';
import { forgetRefusalText } from '../../diagnostics/index.ts';
import { tellForget, tellGiveUp } from '../../testing/events/index.ts';
import type { SimNode } from '../../testing/machine/node.ts';
import {
  destroyMachines,
  forceForget,
  ownershipProblems,
  settledCluster,
} from '../../testing/run/lossFixtures.ts';
import { estateOf } from '../state/index.ts';

const minute = 60_000;
const done = 'done: this host now owns its addresses';

function usesOf(node: SimNode): readonly string[] {
  return node.disk.register.estate.holdings.map(({ use }) => use);
}

describe('a census', () => {
  test('in a cluster of two moves all space to the survivor, with a hold-down', () => {
    const cluster = settledCluster(2);
    const [first, second] = cluster.nodes as [SimNode, SimNode];
    expect([...(first.replica?.view.ownedBy(second.member) ?? [])]).not.toHaveLength(0);
    destroyMachines(cluster, [second]);
    expect(forceForget(first, [second])).toEqual([done]);
    expect(ownershipProblems(cluster, [first])).toEqual([]);
    expect(usesOf(first)).toContain('resting');
    cluster.runUntil(cluster.nowMs + 20 * minute);
    expect(usesOf(first)).not.toContain('resting');
    first.crash('a restart', false);
    first.start();
    cluster.runUntil(cluster.nowMs + minute);
    expect(first.state?.booted).toBe(true);
    expect(cluster.violation).toBeUndefined();
  });

  test('skips the hold-down with --now', () => {
    const cluster = settledCluster(2);
    const [first, second] = cluster.nodes as [SimNode, SimNode];
    destroyMachines(cluster, [second]);
    expect(forceForget(first, [second], true)).toEqual([done]);
    expect(usesOf(first)).not.toContain('resting');
  });

  test("with --now skips the hold-down of the lost member's open blocks, but not of those that it had inherited", () => {
    const cluster = settledCluster(6, 2);
    const [first, heir, dead] = cluster.nodes as [SimNode, SimNode, SimNode];
    const committed = ({ disk }: SimNode): readonly string[] =>
      disk.register.estate.holdings.flatMap(({ use, prefix }) =>
        use === 'committed' ? [prefix] : [],
      );
    const [used, rested] = [committed(heir), committed(dead)];
    destroyMachines(cluster, [dead]);
    tellForget(heir, dead.member, false);
    cluster.runUntil(cluster.nowMs + minute);
    expect(heir.forgotten).toMatchObject([{ outcome: 'done' }]);
    const kept = heir.state?.register.proposing?.proposer.set.members ?? [];
    const guardians = cluster.nodes.filter(
      (node) => node !== first && kept.some(({ member }) => member === node.member),
    );
    const lost = [heir, ...guardians.slice(0, 2)];
    destroyMachines(cluster, lost);
    expect(forceForget(first, lost, true)).toEqual(lost.map(() => done));
    const useOf = (block: string): string | undefined =>
      first.disk.register.estate.holdings.find(({ prefix }) =>
        covers(prefixOf(prefix), prefixOf(block)),
      )?.use;
    expect([used.length, rested.length]).not.toContain(0);
    expect(rested.map(useOf)).toEqual(rested.map(() => 'resting'));
    expect(used.map(useOf)).not.toContain('resting');
  });

  test("after three of five members are lost restores the survivors' registers, and new members can join", () => {
    const cluster = settledCluster(5);
    const [first, second, ...lost] = cluster.nodes as [SimNode, SimNode, ...SimNode[]];
    expect(first.state?.register.proposing?.proposer.set.members).toHaveLength(4);
    destroyMachines(cluster, lost);
    expect(forceForget(first, lost)).toEqual([done, done, done]);
    expect(ownershipProblems(cluster, [first, second])).toEqual([]);
    const later = cluster.addNode();
    later.start();
    cluster.runUntil(cluster.nowMs + 15 * minute);
    expect(later.disk.register.estate.holdings).not.toHaveLength(0);
    expect(first.state?.register.proposing?.proposer.set.members).toHaveLength(3);
    expect(ownershipProblems(cluster, [first, second, later])).toEqual([]);
    expect(cluster.violation).toBeUndefined();
  });

  test('restores registers whose guardians were already forgotten', () => {
    const cluster = settledCluster(6);
    const [first] = cluster.nodes as [SimNode];
    const kept = first.state?.register.proposing?.proposer.set.members.map(({ member }) => member);
    const lost = cluster.nodes.filter((node) => kept?.slice(-2).includes(node.member));
    const living = cluster.nodes.filter((node) => !lost.includes(node));
    destroyMachines(cluster, lost);
    for (const { member } of lost) {
      first.take({ type: 'forget', member, now: true });
      cluster.runUntil(cluster.nowMs + 30_000);
    }
    expect(lost.every(({ member }) => first.replica?.registers.isGone(member))).toBe(true);
    const outcomes = forceForget(first, lost);
    expect(outcomes.every((outcome) => outcome.startsWith('done'))).toBe(true);
    cluster.runUntil(cluster.nowMs + 2 * minute);
    expect(ownershipProblems(cluster, living)).toEqual([]);
  });

  test('accounts for unacknowledged grants to and from the lost member', () => {
    const cluster = settledCluster(2);
    const [first, second] = cluster.nodes as [SimNode, SimNode];
    // The first node's grant arrives but is never acknowledged. The second node's grant never reaches the replicated set.
    cluster.links.cut(second, first);
    for (const [from, to] of [
      [first, second],
      [second, first],
    ] as const) {
      const inCounter = estateOf(to.state as NonNullable<SimNode['state']>).in[from.member] ?? 0;
      const ask = { type: 'request', pool: 'default', length: 26, needed: true } as const;
      from.take({ type: 'message', from: to.member, message: { ...ask, inCounter } });
    }
    cluster.runUntil(cluster.nowMs + 5_000);
    expect(first.disk.register.estate.outbox).toHaveLength(1);
    expect(second.disk.register.estate.outbox).toHaveLength(1);
    const given = first.disk.register.estate.outbox[0]?.record.body.prefix;
    expect(second.disk.register.estate.in[first.member]).toBe(
      first.disk.register.estate.out[second.member],
    );
    destroyMachines(cluster, [second]);
    expect(forceForget(first, [second])).toEqual([done]);
    expect(first.disk.register.estate.outbox).toHaveLength(0);
    const back = first.disk.register.estate.holdings.find(({ prefix }) => prefix === given);
    expect(back?.use ?? 'in a larger piece').not.toBe('reserve');
    expect(ownershipProblems(cluster, [first])).toEqual([]);
  });

  test('waits until all views agree, so that a member keeps the space that it accepted from a lost one', () => {
    const cluster = settledCluster(4);
    const [first, second, third, fourth] = cluster.nodes as [SimNode, SimNode, SimNode, SimNode];
    for (const other of [third, fourth]) {
      cluster.links.cut(first, other);
      cluster.links.cut(other, first);
    }
    const inCounter = third.disk.register.estate.in[fourth.member] ?? 0;
    const message = { type: 'request', pool: 'default', length: 26, needed: true } as const;
    fourth.take({ type: 'message', from: third.member, message: { ...message, inCounter } });
    cluster.runUntil(cluster.nowMs + 3_000);
    expect(third.disk.register.estate.in[fourth.member]).toBe(inCounter + 1);
    const ownerOf = (node: SimNode): string | undefined => {
      const taken = third.disk.register.estate.holdings.at(-1);
      return taken && node.replica?.view.lookup(taken.pool, taken.prefix)?.owner;
    };
    const owned = (node: SimNode): number =>
      [...(node.replica?.view.ownedBy(fourth.member) ?? [])].length;
    expect([ownerOf(third), owned(first)]).not.toEqual([ownerOf(first), owned(third)]);
    destroyMachines(cluster, [second, fourth]);
    cluster.links.mendAll();
    cluster.runUntil(cluster.nowMs + 1_000);
    expect(forceForget(first, [second, fourth])).toEqual([done, done]);
    expect(ownershipProblems(cluster, [first, third])).toEqual([]);
  });

  test.each([
    ['a member that is connected', 'node-1', /connected right now/],
    ['this host itself', 'node-0', /cannot forget itself/],
    ['an unknown member', 'node-99', /no host node-99 is known/],
  ])('is refused for %s', (_name, member, expected) => {
    const [node] = settledCluster(3).nodes as [SimNode];
    tellGiveUp(node, [member]);
    expect(node.forgotten).toMatchObject([{ outcome: 'refused' }]);
    expect(node.forgotten[0]?.message).toMatch(expected);
    expect(estateOf(node.state as NonNullable<SimNode['state']>).shut).toBeUndefined();
  });

  test('is refused if an ordinary forget would work, or if a remaining member is unreachable', () => {
    const cluster = settledCluster(4);
    const [first, second, third] = cluster.nodes as [SimNode, SimNode, SimNode];
    destroyMachines(cluster, [third]);
    expect(forceForget(first, [third])[0]).toContain(
      forgetRefusalText('quorum-reachable', { member: third.member }),
    );
    destroyMachines(cluster, [second]);
    expect(forceForget(first, [third])[0]).toContain(
      forgetRefusalText('census-incomplete', { members: [second.member] }),
    );
    expect(forceForget(first, [second, third])).toEqual([done, done]);
  });

  test('fails with the name of a member that does not reply, and can be repeated', () => {
    const cluster = settledCluster(4);
    const [first, second, third, fourth] = cluster.nodes as [SimNode, SimNode, SimNode, SimNode];
    destroyMachines(cluster, [third, fourth]);
    second.pausedUntilMs = cluster.nowMs + 10 * minute;
    expect(forceForget(first, [third, fourth])[0]).toMatch(
      /^refused: no complete answer from node-1; its addresses have not been reclaimed/,
    );
    second.pausedUntilMs = cluster.nowMs;
    expect(forceForget(first, [third, fourth])).toEqual([done, done]);
    expect(ownershipProblems(cluster, [first, second])).toEqual([]);
  });
});

describe('a force-forgotten member', () => {
  test.each([2, 5])(
    'that returns to a cluster of %i enters quarantine and changes nothing',
    (size) => {
      const cluster = settledCluster(size);
      const [first, ...others] = cluster.nodes as [SimNode, ...SimNode[]];
      const lost = size === 2 ? others : others.slice(1);
      const living = cluster.nodes.filter((node) => !lost.includes(node));
      destroyMachines(cluster, lost);
      expect(forceForget(first, lost)).toEqual(lost.map(() => done));
      const before = lost.map(({ disk }) => disk.register.estate.holdings);
      for (const node of lost) {
        node.isGone = false;
        node.start();
      }
      cluster.runUntil(cluster.nowMs + 10 * minute);
      for (const node of lost) {
        expect(node.state?.quarantined, node.name).toBe(true);
        expect(node.alarms.map(({ code }) => code)).toContain('forgotten');
        for (let count = 0; count < 3; count += 1) node.containers.add();
      }
      cluster.runUntil(cluster.nowMs + minute);
      expect(lost.flatMap(({ containers }) => containers.running)).toEqual([]);
      expect(lost.map(({ disk }) => disk.register.estate.holdings)).toEqual(before);
      expect(ownershipProblems(cluster, living)).toEqual([]);
      // Its containers may still run while it is reachable, so its blocks stay in hold-down.
      cluster.runUntil(cluster.nowMs + 30 * minute);
      expect(usesOf(first)).toContain('resting');
      expect(cluster.violation).toBeUndefined();
    },
  );

  test('leaves no grant stuck in the outbox of a donor that was forgotten earlier', () => {
    const cluster = settledCluster(6, 3);
    const [first] = cluster.nodes as [SimNode];
    const [donor, recipient] = cluster.nodes.slice(4) as [SimNode, SimNode];
    cluster.links.cut(donor, recipient);
    const inCounter = recipient.disk.register.estate.in[donor.member] ?? 0;
    const message = { type: 'request', pool: 'default', length: 26, needed: true } as const;
    donor.take({ type: 'message', from: recipient.member, message: { ...message, inCounter } });
    cluster.runUntil(cluster.nowMs + 1_000);
    expect(donor.disk.register.estate.outbox).toHaveLength(1);
    destroyMachines(cluster, [donor]);
    first.take({ type: 'forget', member: donor.member, now: true });
    cluster.runUntil(cluster.nowMs + 30_000);
    expect(first.replica?.registers.isGone(donor.member)).toBe(true);
    const kept = recipient.state?.register.proposing?.proposer.set.members ?? [];
    const guardians = cluster.nodes.filter(({ member }) => {
      return member !== first.member && kept.some((each) => each.member === member);
    });
    const lost = [recipient, ...guardians.slice(0, 2)];
    destroyMachines(cluster, lost);
    expect(forceForget(first, lost)).toEqual(lost.map(() => done));
    cluster.runUntil(cluster.nowMs + 5 * minute);
    const living = cluster.nodes.filter((node) => node !== donor && !lost.includes(node));
    expect(ownershipProblems(cluster, living)).toEqual([]);
  });
});
