/**
 * Owns: how a running node is, for people, for plugins and for other members that ask.
 * May call: parts, machine.
 * Tells by: what it returns.
 * Never: change anything.
 */
export { aboutOf } from './about.ts';
export { alarmsToTell, askAlarms } from './alarms.ts';
export { checkpointOf } from './checkpoint.ts';
export { answeringMembers } from './dials.ts';
export { givesAddresses } from './givesAddresses.ts';
export { migrationOf, migrationsOf } from './migrations.ts';
export { askNode, nodesOf } from './nodes.ts';
export { recoveryOf } from './recovery.ts';
export { countsOf, readinessOf, statusOf, withNames } from './reports.ts';
export { silentFor } from './silence.ts';
