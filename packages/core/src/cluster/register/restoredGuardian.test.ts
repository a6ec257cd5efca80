// A member returns from a snapshot after an owner has replaced it as a guardian. The owner enlists it again at once, which
// can be before the member has read its own register and detected the rollback.
import { expect, it } from 'vitest';
import type { GuardianSet } from '../../estate/index.ts';
import type { SimNode } from '../../testing/machine/node.ts';
import { settledCluster } from '../../testing/run/lossFixtures.ts';

const minute = 60_000;
/** The reclaim delay of `settledCluster`. */
const reclaimMs = 60 * minute;

function guardianSetOf({ state }: SimNode): GuardianSet {
  return state?.register.proposing?.proposer.set as GuardianSet;
}

function guardiansOf(owner: SimNode): readonly string[] {
  return guardianSetOf(owner).members.map(({ member }) => member);
}

/** Five members, of which `restored` has just started from a disk that lacks its last start. */
function afterRestore() {
  const cluster = settledCluster(5, 1);
  const [owner, other, , , restored] = cluster.nodes as [SimNode, SimNode, never, never, SimNode];
  const { disk } = restored;
  const startsInSnapshot = disk.attempted;
  restored.crash('restart', false);
  restored.start();
  cluster.runUntil(cluster.nowMs + minute);
  restored.crash('restore', false);
  cluster.runUntil(cluster.nowMs + minute);
  expect(guardiansOf(owner)).not.toContain(restored.member);
  while (disk.attempted !== startsInSnapshot) disk.rollBack(1);
  restored.memory.forget();
  restored.start();
  return { cluster, owner, other, restored, epoch: guardianSetOf(owner).epoch };
}

it('a restored member becomes a voting guardian again in a new epoch', () => {
  const { cluster, owner, restored, epoch } = afterRestore();
  cluster.runUntil(cluster.nowMs + 2 * minute);
  expect(restored.alarms).toMatchObject([{ code: 'abstains' }]);
  const newEpoch = guardianSetOf(owner).epoch;
  expect(newEpoch).toBeGreaterThan(epoch);
  const record = restored.disk.acceptors.get(`${owner.member} ${newEpoch}`);
  expect(record?.accepted).toBeDefined();
  expect(record?.abstains).toBeUndefined();
});

it('an owner keeps its four guardians if a restored member refuses to enlist, and enlists it after its next change of guardians', () => {
  const { cluster, owner, other, restored, epoch } = afterRestore();
  const nextRecord = () => restored.state?.acceptors.get(`${owner.member} ${epoch + 1}`)?.record;
  const untilMs = cluster.nowMs + minute;
  while (!nextRecord() && cluster.nowMs < untilMs) cluster.runUntil(untilMs, cluster.steps + 1);
  // The confirmation is lost, and the member detects its rollback before the owner asks again.
  cluster.links.cut(restored, owner);
  cluster.runUntil(cluster.nowMs + 1_000);
  cluster.links.mend(restored, owner);
  cluster.runUntil(cluster.nowMs + 2 * minute);
  expect(nextRecord()?.abstains).toBeDefined();
  expect(guardianSetOf(owner).epoch).toBe(epoch);
  expect(guardiansOf(owner)).toHaveLength(4);
  expect(guardiansOf(owner)).not.toContain(restored.member);

  other.crash('dead', false);
  cluster.runUntil(cluster.nowMs + reclaimMs + 2 * minute);
  expect(guardiansOf(owner)).toHaveLength(4);
  expect(guardiansOf(owner)).toContain(restored.member);
  expect(cluster.violation).toBeUndefined();
});
