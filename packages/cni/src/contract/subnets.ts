/** Reads `ipam.subnets` and `ipam.staticAddresses`, with which a network uses other subnets than that of its pool. */
import { ok } from '@hedgerow/core';
import {
  type Address,
  bitsOf,
  enclosingPrefix,
  formatAddress,
  lastAddress,
  overlaps,
  type Prefix,
  parseAddress,
  subtract,
} from '@hedgerow/core/address';
import { parseRequested } from '@hedgerow/core/internal/book';
import type { CniResult } from './errors.ts';
import { badField, isObject, type JsonObject } from './fields.ts';

/** A subnet, or a static address in one, with the gateway that containers get there. */
export interface SubnetLink {
  readonly address: Address;
  readonly prefix: Prefix;
  readonly gateway: Address | undefined;
}

/** Reads a list of `{ KEY: CIDR, gateway }`. A `subnet` has no host bits. */
export function readSubnetLinks(
  list: unknown,
  field: string,
  key: 'subnet' | 'address',
): CniResult<readonly SubnetLink[] | undefined> {
  if (list === undefined || list === null) return ok(undefined);
  const links = Array.isArray(list) ? list.flatMap((each) => parseSubnetLink(each, key) ?? []) : [];
  if (Array.isArray(list) && links.length === list.length) return ok(links);
  return badField(
    field,
    `a list of {"${key}": CIDR}, each with an optional "gateway" of its family`,
  );
}

function parseSubnetLink(fields: unknown, key: string): SubnetLink | undefined {
  if (!isObject(fields)) return undefined;
  const { [key]: text, gateway: gatewayText, ...others } = fields;
  const [, length] = String(text).split('/');
  const address = parseRequested(text as string);
  if (!address.ok || length === undefined || Object.keys(others).length > 0) return undefined;
  const prefix = enclosingPrefix(address.value, Number(length));
  const parsed = parseAddress(gatewayText as string);
  const gateway = parsed.ok ? parsed.value : undefined;
  if (gatewayText !== undefined && gateway?.family !== prefix.family) return undefined;
  if (key === 'subnet' && prefix.value !== address.value.value) return undefined;
  return { address: address.value, prefix, gateway };
}

/**
 * Returns the prefixes of a pool that a network with these `subnets` must not allocate. The list is empty if no subnet
 * overlaps the pool.
 */
export function exclusionsForSubnets(
  pool: Prefix,
  subnets: readonly SubnetLink[] = [],
): readonly Prefix[] {
  const poolSubnets = subnets.filter(({ prefix }) => overlaps(prefix, pool));
  if (poolSubnets.length === 0) return [];
  const reserved = poolSubnets.flatMap(({ prefix, gateway }) => [
    prefix,
    ...(prefix.family === 4 ? [lastAddress(prefix)] : []),
    ...(gateway ? [gateway] : []),
  ]);
  return [
    ...subtract(
      pool,
      poolSubnets.map(({ prefix }) => prefix),
    ),
    ...reserved.map((each) => enclosingPrefix(each, bitsOf(each.family))),
  ];
}

/** Builds the entry of the CNI result's `ips` for an address, with the link's prefix length and gateway. */
export function ipEntryForLink({ prefix, gateway }: SubnetLink, address: Address): JsonObject {
  return {
    address: `${formatAddress(address)}/${prefix.length}`,
    ...(gateway && { gateway: formatAddress(gateway) }),
  };
}
