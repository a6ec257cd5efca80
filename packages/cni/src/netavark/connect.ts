/** `setup` and `teardown`: a container gets its interface and its addresses, and gives them back. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { JsonObject } from '../contract/fields.ts';
import { chainOf, isMasked, type PluginConfig } from './chain.ts';
import { mask, unmask } from './masquerade.ts';
import { callPlugin, type Subject } from './plugins.ts';
import type { DriverPort } from './port.ts';
import { type Connection, objectsIn, textIn } from './said.ts';

/**
 * Adds one plugin after the other. Where one fails, it and those before it take back what they did: nobody else does, and `ptp` leaves an
 * interface behind that has an address which is free again. But a DEL after a refused ADD would cut off a container that runs with this
 * very interface.
 */
export function setUp(port: DriverPort, connection: Connection, netns: string): Result<JsonObject> {
  const chain = chainOf(connection);
  if (!chain.ok) return chain;
  const subject = { ...connection, netns };
  const mayRun = mayHave(port, netns, connection.interfaceName);
  let prevResult: JsonObject = {};
  for (const [at, config] of chain.value.entries()) {
    const input = at === 0 ? config : { ...config, prevResult };
    const added = callPlugin(port, 'ADD', input, subject);
    if (!added.ok) {
      const isOthers = at === 0 && (mayRun || added.error.code === heldAlready);
      if (!isOthers) removeAll(port, chain.value.slice(0, at + 1), subject);
      return added;
    }
    prevResult = added.value;
  }
  const cidrs = objectsIn(prevResult, 'ips').map((each) => textIn(each, 'address'));
  const masked = isMasked(connection.network)
    ? mask(port, cidrs, ownerOf(connection))
    : ok(undefined);
  if (masked.ok) return statusOf(prevResult, connection);
  removeAll(port, chain.value, subject);
  return masked;
}

/** What `hedgerow-ipam` says where this interface of this container has an address. */
const heldAlready = 'cni-105';

const enterers = ['/usr/bin/nsenter', '/bin/nsenter', '/usr/local/bin/nsenter'];

/** True where the container has this interface before the driver makes it, or nobody can tell. */
function mayHave(port: DriverPort, netns: string, interfaceName: string): boolean {
  const nsenter = enterers.find((path) => port.isProgram(path));
  if (nsenter === undefined) return true;
  const list = [nsenter, `--net=${netns}`, 'cat', '/proc/self/net/dev'];
  const { status, output } = port.run(list, {}, '');
  const names = output.split('\n').map((line) => line.split(':')[0]?.trim());
  return status !== 0 || names.includes(interfaceName);
}

function ownerOf({ containerId, interfaceName }: Connection): string {
  return `${containerId}:${interfaceName}`;
}

/** Goes on after a failure, so that nothing stays that could go, and tells the last one. */
export function tearDown(
  port: DriverPort,
  connection: Connection,
  netns: string,
): Result<undefined> {
  const chain = chainOf(connection);
  if (!chain.ok) return chain;
  const { network } = connection;
  const unmasked = isMasked(network) ? unmask(port, ownerOf(connection)) : ok(undefined);
  const removed = removeAll(port, chain.value, { ...connection, netns });
  return removed.ok ? unmasked : removed;
}

/** In the other order. */
function removeAll(
  port: DriverPort,
  chain: readonly PluginConfig[],
  subject: Subject,
): Result<undefined> {
  let result: Result<undefined> = ok(undefined);
  for (const config of chain.toReversed()) {
    const removed = remove(port, config, subject);
    if (!removed.ok) result = removed;
  }
  return result;
}

function remove(port: DriverPort, config: PluginConfig, subject: Subject): Result<undefined> {
  const removed = callPlugin(port, 'DEL', config, subject);
  if (removed.ok) return ok(undefined);
  // It would set back an interface that is about to go, and cannot where that is gone.
  if (config.type === 'tuning') return ok(undefined);
  port.log(`hedgerow: ${removed.error.message}`);
  return removed;
}

/** What `podman inspect` shows. */
function statusOf(result: JsonObject, { interfaceName }: Connection): Result<JsonObject> {
  const own = objectsIn(result, 'interfaces').find(
    (each) => textIn(each, 'name') === interfaceName && textIn(each, 'sandbox') !== '',
  );
  if (own === undefined)
    return refuse('plugin', `The CNI plugin did not create the interface ${interfaceName}.`);
  const subnets = objectsIn(result, 'ips').map((each) => ({
    ipnet: textIn(each, 'address'),
    gateway: textIn(each, 'gateway') || null,
  }));
  return ok({
    dns_search_domains: [],
    dns_server_ips: [],
    interfaces: { [interfaceName]: { mac_address: textIn(own, 'mac'), subnets } },
  });
}
