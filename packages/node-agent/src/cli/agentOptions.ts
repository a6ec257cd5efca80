/** What the configuration means for an agent. */
import type { AgentOptions, Log } from '../agent/index.ts';
import type { Config } from './config/index.ts';
import { inFlags } from './inFlags.ts';

/** Options of `createAgent`; what the configuration leaves empty is left to the agent's defaults. */
export function agentOptions(config: Config, log: Log): AgentOptions {
  const { state, run, listen, advertise, name, zone, nodeAddress, peer } = config;
  const { routes, tuning, leakCollection } = config;
  return {
    stateDir: state,
    runDir: run,
    listen,
    ...(advertise.length > 0 ? { advertise } : {}),
    ...(name === '' ? {} : { name }),
    zone,
    ...(nodeAddress.length > 0 ? { nodeAddresses: nodeAddress } : {}),
    peers: peer,
    routes,
    leakCollection,
    ...(config.probeAddresses === undefined ? {} : { probeAddresses: config.probeAddresses }),
    ...(config.holdDownProbe === undefined ? {} : { holdDownProbe: config.holdDownProbe }),
    ...(config.forgetAfterMs === undefined ? {} : { forgetAfterMs: config.forgetAfterMs }),
    tuning,
    ...(config.offlineBlocks === undefined ? {} : { offlineBlocks: config.offlineBlocks }),
    log: flagged(log),
    reword: inFlags,
  };
}

/** The same log, in which options are flags. */
function flagged(log: Log): Log {
  return {
    debug: (fields, message) => log.debug(fields, inFlags(message)),
    info: (fields, message) => log.info(fields, inFlags(message)),
    warn: (fields, message) => log.warn(fields, inFlags(message)),
    error: (fields, message) => log.error(fields, inFlags(message)),
  };
}
