/**
 * Owns: a machine: the agent's process around the real reducer, its disk, run directory and containers.
 * May call: chance, time, shelf; the world by its interface.
 * Notifies: the simulation, through the callbacks of `News`.
 * Never: let anything out of an agent that was killed.
 */
export { firstWallMs, wallMsOf } from './confirmation.ts';
export { equalNumbers } from './containers.ts';
export { SimDisk } from './disk.ts';
export type { Handover } from './inner.ts';
export { ModelRunDir } from './modelRunDir.ts';
export { SimNode } from './node.ts';
export {
  bury,
  forgetOutcomes,
  isForgetUnderWay,
  noteForgetOrdered,
  noteStartCompleted,
  noteSwitchedOn,
  refusedForgetSettleMs,
} from './operatorResponse.ts';
export { DiskMemory, ReplicaMemory, SharedMemory } from './replicaMemory.ts';
