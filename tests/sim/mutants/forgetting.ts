// Situations in which an operator forgets a member that others can reach, or that has blocks in hold-down.
import type { SimNode } from '@hedgerow/core/testing';
import {
  cutLink,
  forget,
  minute,
  nodeAt,
  type Simulator,
  startCluster,
  tuning,
  wait,
} from './helpers.ts';

/** Only the operator's node cannot reach a member. That member is not forgotten, and keeps running. */
export function cutFromOperator(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 3, 5);
  const victim = nodeAt(cluster, 2);
  cutLink(cluster, nodeAt(cluster, 0), victim);
  wait(cluster, 5_000);
  forget(cluster, victim, true);
  wait(cluster, 15_000);
  // What only the operator's node accepted is met as soon as that one is needed.
  cluster.links.mendAll();
  cutLink(cluster, nodeAt(cluster, 1), victim);
  victim.crash('read again', false);
  victim.start();
  wait(cluster, 2 * minute);
  if (victim.state?.quarantined) return 'a member was forgotten that its guardians hear';
  return cluster.violation?.message;
}

/** True if the node has a holding in hold-down. */
function hasHoldDown({ disk }: SimNode): boolean {
  return disk.register.estate.holdings.some(({ use }) => use === 'resting');
}

/** All but the heir can reach a forgotten member, so its blocks stay in hold-down. */
export function cutFromHeir(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 5, 6);
  const [heir, victim] = [nodeAt(cluster, 0), nodeAt(cluster, 2)];
  for (const node of cluster.nodes) if (node !== victim) cutLink(cluster, node, victim);
  wait(cluster, 5_000);
  forget(cluster, victim, false);
  wait(cluster, minute);
  if (!hasHoldDown(heir)) return 'the situation does not come about: nothing rests';
  for (const node of cluster.nodes) {
    if (node === heir || node === victim) continue;
    cluster.links.mend(node, victim);
    cluster.links.mend(victim, node);
  }
  wait(cluster, 4 * tuning.forgetRestMs);
  return hasHoldDown(heir)
    ? undefined
    : 'the blocks of a forgotten member that is heard rest no more';
}

/** A hold-down continues when the member that inherited it is forgotten with --now. */
export function heirForgottenNow(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 6, 8);
  const [heir, dead] = [nodeAt(cluster, 4), nodeAt(cluster, 2)];
  sim.bury(dead, 'die');
  wait(cluster, 5_000);
  sim.tellForget(heir, dead.member, false);
  wait(cluster, minute);
  if (!hasHoldDown(heir)) return 'the situation does not come about: nothing rests';
  sim.bury(heir, 'die');
  wait(cluster, 5_000);
  forget(cluster, heir, true);
  wait(cluster, minute);
  // Who has its space now is who sealed its register: a guardian, or the node that was told.
  const isAtHeir = cluster.nodes.some((node) => node.isUp && hasHoldDown(node));
  return isAtHeir ? undefined : 'what was resting at a forgotten member rests no more';
}
