// A node's state grows with the present members, not with all past members.
import { allCheckers, allFaultEvents, bury, Cluster, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const minute = 60_000;
const pools = [
  { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' },
] as const;
const tuning = { meshUpTo: 4, reclaimMs: 5 * minute };

function play(cluster: Cluster, event: string, ...args: number[]): void {
  allFaultEvents.find(({ name }) => name === event)?.play(cluster, args);
}

function pass(cluster: Cluster, minutes: number): void {
  cluster.runUntil(cluster.nowMs + minutes * minute);
  expect(cluster.violation).toBe(undefined);
}

it('after 40 members have joined and left, each remaining node keeps state for only 16 of them', () => {
  const cluster = new Cluster(1, 5, { checkers: allCheckers, pools, tuning });
  const staying = [...cluster.nodes];
  for (let count = 0; count < 40; count += 1) {
    const guest = cluster.addNode(staying[0]);
    guest.start();
    pass(cluster, 1);
    play(cluster, 'leave', guest.index);
    pass(cluster, 2);
    expect(guest.isGone).toBe(true);
  }
  pass(cluster, 130);
  for (const { state, disk, replica } of staying) {
    const gone = (members: Iterable<string> = []): number =>
      [...new Set(members)].filter((member) => replica?.registers.isGone(member)).length;
    expect(gone([...disk.acceptors.values()].map(({ owner }) => owner))).toBe(16);
    for (const notes of [
      state?.peers,
      state?.partners,
      state?.comparedPlaces,
      state?.diffsAskedAtMs,
    ])
      expect(gone(notes?.keys())).toBeLessThanOrEqual(16);
    expect(gone(state?.pendingDials.keys())).toBe(0);
    expect([...(replica?.present.keys() ?? [])].sort()).toEqual(
      staying.map(({ member }) => member),
    );
  }
});

it('a census completes in a cluster with more members than it polls at a time', () => {
  const options = { checkers: allCheckers, pools, tokenPlaces: 4, areReplicasShared: true };
  const cluster = new Cluster(1, 1, { ...options, isGossipPaced: true });
  const [heir] = cluster.nodes as [SimNode];
  while (cluster.nodes.length < 80) {
    cluster.addNode(heir).start();
    pass(cluster, 0.03);
  }
  const owner = cluster.nodes.at(-1) as SimNode;
  const { members = [] } = heir.replica?.registers.latest(owner.member) ?? {};
  const guardians = members
    .flatMap(({ member }) => cluster.nodesOf(member))
    .filter((each) => each !== heir);
  const lost = [owner, ...guardians.slice(0, members.length / 2)];
  for (const node of lost) bury(node, 'die');
  pass(cluster, 4);
  // Like an operator, first try an ordinary forget of each.
  for (const at of lost.keys()) play(cluster, 'forget', 0, at);
  pass(cluster, 10);
  expect(heir.replica?.registers.isGone(owner.member)).toBe(false);
  const told = heir.forgotten.length;
  play(cluster, 'forgetUnsafe', 0);
  // A repeated command waits for the result of the running one.
  play(cluster, 'forgetUnsafe', 0);
  pass(cluster, 1);
  expect(heir.forgotten.slice(told)).toMatchObject(lost.map(() => ({ outcome: 'done' })));
  expect(heir.replica?.view.shares('default').get(owner.member)).toBe(undefined);
});
