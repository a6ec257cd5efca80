// Situations that once had no way out, or no advice that led there. Each ends with an operator who follows the advice of `status`.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { at, clusterOf, forget, minute, type Testing, wait } from './stage.ts';

function kill(all: Testing, nodes: readonly SimNode[]): void {
  for (const node of nodes) {
    node.cluster.tried.add('dieBeyond');
    all.bury(node, 'die');
  }
}

function powerCycle(nodes: readonly SimNode[]): void {
  for (const node of nodes) {
    node.crash('reboot', true);
    node.containers.reboot();
  }
  for (const node of nodes) node.start();
}

function ownsInView(viewer: SimNode, { member }: SimNode): boolean {
  return [...(viewer.replica?.view.ownedBy(member) ?? [])].length > 0;
}

/** What is still wrong after the operator's work. Every running node must start a container then. */
function afterAdvice(all: Testing, cluster: Cluster): string | undefined {
  all.followAdvice(cluster);
  const running = cluster.nodes.filter(({ isUp }) => isUp);
  for (const { containers } of running) containers.add();
  wait(cluster, minute);
  const failed = running.find(({ containers }) => containers.running.length === 0);
  return cluster.violation?.message ?? (failed && `${failed.name} starts no container`);
}

/** Five nodes lose power and three return. None has a quorum, although the registers of the other two have one. */
function threeOfFive(all: Testing): string | undefined {
  const cluster = clusterOf(all, 1, 5);
  kill(all, cluster.nodes.slice(3));
  powerCycle(cluster.nodes.slice(0, 3));
  return afterAdvice(all, cluster);
}

/** One machine dies. Nothing waits for it, but its open blocks stay unused until it is forgotten. */
function oneDies(all: Testing): string | undefined {
  const cluster = clusterOf(all, 2, 6);
  kill(all, [at(cluster, 4)]);
  return afterAdvice(all, cluster);
}

/** A member is sealed for an heir without a quorum. Then the heir dies, and the sealed register has no quorum either. */
function sealedAndLost(all: Testing): string | undefined {
  const cluster = clusterOf(all, 3, 5);
  const [heir, witness, sealed] = [at(cluster, 0), at(cluster, 1), at(cluster, 3)];
  kill(all, [sealed, at(cluster, 4)]);
  wait(cluster, minute);
  forget(cluster, sealed, false);
  wait(cluster, 3 * minute);
  if (!witness.replica?.registers.isGone(sealed.member) || !ownsInView(witness, sealed))
    return 'the situation does not come about: no space waits in a sealed register';
  kill(all, [heir]);
  wait(cluster, minute);
  // This restores every quorum, so afterwards only the sealed member's space calls for advice.
  cluster.tried.add('forgetUnsafe');
  all.tellGiveUp(witness, [heir.member, at(cluster, 4).member]);
  wait(cluster, 3 * minute);
  return afterAdvice(all, cluster);
}

/**
 * The heir of a census dies, and all others lose power before they have flushed its records. Their views still show the
 * force-forgotten members as owners. Nightly seed 1040002063 first showed this.
 */
function heirLostWithItsRecords(all: Testing): string | undefined {
  const cluster = clusterOf(all, 4, 6);
  const [heir, witness] = [at(cluster, 0), at(cluster, 1)];
  const lost = cluster.nodes.slice(3);
  kill(all, lost);
  wait(cluster, minute);
  cluster.tried.add('forgetUnsafe');
  all.tellGiveUp(
    heir,
    lost.map(({ member }) => member),
  );
  for (let ms = 0; ms < minute && heir.forgotten.length === 0; ms += 1) wait(cluster, 1);
  wait(cluster, 20);
  kill(all, [heir]);
  powerCycle([witness, at(cluster, 2)]);
  wait(cluster, minute);
  if (heir.forgotten[0]?.outcome !== 'done' || !lost.some((node) => ownsInView(witness, node)))
    return 'the situation does not come about: no record of the census is lost';
  return afterAdvice(all, cluster);
}

/**
 * Three members shrink to two, so each stores its own register again. One accepts a grant and is rolled back to before that: it
 * never finishes starting, and no alarm is raised. Nightly seed 4250000054 first showed this.
 */
function rolledBackWithoutGuardians(all: Testing): string | undefined {
  const cluster = clusterOf(all, 5, 3);
  const [node, leaver] = [at(cluster, 1), at(cluster, 2)];
  cluster.tried.add('leave');
  leaver.isLeaving = true;
  leaver.take({ type: 'leave' });
  wait(cluster, 5 * minute);
  const accepted = (): number => node.disk.register.estate.in[at(cluster, 0).member] ?? 0;
  const [before, writes] = [accepted(), node.disk.history.length];
  for (let tries = 0; tries < 100 && accepted() === before; tries += 1) {
    node.take({ type: 'wanted', pool: 'default' });
    wait(cluster, 1_000);
  }
  node.crash('rollback', false);
  node.disk.rollBack(node.disk.history.length - writes);
  node.memory.forget();
  cluster.tried.add('rollback');
  cluster.liars.add(node.member);
  node.start();
  wait(cluster, minute);
  if (node.state?.booted !== false || node.state.quarantined)
    return 'the situation does not come about: the node does not wait';
  return afterAdvice(all, cluster);
}

/** By name. */
export const deadEnds = {
  threeOfFive,
  oneDies,
  sealedAndLost,
  heirLostWithItsRecords,
  rolledBackWithoutGuardians,
};
