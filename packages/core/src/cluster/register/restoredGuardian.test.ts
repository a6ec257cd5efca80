// A member returns from a snapshot after an owner has replaced it as a guardian. The owner enlists it again at once, which
// can be before the member has read its own register and detected the rollback.
import { expect, it } from 'vitest';
import type { GuardianSet } from '../../estate/index.ts';
import { seedBallot } from '../../register/index.ts';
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

/** A cluster in which `restored` has just started from a disk that lacks its last start. */
function afterRestore(size = 5) {
  const cluster = settledCluster(size, 1);
  const [owner, other] = cluster.nodes as [SimNode, SimNode];
  const restored = cluster.nodes.at(-1) as SimNode;
  const { disk } = restored;
  const startsInSnapshot = disk.attempted;
  restored.crash('restart', false);
  restored.start();
  cluster.runUntil(cluster.nowMs + minute);
  restored.crash('restore', false);
  // Among four members no other can take its seat, so the owner drops it only after the reclaim delay.
  cluster.runUntil(cluster.nowMs + minute + (size === 4 ? reclaimMs : 0));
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

/** The restored member detects its rollback while the owner enlists it, and so refuses that epoch. */
function afterRefusal(size: number) {
  const stage = afterRestore(size);
  const { cluster, owner, restored, epoch } = stage;
  const nextRecord = () => restored.state?.acceptors.get(`${owner.member} ${epoch + 1}`)?.record;
  const untilMs = cluster.nowMs + minute;
  while (!nextRecord() && cluster.nowMs < untilMs) cluster.runUntil(untilMs, cluster.steps + 1);
  // The confirmation is lost, and the member detects its rollback before the owner asks again.
  cluster.links.cut(restored, owner);
  cluster.runUntil(cluster.nowMs + 1_000);
  expect(nextRecord()?.abstains).toBeDefined();
  cluster.links.mend(restored, owner);
  cluster.runUntil(cluster.nowMs + 2 * minute);
  return stage;
}

it('an owner skips the epoch that a restored member refuses, and enlists it for the next', () => {
  const { cluster, owner, restored, epoch } = afterRefusal(4);
  expect(guardianSetOf(owner).epoch).toBe(epoch + 2);
  expect(guardiansOf(owner)).toHaveLength(4);
  expect(guardiansOf(owner)).toContain(restored.member);
  expect(cluster.violation).toBeUndefined();
});

it('a restored member that refused an epoch replaces the next dead guardian within a minute', () => {
  const { cluster, owner, other, restored } = afterRefusal(5);
  other.crash('dead', false);
  cluster.runUntil(cluster.nowMs + minute);
  expect(guardiansOf(owner)).toHaveLength(4);
  expect(guardiansOf(owner)).toContain(restored.member);
  expect(guardiansOf(owner)).not.toContain(other.member);
  expect(cluster.violation).toBeUndefined();
});

it('a member that refuses every epoch causes one extra reconfiguration per reclaim delay', () => {
  const { cluster, owner, restored, epoch } = afterRestore(4);
  const take = owner.take.bind(owner);
  owner.take = (input) => {
    if (input.type !== 'message' || input.from !== restored.member) return take(input);
    if (input.message.type !== 'registerAnswer' || input.message.answer.owner !== owner.member)
      return take(input);
    const { guardian, epoch } = input.message.answer;
    const answer = {
      owner: owner.member,
      epoch,
      guardian,
      ballot: seedBallot,
      promised: seedBallot,
    };
    const refusal = { ...answer, type: 'refused', of: 'enlist', because: 'abstains' } as const;
    take({ ...input, message: { type: 'registerAnswer', answer: refusal } });
  };
  cluster.runUntil(cluster.nowMs + reclaimMs / 2);
  expect(guardianSetOf(owner).epoch).toBe(epoch + 1);
});
