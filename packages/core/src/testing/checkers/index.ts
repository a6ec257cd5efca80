/**
 * Owns: the checkers of the invariants.
 * May call: truth, machine; the world by its interface.
 * Tells by: what is wrong, in words, returned.
 * Never: change a machine.
 */
export { allCheckers } from './all.ts';
export { outOfService } from './inService.ts';
export { liveOnce } from './liveOnce.ts';
