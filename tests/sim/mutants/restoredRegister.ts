// A situation for a mutant around guardians that are lost: a register that is given back.
import { type Cluster, type SimNode, tellGiveUp } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

/** An operator force-forgets these nodes, on the first node. */
function forceForget(cluster: Cluster, lost: readonly SimNode[]): void {
  cluster.tried.add('forgetUnsafe');
  tellGiveUp(
    nodeAt(cluster, 0),
    lost.map(({ member }) => member),
  );
}

/** The living guardians of a node's register. */
function guardiansOf(cluster: Cluster, { member }: SimNode): readonly SimNode[] {
  const [set] = cluster.registers.setsOf(member);
  return (set?.members ?? []).flatMap((each) => cluster.nodesOf(each.member));
}

/**
 * A heir takes the reserve of a silent member, then it and other guardians die. The member gets its register back, as its
 * own disk has it, but for what the view gives to the heir.
 */
export function restoredAfterReclaim(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 7);
  for (const fault of ['dieBeyond', 'forget']) cluster.tried.add(fault);
  const silent = nodeAt(cluster, 3);
  const decided = () => cluster.registers.of(silent.member)[0]?.holdings ?? [];
  const hasReserve = (): boolean => decided().some(({ use }) => use === 'reserve');
  if (!hasReserve()) return 'the situation does not come about: it has no reserve';
  for (const node of cluster.nodes) if (node !== silent) cutLink(cluster, silent, node);
  for (let times = 0; times < 40 && hasReserve(); times += 1) wait(cluster, minute);
  if (hasReserve()) return 'the situation does not come about: nobody takes the reserve';
  const lost = guardiansOf(cluster, silent).filter((node) => node !== nodeAt(cluster, 0));
  const epoch = cluster.registers.setsOf(silent.member)[0]?.epoch ?? 0;
  for (const node of lost) sim.bury(node, 'die');
  cluster.links.mendAll();
  wait(cluster, minute);
  forceForget(cluster, lost);
  wait(cluster, 5 * minute);
  if ((cluster.registers.setsOf(silent.member)[0]?.epoch ?? 0) <= epoch) {
    return 'the situation does not come about: it gets nothing back';
  }
  const foreignHolding = decided().find(({ pool, prefix }) => {
    return silent.replica?.view.lookup(pool, prefix)?.owner !== silent.member;
  });
  return (
    foreignHolding && `a member holds ${foreignHolding.prefix}, which the view gives to another`
  );
}

/** Four machines that guard each other: none of them keeps a quorum when all are lost. The first is the one to look at. */
function findMutualGuardians(cluster: Cluster): readonly SimNode[] {
  const others = cluster.nodes.slice(1);
  const choose = (from: number, chosen: readonly SimNode[]): readonly SimNode[] => {
    if (chosen.length === 4) {
      const countChosenGuardians = (node: SimNode): number =>
        guardiansOf(cluster, node).filter((each) => chosen.includes(each)).length;
      return chosen.every((node) => countChosenGuardians(node) >= 2) ? chosen : [];
    }
    for (let index = from; index < others.length; index += 1) {
      const found = choose(index + 1, [...chosen, others[index] as SimNode]);
      if (found.length > 0) return found;
    }
    return [];
  };
  return choose(0, []);
}

/**
 * Four machines are force-forgotten. A guardian of one of them answers the census while its disk fails, and is killed.
 * These five then start in a partition of their own, and must decide nothing.
 */
export function barredBeforeAnswer(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 14, 8);
  for (const fault of ['dieBeyond', 'writeError']) cluster.tried.add(fault);
  const lost = findMutualGuardians(cluster);
  const [owner] = lost;
  const guardians = owner === undefined ? [] : guardiansOf(cluster, owner);
  const third = guardians.find((node) => node !== nodeAt(cluster, 0) && !lost.includes(node));
  if (owner === undefined || third === undefined) {
    return 'the situation does not come about: nobody guards the right ones';
  }
  for (const node of lost) node.crash('test', false);
  wait(cluster, 10_000);
  third.writeErrors = 0.6;
  forceForget(cluster, lost);
  for (let ms = 0; ms < 40_000 && third.isUp; ms += 1) {
    wait(cluster, 1);
    if (third.state?.censuses.answered?.isAnswered) third.crash('test', false);
  }
  if (third.isUp) return 'the situation does not come about: it does not answer';
  third.writeErrors = 0;
  const isolated = [...lost, third];
  for (const node of isolated) {
    for (const other of cluster.nodes) if (!isolated.includes(other)) cutLink(cluster, node, other);
  }
  for (const node of isolated) node.start();
  wait(cluster, 5 * minute);
  return owner.state?.booted
    ? 'a member writes again after its guardian answered a census'
    : undefined;
}
