/** Implements `setup`, which gives a container its interface and addresses, and `teardown`, which removes them. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { JsonObject } from '../contract/fields.ts';
import { buildPluginChain, isMasqueraded, type PluginConfig } from './chain.ts';
import { type Connection, objectListField, stringField } from './input.ts';
import { addMasquerade, removeMasquerade } from './masquerade.ts';
import { fetchLabels, searchDomains } from './names.ts';
import { callPlugin, type TargetContainer } from './plugins.ts';
import type { DriverPort } from './port.ts';

/**
 * Runs ADD for each plugin in turn. If a plugin fails, runs DEL for it and for the plugins before it. Podman does not
 * clean up, and `ptp` would leave an interface with a released address.
 *
 * No DEL runs if the main plugin fails and the interface may have existed before, because that DEL would disconnect a
 * running container.
 */
export function setUp(port: DriverPort, connection: Connection, netns: string): Result<JsonObject> {
  const chain = buildPluginChain(connection);
  if (!chain.ok) return chain;
  const target = { ...connection, netns };
  const mayBeConnected = mayHaveInterface(port, netns, connection.interfaceName);
  // Begin before the ADD, so that the agent never sees the container's names without waiting for its project.
  fetchLabels(port, connection);
  let prevResult: JsonObject = {};
  for (const [at, config] of chain.value.entries()) {
    const input = at === 0 ? config : { ...config, prevResult };
    const addResult = callPlugin(port, 'ADD', input, target);
    if (!addResult.ok) {
      const isPreexisting =
        at === 0 && (mayBeConnected || addResult.error.code === alreadyAllocatedCode);
      if (!isPreexisting) runDelOnChain(port, chain.value.slice(0, at + 1), target);
      return addResult;
    }
    prevResult = addResult.value;
  }
  const cidrs = objectListField(prevResult, 'ips').map((each) => stringField(each, 'address'));
  const masqueradeResult = isMasqueraded(connection.network)
    ? addMasquerade(port, cidrs, masqueradeOwnerOf(connection))
    : ok(undefined);
  if (masqueradeResult.ok)
    return podmanStatusOf(prevResult, connection, searchDomains(port, connection));
  runDelOnChain(port, chain.value, target);
  return masqueradeResult;
}

/** The error code of `hedgerow-ipam` for an attachment that already has an address. */
const alreadyAllocatedCode = 'cni-105';

const nsenterPaths = ['/usr/bin/nsenter', '/bin/nsenter', '/usr/local/bin/nsenter'];

/** True if the namespace already has this interface, or if that cannot be checked. */
function mayHaveInterface(port: DriverPort, netns: string, interfaceName: string): boolean {
  const nsenter = nsenterPaths.find((path) => port.isExecutable(path));
  if (nsenter === undefined) return true;
  const listDevicesCommand = [nsenter, `--net=${netns}`, 'cat', '/proc/self/net/dev'];
  const { status, output } = port.run(listDevicesCommand, {}, '');
  const names = output.split('\n').map((line) => line.split(':')[0]?.trim());
  return status !== 0 || names.includes(interfaceName);
}

function masqueradeOwnerOf({ containerId, interfaceName }: Connection): string {
  return `${containerId}:${interfaceName}`;
}

/** Disconnects a container. Continues after a failure to remove as much as possible, and returns the last failure. */
export function tearDown(
  port: DriverPort,
  connection: Connection,
  netns: string,
): Result<undefined> {
  const chain = buildPluginChain(connection);
  if (!chain.ok) return chain;
  const { network } = connection;
  const unmasqueradeResult = isMasqueraded(network)
    ? removeMasquerade(port, masqueradeOwnerOf(connection))
    : ok(undefined);
  const delResult = runDelOnChain(port, chain.value, { ...connection, netns });
  return delResult.ok ? unmasqueradeResult : delResult;
}

/** Runs DEL for each plugin, in reverse order. */
function runDelOnChain(
  port: DriverPort,
  chain: readonly PluginConfig[],
  target: TargetContainer,
): Result<undefined> {
  let result: Result<undefined> = ok(undefined);
  for (const config of chain.toReversed()) {
    const removed = runDelOnPlugin(port, config, target);
    if (!removed.ok) result = removed;
  }
  return result;
}

function runDelOnPlugin(
  port: DriverPort,
  config: PluginConfig,
  target: TargetContainer,
): Result<undefined> {
  const removed = callPlugin(port, 'DEL', config, target);
  if (removed.ok) return ok(undefined);
  // Skip the tuning plugin. Its DEL only restores the settings of an interface that is being removed, and fails if that
  // interface is already gone.
  if (config.type === 'tuning') return ok(undefined);
  port.log(`hedgerow: ${removed.error.message}`);
  return removed;
}

/** Converts a CNI result to the network status that `podman inspect` shows. */
function podmanStatusOf(
  result: JsonObject,
  { interfaceName }: Connection,
  search: readonly string[],
): Result<JsonObject> {
  const containerInterface = objectListField(result, 'interfaces').find(
    (each) => stringField(each, 'name') === interfaceName && stringField(each, 'sandbox') !== '',
  );
  if (containerInterface === undefined)
    return refuse('plugin', `The CNI plugin did not create the interface ${interfaceName}.`);
  const subnets = objectListField(result, 'ips').map((each) => ({
    ipnet: stringField(each, 'address'),
    gateway: stringField(each, 'gateway') || null,
  }));
  return ok({
    dns_search_domains: search,
    dns_server_ips: [],
    interfaces: {
      [interfaceName]: { mac_address: stringField(containerInterface, 'mac'), subnets },
    },
  });
}
