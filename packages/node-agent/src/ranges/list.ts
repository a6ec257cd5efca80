/** Describes ranges for the program. */
import { prefixOf } from '@hedgerow/core/address';
import { bookPool, ipEntry } from '@hedgerow/core/internal/book';
import type { Piece } from '@hedgerow/core/internal/cluster';
import { listRanges } from '@hedgerow/core/internal/ranges';
import { IPv4CidrRange, IPv6CidrRange } from 'ip-num';
import type { AddressRange, RangePeer } from '../contract/ranges.ts';
import type { Peer } from './peer.ts';

/** A class, so that logs, JSON and comparisons see only the data. */
class Range implements AddressRange {
  readonly cidr: string;
  readonly pool: string;
  readonly gateway: string | undefined;
  readonly peer: RangePeer;

  constructor({ pool, prefix }: Piece, gateway: string | undefined, peer: RangePeer) {
    this.cidr = prefix;
    this.pool = pool;
    this.gateway = gateway;
    this.peer = peer;
  }

  toIpNum(): IPv4CidrRange | IPv6CidrRange {
    return (prefixOf(this.cidr).family === 4 ? IPv4CidrRange : IPv6CidrRange).fromCidr(this.cidr);
  }
}

/** Describes a block as a range of the peer with this id, by default of this one. */
export function describeRange(
  peer: Peer,
  block: Piece,
  id: string = peer.agent.member,
): AddressRange {
  const pool = peer.ranges.node.env.replica.pools.current.get(block.pool);
  const gateway = pool && ipEntry(bookPool(pool), prefixOf(block.prefix)).gateway;
  return new Range(block, gateway, describePeer(peer, id));
}

/** Describes the member with this id, as it has announced itself. */
export function describePeer(peer: Peer, id: string): RangePeer {
  const {
    name = '',
    nodeAddresses = [],
    value,
  } = peer.ranges.node.env.replica.members.get(id) ?? {};
  // The program sees its own value at once, even while other peers cannot.
  const json = id === peer.agent.member ? peer.ranges.value : value;
  const valueField = json !== undefined && { value: JSON.parse(json) };
  return { id, name, addresses: [...nodeAddresses], ...valueField };
}

/** Implements `Ranges.list`. */
export function describeAllRanges(peer: Peer): readonly AddressRange[] {
  return listRanges(peer.ranges).map((range) => describeRange(peer, range, range.member));
}
