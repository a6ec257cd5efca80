export { followNodes } from './follow.ts';
export { maxMembersPerCommand } from './problems.ts';
export { adoptRoster, hasLostNode, isReinstalled, type Roster } from './roster.ts';
export { readRoster, rosterSecretOf, writeRoster } from './rosterStore.ts';
export { readView } from './view.ts';
