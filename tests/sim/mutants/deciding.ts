// Situations in which members decide a checkpoint beside a Byzantine member or across a partition. Each returns what is
// wrong, or nothing.
import {
  falsifyCheckpoint,
  propose,
} from '../../../packages/core/src/testing/events/falseCheckpoints.ts';
import {
  advanceGenerations,
  checkpointCluster,
  computeBase,
  cutOff,
  fillLogs,
  generationOf,
  healAndCheck,
  neverDueEntries,
  setupFailed,
  supportersOf,
} from './checkpointHelpers.ts';
import { blockReplication, playEvent } from './disputeResolution.ts';
import { minute, nodeAt, type Simulator, wait } from './helpers.ts';

/** A member proposes bases with one false row of each kind, in ever higher rounds. The others make a true checkpoint. */
function falseRows(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  const byzantine = nodeAt(cluster, 1);
  const base = computeBase(byzantine);
  for (let kind = 0; kind < 4; kind += 1)
    propose(byzantine, cluster.nodes, falsifyCheckpoint(base, byzantine, kind), {
      round: kind + 1,
    });
  wait(cluster, minute);
  if (cluster.violation !== undefined) return cluster.violation.message;
  return advanceGenerations(nodeAt(cluster, 0), 1)
    ? healAndCheck(cluster)
    : 'false proposals stop checkpoints';
}

/** Every 3 s, and after every other proposal, a member proposes a false base in a higher round. */
function wrongCutsWithoutEnd(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  const byzantine = nodeAt(cluster, 1);
  const base = computeBase(byzantine);
  const before = generationOf(byzantine);
  for (let step = 0, ownRound = 0; step < 1_500; step += 1) {
    const highest = byzantine.replica?.proposals?.all()[0]?.round ?? 0;
    if (step % 30 === 0 || highest > ownRound) {
      ownRound = highest + 1;
      propose(byzantine, cluster.nodes, falsifyCheckpoint(base, byzantine, 3 + 4 * ownRound), {
        round: ownRound,
        signs: 'nothing',
      });
    }
    wait(cluster, 100);
    if (generationOf(nodeAt(cluster, 0)) > before) return cluster.violation?.message;
  }
  return 'false proposals keep a true one from being decided';
}

/** One member proposes a false base, and a moment later another proposes a true one. */
function wrongCutFirst(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5, neverDueEntries);
  const [byzantine, other] = [nodeAt(cluster, 1), nodeAt(cluster, 2)];
  propose(byzantine, cluster.nodes, falsifyCheckpoint(computeBase(byzantine), byzantine, 0), {
    round: 1,
    signs: 'nothing',
  });
  wait(cluster, 1_000);
  propose(other, cluster.nodes, computeBase(other), { round: 2, signs: 'nothing' });
  wait(cluster, 3_000);
  return generationOf(other) > 0 ? undefined : 'a wrong cut delays the proposal of another member';
}

/** Of five members, a Byzantine member votes with each half of the others for another base. */
function votesWithBothSides(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5, neverDueEntries);
  const byzantine = nodeAt(cluster, 4);
  const sides = [cluster.nodes.slice(0, 2), cluster.nodes.slice(2, 4)];
  byzantine.crash('test', false);
  cutOff(cluster, ...cluster.nodes.slice(0, 2));
  fillLogs(nodeAt(cluster, 0));
  for (const [index, side] of sides.entries())
    propose(byzantine, side, computeBase(nodeAt(cluster, 2 * index)), { round: 1, signs: 'vote' });
  wait(cluster, minute);
  if (supportersOf(byzantine, 1).length !== 2) return cluster.violation?.message ?? setupFailed;
  return healAndCheck(cluster);
}

/** A Byzantine member proposes a second base in the round of the first, which has too little support. */
function twoInOneRound(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5, neverDueEntries);
  const [node, byzantine] = [nodeAt(cluster, 0), nodeAt(cluster, 4)];
  cutOff(cluster, node);
  for (let count = 0; count < 2; count += 1) {
    propose(byzantine, [node], computeBase(node), { round: 1 });
    wait(cluster, minute);
  }
  const { length } = supportersOf(byzantine, 1);
  return [setupFailed, undefined, 'a member supports two bases in one round'][length];
}

/**
 * Two of four members have voted. The Byzantine member keeps its vote back, with which their base is decided, and
 * proposes another.
 */
function voteWithheld(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 4, neverDueEntries);
  const [one, other, byzantine] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 3)];
  byzantine.crash('test', false);
  cutOff(cluster, one, other);
  propose(byzantine, [one, other], computeBase(one), { round: 1 });
  wait(cluster, minute);
  if (one.replica?.proposals?.all()[0]?.votes.size !== 2) return setupFailed;
  propose(byzantine, [one, other], computeBase(one), { round: 2 });
  wait(cluster, minute);
  return supportersOf(byzantine, 2).length > 0
    ? 'members leave a base that may be decided'
    : undefined;
}

/** Three of five members support one base and the fourth another, while the fifth is dead. */
function splitBesideDead(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  const [first, dissenter, dead] = [nodeAt(cluster, 0), nodeAt(cluster, 3), nodeAt(cluster, 4)];
  const before = generationOf(first);
  dead.crash('test', false);
  cutOff(cluster, dissenter);
  for (const side of [cluster.nodes.slice(0, 3), [dissenter]]) {
    fillLogs(side[0] ?? first);
    propose(dead, side, computeBase(side[0] ?? first), { round: 1, signs: 'nothing' });
  }
  wait(cluster, 1_000);
  if (generationOf(first) > before) return setupFailed;
  return (
    healAndCheck(cluster) ?? (generationOf(first) > before ? undefined : 'no round follows a split')
  );
}

/**
 * A Byzantine member proposes the cut of a node that was off while a member joined, or while most entries were written.
 */
function earlyCut(sim: Simulator, isJoin: boolean): string | undefined {
  const cluster = checkpointCluster(sim, 5, neverDueEntries);
  const byzantine = nodeAt(cluster, 4);
  const base = computeBase(byzantine);
  if (isJoin) cluster.addNode().start();
  else for (let count = 0; count < 3; count += 1) fillLogs(nodeAt(cluster, 0));
  wait(cluster, 30_000);
  propose(byzantine, cluster.nodes, base, { round: 1 });
  wait(cluster, minute);
  const what = isJoin ? 'leaves out a voter' : 'removes few entries';
  return generationOf(byzantine) > 0 ? `a checkpoint ${what}` : cluster.violation?.message;
}

/** A Byzantine member proposes a cut that has only the losing record of a dispute that an authority has resolved. */
function cutBeforeResolution(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5, neverDueEntries);
  const [byzantine, one, other] = [nodeAt(cluster, 4), nodeAt(cluster, 1), nodeAt(cluster, 2)];
  const unblockers = [one, other].map(blockReplication);
  playEvent(sim, cluster, 'equivocate', byzantine.index, one.index, other.index);
  wait(cluster, 1_000);
  const bases = [one, other].map(computeBase);
  for (const unblock of unblockers) unblock();
  wait(cluster, minute);
  playEvent(sim, cluster, 'rule', 0, 0);
  wait(cluster, minute);
  const view = nodeAt(cluster, 0).replica?.view;
  const base = bases[cluster.equivocations.findIndex((id) => view?.status(id) === 'fallen')];
  if (base === undefined || view?.disputes().length !== 0) return setupFailed;
  propose(byzantine, cluster.nodes, base, { round: 1 });
  wait(cluster, minute);
  return generationOf(one) > 0 ? 'a checkpoint undoes a dispute resolution' : undefined;
}

/** The smaller side of a partition admits members until it is a quorum of those that it knows. */
function minorityGrows(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 3);
  const [alone, other] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  if (!advanceGenerations(alone, 1)) return setupFailed;
  const side = new Set([alone]);
  for (let count = 0; count < 3; count += 1) side.add(cluster.addNode(alone));
  cutOff(cluster, ...side);
  for (const node of side) node.start();
  wait(cluster, minute);
  if (!advanceGenerations(other, 1)) return cluster.violation?.message ?? setupFailed;
  return advanceGenerations(alone, 1) ? 'both sides make a checkpoint' : cluster.violation?.message;
}

/** L11 excuses a late checkpoint while too many of its voters are out of service. One of five is not too many. */
function oneVoterDown(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  nodeAt(cluster, 4).crash('crash', true);
  fillLogs(nodeAt(cluster, 0));
  wait(cluster, 3 * minute);
  const checker = sim.allCheckers().find(({ invariant }) => invariant === 'L11');
  return checker?.settled?.(cluster);
}

/**
 * Seed 3000175. A quorum's support becomes known too late for any vote, and two of the five voters are down. The members
 * that join later do not count, so L11 excuses the wait. It ends when a voter returns.
 */
function supportedWithoutVotes(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  const running = cluster.nodes.slice(0, 3);
  const [node, proposer, returning] = [nodeAt(cluster, 0), nodeAt(cluster, 3), nodeAt(cluster, 4)];
  const before = generationOf(node);
  for (const each of [proposer, returning]) each.crash('test', false);
  fillLogs(node);
  const base = computeBase(node);
  for (const round of [1, 2]) {
    propose(proposer, running, base, { round, signs: 'nothing' });
    wait(cluster, minute);
  }
  propose(proposer, running, base, { round: 1 });
  for (let count = 0; count < 2; count += 1) cluster.addNode(node).start();
  wait(cluster, 3 * minute);
  const checker = sim.allCheckers().find(({ invariant }) => invariant === 'L11');
  const falseAlarm = checker?.settled?.(cluster);
  if (falseAlarm !== undefined) return falseAlarm;
  if (!cluster.excused.has('L11: too many voters are dead')) return setupFailed;
  returning.start();
  wait(cluster, 3 * minute);
  return generationOf(node) > before ? cluster.violation?.message : 'the vote never ends';
}

/** By name. */
export const votingSituations = {
  falseRows,
  wrongCutsWithoutEnd,
  wrongCutFirst,
  votesWithBothSides,
  twoInOneRound,
  voteWithheld,
  splitBesideDead,
  cutWithoutVoter: (sim: Simulator): string | undefined => earlyCut(sim, true),
  cutOfNothing: (sim: Simulator): string | undefined => earlyCut(sim, false),
  cutBeforeResolution,
  minorityGrows,
  oneVoterDown,
  supportedWithoutVotes,
} as const;
