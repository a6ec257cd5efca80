/**
 * The configuration of whereabouts: the `ipam` section, completed from its flat file.
 * https://github.com/k8snetworkplumbingwg/whereabouts/blob/master/doc/extended-configuration.md
 */
import { existsSync } from 'node:fs';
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
import { parseJson, readText } from './documents.ts';
import {
  cidrSchema,
  emptyAsAbsent,
  type Fields,
  goObjectSchema,
  optionalAddressSchema,
  parseGoAddress,
  parseGoCidr,
  parseWithSchema,
  refuseBadFile,
  routeListSchema,
  stringSchema,
} from './goJson.ts';
import type { NetworkFile } from './networkFile.ts';
import { type OldIpamSettings, offsetAddress, type SubnetRange } from './ranges.ts';

/** The paths of whereabouts' global configuration, its "flat file". whereabouts reads the first that exists. */
const flatFilePaths = ['/etc/kubernetes', '/etc', '/host/etc'].map(
  (root) => `${root}/cni/net.d/whereabouts.d/whereabouts.conf`,
);

/** Keys about whereabouts' own storage, locks and logs. They do not affect what a container gets. */
const operationalKeys = [
  ...['datastore', 'kubernetes', 'log_file', 'log_level', 'reconciler_cron_expression'],
  ...['leader_lease_duration', 'leader_renew_deadline', 'leader_retry_period', 'sleep_for_race'],
  ...['etcd_host', 'etcd_username', 'etcd_password', 'etcd_key_file', 'etcd_cert_file'],
  ...['etcd_ca_cert_file', 'enable_overlapping_ranges'],
];

const rangeSchema = stringSchema(parseRange, 'a CIDR or FIRST-LAST/LENGTH');

const rangeBoundsShape = {
  range_start: optionalAddressSchema,
  range_end: optionalAddressSchema,
  exclude: z.array(stringSchema(parseExclusion, 'a CIDR or an IP address')).optional(),
};

const stringListSchema = z.array(z.string()).optional();

const ipamSchema = goObjectSchema({
  ...Object.fromEntries(operationalKeys.map((key) => [key, z.unknown().optional()])),
  ...rangeBoundsShape,
  type: z.string().optional(),
  name: z.string().optional(),
  range: emptyAsAbsent(rangeSchema),
  ipRanges: z.array(goObjectSchema({ ...rangeBoundsShape, range: rangeSchema })).optional(),
  gateway: optionalAddressSchema,
  routes: routeListSchema.optional(),
  dns: goObjectSchema({
    nameservers: stringListSchema,
    domain: z.string().optional(),
    search: stringListSchema,
    options: stringListSchema,
  }).optional(),
  addresses: z
    .array(goObjectSchema({ address: cidrSchema, gateway: optionalAddressSchema }))
    .optional(),
  dataDir: z.unknown().optional(),
  configuration_path: z.string().optional(),
  network_name: z.string().optional(),
  node_slice_size: z.string().optional(),
});

type IpamSection = z.output<typeof ipamSchema>;
type RawRange = NonNullable<IpamSection['ipRanges']>[number];

/** How whereabouts names the IPPools of a network. */
export interface PoolNaming {
  /** The value of whereabouts' setting `network_name`, or '' if it is not set. */
  readonly network: string;
  /** True if each node has an IPPool of its own. */
  readonly isSliced: boolean;
}

/** Interprets a network file as whereabouts does. Code: `input`. */
export function whereaboutsSettings(
  file: Pick<NetworkFile, 'path' | 'ipam' | 'main'>,
): Result<OldIpamSettings & { readonly naming: PoolNaming }> {
  const notes: string[] = [];
  const ownSettings = parseWithSchema(ipamSchema, file.ipam, file.path, 'ipam');
  const merged = ownSettings.ok ? withFlatFile(file.path, ownSettings.value, notes) : ownSettings;
  if (!merged.ok) return merged;
  const ipamSettings = merged.value;
  const { range, ipRanges = [], routes = [], dns = {}, addresses = [] } = ipamSettings;
  const rawRanges = [...(range === undefined ? [] : [{ ...ipamSettings, range }]), ...ipRanges];
  if (rawRanges.length === 0) return refuseBadFile(file.path, 'ipam has no "range" or "ipRanges"');
  const tooSmallRange = rawRanges.find((each) => sizeOf(each.range.subnet) < 4n);
  if (tooSmallRange !== undefined)
    return refuseBadFile(
      ownSettings.ok ? fileDefiningRange(tooSmallRange, ownSettings.value, file.path) : file.path,
      `range ${formatPrefix(tooSmallRange.range.subnet)} is too small for whereabouts`,
    );
  const naming = {
    network: ipamSettings.network_name ?? '',
    isSliced: Boolean(ipamSettings.node_slice_size),
  };
  const sets = rawRanges.map((each) => {
    const { subnet } = each.range;
    const gateway = gatewayOf(subnet, ipamSettings.gateway, file.main);
    return [{ ...rangeOf(naming.isSliced ? { range: { subnet } } : each, notes), gateway }];
  });
  notes.push(...ignoredSettingNotes(ipamSettings, rawRanges));
  return ok({ sets, routes, dns, statics: addresses, notes, naming });
}

function ignoredSettingNotes(all: IpamSection, rawRanges: readonly RawRange[]): readonly string[] {
  const ignoredKeys = Object.keys(rangeBoundsShape).filter(
    (key) => all.range === undefined && key in all,
  );
  const own = operationalKeys.filter((key) => key in all);
  const notes = ignoredKeys.map(
    (key) => `ipam.${key} is not carried over: whereabouts ignores it without ipam.range`,
  );
  if (own.length > 0)
    notes.push(`not carried over, because only whereabouts itself needs them: ${own.join(', ')}`);
  if (all.dataDir) notes.push('ipam.dataDir is not carried over: whereabouts ignores it');
  if (all.network_name)
    notes.push(
      'network_name only selects the IPPools to read: Hedgerow allocates each address once over all networks',
    );
  if (all.node_slice_size)
    notes.push(
      'node_slice_size is not carried over, because hosts own blocks of the pool. Neither are range_start, range_end and exclude, which whereabouts ignores beside it',
    );
  if (rawRanges.some(({ range }) => all.gateway && all.gateway.family !== range.subnet.family))
    notes.push('ipam.gateway is carried over for addresses of its own family only');
  return notes;
}

/** The file that a range is written in. */
function fileDefiningRange({ range }: RawRange, own: IpamSection, conf: string): string {
  const isOwn = [own, ...(own.ipRanges ?? [])].some((each) => each.range === range);
  return (isOwn ? undefined : flatFileOf(own)) ?? conf;
}

function flatFileOf(own: IpamSection): string | undefined {
  return own.configuration_path || flatFilePaths.find((each) => existsSync(each));
}

/** Fills each setting that the network leaves empty from whereabouts' global configuration, its "flat file". */
function withFlatFile(conf: string, own: IpamSection, notes: string[]): Result<IpamSection> {
  const path = flatFileOf(own);
  if (path === undefined) return ok(own);
  const text = readText(path, 'configuration file');
  if (!text.ok)
    return refuse(
      'input',
      `${conf}: whereabouts' flat file (configuration_path) ${text.error.message}`,
    );
  const json = parseJson(path, text.value);
  const flatConfig = json.ok ? parseWithSchema(ipamSchema, json.value, path, '') : json;
  if (!flatConfig.ok) return flatConfig;
  notes.push(`settings from ${path} are copied: later changes of that file have no effect`);
  const dns = { ...flatConfig.value.dns, ...nonEmptyFields(own.dns ?? {}) };
  return ok({ ...flatConfig.value, ...nonEmptyFields(own), dns });
}

function nonEmptyFields<T extends object>(fields: T): Partial<T> {
  const nonEmptyEntries = Object.entries(fields).filter(
    ([, value]) => value !== undefined && value.length !== 0,
  );
  return Object.fromEntries(nonEmptyEntries) as Partial<T>;
}

/** Returns the containers' gateway. If whereabouts names none, a bridge that is a gateway takes the first address. */
function gatewayOf(
  subnet: Prefix,
  configured: Address | undefined,
  main: Fields,
): Address | undefined {
  if (configured?.family === subnet.family) return configured;
  const isGateway = Object.entries(main).some(
    ([key, value]) => /^is(Default)?Gateway$/i.test(key) && value === true,
  );
  return main['type'] === 'bridge' && isGateway ? offsetAddress(subnet, 1n) : undefined;
}

/**
 * Computes a range as whereabouts does: it ignores a bound outside the usable addresses, and an end before the start.
 */
function rangeOf(
  { range, range_start, range_end, exclude = [] }: RawRange,
  notes: string[],
): Omit<SubnetRange, 'gateway'> {
  const { subnet } = range;
  const lastUsable = offsetAddress(lastAddress(subnet), -1n);
  const validBound = (bound: Address | undefined, from: Address): Address | undefined => {
    if (bound === undefined) return undefined;
    if (contains(subnet, bound) && bound.value >= from.value && bound.value <= lastUsable.value)
      return bound;
    notes.push(
      `the bound ${formatAddress(bound)} of range ${formatPrefix(subnet)} is not carried over: whereabouts ignores it`,
    );
    return undefined;
  };
  if (range.first && (range_start || range_end))
    notes.push(
      'range_start and range_end are not carried over: whereabouts ignores them beside a range FIRST-LAST',
    );
  const firstUsable = offsetAddress(subnet, 1n);
  const first = validBound(range.first ?? range_start, firstUsable) ?? firstUsable;
  return {
    subnet,
    first,
    last: validBound(range.last ?? range_end, first) ?? lastUsable,
    excluded: exclude,
  };
}

/**
 * Parses a `range` of whereabouts. `192.0.2.5-192.0.2.9/24` includes its bounds, and `192.0.2.5/24` only identifies the
 * subnet.
 */
function parseRange(text: string): { subnet: Prefix; first?: Address; last?: Address } | undefined {
  const dash = text.indexOf('-');
  const end = parseGoCidr(text.slice(dash + 1));
  if (end === undefined) return undefined;
  if (dash < 0) return { subnet: end.prefix };
  const first = parseGoAddress(text.slice(0, dash));
  return first && contains(end.prefix, first)
    ? { subnet: end.prefix, first, last: end.address }
    : undefined;
}

function parseExclusion(text: string): Prefix | undefined {
  const address = parseGoAddress(text);
  return address === undefined ? parseGoCidr(text)?.prefix : hostPrefix(address);
}
