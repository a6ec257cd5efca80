// Situations for mutants that random runs do not detect, such as a clone beside its original, a mistaken operator, or
// two rolled-back disks. Each returns what is wrong, or nothing.

import type { SimNode } from '@hedgerow/core/testing';
import { acrossCheckpoints } from './acrossCheckpoints.ts';
import { burstSituations } from './bursting.ts';
import { catchUpSituations } from './catchingUp.ts';
import { copySituations } from './copying.ts';
import { cordonedGoInTurn, firstSuccessorDies, taintedBesideCordoned } from './cordoning.ts';
import { deadEnds } from './deadEnds.ts';
import { votingSituations } from './deciding.ts';
import { loserYields } from './disputeResolution.ts';
import {
  cordoned,
  deletedWhileRunning,
  drainedBesideDead,
  drainedInCooldown,
  forgedDrain,
  scaledToOne,
  successorDies,
} from './draining.ts';
import { earlyCheckpointSituations } from './earlyCheckpoints.ts';
import { offlineSituations } from './edgeSites.ts';
import { ephemeralSituations } from './ephemeralMembers.ts';
import { fixedAddresses } from './fixedAddresses.ts';
import { cutFromHeir, cutFromOperator, heirForgottenNow } from './forgetting.ts';
import { fragmentSituations } from './fragments.ts';
import { gossipBurst } from './gossipBurst.ts';
import { handoverSituations } from './handingOver.ts';
import {
  cutLink,
  forget,
  loseCloneReports,
  minute,
  nodeAt,
  type Simulator,
  startCluster,
  wait,
} from './helpers.ts';
import { holdDowns } from './holdDowns.ts';
import { hostRangeSituations } from './hostRangeSituations.ts';
import { censusBeforeDrop } from './lateCensus.ts';
import { lateGrants } from './lateGrants.ts';
import { laterStartSituations } from './laterStarts.ts';
import { leaveSituations } from './leaves.ts';
import { lostMessages } from './lostMessages.ts';
import { forgottenStop } from './lostReconfiguration.ts';
import { migrationSituations } from './migrating.ts';
import { nearLimits } from './nearLimits.ts';
import { outdatedSituations } from './outdated.ts';
import { owedToRetired } from './owedToRetired.ts';
import { pinSituations } from './pinnedSites.ts';
import { poolGrownInPartition, poolsAddedInPartition, restricted } from './pooling.ts';
import { poolRemovalSituations } from './poolRemovals.ts';
import { probeAnswered } from './probing.ts';
import { rangeSituations } from './rangeSituations.ts';
import { rangeWaits } from './rangeWaits.ts';
import { reachSituations } from './reachSituations.ts';
import { replacementSituations } from './replacing.ts';
import { requestSituations } from './requesting.ts';
import { barredBeforeAnswer, restoredAfterReclaim } from './restoredRegister.ts';
import {
  openedWithoutJournal,
  startAfterForget,
  unguardedRollback,
  unknownStart,
} from './returning.ts';
import { secondDaySituations } from './secondDaySituations.ts';
import { starvationSituations } from './starving.ts';
import { stickyNameSituations } from './stickyNames.ts';
import { thirdHost } from './thirdHost.ts';
import { acceptedThenDeparted, droppedUnpublished } from './unpublishedGrant.ts';
import { rezoned } from './zoning.ts';

/** A node without containers is forgotten by mistake. It must not allocate once it has learned of that. */
function wronglyForgotten(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 5, 6);
  const victim = nodeAt(cluster, 2);
  for (const node of cluster.nodes) if (node !== victim) cutLink(cluster, victim, node);
  wait(cluster, 5_000);
  forget(cluster, victim, true);
  wait(cluster, minute);
  cluster.links.mendAll();
  wait(cluster, minute);
  for (let each = 0; each < 3; each += 1) victim.containers.add();
  wait(cluster, minute);
  return cluster.violation?.message;
}

/** A forgotten member's open blocks stay in hold-down at its heir for the required time. */
function blocksHeldDown(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 6, 6);
  const dead = nodeAt(cluster, 3);
  const { holdings } = dead.disk.register.estate;
  const committed = holdings.filter(({ use }) => use === 'committed');
  if (committed.length === 0) return 'the situation does not come about: nothing is committed';
  sim.bury(dead, 'die');
  wait(cluster, 5_000);
  forget(cluster, dead, false);
  wait(cluster, 2 * minute);
  const heirHoldings = nodeAt(cluster, 0).disk.register.estate.holdings;
  const notHeldDown = committed.find(({ pool, prefix }) => {
    return !heirHoldings.some(
      (each) => each.pool === pool && each.prefix === prefix && each.use === 'resting',
    );
  });
  return notHeldDown && `${notHeldDown.prefix} of a forgotten member does not rest at its heir`;
}

/** Guardians ignore a copy of a running machine while they are in contact with the original. */
function copyBesideOriginal(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 6);
  const first = nodeAt(cluster, 1);
  const copy = cluster.place(first.signer, first.disk.copy());
  cluster.liars.add(first.member);
  loseCloneReports(first);
  cluster.tried.add('clone');
  copy.start();
  wait(cluster, 3 * minute);
  if (copy.state?.booted) return 'a copy of a node was believed while the node was heard';
  return undefined;
}

/** A copy takes over while the machine stands still: it must stop when it goes on. */
function copyTookOver(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 6);
  const first = nodeAt(cluster, 1);
  const copy = cluster.place(first.signer, first.disk.copy());
  cluster.liars.add(first.member);
  cluster.tried.add('clone');
  for (const node of cluster.nodes) if (node !== first) cutLink(cluster, first, node);
  wait(cluster, minute);
  copy.start();
  wait(cluster, 3 * minute);
  if (!copy.state?.booted) return 'the situation does not come about: the copy did not start';
  copy.crash('test', false);
  wait(cluster, minute);
  cluster.links.mendAll();
  first.take({ type: 'wanted', pool: 'default' });
  wait(cluster, 3 * minute);
  if (first.state?.quarantined) return undefined;
  return 'a node goes on though another process of it has written to its register';
}

/** The version of an owner's register that a guardian has stored. */
function versionAt({ disk, cluster }: SimNode, owner: SimNode): number {
  const epoch = cluster.registers.setsOf(owner.member)[0]?.epoch;
  return disk.acceptors.get(`${owner.member} ${epoch}`)?.accepted?.cell.version ?? 0;
}

/** Two of four guardians notice that they were rolled back, and stop voting. */
function twoGuardiansRolledBack(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 3, 8);
  const owner = nodeAt(cluster, 0);
  const [set] = cluster.registers.setsOf(owner.member);
  const guardians = (set?.members ?? []).flatMap(({ member }) => cluster.nodesOf(member));
  const [late, upToDate, ...others] = guardians as [SimNode, SimNode, ...SimNode[]];
  const lengths = others.map(({ disk }) => disk.history.length);
  for (const node of others) {
    node.crash('test', false);
    node.start();
    wait(cluster, minute);
  }
  // The owner does not notice, or it would replace this guardian.
  cluster.links.cut(owner, late);
  owner.take({ type: 'wanted', pool: 'default' });
  wait(cluster, 10_000);
  if (versionAt(upToDate, owner) <= versionAt(late, owner)) {
    return 'the situation does not come about: nothing was written';
  }
  for (const fault of ['restore', 'rollback']) cluster.tried.add(fault);
  for (const [index, node] of others.entries()) {
    node.crash('test', false);
    node.disk.rollBack(node.disk.history.length - (lengths[index] ?? 0));
    node.memory.forget();
    node.start();
  }
  wait(cluster, minute);
  for (const node of [owner, upToDate]) node.crash('test', false);
  cluster.links.mendAll();
  wait(cluster, 10_000);
  owner.start();
  wait(cluster, 10 * minute);
  return cluster.violation?.message;
}

/** One of the next guardians cannot store, and then another fails. No register may have moved to them meanwhile. */
function oneIsNotReady(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 8, 2);
  const late = cluster.addNode();
  late.start();
  cluster.tried.add('diskFull');
  const owner = nodeAt(cluster, 0);
  for (let ms = 0; ms < minute && !owner.replica?.members.has(late.member); ms += 1)
    wait(cluster, 1);
  late.disk.isFull = true;
  wait(cluster, 2 * minute);
  nodeAt(cluster, 1).crash('test', false);
  late.disk.isFull = false;
  wait(cluster, minute);
  const before = owner.disk.register.ballot.counter;
  owner.take({ type: 'wanted', pool: 'default' });
  wait(cluster, 5 * minute);
  if (owner.disk.register.ballot.counter > before) return cluster.violation?.message;
  return 'a register went to guardians of which one had not stored that it is one, and stands still';
}

/** By name. Where the original plays, nothing is wrong: a test sees to that. */
export const situations = {
  ...starvationSituations,
  ...requestSituations,
  ...burstSituations,
  ...copySituations,
  wronglyForgotten,
  cutFromOperator,
  cutFromHeir,
  heirForgottenNow,
  blocksHeldDown,
  copyBesideOriginal,
  copyTookOver,
  twoGuardiansRolledBack,
  oneIsNotReady,
  acceptedThenDeparted,
  unknownStart,
  unguardedRollback,
  startAfterForget,
  openedWithoutJournal,
  restoredAfterReclaim,
  barredBeforeAnswer,
  droppedUnpublished,
  forgottenStop,
  poolsAddedInPartition,
  restricted,
  rezoned,
  successorDies,
  cordoned,
  scaledToOne,
  deletedWhileRunning,
  drainedBesideDead,
  drainedInCooldown,
  forgedDrain,
  firstSuccessorDies,
  cordonedGoInTurn,
  taintedBesideCordoned,
  poolGrownInPartition,
  loserYields,
  gossipBurst,
  ...migrationSituations,
  ...deadEnds,
  ...leaveSituations,
  censusBeforeDrop,
  ...offlineSituations,
  ...pinSituations,
  ...rangeSituations,
  ...rangeWaits,
  ...reachSituations,
  ...secondDaySituations,
  ...hostRangeSituations,
  ...fixedAddresses,
  ...holdDowns,
  probeAnswered,
  ...stickyNameSituations,
  ...handoverSituations,
  ...replacementSituations,
  ...lateGrants,
  ...owedToRetired,
  ...outdatedSituations,
  ...fragmentSituations,
  ...lostMessages,
  ...nearLimits,
  ...votingSituations,
  ...catchUpSituations,
  ...acrossCheckpoints,
  ...thirdHost,
  ...earlyCheckpointSituations,
  ...ephemeralSituations,
  ...poolRemovalSituations,
  ...laterStartSituations,
};

/** Name of a situation. */
export type Situation = keyof typeof situations;
