/** For the other folders of the simulator. Unlike index.ts, this is not a public entry point. */

export { workloadEvents } from './containers.ts';
export { eventsForPeers, needsContainers, rangeWorkloadEvents } from './ranges.ts';
export { confirmDisk } from './starts.ts';
