/**
 * The IPAM driver for Docker: a process of its own that claims addresses in the run directory, as the CNI plugin does. It
 * needs no agent, and loads nothing but Node's own modules and the rules of claims.
 */
export { runDriver } from './driver.ts';
export { type DockerNetwork, readAllNetworks, readNetwork } from './engine.ts';
export { defaultEngine, defaultLookMs } from './places.ts';
