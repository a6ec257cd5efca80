/** Runs one call of the netavark plugin protocol: `create`, `setup NETNS`, `teardown NETNS` or `info`. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { isObject, type JsonObject, parseObject } from '../contract/fields.ts';
import { version } from '../contract/versions.ts';
import { mainPlugin } from './chain.ts';
import { setUp, tearDown } from './connect.ts';
import { objectListField, readConnection, readNetwork, stringField } from './input.ts';
import { callPlugin } from './plugins.ts';
import type { DriverPort } from './port.ts';

/** The size limit of standard input. It fits the longest list of ports that Podman accepts. */
const maxInputBytes = 16 * 1024 * 1024;

/** Returns the exit status: 0, or 1 with `{"error":"text"}` as the answer. */
export function runDriver(port: DriverPort): number {
  let result: Result<object | undefined>;
  try {
    result = runCommand(port);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    result = refuse('internal', `The driver failed; please report it: ${why}`);
  }
  // Print only the key `error`, because Podman rejects an error object with any other key.
  if (!result.ok) port.answer(`${JSON.stringify({ error: result.error.message })}\n`);
  else if (result.value !== undefined) port.answer(`${JSON.stringify(result.value)}\n`);
  return result.ok ? 0 : 1;
}

function runCommand(port: DriverPort): Result<object | undefined> {
  const [verb = 'info', netns = ''] = port.args();
  if (verb === 'info') return ok({ version, api_version: '1.0.0' });
  if (verb !== 'create' && verb !== 'setup' && verb !== 'teardown')
    return refuse(
      'usage',
      `Unknown command ${JSON.stringify(verb)}. This program is a network driver that Podman runs.`,
    );
  if (isRootless(port)) return refuse('rootless', rootlessText);
  const input = parseObject(port.readInput(maxInputBytes) ?? '');
  if (verb === 'create') return createNetwork(port, input);
  const connection = readConnection(input);
  if (!connection.ok) return connection;
  if (netns === '') return refuse('usage', `${verb} requires the path of a network namespace.`);
  const { value } = connection;
  return verb === 'setup' ? setUp(port, value, netns) : tearDown(port, value, netns);
}

/** The variable that Podman sets inside the user namespace of a rootless user. */
const userNamespaceVariable = '_CONTAINERS_USERNS_CONFIGURED';

function isRootless(port: DriverPort): boolean {
  return port.uid() !== 0 || port.env(userNamespaceVariable) === 'done';
}

const rootlessText =
  'Hedgerow does not support rootless containers: the addresses of this host are not valid in ' +
  'their private network. Run podman as root, or use a network with another driver.';

/**
 * Checks what `podman network create --driver hedgerow` asks for, and returns the network as Podman is to keep it.
 * Codes: those of `mainPlugin` and `callPlugin`, `subnet`, `ipam`.
 */
function createNetwork(port: DriverPort, input: unknown): Result<JsonObject> {
  const network = readNetwork(input);
  if (!network.ok) return network;
  const { raw } = network.value;
  if (objectListField(raw, 'subnets').length > 0) {
    const why = 'Containers get their addresses from the pools of the cluster';
    return refuse('subnet', `${why}: omit --subnet, and select pools with -o pools=default.`);
  }
  const ipamDriver = isObject(raw['ipam_options'])
    ? stringField(raw['ipam_options'], 'driver')
    : '';
  if (ipamDriver !== '' && ipamDriver !== 'none') {
    return refuse('ipam', `Hedgerow allocates the addresses: omit --ipam-driver ${ipamDriver}.`);
  }
  const main = mainPlugin(network.value);
  if (!main.ok) return main;
  const poolsCheck = checkPools(port, network.value.name, main.value['ipam']);
  if (!poolsCheck.ok) return poolsCheck;
  const { subnets: _, ...otherFields } = raw;
  // These settings turn off Podman's own address allocation and its DNS server.
  return ok({ ...otherFields, dns_enabled: false, ipam_options: { driver: 'none' } });
}

/** The errors that reject a network: the IPAM plugin is missing, or reports a bad configuration (see `errorCode`). */
const networkRejectionCodes: ReadonlySet<string> = new Set(['no-plugin', 'cni-7']);

/** Validates the pools with a STATUS call. A full node or a stopped agent is no reason to refuse the network. */
function checkPools(port: DriverPort, name: string, ipam: unknown): Result<void> {
  const type = 'hedgerow-ipam';
  const config = { cniVersion: '1.1.0', name, type, ipam };
  const status = callPlugin(port, 'STATUS', config);
  return !status.ok && networkRejectionCodes.has(status.error.code) ? status : ok(undefined);
}
