/**
 * Owns: the steps of a migration from another allocator, the search for stray addresses, and the release of held addresses whose containers have ended.
 * May call: entrance, parts, status.
 * Tells by: the input `migration` of the reducer.
 * Never: read or change the old allocator's data: that is for the import commands.
 */
export { answerLook } from './checkEnd.ts';
export { migrate } from './migrate.ts';
export { watchHeld } from './watchHeld.ts';
export { watchStrays } from './watchStrays.ts';
