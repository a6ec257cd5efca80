/**
 * The IPAM driver for Docker is a separate process that claims addresses in the run directory, as the CNI plugin does.
 * It needs no agent, and loads only Node's own modules and the code that manages claims.
 */

export { defaultCheckIntervalMs, defaultEngineSocket } from './defaults.ts';
export { runDriver } from './driver.ts';
export { type DockerNetwork, readAllNetworks, readNetwork } from './engine.ts';
