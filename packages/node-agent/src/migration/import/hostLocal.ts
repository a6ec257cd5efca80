/**
 * host-local: its configuration, and its directory with one file for each allocated address.
 * https://www.cni.dev/plugins/current/ipam/host-local/
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  contains,
  formatAddress,
  formatPrefix,
  lastAddress,
  type Prefix,
  sizeOf,
} from '@hedgerow/core/address';
import * as z from 'zod';
import { hostPrefix } from '../../support/addresses.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { readInputText } from '../../support/inputFile.ts';
import { readText } from './documents.ts';
import {
  type Fields,
  goObjectSchema,
  isFields,
  optionalAddressSchema,
  parseGoAddress,
  parseGoCidr,
  parseWithSchema,
  refuseBadFile,
  routeListSchema,
  stringOrEmpty,
} from './goJson.ts';
import type { NetworkFile } from './networkFile.ts';
import { type Leases, type OldIpamSettings, offsetAddress, type SubnetRange } from './ranges.ts';
import type { ForeignLease } from './types.ts';

const defaultDataDir = '/var/lib/cni/networks';

const rangeShape = {
  subnet: z.string().optional(),
  rangeStart: optionalAddressSchema,
  rangeEnd: optionalAddressSchema,
  gateway: optionalAddressSchema,
};

const rangeSetsSchema = z
  .array(z.array(goObjectSchema(rangeShape)).min(1, 'is an empty set of ranges'))
  .default([]);

const ipamSchema = goObjectSchema({
  ...rangeShape,
  type: z.string(),
  name: z.string().optional(),
  ranges: rangeSetsSchema,
  routes: routeListSchema.default([]),
  dataDir: z.string().optional(),
  resolvConf: z.string().optional(),
  dns: z.unknown().optional(),
});

type RawRange = z.output<typeof rangeSetsSchema>[number][number];
type HostLocalFile = Pick<NetworkFile, 'path' | 'ipam' | 'main'>;

/** The lease directory of a network. */
export function hostLocalFolder({ name, ipam }: Pick<NetworkFile, 'name' | 'ipam'>): string {
  const dataDirEntry = Object.entries(ipam).find(
    ([key, value]) => key.toLowerCase() === 'datadir' && value,
  );
  return join(stringOrEmpty(dataDirEntry?.[1]) || defaultDataDir, name);
}

/** The content of a host-local lease file: the container id and the interface. Before 0.8 it had only the id. */
export function leaseFileText({ container, interface: ifname }: ForeignLease): string {
  return `${container}\r\n${ifname}`;
}

/** Every lease in the directory, also those outside today's ranges. Code: `input`. */
export function readHostLocal(file: Pick<NetworkFile, 'name' | 'ipam'>): Result<Leases> {
  const directory = hostLocalFolder(file);
  const names = readIfExists(directory, () => readdirSync(directory));
  if (!names.ok) return names;
  const leases: ForeignLease[] = [];
  const notes: string[] = [];
  for (const name of names.value ?? []) {
    const path = join(directory, name);
    const address = parseGoAddress(name);
    if (address === undefined) {
      if (!/^(lock|last_reserved_ip(\.\d+)?)$/.test(name))
        notes.push(`${path} is not a lease and is skipped`);
      continue;
    }
    // Skip a lease file that has disappeared. Its container has ended meanwhile, which affects no other lease.
    const text = readIfExists(path, () => readInputText(path, 'lease file'));
    if (!text.ok) return text;
    if (text.value === undefined) continue;
    const [container = '', ifname = 'eth0'] = text.value.trim().split(/\s+/);
    leases.push({
      address: formatAddress(address),
      network: file.name,
      container,
      interface: ifname,
    });
  }
  return ok({ entries: leases, isFound: names.value !== undefined, path: directory, notes });
}

function readIfExists<T>(path: string, read: () => T): Result<T | undefined> {
  try {
    return ok(read());
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return ok(undefined);
    return refuse('input', `${path} cannot be read: ${fileErrorText(error)}.`);
  }
}

/**
 * Interprets a network file as host-local does. `nodeSubnets`: this node's subnets, if the file omits them. Code: `input`.
 */
export function hostLocalSettings(
  file: HostLocalFile,
  nodeSubnets: readonly Prefix[],
): Result<OldIpamSettings> {
  const { path } = file;
  const parsedIpam = parseWithSchema(ipamSchema, file.ipam, path, 'ipam');
  if (!parsedIpam.ok) return parsedIpam;
  const { subnet, ranges, routes, resolvConf, dns: ignoredDns } = parsedIpam.value;
  const runtimeSets = runtimeRanges(file, nodeSubnets);
  if (!runtimeSets.ok) return runtimeSets;
  const rawRangeSets = [
    ...runtimeSets.value,
    ...(subnet === undefined ? [] : [[parsedIpam.value]]),
    ...ranges,
  ];
  if (rawRangeSets.length === 0)
    return refuseBadFile(
      path,
      'ipam has no "subnet" or "ranges": if the runtime supplies them (capability ipRanges), pass this host\'s subnet with --subnet',
    );
  const sets = parseRangeSets(path, rawRangeSets, nodeSubnets);
  if (!sets.ok) return sets;
  const dns = resolvConf ? readResolvConf(path, resolvConf) : ok({});
  if (!dns.ok) return dns;
  const ignoredKeys = (['rangeStart', 'rangeEnd', 'gateway'] as const).filter(
    (key) => subnet === undefined && parsedIpam.value[key],
  );
  const notes = [
    ...ignoredKeys.map(
      (key) => `ipam.${key} is not carried over: host-local ignores it without ipam.subnet`,
    ),
    ...(ignoredDns === undefined ? [] : ['ipam.dns is not carried over: host-local ignores it']),
    ...(resolvConf
      ? [`ipam.dns is a copy of ${resolvConf}: later changes of that file have no effect`]
      : []),
  ];
  return ok({ sets: sets.value, routes, dns: dns.value, statics: [], notes });
}

/** Returns the ranges that the runtime passes as `ipRanges`. host-local puts them before the ranges of `ipam`. */
function runtimeRanges(
  { path, main }: HostLocalFile,
  nodeSubnets: readonly Prefix[],
): Result<readonly (readonly RawRange[])[]> {
  const { capabilities, runtimeConfig } = main;
  if (isFields(capabilities) && capabilities['ipRanges'] === true && nodeSubnets.length > 0)
    return ok(nodeSubnets.map((prefix) => [{ subnet: formatPrefix(prefix) }]));
  const inlineRanges = isFields(runtimeConfig) ? runtimeConfig['ipRanges'] : undefined;
  return parseWithSchema(
    rangeSetsSchema,
    inlineRanges ?? undefined,
    path,
    'runtimeConfig.ipRanges',
  );
}

function parseRangeSets(
  path: string,
  raw: readonly (readonly RawRange[])[],
  nodeSubnets: readonly Prefix[],
): Result<OldIpamSettings['sets']> {
  const sets: SubnetRange[][] = [];
  for (const each of raw) {
    const set: SubnetRange[] = [];
    sets.push(set);
    for (const one of each) {
      const range = rangeOf(one, nodeSubnets);
      if (!range.ok) return refuseBadFile(path, range.error.message);
      const { subnet, first, last } = range.value;
      const text = `${formatAddress(first)}-${formatAddress(last)}`;
      if (set.some((other) => other.subnet.family !== subnet.family))
        return refuseBadFile(
          path,
          `the range ${text} shares a set with the other address family, which host-local rejects`,
        );
      const overlapsRange = (other: SubnetRange): boolean =>
        other.subnet.family === subnet.family &&
        other.first.value <= last.value &&
        first.value <= other.last.value;
      if (sets.flat().some(overlapsRange))
        return refuseBadFile(path, `the range ${text} overlaps another, which host-local rejects`);
      set.push(range.value);
    }
  }
  return ok(sets);
}

function rangeOf(raw: RawRange, nodeSubnets: readonly Prefix[]): Result<SubnetRange> {
  const found = subnetOf(raw.subnet ?? '', nodeSubnets);
  if (!found.ok) return found;
  const subnet = found.value;
  const text = formatPrefix(subnet);
  if (sizeOf(subnet) < 4n) return refuse('input', `subnet ${text} is too small for host-local`);
  const first = raw.rangeStart ?? offsetAddress(subnet, 1n);
  const last = raw.rangeEnd ?? offsetAddress(lastAddress(subnet), subnet.family === 4 ? -1n : 0n);
  const refuseOutside = (key: string, address: Address): Result<never> =>
    refuse('input', `${key} ${formatAddress(address)} is not in subnet ${text}`);
  if (!contains(subnet, first)) return refuseOutside('rangeStart', first);
  if (!contains(subnet, last)) return refuseOutside('rangeEnd', last);
  if (last.value < first.value)
    return refuse(
      'input',
      `rangeEnd ${formatAddress(last)} is before rangeStart ${formatAddress(first)}`,
    );
  const gateway = raw.gateway ?? offsetAddress(subnet, 1n);
  if (gateway.family !== subnet.family) return refuseOutside('gateway', gateway);
  return ok({ subnet, first, last, gateway, excluded: [hostPrefix(gateway)] });
}

/**
 * Parses a `subnet` of host-local. Calico's placeholders `usePodCidr` and `usePodCidrIPv6` stand for the subnet of the
 * Kubernetes Node, which must be among `nodeSubnets`.
 */
function subnetOf(text: string, nodeSubnets: readonly Prefix[]): Result<Prefix> {
  if (/^usePodCidr(IPv6)?$/i.test(text)) {
    const family = /6$/.test(text) ? 6 : 4;
    const own = nodeSubnets.find((prefix) => prefix.family === family);
    const hint = "`kubectl get node NAME -o jsonpath='{.spec.podCIDRs}'` prints it";
    return own
      ? ok(own)
      : refuse(
          'input',
          `the subnet is ${text}: pass this host's IPv${family} subnet with --subnet (${hint})`,
        );
  }
  const read = parseGoCidr(text);
  if (read === undefined)
    return refuse(
      'input',
      `subnet must be a CIDR such as 192.0.2.0/24, not ${JSON.stringify(text)}`,
    );
  if (read.address.value === read.prefix.value) return ok(read.prefix);
  return refuse(
    'input',
    `subnet ${text} has host bits, which host-local rejects: write ${formatPrefix(read.prefix)}`,
  );
}

/** Reads the DNS settings from a resolv.conf file. The last `domain` line wins, and the other lines accumulate. */
function readResolvConf(conf: string, path: string): Result<Fields> {
  const text = readText(path, 'configuration file');
  if (!text.ok) return refuse('input', `${conf}: ipam.resolvConf: ${text.error.message}`);
  const lines = text.value.split(/[\r\n]/).map((line) => line.trim().split(/\s+/));
  const valuesFor = (key: string): string[][] =>
    lines.filter((words) => words[0] === key && words.length > 1).map((words) => words.slice(1));
  const dns = {
    nameservers: valuesFor('nameserver').map(([server]) => server),
    domain: valuesFor('domain').at(-1)?.[0] ?? '',
    search: valuesFor('search').flat(),
    options: valuesFor('options').flat(),
  };
  return ok(Object.fromEntries(Object.entries(dns).filter(([, value]) => value.length > 0)));
}
