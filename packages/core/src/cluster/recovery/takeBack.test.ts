import { expect, it } from 'vitest';
import type { SimNode } from '../../testing/machine/node.ts';
import { grown, lose } from '../../testing/run/lossFixtures.ts';
import { latestKept } from '../guarding/index.ts';

it('an owner takes back a reclaim whose heir was forgotten before accepting it', () => {
  const cluster = grown(5);
  const [owner, ...others] = cluster.nodes as [SimNode, ...SimNode[]];
  const reclaimAt = ({ state }: SimNode) =>
    state && latestKept(state, owner.member)?.record.accepted?.cell.value.outbox[0];
  owner.crash('test', false);
  const untilMs = cluster.nowMs + 7_200_000;
  while (others.filter(reclaimAt).length < 3 && cluster.nowMs < untilMs)
    cluster.runUntil(untilMs, cluster.steps + 1);
  const heir = others.find(({ member }) =>
    others.some((each) => reclaimAt(each)?.to === member),
  ) as SimNode;
  lose(cluster, [heir]);
  owner.start();
  cluster.runUntil(cluster.nowMs + 60_000);
  expect(owner.disk.register.estate.outbox[0]?.record.body.kind).toBe('reclaim');
  owner.take({ type: 'forget', member: heir.member, now: true });
  cluster.runUntil(cluster.nowMs + 300_000);
  expect(owner.disk.register.estate.outbox).toEqual([]);
  expect(cluster.violation).toBe(undefined);
});
