// Situations with clones, and with state directories that were moved or restored. Each returns what is wrong, or nothing.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { cutOff } from './checkpointHelpers.ts';
import { cutLink, minute, nodeAt, type Simulator, startCluster, tuning, wait } from './helpers.ts';
import { startContainer } from './stickyNames.ts';

type Situation = (sim: Simulator) => string | undefined;

function firstProblem(
  cluster: Cluster,
  ...faults: readonly (string | false)[]
): string | undefined {
  return cluster.violation?.message ?? faults.find((each) => each !== false);
}

function restart(node: SimNode, startOptions?: Parameters<SimNode['start']>[0]): void {
  node.crash('crash', false);
  wait(node.cluster, 5_000);
  node.start(startOptions);
  wait(node.cluster, minute);
}

const isServing = ({ state }: SimNode): boolean => state?.booted === true && !state.quarantined;

function allocates(node: SimNode): boolean {
  const before = node.containers.running.length;
  startContainer(node, undefined, 5_000);
  return node.containers.running.length > before;
}

function setUpClone(sim: Simulator, size: number) {
  // Without guardians, a clone has a register of its own, which the other checkers would count as a second owner.
  const checkers = () =>
    sim.allCheckers().filter(({ invariant }) => size > 2 || invariant === 'S1');
  const cluster = new sim.Cluster(7, size, { checkers, tuning });
  wait(cluster, 5 * minute);
  const original = nodeAt(cluster, 1);
  const others = cluster.nodes.filter((node) => node !== original);
  const copy = cluster.place(original.signer, original.disk.copy());
  for (const fault of ['clone', 'partition']) cluster.tried.add(fault);
  return { cluster, original, others, copy };
}

/** A clone is detected. Then the original is cut off, and the clone restarts. */
function cloneOutlasts(size: number): Situation {
  return (sim) => {
    const { cluster, original, copy } = setUpClone(sim, size);
    copy.start();
    wait(cluster, minute);
    allocates(original);
    cutOff(cluster, original);
    wait(cluster, minute);
    restart(copy);
    if (allocates(copy)) return firstProblem(cluster, 'a detected clone allocates');
    cluster.links.mendAll();
    restart(original);
    return firstProblem(cluster, !isServing(original) && 'a restart of the original is locked out');
  };
}

/** A detected clone restarts where no member can remind it. */
function cloneRestartsAlone(sim: Simulator): string | undefined {
  const { cluster, original, copy } = setUpClone(sim, 2);
  allocates(original);
  copy.start();
  wait(cluster, minute);
  cutOff(cluster, copy);
  restart(copy, { isAlone: true });
  for (let count = 0; count < 70; count += 1) allocates(copy);
  // Only the checker of S1 judges this situation.
  return firstProblem(cluster);
}

/** A clone ends before it learns of its detection. It returns after the original is off and the guardians have restarted. */
function cloneMissesNews(sim: Simulator): string | undefined {
  const { cluster, original, others, copy } = setUpClone(sim, 3);
  const deliver = copy.take.bind(copy);
  copy.take = (input) => (input.type === 'message' ? undefined : deliver(input));
  copy.start();
  wait(cluster, 5_000);
  copy.crash('crash', false);
  copy.take = deliver;
  sim.bury(original, 'die');
  for (const node of others) restart(node);
  restart(copy);
  if (isServing(copy)) return 'the guardians forgot a clone';
  restart(copy, { isAdopted: true });
  restart(copy);
  return firstProblem(cluster, !isServing(copy) && 'an adopted clone does not start');
}

/** A Byzantine guardian claims that a node has disowned its own start. */
function falselyDisowned(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 3);
  const victim = nodeAt(cluster, 1);
  const { member, state } = victim;
  const disowned = [{ member, start: state?.bootNonce ?? '', signature: '0'.repeat(128) }];
  victim.take({
    type: 'message',
    from: nodeAt(cluster, 0).member,
    message: { type: 'disowned', disowned },
  });
  return firstProblem(cluster, !isServing(victim) && 'an unsigned statement stops a node');
}

/** Some members move to other disks at once, and the others write their registers meanwhile. If all move, an operator confirms one. */
function disksMoved(size: number, count: number): Situation {
  return (sim) => {
    const cluster = startCluster(sim, 7, size);
    const movers = cluster.nodes.slice(0, count);
    for (const node of movers) {
      node.crash('crash', false);
      node.disk.isCopied = true;
      // A quorum of the others answers before this guardian does.
      if (count === 1) node.slowMs = 20;
    }
    for (const node of cluster.nodes.slice(count)) restart(node);
    wait(cluster, 5_000);
    for (const node of movers) node.start();
    wait(cluster, 5_000);
    if (count === size) {
      if (movers.some(isServing)) return 'copies vouch for each other';
      const confirmed = nodeAt(cluster, 0);
      confirmed.crash('crash', false);
      confirmed.start({ isAlone: true });
      wait(cluster, minute);
    }
    const isLate = cluster.nodes.some((node) => !isServing(node) || node.disk.isCopied);
    return firstProblem(
      cluster,
      isLate && 'an honest move is not confirmed before the next heartbeat',
    );
  };
}

/** One of three is restored from before writes that only one other member has. That witness is off, or answers late. */
function restoredOfThree(witnessState: 'off' | 'late'): Situation {
  return (sim) => {
    const cluster = startCluster(sim, 7, 3);
    const [witness, restored, lagging] = [
      nodeAt(cluster, 0),
      nodeAt(cluster, 1),
      nodeAt(cluster, 2),
    ];
    const backup = restored.disk.history.length;
    for (const fault of ['restore', 'partition']) cluster.tried.add(fault);
    cutLink(cluster, restored, lagging);
    for (let count = 0; count < 150; count += 1) startContainer(restored, undefined, 1_000);
    restored.crash('restore', false);
    restored.disk.rollBack(restored.disk.history.length - backup);
    restored.memory.forget();
    restored.disk.isCopied = true;
    const deliver = witness.take.bind(witness);
    if (witnessState === 'off') witness.crash('crash', false);
    witness.take = (input) =>
      input.type === 'message' && input.message.type === 'register' ? undefined : deliver(input);
    cluster.links.mendAll();
    restart(restored);
    if (isServing(restored)) return 'a restored node starts on its own outdated vote';
    witness.take = deliver;
    witness.start();
    wait(cluster, minute);
    return firstProblem(cluster, !isServing(restored) && 'a restored node does not catch up');
  };
}

/** The founder is restored from before the other member joined, and does not find it. */
function founderRestoredAlone(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 1);
  const founder = nodeAt(cluster, 0);
  const backup = founder.disk.history.length;
  const later = cluster.addNode(founder);
  later.start();
  wait(cluster, minute);
  if (!allocates(later)) return 'the second member gets no space';
  cluster.tried.add('restore');
  cutOff(cluster, founder);
  founder.crash('restore', false);
  founder.containers.reboot();
  founder.disk.rollBack(founder.disk.history.length - backup);
  founder.memory.forget();
  founder.disk.isCopied = true;
  restart(founder);
  restart(founder);
  return firstProblem(cluster, allocates(founder) && 'a copy allocates without a voucher');
}

/** A copy with offline blocks reaches no member, until the operator overrides the check. */
function copyIsCutOff(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 3, { offlineBlocks: 1 });
  const node = nodeAt(cluster, 1);
  cutOff(cluster, node);
  node.crash('crash', false);
  node.containers.reboot();
  node.disk.isCopied = true;
  node.start();
  wait(cluster, 20_000);
  if (allocates(node)) return 'an unconfirmed copy opens offline blocks';
  restart(node, { isAlone: true });
  return firstProblem(cluster, !allocates(node) && 'the override opens no offline block');
}

function changeMachineId(node: SimNode): void {
  node.cluster.tried.add('suspect');
  node.disk.hasOtherMachine = true;
  restart(node);
}

/** Two of three machines get other ids, and start before the operator confirms their disks. */
function twoNewMachineIds(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 3);
  const [first, movers] = [nodeAt(cluster, 0), cluster.nodes.slice(1)];
  for (const node of movers) changeMachineId(node);
  restart(first);
  for (const node of movers) {
    restart(node, { isAdopted: true });
    if (!isServing(node) || !isServing(first))
      return firstProblem(cluster, 'a confirmed disk does not vote');
  }
  return firstProblem(cluster);
}

/** Two of six machines get other ids, one after the other, and no operator confirms them. */
function newMachineIdsUnnoticed(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 6);
  const others = cluster.nodes.slice(2);
  for (const node of cluster.nodes.slice(0, 2)) changeMachineId(node);
  for (const node of others) restart(node);
  return firstProblem(
    cluster,
    !others.every(isServing) && 'an unconfirmed guardian is not replaced',
  );
}

/** A machine with offline blocks gets another id while it reaches no member. */
function newMachineIdCutOff(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 3, {
    offlineBlocks: 1,
    tuning: { ...tuning, forgetRestMs: 60 * minute },
  });
  const node = nodeAt(cluster, 1);
  cutOff(cluster, node);
  node.crash('crash', false);
  node.containers.reboot();
  changeMachineId(node);
  restart(node, { isAdopted: true });
  return firstProblem(cluster, !allocates(node) && 'a confirmed disk has lost its offline blocks');
}

/** A clone is adopted while one of the two other guardians is off. Its original has voted since the copy was made. */
function adoptedCloneIsOutdated(sim: Simulator): string | undefined {
  const { cluster, original, copy } = setUpClone(sim, 3);
  copy.start();
  wait(cluster, minute);
  restart(nodeAt(cluster, 0));
  sim.bury(original, 'die');
  nodeAt(cluster, 0).crash('crash', false);
  restart(copy, { isAdopted: true });
  restart(copy);
  if (isServing(copy)) return 'an adopted clone starts on its own outdated vote';
  restart(nodeAt(cluster, 0));
  return firstProblem(cluster, !isServing(copy) && 'an adopted clone does not catch up');
}

/** By name. */
export const copySituations = {
  cloneOfTwo: cloneOutlasts(2),
  cloneOfThree: cloneOutlasts(3),
  cloneOfSix: cloneOutlasts(6),
  cloneRestartsAlone,
  cloneMissesNews,
  falselyDisowned,
  bothMoved: disksMoved(2, 2),
  oneOfThreeMoved: disksMoved(3, 1),
  twoOfThreeMoved: disksMoved(3, 2),
  allThreeMoved: disksMoved(3, 3),
  allSixMoved: disksMoved(6, 6),
  restoredWithoutWitness: restoredOfThree('off'),
  restoredWithLateWitness: restoredOfThree('late'),
  founderRestoredAlone,
  copyIsCutOff,
  twoNewMachineIds,
  newMachineIdsUnnoticed,
  newMachineIdCutOff,
  adoptedCloneIsOutdated,
};
