/**
 * Owns: all machines, the network between them, the time that passes, and the history of a run.
 * May call: machine, truth, chance, time, shelf.
 * Notifies: the checkers, by calling their hooks.
 * Never: look into an agent: that is for checkers.
 */
export { checkScript, mustBe, mustKnow, optionNames } from './checkRun.ts';
export { Cluster } from './cluster.ts';
export { Coverage } from './coverage.ts';
export { defaultPools, estateText, memberName } from './genesis.ts';
export { codeOf, History } from './history.ts';
