/** What others are told of this node: its name, and where they can dial it. */
import { hostname } from 'node:os';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Pool } from '@hedgerow/core/pool';
import { dialable, hostAddresses } from './host.ts';

/** Members take no name with anything else in it, nor a longer one. */
const unusual = /[^!-~]/gu;
const maxName = 253;

/** The name of this node: the one it was given, else the host's. Hosts may be called anything: `my host` is `my-host`. */
export function nodeName(given: string | undefined, host: string = hostname()): string {
  return (given || host).replaceAll(unusual, '-').slice(0, maxName);
}

/** What an operator said of it, and what became of it. */
export interface Reached {
  readonly advertise: readonly string[];
  readonly listen: readonly string[];
  /** Where it listens now; it is asked for the port where `listen` leaves that open. */
  readonly listening?: readonly string[];
}

/** What the operator advertises, or each address that others can reach. Empty while this host has none. */
export function dialOf(
  { advertise, listen, listening }: Reached,
  hosts: readonly string[],
): readonly string[] {
  return advertise.length > 0 ? advertise : dialable(listen, hosts, listening);
}

/** The same for a token. On a host that nobody can reach it is good for other nodes of this host. */
export function tokenDialOf(
  reached: Reached,
  pools: readonly Pool[],
  hosts: readonly string[] = hostAddresses(pools),
): readonly string[] {
  const dial = dialOf(reached, hosts);
  return dial.length > 0 ? dial : dialOf(reached, ['127.0.0.1', '::1']);
}

/** A place that says whom to expect there: whoever answers as somebody else is not asked. */
export function withMember(place: string, member: MemberId): string {
  return place.includes('/p2p/') ? place : `${place}/p2p/${member}`;
}
