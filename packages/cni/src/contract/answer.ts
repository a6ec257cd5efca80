/** Answers on standard output, shaped for the version that was asked. */
import { contains, formatAddress } from '@hedgerow/core/address';
import { ipEntry } from '@hedgerow/core/book';
import type { HeldAddress, OpenPool } from '@hedgerow/core/claims';
import { shorten } from '@hedgerow/core/internal/noSpace';
import { type CniError, errorCode } from './errors.ts';
import { type Chain, gatewayIn, routesIn } from './fallbacks.ts';
import type { JsonObject } from './fields.ts';
import type { IpamConfig, Route } from './ipam.ts';
import { linkEntry } from './subnets.ts';
import { atLeast, type CniVersion, supportedVersions } from './versions.ts';

/** An allocated address, and the pool that determines its prefix length and gateway. */
export interface Given {
  readonly held: HeldAddress;
  readonly pool: OpenPool;
  /** That pool and its alternatives (fallbacks, and pools of other zones), if there are any. */
  readonly chain?: Chain | undefined;
}

/** The result of ADD: `ips`, `routes` and `dns`, no interfaces. */
export function addAnswer(
  version: CniVersion,
  given: readonly Given[],
  ipam: IpamConfig,
): JsonObject {
  let { routes: all } = ipam;
  const entries = [
    ...given.map(({ held: { address }, pool, chain }) => {
      const link = ipam.subnets?.find(({ prefix }) => contains(prefix, address));
      const gateway = chain ? gatewayIn(pool, chain, ipam) : ipam.gateway;
      const entry = link ? linkEntry(link, address) : ipEntry(pool, address, gateway);
      if (chain) all = routesIn(pool, chain, all, entry.gateway);
      return { family: address.family, entry };
    }),
    ...(ipam.staticAddresses ?? []).map((link) => ({
      family: link.address.family,
      entry: linkEntry(link, link.address),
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
    routes: routes.map((route) => routeFor(version, route)),
    dns: ipam.dns,
  };
}

/** Before 1.1.0 a route had destination and gateway only. */
function routeFor(version: CniVersion, { fields }: Route): JsonObject {
  if (atLeast(version, '1.1.0')) return fields;
  return fields.gw === undefined ? { dst: fields.dst } : { dst: fields.dst, gw: fields.gw };
}

/** The result of VERSION: echoes the version that was asked. */
export function versionAnswer(asked: string): JsonObject {
  return { cniVersion: asked, supportedVersions };
}

/** A runtime shows an error in one Event, after text of its own. */
const maxDetails = 400;
/** The codes whose details quote the agent, which may have many reasons. */
const quotingAgent: readonly number[] = [
  errorCode.tryAgain,
  errorCode.notAvailable,
  errorCode.limited,
];

export function errorAnswer(version: CniVersion, { code, msg, details }: CniError): JsonObject {
  const short = quotingAgent.includes(code) ? shorten(details, maxDetails) : details;
  return { cniVersion: version, code, msg, details: short };
}

/** Addresses as text, for messages. */
export function listAddresses(held: readonly HeldAddress[]): string {
  return held.map(({ address }) => formatAddress(address)).join(', ') || 'nothing';
}
