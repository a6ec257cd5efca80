/**
 * Owns: the handover of a VM's address during a live migration, as the holder and as the target.
 * May call: blocks, guarding, members, supply, writes.
 * Notifies: the agent, with the event `names`.
 * Never: cancel an agreed handover because the target is silent.
 */
export { advanceHandovers, handoversWakeMs, onHandover, waitingForHandovers } from './schedule.ts';
