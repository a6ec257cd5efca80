import { expect, test } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signAdmission } from '../../entries/index.ts';
import type { SimNode } from '../../testing/machine/node.ts';
import { forceForget, ownershipProblems, settledCluster } from '../../testing/run/lossFixtures.ts';

test('a force-forget recovers space that was granted to a member that never announced itself', () => {
  const cluster = settledCluster(2);
  const [first, second] = cluster.nodes as [SimNode, SimNode];
  const silent = cluster.addNode(first);
  const { member } = silent;
  const network = first.state?.network ?? '';
  const body = { network, member, sequence: 1, role: 'member', salt: '0'.repeat(32) } as const;
  first.take({ type: 'membership', entries: [signAdmission(fakeSigner(first.member), body)] });
  cluster.runUntil(cluster.nowMs + 10_000);
  const ask = { type: 'request', pool: 'default', length: 26, needed: true, inCounter: 0 } as const;
  first.take({ type: 'message', from: silent.member, message: ask });
  cluster.runUntil(cluster.nowMs + 10_000);
  expect(first.disk.register.estate.outbox).toMatchObject([{ to: silent.member }]);
  silent.isGone = true;
  expect(forceForget(first, [silent])).toEqual(['done: this host now owns its addresses']);
  cluster.runUntil(cluster.nowMs + 60_000);
  expect(first.disk.register.estate.outbox).toEqual([]);
  expect(ownershipProblems(cluster, [first, second])).toEqual([]);
});
