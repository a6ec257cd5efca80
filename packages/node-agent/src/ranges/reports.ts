/** Describes the peers and the pools for the program, from this peer's own knowledge. */
import { comparePrefix, prefixOf } from '@hedgerow/core/address';
import { departedPins } from '@hedgerow/core/internal/cluster';
import { countRanges, listRanges } from '@hedgerow/core/internal/ranges';
import type { PeerReport, RangePoolUse, RemovedPeer } from '../contract/ranges.ts';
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
    .map(({ member, connected, ephemeral }) => ({
      ...describePeer(peer, member),
      ranges: rangesByMember.get(member)?.map(({ prefix }) => prefix) ?? [],
      isReachable: !connected && isUnconnectedByDesign(ranges.node, member) ? undefined : connected,
      ...(ephemeral && { ephemeral }),
    }));
}

/** Implements `Ranges.pools`. */
export function describePools(peer: Peer): readonly RangePoolUse[] {
  const { ranges } = peer;
  return rangePools(ranges.node).map((pool) => ({
    name: pool.name,
    cidr: pool.prefix,
    ...countRanges(ranges, pool),
    removedPeers: describeRemovedPeers(peer, pool.name),
  }));
}

function describeRemovedPeers(peer: Peer, pool: string): readonly RemovedPeer[] {
  return departedPins(peer.ranges.node.env)
    .map(({ member, blocks }) => ({
      id: member,
      name: describePeer(peer, member).name,
      ranges: blocks
        .filter((block) => block.pool === pool)
        .map(({ prefix }) => prefix)
        .sort((a, b) => comparePrefix(prefixOf(a), prefixOf(b))),
    }))
    .filter(({ ranges }) => ranges.length > 0);
}
