// Situations that once had no way out, or no advice that led there. Each ends with an operator who follows the advice of `status`.
import type { Cluster, ClusterOptions, SimNode } from '@hedgerow/core/testing';
import { dropInputs } from './grantHelpers.ts';
import { forget, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

/** The machines fail permanently, even if registers lose their quorum. */
export function kill(sim: Simulator, nodes: readonly SimNode[]): void {
  for (const node of nodes) {
    node.cluster.tried.add('dieBeyond');
    sim.bury(node, 'die');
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
export function checkAfterAdvice(sim: Simulator, cluster: Cluster): string | undefined {
  sim.followAdvice(cluster);
  const running = cluster.nodes.filter(({ isUp }) => isUp);
  for (const { containers } of running) containers.add();
  wait(cluster, minute);
  const failed = running.find(({ containers }) => containers.running.length === 0);
  return cluster.violation?.message ?? (failed && `${failed.name} starts no container`);
}

/** Five nodes lose power and three return. None has a quorum, although the registers of the other two have one. */
function threeOfFive(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 5);
  kill(sim, cluster.nodes.slice(3));
  powerCycle(cluster.nodes.slice(0, 3));
  return checkAfterAdvice(sim, cluster);
}

/** One machine dies. Nothing waits for it, but its open blocks stay unused until it is forgotten. */
function oneDies(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 2, 6);
  kill(sim, [nodeAt(cluster, 4)]);
  return checkAfterAdvice(sim, cluster);
}

/** A member is sealed for an heir without a quorum. Then the heir dies, and the sealed register has no quorum either. */
function sealedAndLost(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 3, 5);
  const [heir, witness, sealed] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 3)];
  kill(sim, [sealed, nodeAt(cluster, 4)]);
  wait(cluster, minute);
  forget(cluster, sealed, false);
  wait(cluster, 3 * minute);
  if (!witness.replica?.registers.isGone(sealed.member) || !ownsInView(witness, sealed))
    return 'the situation does not come about: no space waits in a sealed register';
  kill(sim, [heir]);
  wait(cluster, minute);
  // This restores every quorum, so afterwards only the sealed member's space calls for advice.
  cluster.tried.add('forgetUnsafe');
  sim.tellGiveUp(witness, [heir.member, nodeAt(cluster, 4).member]);
  wait(cluster, 3 * minute);
  return checkAfterAdvice(sim, cluster);
}

/**
 * The heir of a census dies, and all others lose power before they have flushed its records. Their views still show the
 * force-forgotten members as owners. Nightly seed 1040002063 first showed this.
 */
function heirLostWithItsRecords(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 4, 6);
  const [heir, witness] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  const lost = cluster.nodes.slice(3);
  kill(sim, lost);
  wait(cluster, minute);
  cluster.tried.add('forgetUnsafe');
  sim.tellGiveUp(
    heir,
    lost.map(({ member }) => member),
  );
  for (let ms = 0; ms < minute && heir.forgotten.length === 0; ms += 1) wait(cluster, 1);
  wait(cluster, 20);
  kill(sim, [heir]);
  powerCycle([witness, nodeAt(cluster, 2)]);
  wait(cluster, minute);
  if (heir.forgotten[0]?.outcome !== 'done' || !lost.some((node) => ownsInView(witness, node)))
    return 'the situation does not come about: no record of the census is lost';
  return checkAfterAdvice(sim, cluster);
}

/**
 * Three members shrink to two, so each stores its own register again. One accepts a grant and is rolled back to before that: it
 * never finishes starting, and no alarm is raised. Nightly seed 4250000054 first showed this.
 */
function rolledBackWithoutGuardians(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 5, 3);
  const [node, leaver] = [nodeAt(cluster, 1), nodeAt(cluster, 2)];
  cluster.tried.add('leave');
  leaver.isLeaving = true;
  leaver.take({ type: 'leave' });
  wait(cluster, 5 * minute);
  const accepted = (): number => node.disk.register.estate.in[nodeAt(cluster, 0).member] ?? 0;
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
  return checkAfterAdvice(sim, cluster);
}

/**
 * Two of a leaving node's four guardians stop voting, and one of them leaves too. That one keeps running, because the node cannot
 * replace it. The node needs a force-forget that names it, and has nothing else to wait for once its register is back.
 */
function departedGuardianRuns(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 6, 8);
  const owner = nodeAt(cluster, 1);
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
  let restoredAtMs: number | undefined;
  dropInputs(owner, (input) => {
    if (owner.state?.booted !== true) return false;
    restoredAtMs ??= cluster.nowMs;
    const isAnswer = input.type === 'message' && input.message.type === 'censusAnswer';
    return isAnswer && cluster.nowMs < restoredAtMs + 10_000;
  });
  sim.followAdvice(cluster);
  if (cluster.violation !== undefined) return cluster.violation.message;
  const result = owner.forgotten.at(-1);
  if (result?.outcome !== 'done')
    return `the force-forget ends with: ${result?.message ?? 'no result'}`;
  wait(cluster, minute);
  return owner.isUp ? 'the node does not leave after its census' : undefined;
}

/**
 * A donor has published its grant to a forgotten member, and dies before it publishes the take-back. Its register loses its
 * quorum, and the recipient's does not. Seed 1700211 first showed this.
 */
function donorLostInTakeBack(
  sim: Simulator,
  options: Pick<ClusterOptions, 'checkpoints'> = {},
): string | undefined {
  const cluster = startCluster(sim, 9, 8, options);
  const [heir, donor, recipient] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 7)];
  const guardiansOf = ({ member }: SimNode): readonly SimNode[] =>
    (heir.replica?.registers.latest(member)?.members ?? []).flatMap((each) =>
      cluster.nodesOf(each.member),
    );
  const inCounter = recipient.disk.register.estate.in[donor.member] ?? 0;
  const request = { type: 'request', pool: 'default', length: 26, needed: true } as const;
  kill(sim, [recipient]);
  donor.take({ type: 'message', from: recipient.member, message: { ...request, inCounter } });
  wait(cluster, 3 * minute);
  const { pool = '', prefix = '' } = donor.disk.register.estate.outbox[0]?.record.body ?? {};
  if (prefix === '') return 'the situation does not come about: no grant is pending';
  const isPublished = () => heir.replica?.view.lookup(pool, prefix)?.owner === recipient.member;
  forget(cluster, recipient, false);
  for (let ms = 0; ms < minute && !isPublished(); ms += 100) wait(cluster, 100);
  const spared = [heir, donor, recipient, ...guardiansOf(recipient)];
  kill(sim, [donor, ...guardiansOf(donor).filter((each) => !spared.includes(each))]);
  wait(cluster, minute);
  if (!isPublished()) return 'the situation does not come about: no grant outlasts its donor';
  return checkAfterAdvice(sim, cluster);
}

/** The same, and a checkpoint then drops the record that names the donor. */
function donorLostBeforeCheckpoint(sim: Simulator): string | undefined {
  return donorLostInTakeBack(sim, { checkpoints: { entries: 5, everyMs: 10_000 } });
}

/** Both members of a cluster of two restart. Each needs the other's confirmation, so L2 must not exempt either. */
function pairRestarts(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 2);
  powerCycle(cluster.nodes);
  wait(cluster, minute);
  for (const node of cluster.nodes) node.take({ type: 'wanted', pool: 'default' });
  wait(cluster, minute);
  return sim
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
  donorLostInTakeBack,
  donorLostBeforeCheckpoint,
  pairRestarts,
};
