/**
 * Owns: the steps by which this node leaves the cluster, and the drain order, which starts their reversible part.
 * May call: blocks, exchange, fences, guarding, members, peering, proposing, recovery, register, replication, writes.
 * Notifies: the agent, with the events `left` and `draining`.
 * Never: finish while another member needs this node as a guardian.
 */

export { drainEndsNameLogVote } from './cordon.ts';
export { drainsWakeMs, onDrainPeerLost, reviewDrainGuardians } from './drain.ts';
export {
  onDrainOrderMessage,
  orderDrains,
  reevaluateDrainOrder,
  sendDrainOrderIfInForce,
} from './drainOrder.ts';
export { drainUnusedSpace } from './drainSpace.ts';
export { advanceLeave, beginLeaving } from './leave.ts';
export { waitingToLeave } from './status.ts';
