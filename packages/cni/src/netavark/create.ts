/** `create`: what `podman network create --driver hedgerow` asks for, checked, and as Podman is to keep it. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { isObject, type JsonObject } from '../contract/fields.ts';
import { mainPlugin } from './chain.ts';
import { callPlugin } from './plugins.ts';
import type { DriverPort } from './port.ts';
import { objectsIn, readNetwork, textIn } from './said.ts';

/** Codes: those of `mainPlugin` and `callPlugin`, `subnet`, `ipam`. */
export function create(port: DriverPort, said: unknown): Result<JsonObject> {
  const network = readNetwork(said);
  if (!network.ok) return network;
  const { all } = network.value;
  if (objectsIn(all, 'subnets').length > 0) {
    const why = 'Containers get their addresses from the pools of the cluster';
    return refuse('subnet', `${why}: omit --subnet, and select pools with -o pools=default.`);
  }
  const ipam = isObject(all['ipam_options']) ? textIn(all['ipam_options'], 'driver') : '';
  if (ipam !== '' && ipam !== 'none') {
    return refuse('ipam', `Hedgerow allocates the addresses: omit --ipam-driver ${ipam}.`);
  }
  const main = mainPlugin(network.value);
  if (!main.ok) return main;
  const pools = checkPools(port, network.value.name, main.value['ipam']);
  if (!pools.ok) return pools;
  const { subnets: _, ...kept } = all;
  // With these Podman keeps no addresses itself, and starts no server of names.
  return ok({ ...kept, dns_enabled: false, ipam_options: { driver: 'none' } });
}

/** What the IPAM plugin says of a wrong configuration, such as a pool that is not there: see `errorCode`. */
const wrong: ReadonlySet<string> = new Set(['no-plugin', 'cni-7']);

/** Asks the IPAM plugin. That this node has no addresses just now, or no agent, is no reason to refuse a network. */
function checkPools(port: DriverPort, name: string, ipam: unknown): Result<void> {
  const type = 'hedgerow-ipam';
  const config = { cniVersion: '1.1.0', name, type, ipam };
  const asked = callPlugin(port, 'STATUS', config);
  return !asked.ok && wrong.has(asked.error.code) ? asked : ok(undefined);
}
