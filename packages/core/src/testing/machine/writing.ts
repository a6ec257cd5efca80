/** Writes of a simulated node: they take time, fail, or end with the agent killed at a chosen point. */
import type { Effect, OfflineMarks } from '../../cluster/contract/index.ts';
import type { RangeRecord } from '../../ranges/index.ts';
import type { Random } from '../chance/index.ts';
import type { Armed } from '../contract/index.ts';
import type { MachineInternals } from './inner.ts';

type PersistEffect = Extract<Effect, { type: 'persist' }>;
type PersistCheckpointEffect = Extract<Effect, { type: 'persistCheckpoint' }>;
type PersistAcceptorEffect = Extract<Effect, { type: 'persistAcceptor' }>;

/** Calls back after a disk latency of up to `maxLatencyMs`, unless the agent is killed first. */
function afterDiskLatency(
  node: MachineInternals,
  maxLatencyMs: number,
  random: Random,
  callback: () => void,
): void {
  const { life } = node;
  node.cluster.after(0.1 + random.next() * maxLatencyMs, () => {
    if (life === node.life && node.isUp) callback();
  });
}

/** True if the disk is full, or the fault `writeError` strikes this write. */
function failsToWrite({ cluster, disk, writeErrors }: MachineInternals, random: Random): boolean {
  if (disk.isFull) return true;
  const fails = writeErrors > 0 && random.chance(writeErrors);
  if (fails) cluster.injected('writeError');
  return fails;
}

/** Starts a write; it is stored, or refused, some milliseconds later. */
export function persist(node: MachineInternals, effect: PersistEffect, random: Random): void {
  afterDiskLatency(node, 4, random, () => completeWrite(node, effect, random));
}

function completeWrite(
  node: MachineInternals,
  { write, register, update }: PersistEffect,
  random: Random,
): void {
  const { armed, cluster, disk, memory, replica } = node;
  if (failsToWrite(node, random)) {
    cluster.say(() => `${node.name} cannot store write ${write}`);
    return node.take({ type: 'persistFailed', write, reason: 'simulated' });
  }
  const crashesNow =
    armed !== undefined &&
    armed.point !== 'afterSend' &&
    matchesCrashTarget(node, armed) &&
    armed.skip-- <= 0;
  if (crashesNow && armed.point === 'beforePersist') return crashAndRestart(node, armed);
  if (crashesNow && armed.point === 'tornWrite') return crashMidWrite(node, armed);
  if (replica !== undefined) memory.committed(replica, disk.updates.length);
  disk.commit(register, update);
  if (register !== undefined) cluster.registers.stored(node, register);
  cluster.stored(node);
  if (crashesNow) return crashAndRestart(node, armed);
  node.take({ type: 'persisted', write });
}

/** Stores a register that this node guards, after the disk's latency. */
export function persistAcceptor(
  node: MachineInternals,
  { record }: PersistAcceptorEffect,
  random: Random,
): void {
  afterDiskLatency(node, node.disk.voteMs ?? 2, random, () => {
    const { owner } = record;
    const { epoch } = record.set;
    const { cluster, disk } = node;
    if (failsToWrite(node, random)) {
      return node.take({ type: 'acceptorPersistFailed', owner, epoch });
    }
    const before = disk.acceptors.get(`${owner} ${epoch}`)?.accepted;
    disk.commitAcceptor(record);
    const { accepted } = record;
    if (accepted !== undefined && accepted !== before) cluster.registers.accepted(record, accepted);
    node.take({ type: 'acceptorPersisted', owner, epoch });
  });
}

/** Stores the record of the offline blocks. It is slower than a register write, so that the two may overtake each other. */
export function persistOffline(node: MachineInternals, marks: OfflineMarks, random: Random): void {
  const isSynced = !node.program?.isSyncedLater(marks);
  afterDiskLatency(node, 50, random, () => {
    if (failsToWrite(node, random)) {
      return node.take({ type: 'offlineStored', failure: 'simulated' });
    }
    node.disk.commitOffline(marks, isSynced);
    node.take({ type: 'offlineStored' });
  });
}

/** Stores a peer's ranges synchronously. A scheduled crash can strike this write. Returns false unless the caller continues with success. */
export function persistRanges(
  node: MachineInternals,
  record: RangeRecord,
  random: Random,
): boolean {
  if (failsToWrite(node, random)) return false;
  const { armed } = node;
  const isTarget = armed !== undefined && armed.aim === undefined && armed.point !== 'afterSend';
  const crashesNow = isTarget && armed.skip-- <= 0;
  if (!crashesNow || armed.point === 'afterPersist') node.disk.commitRanges(record);
  if (crashesNow) crashAndRestart(node, armed);
  return !crashesNow;
}

/** Stores a checkpoint. A scheduled crash can strike this write like any other, and can target it as `checkpoint`. */
export function persistCheckpoint(
  node: MachineInternals,
  { bytes, update }: PersistCheckpointEffect,
  random: Random,
): void {
  afterDiskLatency(node, 50, random, () => {
    if (failsToWrite(node, random)) {
      return node.take({ type: 'checkpointStored', failure: 'simulated' });
    }
    const { armed, cluster, disk } = node;
    const targetsCheckpoint = armed !== undefined && (armed.aim ?? 'checkpoint') === 'checkpoint';
    const crashesNow = targetsCheckpoint && armed.point !== 'afterSend' && armed.skip-- <= 0;
    if (crashesNow && armed.point === 'beforePersist') return crashAndRestart(node, armed);
    if (crashesNow && armed.point === 'tornWrite') return crashMidWrite(node, armed);
    disk.commit(undefined, update);
    disk.commitCheckpoint(bytes);
    cluster.stored(node);
    if (crashesNow) return crashAndRestart(node, armed);
    node.take({ type: 'checkpointStored' });
  });
}

/**
 * Power fails in the middle of a transaction. The next start either discards it because of its checksum, or finds the
 * database damaged, and then the node never starts with this key again.
 */
function crashMidWrite(node: MachineInternals, scheduledCrash: Armed): void {
  const { cluster } = node;
  if (scheduledCrash.damages?.()) {
    node.isGone = true;
    cluster.say(() => `the database of ${node.name} is damaged`);
  }
  crashAndRestart(node, scheduledCrash);
}

/** True when the agent is to be killed among the effects that follow its last write. */
export function crashesAfterSend(node: MachineInternals): boolean {
  return node.armed?.point === 'afterSend' && matchesCrashTarget(node, node.armed);
}

/** True if the agent's last write was caused by the type of input that the scheduled crash targets. */
function matchesCrashTarget({ cause }: MachineInternals, { aim }: Armed): boolean {
  return aim === undefined || aim === cause;
}

/** Kills an agent at its scheduled crash point, and starts it again later. */
function crashAndRestart(
  node: MachineInternals,
  { point, downMs, losesUnflushed, again }: Armed,
): void {
  node.crash(point, losesUnflushed);
  node.cluster.after(downMs, () => {
    node.start();
    if (again) node.armed = { point, skip: 0, downMs, losesUnflushed };
  });
}

/** Kills the agent among the effects that follow a write, if a crash is scheduled there. */
export function crashIfDue(node: MachineInternals): boolean {
  const { armed } = node;
  if (armed === undefined || armed.skip-- > 0) return false;
  crashAndRestart(node, armed);
  return true;
}
