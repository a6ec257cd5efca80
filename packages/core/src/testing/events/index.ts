/**
 * Owns: all events: faults, Byzantine behaviour, operator commands and containers.
 * May call: machine, truth, chance; the world by its interface.
 * Returns: a short description of what happened.
 * Never: draw randomness outside an action's arguments, so that runs can be replayed.
 */
export { action, actionText } from './action.ts';
export { allFaultEvents } from './all.ts';
export { containerHoldings } from './containerSpace.ts';
export { waitForAddress, workloadEvents } from './containers.ts';
export { tellForget, tellGiveUp } from './departures.ts';
export { durableEvents } from './durable.ts';
export { nodeAt, rateOf } from './pick.ts';
export type { RangeEventName } from './ranges.ts';
export { eventsForPeers, needsContainers, rangeWorkloadEvents } from './ranges.ts';
export { confirmDisk } from './starts.ts';
export { survivableFaultEvents } from './survivable.ts';
