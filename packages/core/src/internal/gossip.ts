/** The rate of gossip, which the agent's transport shares with the simulator. */

export { GossipBatches } from '../cluster/replication/index.ts';
