/** What this node announces about itself: its name, and the addresses at which others can dial it. */
import { hostname } from 'node:os';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Pool } from '@hedgerow/core/internal/pool';
import { dialableAddresses, hostAddresses } from './host.ts';

/** Matches the characters that members reject in a node name. They also reject a name longer than `maxNameLength`. */
const invalidNameChars = /[^!-~]/gu;
const maxNameLength = 253;

/** The configured name, or else the host name, made valid for an announcement: `my host` becomes `my-host`. */
export function nodeName(configured: string | undefined, host: string = hostname()): string {
  return (configured || host).replaceAll(invalidNameChars, '-').slice(0, maxNameLength);
}

/** This node's configured addresses, and those that it has bound. */
export interface ListenConfig {
  readonly advertise: readonly string[];
  readonly listen: readonly string[];
  /** The bound addresses. They supply the port if `listen` has port 0. */
  readonly listening?: readonly string[];
}

/** The addresses at which to dial this node: `advertise`, or else `listen` expanded to `hosts`. May be empty. */
export function dialAddresses(
  { advertise, listen, listening }: ListenConfig,
  hosts: readonly string[],
): readonly string[] {
  return advertise.length > 0 ? advertise : dialableAddresses(listen, hosts, listening);
}

/** Like `dialAddresses`, for a token. Falls back to loopback, so that other nodes on an unconnected host can join. */
export function tokenDialAddresses(
  config: ListenConfig,
  pools: readonly Pool[],
  hosts: readonly string[] = hostAddresses(pools),
): readonly string[] {
  const dial = dialAddresses(config, hosts);
  return dial.length > 0 ? dial : dialAddresses(config, ['127.0.0.1', '::1']);
}

/** Appends the member's id to a multiaddr, so that the dial fails if another key answers. */
export function withMemberId(address: string, member: MemberId): string {
  return address.includes('/p2p/') ? address : `${address}/p2p/${member}`;
}
