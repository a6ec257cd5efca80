/**
 * Owns: the checkers of the invariants.
 * May call: truth, machine; the world by its interface.
 * Returns: a description of the violation.
 * Never: change a machine.
 */
export { allCheckers } from './all.ts';
export { answersOf, durableKept, noteAnswer, noteRelease } from './durableKept.ts';
export { outOfService } from './inService.ts';
export { liveOnce } from './liveOnce.ts';
