/**
 * Owns: the migration fences that this node obeys, and its own statements about them.
 * May call: writes.
 * Notifies: the agent with the event `fences`, and other modules with the internal event of that name.
 * Never: open, request or grant a block.
 */
export {
  applyFences,
  countHeldAddresses,
  isFencePending,
  migrationState,
  onMigration,
} from './applyFences.ts';
