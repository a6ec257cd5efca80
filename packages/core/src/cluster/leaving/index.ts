/**
 * Owns: the steps by which this node leaves the cluster.
 * May call: blocks, fences, guarding, members, proposing, register, writes.
 * Notifies: the agent, with the event `left`.
 * Never: finish while another member needs this node as a guardian.
 */
export { beginLeaving, leaveDue } from './leave.ts';
