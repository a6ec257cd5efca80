/** The allocations of whereabouts on all nodes, from a dump of its IPPool objects. */
import { ok, type Result } from '@hedgerow/core';
import {
  contains,
  covers,
  formatAddress,
  formatPrefix,
  overlaps,
  type Prefix,
} from '@hedgerow/core/address';
import * as z from 'zod';
import { readDocuments } from './documents.ts';
import { cidrSchema, goObjectSchema, isFields, parseWithSchema, refuseBadFile } from './goJson.ts';
import { type Leases, offsetAddress } from './ranges.ts';
import type { ForeignLease } from './types.ts';
import type { PoolNaming } from './whereabouts.ts';

const dumpCommand = 'kubectl get ippools.whereabouts.cni.cncf.io -A -o json';

/** Other objects of whereabouts, which repeat what the IPPools say. */
const redundantObjectKinds: readonly unknown[] = ['OverlappingRangeIPReservation', 'NodeSlicePool'];

const allocationSchema = goObjectSchema({
  id: z.string().default(''),
  podref: z.string().default(''),
  ifname: z.string().default(''),
});

const ipPoolSchema = z.object({
  metadata: z.object({ name: z.string().optional() }).nullish(),
  spec: goObjectSchema({
    range: cidrSchema,
    allocations: z.record(z.string(), allocationSchema).default({}),
  }),
});

type IpPool = z.output<typeof ipPoolSchema>;

/** The network whose allocations are wanted. */
interface TargetNetwork {
  readonly network: string;
  readonly subnets: readonly Prefix[];
  readonly naming: PoolNaming;
}

/** Reads a dump of any number of networks, and keeps the allocations in the subnets of one. Code: `input`. */
export function readIpPools(path: string, target: TargetNetwork): Result<Leases> {
  const all = readPoolDump(path);
  if (!all.ok) return all;
  const { subnets, naming } = target;
  const overlapping = all.value.filter(({ spec }) =>
    subnets.some((each) => overlaps(each, spec.range.prefix)),
  );
  const pools = overlapping.filter((pool) => mayBelongToNetwork(pool, naming));
  const isPoolOf = (subnet: Prefix, { spec }: IpPool): boolean =>
    covers(subnet, spec.range.prefix) && (naming.isSliced || covers(spec.range.prefix, subnet));
  const own = pools.filter((pool) => subnets.some((subnet) => isPoolOf(subnet, pool)));
  const nameOf = ({ metadata, spec }: IpPool): string =>
    metadata?.name ?? formatPrefix(spec.range.prefix);
  const [leases, otherLeases]: [ForeignLease[], ForeignLease[]] = [[], []];
  for (const pool of overlapping) {
    const found = allocationsIn(path, pool, target);
    if (!found.ok) return found;
    for (const each of found.value) {
      if (pools.includes(pool)) leases.push(each);
      if (!own.includes(pool)) otherLeases.push({ ...each, network: nameOf(pool) });
    }
  }
  const hasPoolForEachSubnet = subnets.every((subnet) =>
    pools.some((pool) => isPoolOf(subnet, pool)),
  );
  const notes = overlapping
    .filter((pool) => !pools.includes(pool))
    .map(
      ({ metadata }) =>
        `IPPool ${metadata?.name} overlaps this network but has another network_name, and is skipped`,
    );
  return ok({
    entries: leases,
    otherLeases,
    ipPools: own.map(nameOf),
    isFound: hasPoolForEachSubnet,
    path,
    notes,
  });
}

function readPoolDump(path: string): Result<readonly IpPool[]> {
  const read = readDocuments(path, 'IPPool dump');
  if (!read.ok) return read;
  const pools: IpPool[] = [];
  for (const [at, { fields }] of read.value.items.entries()) {
    const { kind = 'IPPool', spec } = fields;
    if (redundantObjectKinds.includes(kind)) continue;
    if (kind !== 'IPPool' || !isFields(spec) || 'cidr' in spec)
      return refuseBadFile(
        path,
        `object ${at + 1} is not an IPPool of whereabouts: save the output of \`${dumpCommand}\``,
      );
    const pool = parseWithSchema(ipPoolSchema, fields, `${path}, IPPool ${at + 1}`, '');
    if (!pool.ok) return pool;
    pools.push(pool.value);
  }
  return ok(pools);
}

/**
 * True if the IPPool may belong to this network. whereabouts names an IPPool `[NETWORK-][NODE-]RANGE`. A name of any
 * other form also gives true, so that the IPPool's addresses stay protected.
 */
function mayBelongToNetwork(
  { metadata, spec }: IpPool,
  { network, isSliced }: PoolNaming,
): boolean {
  const { address, prefix } = spec.range;
  const range = `${formatAddress(address).replaceAll(':', '-')}-${prefix.length}`;
  const name = metadata?.name ?? '';
  if (!`-${name}`.endsWith(`-${range}`)) return true;
  const [head, own] = [name.slice(0, -range.length), network === '' ? '' : `${network}-`];
  return isSliced ? head.startsWith(own) : head === own;
}

/** Lists the allocations of an IPPool, in which each key is the offset of an address from the one in `spec.range`. */
function allocationsIn(
  path: string,
  { spec }: IpPool,
  { network, subnets }: TargetNetwork,
): Result<readonly ForeignLease[]> {
  const leases: ForeignLease[] = [];
  for (const [offset, { id, podref, ifname }] of Object.entries(spec.allocations)) {
    const address = /^\d+$/.test(offset)
      ? offsetAddress(spec.range.address, BigInt(offset))
      : undefined;
    if (address === undefined || !contains(spec.range.prefix, address))
      return refuseBadFile(
        path,
        `the allocation ${JSON.stringify(offset)} is not an offset in the IPPool of ${formatAddress(spec.range.address)}`,
      );
    if (!subnets.some((subnet) => contains(subnet, address))) continue;
    // Default to net1, Multus' first additional interface, because whereabouts before 0.7 records no interface.
    leases.push({
      address: formatAddress(address),
      network,
      container: id,
      interface: ifname || 'net1',
      name: podref,
    });
  }
  return ok(leases);
}
