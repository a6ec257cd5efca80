/**
 * Parses the network and container that Podman passes: https://github.com/containers/netavark/blob/main/plugin-API.md
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { isObject, type JsonObject } from '../contract/fields.ts';

/** A Podman network. */
export interface Network {
  readonly name: string;
  /** The `-o` options of `podman network create`. */
  readonly options: Readonly<Record<string, string>>;
  /** The value of `--interface-name`. */
  readonly interfaceName: string;
  readonly isInternal: boolean;
  readonly routes: readonly JsonObject[];
  /** The original JSON, so that unknown fields return to Podman unchanged. */
  readonly raw: JsonObject;
}

/** The input of `setup` and `teardown`: one container on one network. */
export interface Connection {
  readonly network: Network;
  readonly containerId: string;
  readonly containerName: string;
  readonly aliases: readonly string[];
  readonly interfaceName: string;
  readonly addresses: readonly string[];
  /** The requested MAC address, or '' for any. */
  readonly mac: string;
  readonly ports: readonly JsonObject[];
}

/** Parses Podman's JSON for a network. Refuses malformed input with the code `said`. */
export function readNetwork(value: unknown): Result<Network> {
  if (!isObject(value) || stringField(value, 'name') === '')
    return refuseInput('a network with a name');
  const options = Object.entries(isObject(value.options) ? value.options : {});
  return ok({
    name: stringField(value, 'name'),
    options: Object.fromEntries(options.map(([key, text]) => [key, String(text)])),
    interfaceName: stringField(value, 'network_interface'),
    isInternal: value.internal === true,
    routes: objectListField(value, 'routes'),
    raw: value,
  });
}

/** Parses the input of `setup` or `teardown`. Refuses malformed input with the code `said`. */
export function readConnection(value: unknown): Result<Connection> {
  const input = isObject(value) ? value : {};
  const options = isObject(input.network_options) ? input.network_options : {};
  const network = readNetwork(input.network);
  if (!network.ok) return network;
  const containerId = stringField(input, 'container_id');
  const interfaceName = stringField(options, 'interface_name');
  if (containerId === '' || interfaceName === '')
    return refuseInput('a container with the name of its interface');
  const { static_ips: addresses, aliases } = options;
  return ok({
    network: network.value,
    containerId,
    containerName: stringField(input, 'container_name'),
    aliases: Array.isArray(aliases) ? aliases.map(String) : [],
    interfaceName,
    addresses: Array.isArray(addresses) ? addresses.map(String) : [],
    mac: stringField(options, 'static_mac'),
    ports: objectListField(input, 'port_mappings'),
  });
}

function refuseInput(expected: string): ReturnType<typeof refuse> {
  const explanation = 'This program is a network driver that Podman 4.5 or later runs';
  return refuse('said', `Standard input must be ${expected}. ${explanation}.`);
}

/** The string in field `name`, or '' if it is missing or not a string. */
export function stringField(object: JsonObject, name: string): string {
  const value = object[name];
  return typeof value === 'string' ? value : '';
}

/** The objects in the list in field `name`. Empty if it is not a list. */
export function objectListField(object: JsonObject, name: string): readonly JsonObject[] {
  const value = object[name];
  return Array.isArray(value) ? value.filter(isObject) : [];
}
