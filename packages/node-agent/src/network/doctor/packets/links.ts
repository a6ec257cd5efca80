/** Reads the interfaces and routes of the host or of a probe's namespace. */
import { parseJsonRows } from '../../../support/runIp.ts';
import type { ProbeOrigin } from './namespace.ts';

interface Link {
  readonly mtu: number;
  readonly flags: readonly string[];
  readonly addr_info: readonly {
    readonly local?: string;
    readonly prefixlen?: number;
    readonly tentative?: boolean;
  }[];
}

interface Route {
  readonly dev?: string;
  readonly gateway?: string;
}

/** The first row that `ip` prints. Undefined if there is none, or if `ip` fails. */
export async function firstIpRow<Row>(
  origin: ProbeOrigin,
  ...args: string[]
): Promise<Row | undefined> {
  const listed = await origin.exec(['ip', '-json', ...args]);
  return listed.ok ? parseJsonRows<Row>(listed.value)[0] : undefined;
}

/** An interface with its addresses. */
export function linkOf(origin: ProbeOrigin, device: string): Promise<Link | undefined> {
  return firstIpRow(origin, 'address', 'show', 'dev', device);
}

/** The preferred default route of the main table. */
export function defaultRoute(origin: ProbeOrigin, family: 4 | 6): Promise<Route | undefined> {
  return firstIpRow(origin, `-${family}`, 'route', 'show', 'default');
}

/** The route that a packet to this address takes. */
export function routeTo(origin: ProbeOrigin, address: string): Promise<Route | undefined> {
  return firstIpRow(origin, 'route', 'get', address);
}
