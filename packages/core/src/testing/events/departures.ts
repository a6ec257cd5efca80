/** Machines that fail permanently or leave, what operators do about them, and machines that run although they should be off. */
import { countDurableAtRisk } from '../../cluster/guarding/index.ts';
import { durableAddressCount } from '../../estate/durable.ts';
import type { FaultEvent, Machine, World } from '../contract/index.ts';
import { bury, noteForgetOrdered, noteSwitchedOn } from '../machine/index.ts';
import { canLose, isOff } from '../truth/index.ts';
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

/** The smallest cluster whose registers have guardians. */
export const minGuardedNodes = 3;

/**
 * A machine fails permanently, with its disk and containers. Skipped if a register would lose its quorum, and so need a
 * force-forget.
 */
export const nodeDeathEvent: FaultEvent = defineFault('die', (cluster, [pick]) => {
  const node = nodeAt(cluster, pick);
  const survivors = cluster.nodes.filter((each) => each !== node && !each.isGone);
  const isGuarded = cluster.registers.setsOf(node.member).length > 0;
  if (node.isGone || survivors.length < minGuardedNodes || !isGuarded) return undefined;
  if (!canLose(cluster, node)) return undefined;
  bury(node, 'die');
  return `${node.name} stops permanently`;
});

/** Builds an event in which an operator tells a node to leave. The machine is switched off once the node has left. */
function defineLeaveEvent(
  name: 'leave' | 'leaveLive',
  prepare: (node: Machine) => void,
): FaultEvent {
  return defineFault(name, (cluster, [pick]) => {
    const node = nodeAt(cluster, pick);
    const isCloned = cluster.nodesOf(node.member).filter(({ isGone }) => !isGone).length > 1;
    if (!node.isUp || node.isLeaving || node.pendingLeave || isCloned) return undefined;
    if (node.state?.quarantined || countOtherLiving(cluster, node) < minGuardedNodes)
      return undefined;
    if (node.program?.returnAll() === false) return undefined;
    node.pendingLeave = () => {
      node.pendingLeave = undefined;
      node.isLeaving = true;
      prepare(node);
      node.take({ type: 'leave' });
    };
    if (node.handOverVote) node.handOverVote();
    else node.pendingLeave();
    return `${node.name} is told to leave, with ${node.containers.running.length} containers on it`;
  });
}

/** The operator stops the node's containers, then makes it leave. */
export const leave: FaultEvent = defineLeaveEvent('leave', ({ containers }) => {
  while (containers.running.length > 0) containers.del(0);
});

/** The operator makes the node leave while its containers keep running. */
export const leaveWithContainers: FaultEvent = defineLeaveEvent('leaveLive', ({ neglect }) => {
  neglect.keepsContainers = true;
});

/** A machine fails permanently, even if registers lose their quorum. At least two members remain. */
export const dieEvenIfQuorumIsLost: FaultEvent = defineFault('dieBeyond', (cluster, [pick]) => {
  const node = nodeAt(cluster, pick);
  if (node.isGone || countOtherLiving(cluster, node) < minGuardedNodes - 1) return undefined;
  bury(node, 'dieBeyond');
  return `${node.name} stops permanently, even if a quorum needs it`;
});

/** An operator force-forgets some or all dead machines. The node refuses if their registers still have a quorum. */
export const forgetUnsafe: FaultEvent = defineFault('forgetUnsafe', (cluster, [pick = 0, now]) => {
  const living = cluster.nodes.filter(({ isUp, state }) => isUp && state?.quarantined !== true);
  const heir = living[pick % Math.max(1, living.length)];
  const dead = cluster.nodes.filter(({ member }) => isOff(cluster, member));
  const deadMembers = [...new Set(dead.map(({ member }) => member))];
  const membersToForget =
    pick % 2 === 0 ? deadMembers : deadMembers.slice(pick % Math.max(1, deadMembers.length));
  if (heir === undefined || membersToForget.length === 0) return undefined;
  tellGiveUp(heir, membersToForget, now === 1);
  return `${heir.name} is told to force-forget ${membersToForget.join(', ')}`;
});

/** Runs a force-forget on `heir`, as an operator with an authority's key would. */
export function tellGiveUp(heir: Machine, lost: readonly string[], now: boolean = false): void {
  const { replicas, givenUp } = heir.cluster;
  const [first, ...others] = lost.map((member) => replicas.giveUp(member, heir.member));
  if (first === undefined) return;
  for (const member of [...lost, ...unknownDeadMembers(heir.cluster)]) givenUp.members.add(member);
  const { state, replica } = heir;
  const durableAtRiskCount = state && replica ? countDurableAtRisk(state, { replica }, lost) : 0;
  heir.take({
    type: 'giveUp',
    orders: [first, ...others],
    now,
    releaseDurable: durableAtRiskCount,
  });
}

/**
 * The dead members whose admission only other dead members knew of. No operator can name them, and a census undoes their
 * admission, so they count as force-forgotten too.
 */
function unknownDeadMembers({ nodes }: World): readonly string[] {
  const survivors = nodes.filter(({ isDead }) => !isDead);
  const isUnknown = (member: string): boolean =>
    survivors.every(({ replica }) => replica?.admissions.wasAdmitted(member) === false);
  return nodes
    .filter(({ isDead, member }) => isDead && isUnknown(member))
    .map(({ member }) => member);
}

/** An operator forgets a dead machine. */
export const forget: FaultEvent = defineFault('forget', (cluster, [pick, targetPick = 0, now]) => {
  const dead = cluster.nodes.filter(({ member }) => isOff(cluster, member));
  const target = dead[targetPick % Math.max(1, dead.length)];
  const node = nodeAt(cluster, pick);
  if (target === undefined || !node.isUp) return undefined;
  tellForget(node, target.member, now === 1, shouldReleaseDurable(target));
  return `${node.name} is told to forget ${target.name}`;
});

/**
 * An operator forgets a machine that still runs, and is only unreachable from the node that gets the command. The
 * machine is switched off when it reports that it was forgotten.
 */
export const wrongForgetEvent: FaultEvent = defineFault(
  'wrongForget',
  (cluster, [pick, targetPick, now]) => {
    const node = nodeAt(cluster, pick);
    const target = nodeAt(cluster, targetPick);
    const { member } = target;
    if (!node.isUp || node.state?.quarantined || node.member === member) return undefined;
    if (node.state?.peers.get(member)?.connected !== false) return undefined;
    const isKnown = node.replica?.members.has(member) && !node.replica.registers.isGone(member);
    const isSoleRunningCopy =
      cluster.nodesOf(member).length === 1 && target.isUp && !target.isLeaving;
    if (!isKnown || !isSoleRunningCopy || countOtherLiving(cluster, target) < minGuardedNodes)
      return undefined;
    if (!canLose(cluster, target)) return undefined;
    cluster.wronglyForgotten.add(member);
    tellForget(node, member, now === 1, shouldReleaseDurable(target));
    return `${node.name} is told to forget ${target.name}, which still runs`;
  },
);

/** True if the simulated operator releases the target's durable addresses. It does so for every fourth machine. */
function shouldReleaseDurable(target: Machine): boolean {
  return target.index % 4 === 3;
}

/** Runs `forget` on `node`, with an authority's key if the node may not order it itself. */
export function tellForget(
  node: Machine,
  member: string,
  now: boolean,
  releasesDurable: boolean = true,
): void {
  const { replica, cluster } = node;
  const mayOrder = replica?.admissions.mayOrder(node.member) === true;
  const order = mayOrder ? {} : { order: cluster.replicas.order(member) };
  const [releaseDurable] = releasesDurable
    ? cluster.registers.of(member).map(durableAddressCount)
    : [];
  noteForgetOrdered(cluster, member);
  node.take({ type: 'forget', member, now, releaseDurable, ...order });
}

/** The number of other members that are alive and not leaving. */
function countOtherLiving({ nodes }: World, { member }: Machine): number {
  const others = nodes.filter((each) => !each.isGone && !each.isLeaving && !each.pendingLeave);
  return new Set(others.map((each) => each.member).filter((each) => each !== member)).size;
}

/** True for a node that must not allocate: it was forgotten, has left, or is in quarantine. */
function mustNotAllocate({ state }: Machine): boolean {
  return state?.quarantined === true || state?.hasLeft === true;
}

/**
 * A machine stays on after it was forgotten, has left or was quarantined. Its agent restarts, with or without its run
 * directory, and its runtime keeps starting containers.
 */
export const runAfterRemoval: FaultEvent = defineFault(
  'linger',
  (cluster, [pick, downMs = 0, keepsRunDir, containerCount = 0]) => {
    const node = nodeAt(cluster, pick);
    if (node.isGone || node.neglect.isLeftOn) {
      if (node.isGone || !node.isUp || !mustNotAllocate(node)) return undefined;
    }
    node.neglect.isLeftOn = true;
    node.neglect.keepsContainers = true;
    if (!node.isUp || !mustNotAllocate(node)) return `nobody will switch ${node.name} off`;
    node.crash('linger', false);
    if (keepsRunDir === 0) {
      cluster.tried.add('wipeRun');
      node.run.wipe();
      node.containers.isWiped = true;
    }
    for (let count = 0; count < containerCount; count += 1) node.containers.add();
    cluster.after(downMs, () => {
      node.start();
      for (let count = 0; count <= containerCount; count += 1) node.containers.add();
    });
    return `${node.name}, which has ended, restarts${keepsRunDir === 0 ? ' on an empty run directory' : ''}`;
  },
);

/** A machine that was presumed dead is switched on again, with its disk intact and no containers. */
export const reviveNodeEvent: FaultEvent = defineFault(
  'revive',
  (cluster, [pick, , , containerCount = 0]) => {
    // Skip revoked machines: members reject them, so they could never catch up.
    const poweredOff = cluster.nodes.filter(
      ({ buriedBy }) => buriedBy !== undefined && buriedBy !== 'revoke',
    );
    const node = poweredOff[(pick ?? 0) % Math.max(1, poweredOff.length)];
    // Do not restart a stopped clone, because that would amount to another `clone` fault.
    if (node === undefined || cluster.nodesOf(node.member)[0] !== node) return undefined;
    node.buriedBy = undefined;
    node.isGone = false;
    node.isDead = false;
    node.neglect.isLeftOn = true;
    node.neglect.keepsContainers = true;
    cluster.returned.add(node.member);
    noteSwitchedOn(node);
    node.start();
    for (let count = 0; count <= containerCount; count += 1) node.containers.add();
    return `${node.name} is switched on again`;
  },
);
