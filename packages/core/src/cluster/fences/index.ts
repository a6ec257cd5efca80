/**
 * Owns: the migration fences that this node obeys, and its own statements about them.
 * May call: writes.
 * Tells by: the event and the internal event `fences`.
 * Never: open, request or grant a block.
 */
export { fencesDue, heldHere, isStating, onMigration, positionOf } from './fencesDue.ts';
