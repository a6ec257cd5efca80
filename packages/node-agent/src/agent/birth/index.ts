/**
 * Owns: how a member comes into being: key, register and database, made together and once.
 * May call: nobody; store, token and transport beside `agent/`.
 * Tells by: what it returns: the member and its network.
 * Never: leave anything behind when it refuses.
 */
export { type Born, bornIn, storedGenesis } from './born.ts';
export { foundAside, foundingPath, settleFounding } from './foundAside.ts';
export {
  authorityKeyPath,
  type Founded,
  type InitOptions,
  initCluster,
  initWithKey,
} from './initCluster.ts';
export { type JoinOptions, joinCluster } from './joinCluster.ts';
