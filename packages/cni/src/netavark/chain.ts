/**
 * Translates a Podman network into a CNI chain: a main plugin that uses `hedgerow-ipam`, followed by the other plugins
 * that the container needs.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { JsonObject } from '../contract/fields.ts';
import { type Connection, type Network, stringField } from './input.ts';

/** The configuration of one plugin. */
export interface PluginConfig extends JsonObject {
  readonly type: string;
}

/** The `-o` options of `podman network create`, each with the main plugins that support it. */
const pluginsByOption: Readonly<Record<string, readonly string[]>> = {
  type: ['ptp', 'bridge', 'macvlan'],
  pools: ['ptp', 'bridge', 'macvlan'],
  fallback: ['ptp', 'bridge', 'macvlan'],
  exclude: ['ptp', 'bridge', 'macvlan'],
  mtu: ['ptp', 'bridge', 'macvlan'],
  masquerade: ['ptp', 'bridge'],
  mode: ['macvlan'],
};

/** The specification version that the standard CNI plugins support from their release 1.0.0 on. */
const cniVersion = '1.0.0';

/** The main plugin of a network. Codes: `options`, `route`. */
export function mainPlugin(network: Network): Result<PluginConfig> {
  const { options, interfaceName, name } = network;
  const type = options['type'] ?? 'ptp';
  if (!pluginsByOption['type']?.includes(type)) {
    return refuse('options', `-o type must be ptp, bridge or macvlan, not ${quoted(type)}.`);
  }
  for (const key of Object.keys(options)) {
    if (pluginsByOption[key]?.includes(type)) continue;
    const supportedOptions = Object.keys(pluginsByOption).filter((each) =>
      pluginsByOption[each]?.includes(type),
    );
    return refuse(
      'options',
      `A network of type ${type} does not support -o ${key}. It supports ${supportedOptions.join(', ')}.`,
    );
  }
  const routes = routesOf(network);
  if (!routes.ok) return routes;
  const { masquerade = 'true' } = options;
  const mtu = options['mtu'] ?? '0';
  if (!/^(true|false)$/.test(masquerade))
    return refuse('options', `-o masquerade must be true or false.`);
  if (!/^\d{1,5}$/.test(mtu))
    return refuse('options', `-o mtu must be a number, not ${quoted(mtu)}.`);
  const common = { cniVersion, name, type, mtu: Number(mtu) };
  const ipam = {
    type: 'hedgerow-ipam',
    ...ipamKeysFromOptions(options),
    routes: routes.value,
    previousAddress: true,
  };
  if (type === 'ptp') return ok({ ...common, ipam });
  if (interfaceName === '') return refuse('options', missingInterfaceAdvice[type] ?? '');
  if (type === 'macvlan')
    return ok({ ...common, master: interfaceName, mode: options['mode'] ?? 'bridge', ipam });
  // Without hairpin mode, a container cannot reach its own published port.
  return ok({ ...common, bridge: interfaceName, isGateway: true, hairpinMode: true, ipam });
}

/** Converts the options `pools`, `fallback` and `exclude` to keys of `ipam`. The fallbacks apply to the first pool. */
function ipamKeysFromOptions({
  pools = 'default',
  fallback,
  exclude,
}: Network['options']): JsonObject {
  const splitList = (text: string): readonly string[] =>
    text.split(/[+,]/).map((item) => item.trim());
  const [first = ''] = splitList(pools);
  return {
    pools: splitList(pools),
    ...(fallback === undefined ? {} : { fallbackPools: { [first]: splitList(fallback) } }),
    ...(exclude === undefined ? {} : { exclude: splitList(exclude) }),
  };
}

/** True if the network masquerades its containers' outbound connections. */
export function isMasqueraded({ options, isInternal }: Network): boolean {
  return options['type'] !== 'macvlan' && !isInternal && options['masquerade'] !== 'false';
}

const missingInterfaceAdvice: Readonly<Record<string, string>> = {
  bridge: 'Specify the bridge, which is created if necessary: --interface-name pods0.',
  macvlan: 'Specify the host interface that is on the network: --interface-name eth0.',
};

/** All plugins for one container, in the order of ADD. Codes: those of `mainPlugin`. */
export function buildPluginChain(connection: Connection): Result<readonly PluginConfig[]> {
  const main = mainPlugin(connection.network);
  if (!main.ok) return main;
  const { addresses: ips, mac, aliases } = connection;
  const { cniVersion: version, name, type } = main.value;
  const common = { cniVersion: version, name };
  const runtimeConfig = {
    ips,
    ...(mac === '' ? {} : { mac }),
    ...(aliases.length === 0 ? {} : { aliases: { [connection.network.name]: aliases } }),
  };
  const chain: PluginConfig[] = [{ ...main.value, runtimeConfig }];
  // ptp always generates a MAC address, so the tuning plugin must set the requested one.
  if (type === 'ptp' && mac !== '') chain.push({ ...common, type: 'tuning', runtimeConfig });
  const portMappings = connection.ports.flatMap(expandPortMapping);
  // macvlan needs no port mapping: its containers are on the LAN, and the host cannot reach them.
  if (type !== 'macvlan' && portMappings.length > 0)
    chain.push({ ...common, type: 'portmap', runtimeConfig: { portMappings } });
  return ok(chain);
}

/** Expands one Podman port mapping, which can have several ports and protocols, into one CNI mapping for each pair. */
function expandPortMapping(mapping: JsonObject): readonly JsonObject[] {
  const protocols = (stringField(mapping, 'protocol') || 'tcp').split(',');
  const hostIP = stringField(mapping, 'host_ip');
  const count = Math.max(1, Number(mapping['range'] ?? 1));
  return Array.from({ length: count }, (_, at) => at).flatMap((at) =>
    protocols.map((protocol) => ({
      hostPort: Number(mapping['host_port']) + at,
      containerPort: Number(mapping['container_port']) + at,
      protocol,
      hostIP,
    })),
  );
}

function routesOf({ routes, isInternal }: Network): Result<readonly JsonObject[]> {
  const unsupportedRoute = routes.find(
    ({ metric, route_type: type }) => metric || (type ?? 'unicast') !== 'unicast',
  );
  if (unsupportedRoute !== undefined) {
    const text = `--route ${stringField(unsupportedRoute, 'destination')} must be a destination and a gateway`;
    return refuse(
      'route',
      `${text}: CNI ${cniVersion} does not support route metrics or other route types.`,
    );
  }
  const customRoutes = routes.map((route) => ({
    dst: stringField(route, 'destination'),
    gw: stringField(route, 'gateway'),
  }));
  return ok([...(isInternal ? [] : [{ dst: '0.0.0.0/0' }, { dst: '::/0' }]), ...customRoutes]);
}

function quoted(text: string): string {
  return JSON.stringify(text);
}
