// With checkpoints, the registers and the memory of nodes that outlive many others stay bounded.
import { isRetired } from '@hedgerow/core/internal/replica';
import { allCheckers, allFaultEvents, bury, Cluster, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const minute = 60_000;
const pools = [
  { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' },
] as const;
const tuning = { heartbeatMs: 20_000, reclaimMs: 5 * minute };
const checkpoints = { entries: 20, everyMs: 30_000 };

it('three nodes that outlive 72 others keep few grant counters, and no other state of retired members', () => {
  const cluster = new Cluster(1, 3, { checkers: allCheckers, pools, tuning, checkpoints });
  const staying = [...cluster.nodes];
  const [first] = staying as [SimNode];
  const pass = (minutes: number): void => {
    cluster.runUntil(cluster.nowMs + minutes * minute);
    expect(cluster.violation).toBe(undefined);
  };
  const donors = new Set<string>();
  let mostCounters = 0;
  for (let count = 0; count < 72; count += 1) {
    const guest = cluster.addNode(first);
    guest.start();
    pass(1);
    if (count % 2 === 0)
      allFaultEvents.find(({ name }) => name === 'leave')?.play(cluster, [guest.index]);
    else {
      bury(guest, 'die');
      pass(1.5);
      cluster.tried.add('forget');
      first.take({ type: 'forget', member: guest.member, now: true });
    }
    pass(1);
    expect(first.replica?.registers.isGone(guest.member)).toBe(true);
    const counters = Object.keys(first.disk.register.estate.in);
    for (const member of counters) donors.add(member);
    mostCounters = Math.max(mostCounters, counters.length);
  }
  pass(2);
  expect(donors.size).toBeGreaterThan(40);
  expect(mostCounters).toBeLessThanOrEqual(30);
  expect(first.disk.register.estate.floor).toBeGreaterThan(1);
  for (const { state, disk, replica, alarms } of staying) {
    if (state === undefined || replica === undefined) throw new Error('a node has stopped');
    const kept = [...disk.acceptors.values()].map(({ owner }) => owner);
    const {
      endedRegisters,
      accepted,
      seen,
      partners,
      recoveries,
      forwardedRequests,
      refusedDialsAtMs,
    } = state;
    const notes = [
      endedRegisters,
      accepted,
      seen,
      partners,
      recoveries,
      forwardedRequests,
      refusedDialsAtMs,
    ];
    const members = [...kept, ...notes.flatMap((each) => [...each.keys()])];
    expect(members.filter((member) => isRetired(replica, member))).toEqual([]);
    expect(disk.register.estate.outbox).toEqual([]);
    expect(alarms).toEqual([]);
  }
});
