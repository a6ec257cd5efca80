/** Disk faults: refused writes, lost writes and rollbacks. */
import { firstEstate } from '../../estate/index.ts';
import type { FaultEvent, Machine } from '../contract/index.ts';
import { allowGoBack } from '../truth/index.ts';
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

/** The database of one node refuses every write for a while. */
export const diskFull: FaultEvent = defineFault('diskFull', (cluster, [pick, lastsMs = 0]) => {
  const node = nodeAt(cluster, pick);
  node.disk.isFull = true;
  cluster.after(lastsMs, () => {
    node.disk.isFull = false;
  });
  return `the disk of ${node.name} is full for ${lastsMs} ms`;
});

/** Rolls the disk back by some register writes, and restarts the agent. Containers keep running. */
function rollbackEvent(name: 'rollback' | 'lostWrite'): FaultEvent {
  return defineFault(name, (cluster, [pick, writes = 1]) => {
    const node = nodeAt(cluster, pick);
    node.crash(name, false);
    node.disk.rollBack(writes);
    node.memory.forget();
    cluster.liars.add(node.member);
    cluster.registers.stored(node, node.disk.register, true);
    cluster.after(100, () => node.start());
    return `${node.name} restarts on the state of ${writes} writes ago`;
  });
}

/** Like `rollbackEvent`, but only in cases that guardians are documented to survive, so all invariants still apply. */
export function guardedRollbackEvent(
  name: 'restore' | 'lostTail',
  allow: typeof allowGoBack,
): FaultEvent {
  return defineFault(name, (cluster, [pick, writes = 1]) => {
    const node = nodeAt(cluster, pick);
    const lostWrites = Math.min(writes, node.disk.guardedWrites);
    if (node.isGone || lostWrites === 0 || !allow(cluster, node, lostWrites)) return undefined;
    rollBackAndRestart(node, name, lostWrites);
    // Half of the restores copy files, which the agent recognizes. The others are disk images.
    if (name === 'restore' && writes % 2 === 1) node.disk.isCopied = true;
    return `${node.name} restarts on the state of ${lostWrites} writes ago`;
  });
}

/** A guardian restarts with an earlier database, from any time since its own register has had guardians. */
export const restoreDatabaseEvent: FaultEvent = guardedRollbackEvent('restore', allowGoBack);
/** The disk of a guardian lost the last writes that it had confirmed. */
export const lostLastWritesEvent: FaultEvent = guardedRollbackEvent('lostTail', allowGoBack);

/** A restart on any earlier state of the database. */
export const rollback: FaultEvent = rollbackEvent('rollback');
/** The disk lost the last writes that it had confirmed. */
export const lostWrite: FaultEvent = rollbackEvent('lostWrite');

/** The node restarts with its key and an empty database. */
export const wipeDatabaseEvent: FaultEvent = defineFault('wipe', (cluster, [pick]) => {
  const node = nodeAt(cluster, pick);
  node.crash('wipe', false);
  const newStoreId = `${node.disk.storeId}+`;
  const initialUpdates = cluster.replicas.birth(node.signer, newStoreId);
  node.disk.wipe(firstEstate(node.member, []), newStoreId, initialUpdates);
  node.memory.forget();
  cluster.liars.add(node.member);
  cluster.registers.stored(node, node.disk.register, true);
  cluster.after(100, () => node.start());
  return `${node.name} restarts with its key and an empty database`;
});

/** A copy of a whole machine runs beside it, with the same key and state. */
export const cloneMachineEvent: FaultEvent = defineFault('clone', (cluster, [pick]) => {
  const node = nodeAt(cluster, pick);
  cluster.liars.add(node.member);
  const copy = cluster.place(node.signer, node.disk.copy());
  cluster.after(100, () => copy.start());
  return `${copy.name} is a copy of ${node.name}`;
});

/** Kills the agent, rolls its disk back by this many writes, and restarts it. */
export function rollBackAndRestart(node: Machine, name: string, writes: number): void {
  node.crash(name, false);
  node.disk.rollBack(writes);
  node.memory.forget();
  node.cluster.after(100, () => node.start());
}
