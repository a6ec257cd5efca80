/** The rules for a Docker network in a pool that gives each host a range: its subnet is this host's range. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, formatPrefix, type Prefix, sizeNumber } from '@hedgerow/core/address';
import {
  type ConnectedSubnet,
  connectedSubnets,
  routeTableNames,
  secondBridgeText,
} from '@hedgerow/core/internal/claims';
import type { OpenPoolInfo } from '../../contract/allocator.ts';

/** Returns the text of one of the kernel's routing tables in `/proc/net`, or ''. */
export type ReadRouteTable = (name: string) => string;

/** Finds the device that already has this range as its subnet. */
export function bridgeOfRange(read: ReadRouteTable, range: Prefix): ConnectedSubnet | undefined {
  return connectedSubnets(read(routeTableNames[range.family]), range.family).find(
    ({ prefix }) => formatPrefix(prefix) === formatPrefix(range),
  );
}

/** Refuses a new network unless its subnet is a range of this host that has no bridge. Codes: `no-range`, `second-bridge`. */
export function checkNewRangeNetwork(
  { name, ranges = [] }: OpenPoolInfo,
  subnet: Prefix,
  read: ReadRouteTable,
): Result<void> {
  const rule = `Pool ${name} gives each host a range, which is the subnet of its network`;
  if (ranges.length === 0)
    return refuse('no-range', `${rule}, but this host has none now: see \`hedgerow status\``);
  if (!ranges.includes(formatPrefix(subnet)))
    return refuse('no-range', `${rule}: on this host, write --subnet ${ranges[0]}`);
  const bridge = bridgeOfRange(read, subnet);
  if (bridge === undefined) return ok(undefined);
  const { message, advice } = secondBridgeText(bridge);
  return refuse('second-bridge', `Cannot create the network, because ${message}: ${advice}`);
}

/** The gateway of the containers in a range. A range of two addresses has no network address. */
export function rangeGateway(range: Prefix): string {
  return formatAddress({ ...range, value: range.value + (sizeNumber(range) === 2 ? 0n : 1n) });
}

/** Says why a network's range has no address for a container. Undefined if this host has no range now. */
export function noSpaceInRangeText(
  { name, ranges = [] }: OpenPoolInfo,
  subnet: Prefix,
): string | undefined {
  if (ranges.length === 0) return undefined;
  const text = formatPrefix(subnet);
  if (ranges.includes(text))
    return `This network has no free address in ${text}, the range of this host: stop a container on this host, or use another host`;
  return `This network has the subnet ${text}, but the range of this host in pool ${name} is ${ranges[0]}: remove the network, and create it again with that subnet or with \`hedgerow up\``;
}
