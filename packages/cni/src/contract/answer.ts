/** Builds the JSON that the plugin prints, in the format of the CNI version that the runtime requested. */
import { contains, formatAddress } from '@hedgerow/core/address';
import { ipEntry } from '@hedgerow/core/internal/book';
import type { HeldAddress, OpenPool } from '@hedgerow/core/internal/claims';
import { shorten } from '@hedgerow/core/internal/claims';
import { type CniError, errorCode } from './errors.ts';
import { gatewayForPool, type PoolChain, routesForPool } from './fallbacks.ts';
import type { JsonObject } from './fields.ts';
import type { IpamConfig, Route } from './ipam.ts';
import { ipEntryForLink } from './subnets.ts';
import { atLeast, type CniVersion, supportedVersions } from './versions.ts';

/** An allocated address, and the pool that determines its prefix length and gateway. */
export interface AllocatedAddress {
  readonly held: HeldAddress;
  readonly pool: OpenPool;
  /** The address's pool and its alternatives (fallbacks, and pools of other zones), if there are any. */
  readonly chain?: PoolChain | undefined;
}

/** Builds the result of ADD, which has `ips`, `routes` and `dns`, but no interfaces. */
export function buildAddResult(
  version: CniVersion,
  allocated: readonly AllocatedAddress[],
  ipam: IpamConfig,
): JsonObject {
  let { routes: all } = ipam;
  const entries = [
    ...allocated.map(({ held: { address }, pool, chain }) => {
      const link = ipam.subnets?.find(({ prefix }) => contains(prefix, address));
      const gateway = chain ? gatewayForPool(pool, chain, ipam) : ipam.gateway;
      const entry = link ? ipEntryForLink(link, address) : ipEntry(pool, address, gateway);
      if (chain) all = routesForPool(pool, chain, all, entry.gateway);
      return { family: address.family, entry };
    }),
    ...(ipam.staticAddresses ?? []).map((link) => ({
      family: link.address.family,
      entry: ipEntryForLink(link, link.address),
    })),
  ];
  const ips = entries.map(({ family, entry }) =>
    atLeast(version, '1.0.0') ? entry : { version: String(family), ...entry },
  );
  const families = new Set(entries.map(({ family }) => family));
  const routes = all.filter(({ family }) => families.has(family));
  return {
    cniVersion: version,
    ips,
    routes: routes.map((route) => formatRoute(version, route)),
    dns: ipam.dns,
  };
}

/** Formats a route for a CNI version. Before CNI 1.1.0, a route has only a destination and a gateway. */
function formatRoute(version: CniVersion, { fields }: Route): JsonObject {
  if (atLeast(version, '1.1.0')) return fields;
  return fields.gw === undefined ? { dst: fields.dst } : { dst: fields.dst, gw: fields.gw };
}

/** The result of VERSION: echoes the version that was asked. */
export function buildVersionAnswer(requestedVersion: string): JsonObject {
  return { cniVersion: requestedVersion, supportedVersions };
}

/** The length limit of an error's details. They must fit into one Kubernetes Event, after the runtime's own text. */
const maxDetailsLength = 400;
/** The error codes whose details quote the agent's list of reasons, which can be long. */
const codesWithAgentDetails: readonly number[] = [
  errorCode.tryAgain,
  errorCode.notAvailable,
  errorCode.limited,
];

export function buildErrorAnswer(
  version: CniVersion,
  { code, msg, details }: CniError,
): JsonObject {
  const shortDetails = codesWithAgentDetails.includes(code)
    ? shorten(details, maxDetailsLength)
    : details;
  return { cniVersion: version, code, msg, details: shortDetails };
}

/** Addresses as text, for messages. */
export function listAddresses(held: readonly HeldAddress[]): string {
  return held.map(({ address }) => formatAddress(address)).join(', ') || 'nothing';
}
