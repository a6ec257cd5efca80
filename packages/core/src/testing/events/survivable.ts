/**
 * Rollbacks, lost databases and clones, restricted to the cases that the protocol is documented to survive. Random runs
 * must violate no invariant, however often these strike. Scenario tests cover the other cases.
 */
import type { EventName, FaultEvent, Machine, World } from '../contract/index.ts';
import { bury } from '../machine/index.ts';
import { allowCopy, allowGoBackAgain, canLose } from '../truth/index.ts';
import { allFaultEvents } from './all.ts';
import { survivableFaultArguments } from './arguments.ts';
import { defineFault, eventDeclaration } from './define.ts';
import { guardedRollbackEvent, rollBackAndRestart } from './disks.ts';
import { nodeAt } from './pick.ts';

/** The most machines that are alive at one time. */
const maxLivingNodes = 16;

/**
 * A node restarts with any earlier state of its database in which it knew other members, even one from before it had
 * guardians.
 */
const survivableRollbackEvent: FaultEvent = defineFault(
  'rollback',
  (cluster, [pick, writes = 1]) => {
    const node = nodeAt(cluster, pick);
    const { disk } = node;
    const lostWrites = Math.min(writes, disk.bootedWrites);
    const isGuarded = cluster.registers.setsOf(node.member).length > 0;
    if (!isGuarded || node.isGone || lostWrites === 0 || !wouldKnowOtherMembers(node, lostWrites))
      return undefined;
    if (lostWrites > disk.guardedWrites && !areGuardiansKnown(node)) return undefined;
    if (!allowGoBackAgain(cluster, node, lostWrites)) return undefined;
    rollBackAndRestart(node, 'rollback', lostWrites);
    return `${node.name} restarts on the state of ${lostWrites} writes ago`;
  },
);

/** True if the disk would still list other members after this rollback. The node then contacts them before it acts. */
function wouldKnowOtherMembers(
  { cluster, disk, signer, member }: Machine,
  writes: number,
): boolean {
  if (writes <= disk.guardedWrites) return true;
  const { checkpoint } = disk.history.at(-1 - writes) ?? {};
  const replica = cluster.replicas.empty(signer, disk.storeId, checkpoint);
  for (const update of disk.updatesBefore(writes)) replica.receive(update);
  return [...replica.members.keys()].some((each) => each !== member);
}

/** True if all other nodes know that this register has guardians, so that any of them can tell the restarting node. */
function areGuardiansKnown({ cluster: { nodes }, member }: Machine): boolean {
  const others = nodes.filter((each) => each.member !== member && !each.isGone);
  return others.every(({ replica }) => (replica?.registers.latest(member)?.epoch ?? 0) > 1);
}

/** Power fails, and the disk had confirmed its last writes too early. */
const survivableLostWriteEvent: FaultEvent = defineFault(
  'lostWrite',
  (cluster, [pick, writes = 1]) => {
    const node = nodeAt(cluster, pick);
    const lostWrites = Math.min(writes, node.disk.guardedWrites);
    if (node.isGone || lostWrites === 0 || !allowGoBackAgain(cluster, node, lostWrites))
      return undefined;
    node.containers.reboot();
    rollBackAndRestart(node, 'lostWrite', lostWrites);
    return `power fails at ${node.name}, and its last ${lostWrites} writes are lost`;
  },
);

/**
 * The database is lost, the key is not: the agent refuses to start. Its containers stay until an operator
 * stops the machine, which then joins as a new member.
 */
const survivableWipeEvent: FaultEvent = defineFault(
  'wipe',
  (cluster, [pick, powerOffDelayMs = 0]) => {
    const node = nodeAt(cluster, pick);
    const wipedCount = cluster.nodes.filter((each) => each.isGone && !each.isDead).length;
    const isGuarded = cluster.registers.setsOf(node.member).length > 0;
    const exceedsLossLimit = (wipedCount + 1) * 3 > countLiving(cluster);
    if (node.isGone || exceedsLossLimit || !isGuarded || !canLose(cluster, node)) return undefined;
    node.crash('wipe', false);
    node.isGone = true;
    cluster.after(powerOffDelayMs, () => {
      node.containers.reboot();
      node.isDead = true;
      if (countLiving(cluster) < maxLivingNodes) cluster.addNode().start();
    });
    return `${node.name} has lost its database and does not start again`;
  },
);

function countLiving({ nodes }: World): number {
  return nodes.filter(({ isDead }) => !isDead).length;
}

/**
 * A clone runs beside a machine, until an operator stops it and restarts the original. A run has one clone at a time,
 * always of the same member, because two cloned members could end up in one set of guardians.
 */
const survivableCloneEvent: FaultEvent = defineFault('clone', (cluster, [pick, lastsMs = 0]) => {
  const node = nodeAt(cluster, pick);
  const isCloned = cluster.nodesOf(node.member).filter(({ isGone }) => !isGone).length > 1;
  const others = cluster.nodes.filter(({ member }) => member !== node.member);
  const isOtherMemberCloned = others.some(({ member }) => cluster.nodesOf(member).length > 1);
  const isGuarded = cluster.registers.setsOf(node.member).length > 0;
  if (node.isGone || node.isLeaving || isCloned || isOtherMemberCloned || !isGuarded)
    return undefined;
  if (node.pendingLeave || cluster.nodes.length >= maxTotalNodes) return undefined;
  if (!allowCopy(cluster, node)) return undefined;
  const copy = cluster.place(node.signer, node.disk.copy());
  // Half of the clones are copies of files, which the agent recognizes. The others are disk images.
  copy.disk.isCopied = Math.floor(lastsMs) % 2 === 1;
  cluster.after(100, () => copy.start());
  cluster.after(lastsMs, () => {
    bury(copy, 'clone');
    node.crash('clone', false);
    // A clone that booted first may have disowned the original. Only then does the operator adopt the original.
    const needsAdoption = hasDisowned(copy, node);
    // Wait until peers that confused the clone with the original have noticed that both have stopped.
    cluster.after(5_000, () => {
      if (needsAdoption) node.crash('clone', false);
      node.start({ isAdopted: needsAdoption });
    });
  });
  return `${copy.name} is a copy of ${node.name} for ${lastsMs} ms`;
});

function hasDisowned({ disk }: Machine, other: Machine): boolean {
  return disk.clones?.disowned.some(({ start }) => other.disk.attempted.includes(start)) === true;
}

/** The most nodes in one run, including clones and dead ones. */
const maxTotalNodes = 100;

const survivableVariants: ReadonlyMap<string, FaultEvent> = new Map(
  [
    survivableRollbackEvent,
    survivableLostWriteEvent,
    guardedRollbackEvent('restore', allowGoBackAgain),
    guardedRollbackEvent('lostTail', allowGoBackAgain),
    survivableWipeEvent,
    survivableCloneEvent,
  ].map((event) => [
    event.name,
    {
      ...event,
      ...eventDeclaration(event.name as EventName, survivableFaultArguments[event.name]),
    },
  ]),
);

/** All events, with the special faults restricted to cases that the protocol survives. */
export const survivableFaultEvents: readonly FaultEvent[] = allFaultEvents.map(
  (event) => survivableVariants.get(event.name) ?? event,
);
