/** The keys of `ipam` and the requested addresses: what ADD and CHECK need of the configuration. */
import { ok } from '@hedgerow/core';
import type { Address, Prefix } from '@hedgerow/core/address';
import { mergePrefixes, parseAddress, parsePrefix } from '@hedgerow/core/address';
import { parseExcluded } from '@hedgerow/core/internal/book';
import { defaultWaitMs } from '@hedgerow/core/internal/claims';
import type { Port } from '../port.ts';
import { readCniArgs } from './cniArgs.ts';
import { type CniResult, cniError } from './errors.ts';
import {
  badField,
  coerceBoolean,
  coerceNumber,
  isObject,
  type JsonObject,
  readObject,
  readStringList,
  readText,
} from './fields.ts';
import { checkIpamKeys } from './ipamKeys.ts';
import { checkOldLeases } from './oldLeases.ts';
import { readPoolList } from './podPools.ts';
import { type RangeSets, readRangeSets } from './ranges.ts';
import { normalizeRouting } from './routing.ts';
import { withHostDomains } from './searchDomains.ts';
import { readSubnetLinks, type SubnetLink } from './subnets.ts';

const maxWaitMs = 120_000;

/** A route from the network configuration, which the plugin adds to the ADD result. */
export interface Route {
  readonly family: 4 | 6;
  readonly fields: JsonObject;
}

export interface IpamConfig {
  /** A container gets one address from each of these pools, unless `choosePools` selects others for its pod. */
  readonly pools: readonly string[];
  /** host-local's ranges. If there are any, `pools` is empty until `withRangePools` has looked them up. */
  readonly rangeSets?: RangeSets | undefined;
  readonly routes: readonly Route[];
  readonly dns: JsonObject;
  /** An address replaces the gateway of the pools in its address family. With `none`, containers get no gateway. */
  readonly gateway: Address | 'none' | undefined;
  /** The parts of its pools that the network allocates in, each with its own prefix length and gateway. */
  readonly subnets?: readonly SubnetLink[] | undefined;
  /** Fixed addresses that the plugin adds to every ADD result without allocating them. */
  readonly staticAddresses?: readonly SubnetLink[] | undefined;
  /** For a pool, the pools that are tried in turn when it has no free address. */
  readonly fallbackPools?: ReadonlyMap<string, readonly string[]> | undefined;
  /** True if a container gets the address that it last had on this node. */
  readonly previousAddress?: boolean | undefined;
  readonly waitMs: number;
  readonly isDefaultWait?: boolean;
  readonly excluded: readonly Prefix[];
  /** Requested addresses, as they were written. */
  readonly requested: readonly string[];
}

/**
 * Reads `ipam` for ADD and STATUS. Unlike `readIpam`, it corrects or refuses misspelled and misplaced keys, and refuses
 * a subnet that host-local still uses.
 */
export function readCheckedIpam(port: Port, config: JsonObject): CniResult<IpamConfig> {
  const normalizedConfig = normalizeRouting(config, port.env('CNI_IFNAME') ?? '');
  if (!normalizedConfig.ok) return normalizedConfig;
  const keysCheck = checkIpamKeys(normalizedConfig.value);
  if (!keysCheck.ok) return keysCheck;
  const ipam = readIpam(port, normalizedConfig.value);
  if (!ipam.ok || ipam.value.rangeSets === undefined) return ipam;
  const oldLeasesCheck = checkOldLeases(port.files, config, ipam.value.rangeSets);
  return oldLeasesCheck.ok ? ipam : oldLeasesCheck;
}

/** All keys of `ipam` that ADD needs. */
export function readIpam(port: Port, config: JsonObject): CniResult<IpamConfig> {
  const ipam = readObject(config.ipam, 'ipam');
  if (!ipam.ok) return ipam;
  const pools = readPoolList(ipam.value.pools ?? ['default'], 'ipam.pools');
  if (!pools.ok) return pools;
  const rangeSets = readRangeSets(ipam.value);
  if (!rangeSets.ok) return rangeSets;
  const routes = readRoutes(ipam.value.routes);
  if (!routes.ok) return routes;
  const dns = readDns(ipam.value.dns);
  if (!dns.ok) return dns;
  const gateway = readGateway(ipam.value.gateway);
  if (!gateway.ok) return gateway;
  const waitMs = coerceNumber(ipam.value.waitMs ?? defaultWaitMs);
  if (!Number.isInteger(waitMs) || Number(waitMs) < 0 || Number(waitMs) > maxWaitMs)
    return badField('ipam.waitMs', `a whole number of milliseconds from 0 to ${maxWaitMs}`);
  const excluded = readExcludedPrefixes(ipam.value.exclude);
  if (!excluded.ok) return excluded;
  const requested = readRequestedIps(port, config);
  if (!requested.ok) return requested;
  const addressSettings = readAddressSettings(ipam.value);
  if (!addressSettings.ok) return addressSettings;
  return ok({
    ...addressSettings.value,
    pools: rangeSets.value ? [] : pools.value,
    rangeSets: rangeSets.value,
    routes: routes.value,
    dns: withHostDomains(port, dns.value),
    // An address beside `subnet` belongs to that range alone.
    gateway: rangeSets.value && gateway.value !== 'none' ? undefined : gateway.value,
    waitMs: Number(waitMs),
    isDefaultWait: (ipam.value.waitMs ?? null) === null,
    excluded: excluded.value,
    requested: requested.value,
  });
}

function readAddressSettings(
  ipam: JsonObject,
): CniResult<
  Pick<IpamConfig, 'subnets' | 'staticAddresses' | 'fallbackPools' | 'previousAddress'>
> {
  const previousAddress = coerceBoolean(ipam.previousAddress ?? false);
  if (typeof previousAddress !== 'boolean')
    return badField('ipam.previousAddress', 'true or false');
  const subnets = readSubnetLinks(ipam.subnets, 'ipam.subnets', 'subnet');
  if (!subnets.ok) return subnets;
  const staticLinks = readSubnetLinks(ipam.staticAddresses, 'ipam.staticAddresses', 'address');
  if (!staticLinks.ok) return staticLinks;
  const fallbacks = readObject(ipam.fallbackPools, 'ipam.fallbackPools');
  if (!fallbacks.ok) return fallbacks;
  const fallbackPools = new Map<string, readonly string[]>();
  for (const [pool, value] of Object.entries(fallbacks.value)) {
    const names = readPoolList(value, `ipam.fallbackPools.${pool}`);
    if (!names.ok) return names;
    fallbackPools.set(pool, names.value);
  }
  return ok({
    previousAddress: previousAddress || undefined,
    subnets: subnets.value,
    staticAddresses: staticLinks.value,
    fallbackPools: fallbackPools.size > 0 ? fallbackPools : undefined,
  });
}

function readRoutes(value: unknown): CniResult<readonly Route[]> {
  if (value === undefined || value === null) return ok([]);
  if (!Array.isArray(value)) return badField('ipam.routes', 'a list');
  const routes: Route[] = [];
  for (const [at, fields] of value.entries()) {
    const field = `ipam.routes[${at}]`;
    if (!isObject(fields) || typeof fields.dst !== 'string')
      return badField(field, 'an object with "dst"');
    const dst = parsePrefix(fields.dst);
    if (!dst.ok) return cniError('config', `${field}.dst is not valid`, dst.error.message);
    const isDirect = fields.gw === undefined || fields.gw === null || fields.gw === '';
    const gw = isDirect ? undefined : parseAddress(String(fields.gw));
    if (gw?.ok === false) return cniError('config', `${field}.gw is not valid`, gw.error.message);
    routes.push({
      family: dst.value.family,
      fields: isDirect ? { ...fields, gw: undefined } : fields,
    });
  }
  return ok(routes);
}

/** Validates `ipam.dns`. Otherwise the main plugin would fail on it with an obscure Go decoding error. */
function readDns(value: unknown): CniResult<JsonObject> {
  const dns = readObject(value, 'ipam.dns');
  if (!dns.ok) return dns;
  for (const key of ['nameservers', 'search', 'options']) {
    const texts = readStringList(dns.value[key], `ipam.dns.${key}`);
    if (!texts.ok) return texts;
  }
  const domain = readText(dns.value.domain, 'ipam.dns.domain');
  return domain.ok ? dns : domain;
}

function readGateway(value: unknown): CniResult<Address | 'none' | undefined> {
  const text = readText(value, 'ipam.gateway');
  if (!text.ok) return text;
  if (text.value === undefined) return ok(undefined);
  if (text.value === 'none') return ok('none');
  const parsed = parseAddress(text.value);
  return parsed.ok ? parsed : cniError('config', 'ipam.gateway is not valid', parsed.error.message);
}

function readExcludedPrefixes(value: unknown): CniResult<readonly Prefix[]> {
  const texts = readStringList(value, 'ipam.exclude');
  if (!texts.ok) return texts;
  const parsed = parseExcluded(texts.value ?? []);
  if (!parsed.ok) return cniError('config', 'ipam.exclude is not valid', parsed.error.message);
  // Merge the exclusions, because the search for a free address compares each candidate with all of them.
  return ok(mergePrefixes(parsed.value));
}

/** Reads the requested addresses. `args.cni.ips` overrides `CNI_ARGS`: CNI conventions, "args in network config". */
function readRequestedIps(port: Port, config: JsonObject): CniResult<readonly string[]> {
  const runtime = readObject(config.runtimeConfig, 'runtimeConfig');
  if (!runtime.ok) return runtime;
  const args = readObject(config.args, 'args');
  if (!args.ok) return args;
  const cni = readObject(args.value.cni, 'args.cni');
  if (!cni.ok) return cni;
  const runtimeIps = readStringList(runtime.value.ips, 'runtimeConfig.ips');
  if (!runtimeIps.ok) return runtimeIps;
  const argsIps = readStringList(cni.value.ips, 'args.cni.ips');
  if (!argsIps.ok) return argsIps;
  const argsOrEnvIps = argsIps.value ?? parseRequestedIps(port.env('CNI_ARGS') ?? '');
  if (argsOrEnvIps === undefined) {
    const details = 'it must be a list like KEY=VALUE;KEY=VALUE';
    return cniError('environment', 'CNI_ARGS is not valid', details);
  }
  return ok([...(runtimeIps.value ?? []), ...argsOrEnvIps]);
}

/** Returns the addresses that `IP=` requests in `CNI_ARGS`, or undefined if `CNI_ARGS` is malformed. */
function parseRequestedIps(text: string): readonly string[] | undefined {
  const requestedIps = readCniArgs(text)?.flatMap(({ key, value }) =>
    key === 'IP' ? value.split(',') : [],
  );
  return requestedIps?.filter((address) => address !== '');
}
