/** Describes the peers and the pools for the program, from this peer's own knowledge. */
import { countRanges, listRanges } from '@hedgerow/core/internal/ranges';
import type { PeerReport, RangePoolUse } from '../contract/ranges.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import { isUnconnectedByDesign } from '../member/status/peers.ts';
import { describePeer } from './list.ts';
import type { Peer } from './peer.ts';

/** Implements `Ranges.peers`. */
export function describePeers(peer: Peer): readonly PeerReport[] {
  const { agent, ranges } = peer;
  const rangesByMember = Map.groupBy(listRanges(ranges), ({ member }) => member);
  const { members, admissions } = ranges.node.env.replica;
  return agent
    .members()
    .filter(({ member, isGone }) => !isGone && members.has(member) && admissions.isAdmitted(member))
    .map(({ member, connected }) => ({
      ...describePeer(peer, member),
      ranges: rangesByMember.get(member)?.map(({ prefix }) => prefix) ?? [],
      isReachable: !connected && isUnconnectedByDesign(ranges.node, member) ? undefined : connected,
    }));
}

/** Implements `Ranges.pools`. */
export function describePools({ ranges }: Peer): readonly RangePoolUse[] {
  return rangePools(ranges.node).map((pool) => ({
    name: pool.name,
    cidr: pool.prefix,
    ...countRanges(ranges, pool),
  }));
}
