/**
 * What Podman says of a network and of a container, as far as the driver reads it:
 * https://github.com/containers/netavark/blob/main/plugin-API.md
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { isObject, type JsonObject } from '../contract/fields.ts';

/** A network, with all that Podman keeps of it. */
export interface Network {
  readonly name: string;
  /** What `podman network create` had after `-o`. */
  readonly options: Readonly<Record<string, string>>;
  /** What it had after `--interface-name`. */
  readonly interfaceName: string;
  readonly isInternal: boolean;
  readonly routes: readonly JsonObject[];
  /** As it came: what the driver does not know goes back unchanged. */
  readonly all: JsonObject;
}

/** A container that is connected to a network, or cut off from it. */
export interface Connection {
  readonly network: Network;
  readonly containerId: string;
  readonly containerName: string;
  readonly interfaceName: string;
  readonly addresses: readonly string[];
  /** '' for any. */
  readonly mac: string;
  readonly ports: readonly JsonObject[];
}

/** Code: `said`. */
export function readNetwork(value: unknown): Result<Network> {
  if (!isObject(value) || textIn(value, 'name') === '') return strange('a network with a name');
  const options = Object.entries(isObject(value.options) ? value.options : {});
  return ok({
    name: textIn(value, 'name'),
    options: Object.fromEntries(options.map(([key, text]) => [key, String(text)])),
    interfaceName: textIn(value, 'network_interface'),
    isInternal: value.internal === true,
    routes: objectsIn(value, 'routes'),
    all: value,
  });
}

/** Code: `said`. */
export function readConnection(value: unknown): Result<Connection> {
  const said = isObject(value) ? value : {};
  const wish = isObject(said.network_options) ? said.network_options : {};
  const network = readNetwork(said.network);
  if (!network.ok) return network;
  const containerId = textIn(said, 'container_id');
  const interfaceName = textIn(wish, 'interface_name');
  if (containerId === '' || interfaceName === '')
    return strange('a container with the name of its interface');
  const { static_ips: addresses } = wish;
  return ok({
    network: network.value,
    containerId,
    containerName: textIn(said, 'container_name'),
    interfaceName,
    addresses: Array.isArray(addresses) ? addresses.map(String) : [],
    mac: textIn(wish, 'static_mac'),
    ports: objectsIn(said, 'port_mappings'),
  });
}

function strange(wanted: string): ReturnType<typeof refuse> {
  const means = 'This program is a network driver that Podman 4.5 or later runs';
  return refuse('said', `Standard input must be ${wanted}. ${means}.`);
}

/** '' for what is missing, and for null. */
export function textIn(said: JsonObject, name: string): string {
  const value = said[name];
  return typeof value === 'string' ? value : '';
}

/** Objects of a list; none where there is no list. */
export function objectsIn(said: JsonObject, name: string): readonly JsonObject[] {
  const value = said[name];
  return Array.isArray(value) ? value.filter(isObject) : [];
}
