// Situations in which a leave once waited without end, and without saying what would end it.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { checkAfterAdvice, kill } from './deadEnds.ts';
import { estateOf, setupFailed } from './grantHelpers.ts';
import { forget, minute, nodeAt, type Simulator, startCluster, tuning, wait } from './helpers.ts';

/** Tells a node to leave. Its machine is switched off once it has left. */
export function leave(node: SimNode): void {
  node.cluster.tried.add('leave');
  node.isLeaving = true;
  node.take({ type: 'leave' });
}

/** Both other members have lost their run directories. They must accept the space, and replace the leaver as a guardian. */
function leavesBesideWiped(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 3);
  const [wiped, leaver] = [cluster.nodes.slice(0, 2), nodeAt(cluster, 2)];
  for (const { containers } of wiped) containers.add();
  wait(cluster, minute);
  cluster.tried.add('wipeRun');
  for (const node of wiped) {
    node.run.wipe();
    node.containers.isWiped = true;
    node.pollSoon(1);
  }
  wait(cluster, minute);
  if (!wiped.every(({ state }) => state?.quarantined)) return `${setupFailed}: no wipe is noticed`;
  leave(leaver);
  wait(cluster, 2 * minute);
  if (leaver.isUp) return 'a healthy node does not leave beside wiped ones';
  // S1 checks that the lost blocks have stayed closed.
  for (const { containers } of wiped) containers.add();
  wait(cluster, minute);
  return cluster.violation?.message;
}

/**
 * One of four members is forgotten. Its heir dies as soon as `isDue`, which is before it has emptied the sealed
 * register's outbox. Returns a survivor and the forgotten member.
 */
export function heirDies(
  sim: Simulator,
  isDue: (heir: SimNode, forgotten: SimNode) => boolean,
): { cluster: Cluster; leaver: SimNode; forgotten: SimNode } {
  const cluster = startCluster(sim, 1, 4);
  const [heir, forgotten] = [nodeAt(cluster, 0), nodeAt(cluster, 3)];
  const [stayer, leaver] = [nodeAt(cluster, 1), nodeAt(cluster, 2)];
  kill(sim, [forgotten]);
  wait(cluster, minute);
  forget(cluster, forgotten, false);
  for (let ms = 0; ms < minute && !isDue(heir, forgotten); ms += 1) wait(cluster, 1);
  kill(sim, [heir]);
  wait(cluster, minute);
  cluster.tried.add('forgetUnsafe');
  sim.tellGiveUp(stayer, [heir.member]);
  wait(cluster, 3 * minute);
  if (estateOf(forgotten).outbox.length === 0)
    throw new Error(`${setupFailed}: the outbox is empty`);
  return { cluster, leaver, forgotten };
}

/** The forgotten member owns nothing, so no node advises anything. Its register keeps an outbox, and has no quorum. */
function leavesBesideDeliveredOutbox(sim: Simulator): string | undefined {
  const { cluster, leaver } = heirDies(sim, (heir, { member }) =>
    heir.cluster.nodes.every(
      ({ replica }) => [...(replica?.view.ownedBy(member) ?? [])].length === 0,
    ),
  );
  leave(leaver);
  return checkAfterAdvice(sim, cluster);
}

/**
 * A guardian reclaims the reserve of a member that is off, and crashes before it accepts it. The third member then
 * leaves, so no guardian but the owner itself can prove the reclaim.
 */
function leavesBesideOpenReclaim(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 3);
  const [owner, ...others] = cluster.nodes as [SimNode, ...SimNode[]];
  const reclaims = () =>
    cluster.registers
      .of(owner.member)
      .flatMap(({ outbox }) => outbox.filter(({ record }) => record.body.kind === 'reclaim'));
  owner.crash('kill', false);
  wait(cluster, tuning.reclaimMs - minute);
  for (let ms = 0; ms < 5 * minute && reclaims().length === 0; ms += 1) wait(cluster, 1);
  const heir = others.find(({ member }) => member === reclaims()[0]?.to);
  const leaver = others.find((node) => node !== heir);
  if (heir === undefined || leaver === undefined) return `${setupFailed}: nothing is reclaimed`;
  heir.crash('kill', false);
  owner.start();
  wait(cluster, minute);
  leave(leaver);
  wait(cluster, minute);
  const [guardians] = cluster.registers.setsOf(owner.member);
  if (guardians?.members.length !== 1 || reclaims().length === 0)
    return `${setupFailed}: the owner does not store the reclaim alone`;
  heir.start();
  wait(cluster, 5 * minute);
  if (reclaims().length > 0) return 'the heir never gets the reclaimed space';
  return leaver.isUp ? 'the leave does not finish' : cluster.violation?.message;
}

/** By name. */
export const leaveSituations = {
  leavesBesideWiped,
  leavesBesideDeliveredOutbox,
  leavesBesideOpenReclaim,
};
