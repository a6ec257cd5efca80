/**
 * Owns: the only write path from the queue to the register and the disk, and the consequences of each write.
 * May call: blocks, exchange, register, replication, writes.
 * Tells by: the effect `persist`, and the proof `Durable`.
 * Never: act on a write that is not stored.
 */
export { flush, persisted, persistFailed } from './commit.ts';
