/**
 * Owns: the only write path from the queue to the register and the disk, and the consequences of each write.
 * May call: blocks, exchange, register, replication, writes.
 * Emits: the effect `persist`. Once the write is stored, it passes the proof `Durable` to the modules that act on it.
 * Never: act on a write that is not stored.
 */
export { onPersisted, onPersistFailed, startQueuedWrites } from './commit.ts';
