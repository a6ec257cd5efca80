// Situations with a few lasting members, and workers that are ephemeral.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { kill } from './deadEnds.ts';
import { setupFailed } from './grantHelpers.ts';
import { minute, nodeAt, type Simulator, tuning, wait } from './helpers.ts';

function startLasting({ Cluster, allCheckers }: Simulator, size: number): Cluster {
  const cluster = new Cluster(5, size, { checkers: allCheckers, tuning });
  wait(cluster, minute);
  return cluster;
}

function join(cluster: Cluster, count: number, isEphemeral: boolean): readonly SimNode[] {
  const nodes = Array.from({ length: count }, () => cluster.addNode(undefined, isEphemeral));
  for (const node of nodes) node.start();
  wait(cluster, 20_000);
  return nodes;
}

function guardiansOf({ cluster, member }: SimNode): readonly string[] {
  const { members = [] } = cluster.registers.setsOf(member).at(-1) ?? {};
  return members.map((each) => each.member);
}

/** Each of these registers must have exactly these guardians. */
function checkGuardedBy(
  owners: readonly SimNode[],
  guardians: readonly SimNode[],
): string | undefined {
  const expected = guardians.map(({ member }) => member).sort();
  const wrong = owners.find((owner) => guardiansOf(owner).toSorted().join() !== expected.join());
  const problem = wrong && `${wrong.name} has the guardians ${guardiansOf(wrong).join(', ')}`;
  return owners[0]?.cluster.violation?.message ?? problem;
}

function forgetAll(operator: SimNode, dead: readonly SimNode[]): string | undefined {
  const { cluster } = operator;
  cluster.tried.add('forget');
  for (const { member } of dead)
    operator.take({ type: 'forget', member, now: true, order: cluster.replicas.order(member) });
  wait(cluster, 30_000);
  const left = dead.find(({ member }) => !operator.replica?.registers.isGone(member));
  return cluster.violation?.message ?? (left && `${left.name} cannot be forgotten`);
}

/** Twelve workers die at once, and a lasting member with them. A plain `forget` must remove the workers. */
function workersDieTogether(sim: Simulator): string | undefined {
  const cluster = startLasting(sim, 3);
  const workers = join(cluster, 12, true);
  kill(sim, [...workers, nodeAt(cluster, 2)]);
  wait(cluster, minute);
  return forgetAll(nodeAt(cluster, 0), workers);
}

/** Workers guard registers beside two lasting members. A third takes over, also from a worker that is dead by then. */
function thirdLastingMemberJoins(sim: Simulator): string | undefined {
  const cluster = startLasting(sim, 2);
  const lasting = [...cluster.nodes];
  const workers = join(cluster, 3, true);
  if (guardiansOf(nodeAt(cluster, 0)).length !== 4) return setupFailed;
  kill(sim, workers.slice(0, 1));
  lasting.push(...join(cluster, 1, false));
  wait(cluster, 2 * minute);
  return checkGuardedBy(cluster.nodes, lasting);
}

/** Each lasting member guards thirty dead workers. Two are replaced in turn, long before the reclaim delay has passed. */
function lastingMembersReplaced(sim: Simulator): string | undefined {
  const cluster = startLasting(sim, 3);
  let lasting = [...cluster.nodes];
  for (let batch = 0; batch < 3; batch += 1) kill(sim, join(cluster, 10, true));
  const workers = cluster.nodes.slice(3);
  for (const old of lasting.slice(1)) {
    lasting = [...lasting.filter((node) => node !== old), ...join(cluster, 1, false)];
    old.isLeaving = true;
    old.take({ type: 'leave' });
    wait(cluster, minute);
    const problem = checkGuardedBy([...workers, ...lasting], lasting);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** A worker joins while one of four lasting members is off. */
function joinBesideStoppedMember(sim: Simulator): string | undefined {
  const cluster = startLasting(sim, 4);
  join(cluster, 10, true);
  nodeAt(cluster, 3).crash('stop', false);
  const workers = join(cluster, 2, true);
  const problem = checkGuardedBy(workers, cluster.nodes.slice(0, 3));
  nodeAt(cluster, 3).start();
  wait(cluster, minute);
  return problem ?? checkGuardedBy(cluster.nodes, cluster.nodes.slice(0, 4));
}

/** The workers must get none of the space of a lasting member that leaves. */
function leaveBesideWorkers(sim: Simulator): string | undefined {
  const cluster = startLasting(sim, 4);
  const workers = join(cluster, 6, true);
  const leaver = nodeAt(cluster, 0);
  const grantCounts = (): string =>
    workers.map(({ member }) => cluster.registers.of(member)[0]?.in[leaver.member]).join();
  const before = grantCounts();
  leaver.isLeaving = true;
  leaver.take({ type: 'leave' });
  wait(cluster, 2 * minute);
  if (!nodeAt(cluster, 1).replica?.registers.isGone(leaver.member)) return setupFailed;
  const problem = grantCounts() === before ? undefined : 'a worker inherits space';
  return cluster.violation?.message ?? problem;
}

/** The situations by name. */
export const ephemeralSituations = {
  workersDieTogether,
  thirdLastingMemberJoins,
  lastingMembersReplaced,
  joinBesideStoppedMember,
  leaveBesideWorkers,
};
