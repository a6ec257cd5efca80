// Situations in which an operator forgets a member that others can reach, or that has blocks in hold-down.
import type { SimNode } from '@hedgerow/core/testing';
import { at, clusterOf, forget, minute, separate, type Testing, tuning, wait } from './stage.ts';

/** Only the operator's node cannot reach a member. That member is not forgotten, and keeps running. */
export function cutFromOperator(all: Testing): string | undefined {
  const cluster = clusterOf(all, 3, 5);
  const victim = at(cluster, 2);
  separate(cluster, at(cluster, 0), victim);
  wait(cluster, 5_000);
  forget(cluster, victim, true);
  wait(cluster, 15_000);
  // What only the operator's node accepted is met as soon as that one is needed.
  cluster.links.mendAll();
  separate(cluster, at(cluster, 1), victim);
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
export function cutFromHeir(all: Testing): string | undefined {
  const cluster = clusterOf(all, 5, 6);
  const [heir, victim] = [at(cluster, 0), at(cluster, 2)];
  for (const node of cluster.nodes) if (node !== victim) separate(cluster, node, victim);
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
export function nowAtBoth(all: Testing): string | undefined {
  const cluster = clusterOf(all, 6, 8);
  const [heir, dead] = [at(cluster, 4), at(cluster, 2)];
  all.bury(dead, 'die');
  wait(cluster, 5_000);
  all.tellForget(heir, dead.member, false);
  wait(cluster, minute);
  if (!hasHoldDown(heir)) return 'the situation does not come about: nothing rests';
  all.bury(heir, 'die');
  wait(cluster, 5_000);
  forget(cluster, heir, true);
  wait(cluster, minute);
  // Who has its space now is who sealed its register: a guardian, or the node that was told.
  const isAtHeir = cluster.nodes.some((node) => node.isUp && hasHoldDown(node));
  return isAtHeir ? undefined : 'what was resting at a forgotten member rests no more';
}
