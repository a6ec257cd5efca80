import { assert, expect, it } from 'vitest';
import { outOfService } from '../../testing/checkers/index.ts';
import { tellGiveUp } from '../../testing/events/index.ts';
import type { SimNode } from '../../testing/machine/node.ts';
import { destroyMachines, settledCluster } from '../../testing/run/lossFixtures.ts';
import { latestAcceptor } from '../guarding/index.ts';

/** A guardian reclaimed the reserve of a stopped owner, and died before it accepted the space. The owner runs again. */
function withUnacceptedReclaim() {
  const cluster = settledCluster(5);
  const [owner, ...others] = cluster.nodes as [SimNode, ...SimNode[]];
  const reclaimAt = ({ state }: SimNode) =>
    state && latestAcceptor(state, owner.member)?.record.accepted?.cell.value.outbox[0];
  owner.crash('test', false);
  const untilMs = cluster.nowMs + 7_200_000;
  while (others.filter(reclaimAt).length < 3 && cluster.nowMs < untilMs)
    cluster.runUntil(untilMs, cluster.steps + 1);
  const heir = others.find(({ member }) =>
    others.some((each) => reclaimAt(each)?.to === member),
  ) as SimNode;
  destroyMachines(cluster, [heir]);
  owner.start();
  cluster.runUntil(cluster.nowMs + 60_000);
  expect(owner.disk.register.estate.outbox[0]?.record.body.kind).toBe('reclaim');
  return { cluster, owner, heir, others };
}

it('an owner takes back a reclaim whose heir was forgotten before accepting it', () => {
  const { cluster, owner, heir } = withUnacceptedReclaim();
  owner.take({ type: 'forget', member: heir.member, now: true });
  cluster.runUntil(cluster.nowMs + 300_000);
  expect(owner.disk.register.estate.outbox).toEqual([]);
  expect(cluster.violation).toBe(undefined);
});

it.each([1, 3, 4])(
  'a census recovers reclaimed space that the lost heir never accepted, with %i of 5 members lost',
  (count) => {
    const { cluster, owner, heir, others } = withUnacceptedReclaim();
    const alsoLost = others.filter((each) => each !== heir).slice(0, count - 1);
    destroyMachines(cluster, alsoLost);
    cluster.runUntil(cluster.nowMs + 60_000);
    const named = [heir, ...alsoLost].map(({ member }) => member);
    // A census for a member that still has its quorum starts only after a plain `forget` has failed.
    assert(owner.state);
    Object.assign(owner.state, { failedForgets: new Set(named) });
    tellGiveUp(owner, named);
    cluster.runUntil(cluster.nowMs + 300_000);
    expect(owner.forgotten).toMatchObject(named.map(() => ({ outcome: 'done' })));
    expect(owner.disk.register.estate.unpublished).toBe(undefined);
    expect(outOfService(cluster)).toBe(undefined);
    expect(cluster.violation).toBe(undefined);
  },
);

it('an owner does not take back an unpublished reclaim while a write that bars the heir is queued', () => {
  const { cluster, owner, heir } = withUnacceptedReclaim();
  const { outbox } = owner.disk.register.estate;
  assert(owner.state);
  Object.assign(owner.state, {
    queue: [{ kind: 'change', change: { kind: 'shut', member: heir.member } }],
  });
  cluster.runUntil(cluster.nowMs + 60_000);
  expect(owner.disk.register.estate.outbox).toEqual(outbox);
});

it('a leaving node takes back its transfer to a departed member without waiting for heartbeats', () => {
  const { cluster, owner, heir } = withUnacceptedReclaim();
  assert(owner.state);
  Object.assign(owner.state, { heartbeatAtMs: cluster.nowMs + 60_000 });
  owner.take({ type: 'forget', member: heir.member, now: true });
  owner.take({ type: 'leave' });
  cluster.runUntil(cluster.nowMs + 30_000);
  expect(owner.disk.register.estate.outbox.map(({ to }) => to)).not.toContain(heir.member);
  expect(cluster.violation).toBe(undefined);
});
