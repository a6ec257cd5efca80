export { followNodes } from './follow.ts';
export { maxMembersPerCommand } from './problems.ts';
export { adoptRoster, hasLostNode, isReinstalled, type Roster } from './roster.ts';
export { readRoster, rosterSecretName, writeRoster } from './rosterStore.ts';
export { readManagerView } from './view.ts';
