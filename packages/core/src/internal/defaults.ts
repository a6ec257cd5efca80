/**
 * Defaults and bounds that the agent's configuration needs. Every command loads them, so this imports none of the
 * protocol's schemas.
 */
export { checkpointTuning, defaultTuning, maxOfflineBlocks } from '../cluster/contract/tuning.ts';
export { silentHeartbeats } from '../register/acceptor.ts';
