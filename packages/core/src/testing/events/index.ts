/**
 * Owns: everything that can happen to a cluster: faults, lies, operators, containers.
 * May call: machine, truth, chance; the world by its interface.
 * Tells by: a few words on what was done, returned.
 * Never: do anything but what the numbers of an action say, so that it can be done again.
 */
export { action, actionText } from './action.ts';
export { allFaultEvents } from './all.ts';
export { waitForAddress } from './containers.ts';
export { tellForget, tellGiveUp } from './ends.ts';
export { nodeAt, rateOf } from './pick.ts';
export { survivableFaultEvents } from './survivable.ts';
