/**
 * Parses the multiaddrs of agents: `/ip4|ip6|dns|dns4|dns6/HOST/tcp/PORT`, with or without `/p2p/MEMBER`. They come
 * from tokens and from other members, so every other form is refused, Unix sockets in particular.
 */
import {
  CODE_DNS,
  CODE_DNS4,
  CODE_DNS6,
  CODE_IP4,
  CODE_IP6,
  CODE_P2P,
  CODE_TCP,
  type Multiaddr,
  multiaddr,
} from '@multiformats/multiaddr';
import { and, fmt, optional, or, value } from '@multiformats/multiaddr-matcher/utils';

const hostCodes = [CODE_IP4, CODE_IP6, CODE_DNS, CODE_DNS4, CODE_DNS6];
const hostMatcher = or(...hostCodes.map((code) => value(code)));
const addressMatcher = fmt(and(hostMatcher, value(CODE_TCP), optional(value(CODE_P2P))));

/** The default listen addresses. On a host without IPv6, libp2p continues with the first alone. */
export const defaultListen: readonly string[] = ['/ip4/0.0.0.0/tcp/4710', '/ip6/::/tcp/4710'];

/** Longest text worth parsing: a DNS name has at most 253 characters. */
const maxAddressLength = 400;

/** Parses an agent's multiaddr. Throws an error whose message is a clause that says why it is invalid. */
export function parseAgentAddress(text: string): Multiaddr {
  if (text.length > maxAddressLength) throw new Error('it is too long');
  const address = multiaddr(text);
  if (addressMatcher.exactMatch(address)) return address;
  throw new Error('it is not TCP, or the port is followed by something other than a member id');
}

/** The id at the end of an address of an agent, as it is written there. */
export function memberIdOf(address: Multiaddr): string | undefined {
  return address.getComponents().find(({ code }) => code === CODE_P2P)?.value;
}
