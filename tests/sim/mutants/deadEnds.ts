// Situations that once had no way out, or no advice that led there. Each ends with an operator who follows the advice of `status`.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { lose } from './grantStage.ts';
import { at, clusterOf, forget, minute, type Testing, wait } from './stage.ts';

/** The machines fail permanently, even if registers lose their quorum. */
export function kill(all: Testing, nodes: readonly SimNode[]): void {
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
export function afterAdvice(all: Testing, cluster: Cluster): string | undefined {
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

/**
 * Two of a leaving node's four guardians stop voting, and one of them leaves too. That one keeps running, because the node cannot
 * replace it. The node needs a force-forget that names it, and has nothing else to wait for once its register is back.
 */
function departedGuardianRuns(all: Testing): string | undefined {
  const cluster = clusterOf(all, 6, 8);
  const owner = at(cluster, 1);
  const { epoch, members } = owner.disk.register.estate.guardians;
  const lost = members.slice(0, 2).flatMap(({ member }) => cluster.nodesOf(member));
  const key = `${owner.member} ${epoch}`;
  for (const node of lost) {
    node.crash('test', false);
    const record = node.disk.acceptors.get(key);
    if (record !== undefined)
      (node.disk.acceptors as Map<string, typeof record>).set(key, { ...record, abstains: 'test' });
  }
  for (const node of lost) node.start();
  cluster.tried.add('leave');
  const leaver = lost[0] as SimNode;
  for (const node of [owner, leaver]) {
    node.isLeaving = true;
    node.take({ type: 'leave' });
  }
  powerCycle([owner]);
  wait(cluster, 3 * minute);
  if (!leaver.isUp || !owner.replica?.registers.isGone(leaver.member))
    return 'the situation does not come about: no guardian runs after it has left';
  // The census gives the register back first. Its last round is slow, so the node is ready to leave before that ends.
  let backMs: number | undefined;
  lose(owner, (input) => {
    if (owner.state?.booted !== true) return false;
    backMs ??= cluster.nowMs;
    const isAnswer = input.type === 'message' && input.message.type === 'censusAnswer';
    return isAnswer && cluster.nowMs < backMs + 10_000;
  });
  all.followAdvice(cluster);
  if (cluster.violation !== undefined) return cluster.violation.message;
  const result = owner.forgotten.at(-1);
  if (result?.outcome !== 'done')
    return `the force-forget ends with: ${result?.message ?? 'no result'}`;
  wait(cluster, minute);
  return owner.isUp ? 'the node does not leave after its census' : undefined;
}

/** Both members of a cluster of two restart. Each needs the other's confirmation, so L2 must not exempt either. */
function pairRestarts(all: Testing): string | undefined {
  const cluster = clusterOf(all, 7, 2);
  powerCycle(cluster.nodes);
  wait(cluster, minute);
  for (const node of cluster.nodes) node.take({ type: 'wanted', pool: 'default' });
  wait(cluster, minute);
  return all
    .allCheckers()
    .filter(({ invariant }) => invariant === 'L2')
    .map((checker) => checker.settled?.(cluster))
    .find((problem) => problem !== undefined);
}

/** By name. */
export const deadEnds = {
  threeOfFive,
  oneDies,
  sealedAndLost,
  heirLostWithItsRecords,
  rolledBackWithoutGuardians,
  departedGuardianRuns,
  pairRestarts,
};
