/**
 * Normalizes routing keys that have a nonstandard name or place: `via` in a route, `gw` in `ipam`, and `gateway` or
 * `routes` beside `ipam`. The plugin obeys an unambiguous key, so that a network in which the key repeats the default
 * keeps working. It refuses a key that conflicts with another, or that a CNI result cannot express.
 */
import { ok } from '@hedgerow/core';
import { parseAddress } from '@hedgerow/core/address';
import { type CniResult, cniError } from './errors.ts';
import {
  badField,
  coerceNumber,
  isObject,
  isWithinOneTypo,
  type JsonObject,
  normalizeKey,
} from './fields.ts';

/** Main plugins that are known to have no `gateway` or `routes` key of their own. */
const standardPlugins = [
  'bridge',
  'ptp',
  'macvlan',
  'ipvlan',
  'vlan',
  'host-device',
  'tap',
  'dummy',
];

/** Common valid keys, which skip the patterns below. Matching every key against those would slow each ADD. */
const commonConfigKeys = {
  beside: new Set(
    'cniVersion name type ipam bridge master mode dns args capabilities runtimeConfig'.split(' '),
  ),
  ipam: new Set('type pools subnet ranges gateway routes dns exclude waitMs runDir'.split(' ')),
};

/** A value, and the field in which it was written. */
type FieldValue = readonly [field: string, value: unknown];

/**
 * Returns the configuration with its nonstandard routing keys moved to `ipam.gateway` and `ipam.routes`. `ifname` is
 * the container's interface, or '' if that is unknown.
 */
export function normalizeRouting(config: JsonObject, ifname: string): CniResult<JsonObject> {
  if (!isObject(config.ipam) || hasOnlyCommonKeys(config, config.ipam)) return ok(config);
  const ipam: Record<string, unknown> = { ...config.ipam };
  const gateways = extractFields(ipam, 'ipam.', isGatewayKey);
  const routeLists: FieldValue[] = [['ipam.routes', ipam.routes ?? []]];
  // An unknown main plugin may have its own `gateway` or `routes` key. Use such a key only if its value has the format
  // that this plugin expects.
  const isStandardPlugin = standardPlugins.includes(String(config.type));
  for (const [key, value] of Object.entries(config)) {
    if (typeof value === 'string' && value !== '' && isGatewayKey(normalizeKey(key))) {
      if (isStandardPlugin || parseAddress(value).ok) gateways.push([key, value]);
    } else if (
      typeof value === 'object' &&
      value !== null &&
      isWithinOneTypo(normalizeKey(key), 'routes')
    ) {
      const list: readonly unknown[] = [value].flat();
      if (isStandardPlugin || list.every((each) => isObject(each) && 'dst' in each))
        routeLists.push([key, list]);
    }
  }
  const gateway = valueOfSynonyms(gateways);
  if (!gateway.ok) return gateway;
  const routes = mergeRoutes(routeLists, ifname);
  if (!routes.ok) return routes;
  return ok({ ...config, ipam: { ...ipam, gateway: gateway.value, routes: routes.value } });
}

function hasOnlyCommonKeys(config: JsonObject, ipam: JsonObject): boolean {
  for (const key in config) {
    const type = typeof config[key];
    if (type !== 'boolean' && type !== 'number' && !commonConfigKeys.beside.has(key)) return false;
  }
  for (const key in ipam) if (!commonConfigKeys.ipam.has(key)) return false;
  for (const route of Array.isArray(ipam.routes) ? ipam.routes : []) {
    for (const key in route) if (key !== 'dst' && key !== 'gw') return false;
  }
  return true;
}

function isGatewayKey(key: string): boolean {
  return /^(default)?(gw|gateway|via|nexthop|router)(ip|addr|address|v?[46])?$/.test(key);
}

/** Removes the matching keys from `fields`, and returns those that have a value. */
function extractFields(
  fields: Record<string, unknown>,
  parent: string,
  matches: (plainKey: string) => boolean,
): FieldValue[] {
  const found: FieldValue[] = [];
  for (const [key, value] of Object.entries(fields)) {
    if (!matches(normalizeKey(key))) continue;
    delete fields[key];
    // Treat `false` as unset, as in `"via": false`. `ipam.gateway` is exempt, so that its wrong type is reported.
    const isUnset = (value ?? '') === '' || (value === false && parent + key !== 'ipam.gateway');
    if (!isUnset) found.push([parent + key, value]);
  }
  return found;
}

/** The common value of these synonymous fields. Refuses if they differ. */
function valueOfSynonyms([first, ...others]: readonly FieldValue[]): CniResult<unknown> {
  const other = others.find(([, value]) => value !== first?.[1]);
  if (first === undefined || other === undefined) return ok(first?.[1]);
  const values = `${JSON.stringify(first[1])} and ${JSON.stringify(other[1])}`;
  return cniError('config', `${first[0]} conflicts with ${other[0]}`, `keep one of ${values}`);
}

/** Merges the routes inside `ipam` with those at the top level. A route that is in both lists appears once. */
function mergeRoutes(
  lists: readonly FieldValue[],
  ifname: string,
): CniResult<readonly JsonObject[]> {
  const routes: JsonObject[] = [];
  for (const [name, list] of lists) {
    if (!Array.isArray(list)) return badField(name, 'a list');
    const earlierRoutes = [...routes];
    for (const [index, fields] of list.entries()) {
      const field = `${name}[${index}]`;
      const read = readRoute(fields, field, ifname);
      if (!read.ok) return read;
      const route = read.value;
      const at = earlierRoutes.findIndex((each) =>
        ['dst', 'table', 'priority'].every((key) => each[key] === route[key]),
      );
      const { gw = route.gw } = earlierRoutes[at] ?? {};
      if (gw !== (route.gw ?? gw))
        return cniError('config', `${field} conflicts with ipam.routes[${at}]`, 'keep one of them');
      routes[at < 0 ? routes.length : at] = { ...route, ...earlierRoutes[at] };
    }
  }
  return ok(routes);
}

function readRoute(fields: unknown, field: string, ifname: string): CniResult<JsonObject> {
  if (!isObject(fields) || typeof fields.dst !== 'string')
    return badField(field, 'an object with "dst"');
  const route: Record<string, unknown> = { ...fields };
  const gw = valueOfSynonyms(
    extractFields(
      route,
      `${field}.`,
      (key) => isGatewayKey(key) || isWithinOneTypo(key, 'gateway'),
    ),
  );
  if (!gw.ok) return gw;
  const priority = valueOfSynonyms(
    extractFields(route, `${field}.`, (key) => /^(priority|metric)$/.test(key)),
  );
  if (!priority.ok) return priority;
  for (const [key, value] of Object.entries(route)) {
    const isUnsupported = /^(dev|device|interface)$/i.test(key)
      ? ifname !== '' && value !== ifname
      : /^(src|source|from)$/i.test(key) || (key === 'type' && value !== 'unicast');
    if (value && isUnsupported)
      return cniError('config', `${field}.${key} is not supported by CNI routes`, 'remove it');
  }
  if (gw.value !== undefined) route.gw = gw.value;
  if (priority.value !== undefined) route.priority = priority.value;
  // Convert quoted numbers, because the main plugin rejects a result in which a number is a string.
  for (const key of ['priority', 'mtu', 'advmss', 'table', 'scope'])
    if (key in route) route[key] = coerceNumber(route[key]);
  return ok(route);
}
