/**
 * Owns: the way out of this node.
 * May call: blocks, fences, guarding, members, proposing, register, writes.
 * Tells by: the event `left`.
 * Never: go while somebody counts on what it keeps.
 */
export { beginLeaving, leaveDue } from './leave.ts';
