/** Finds what the user searches for: an address, a prefix, a member, or a container. Pure. */
import {
  contains,
  covers,
  type Prefix,
  parseAddress,
  parsePrefix,
  prefixOf,
} from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { ClusterAddress, MissingMember } from '../../src/contract/clusterView.ts';
import { type Snapshot, splitKey } from '../../src/map/snapshot.ts';
import { matchesName, withPrefixLength } from '../../src/support/addresses.ts';
import { nameOrId } from '../../src/support/text.ts';
import { nameOf } from './names.ts';

/** A search result: a member or a prefix to navigate to. */
export interface SearchResult {
  readonly title: string;
  readonly description: string;
  /** True if the query names it in full, so that no later reply can be a better result. */
  readonly isExact?: boolean;
  readonly member?: MemberId;
  readonly place?: { readonly pool: string; readonly prefix: Prefix };
}

/** What a search covers. The pools may be of either kind. */
interface SearchScope extends Pick<Snapshot, 'members' | 'pieces'> {
  readonly pools: Snapshot['durablePools'];
}

/** The allocations of each host. Those of a `missing` host are its last known ones. */
interface HostAllocations {
  readonly hosts: ReadonlyMap<
    MemberId,
    { readonly addresses: readonly ClusterAddress[]; readonly missing?: MissingMember }
  >;
}

/** The most results that the search lists. */
export const maxResults = 8;

/** What to search for. `ip addr` prints an address with the length of its subnet, which is not part of the query. */
export function queryOf(text: string): string {
  const query = text.trim().toLowerCase();
  const [address = ''] = query.split('/');
  return parseAddress(address).ok && !parsePrefix(query).ok ? address : query;
}

/** True if the query is the allocation's whole address or name. A pod's name need not have its namespace. */
export function isExactMatch({ address, pod, container }: ClusterAddress, query: string): boolean {
  return [address, container, pod, pod?.split('/').at(-1)].some(
    (each) => each?.toLowerCase() === query,
  );
}

/** All results: an address or prefix, then members and containers, the best matches first. */
export function find(
  text: string,
  snapshot: SearchScope,
  listing: HostAllocations,
): readonly SearchResult[] {
  const query = queryOf(text);
  if (query === '') return [];
  const matches = [...findMembers(query, snapshot), ...findAllocations(query, listing)];
  const ranked = matches
    .sort((a, b) => a.rank - b.rank)
    .map(({ rank, ...result }) => ({ ...result, isExact: rank === ranks.exact }));
  return [...findPrefix(query, snapshot), ...ranked];
}

/** A result with the quality of its match. */
type Match = SearchResult & { readonly rank: number };

/** A short query also occurs in many random ids, so a match in a name comes before those. */
const ranks = { exact: 0, inName: 2, elsewhere: 4 } as const;
/** Added to the rank of a last known container, because its replacement may run on another host. */
const lastKnownPenalty = 1;

function rankOf(isExact: boolean, name: string, query: string): number {
  if (isExact) return ranks.exact;
  return name.toLowerCase().includes(query) ? ranks.inName : ranks.elsewhere;
}

function findPrefix(query: string, scope: SearchScope): readonly SearchResult[] {
  const parsed = parsePrefix(withPrefixLength(query));
  if (!parsed.ok) return [];
  const { family, value, length } = parsed.value;
  const pool = Object.entries(scope.pools).find(([, { prefix }]) =>
    contains(prefixOf(prefix), parsed.value),
  );
  if (pool === undefined) return [{ title: query, description: 'not in any pool', isExact: true }];
  const [name, { prefix }] = pool;
  const place = {
    pool: name,
    prefix: { family, value, length: Math.max(length, prefixOf(prefix).length) },
  };
  const [, piece] =
    Object.entries(scope.pieces).find(([key]) =>
      covers(prefixOf(splitKey(key).prefix), place.prefix),
    ) ?? [];
  const owner = piece ? `, ${nameOf(scope, piece.owner)}` : '';
  return [{ title: query, description: `pool ${name}${owner}`, isExact: true, place }];
}

function findMembers(query: string, { members }: Pick<Snapshot, 'members'>): readonly Match[] {
  return Object.entries(members)
    .filter(([member, { name }]) =>
      [name, member].some((each) => each.toLowerCase().includes(query)),
    )
    .map(([member, { name }]) => ({
      title: name || member,
      description: 'host',
      member,
      rank: rankOf(name.toLowerCase() === query, name, query),
    }));
}

function findAllocations(query: string, { hosts }: HostAllocations): readonly Match[] {
  return [...hosts.values()].flatMap(({ addresses, missing }) =>
    addresses
      .filter((row) => matchesName(row, query))
      .map((row) => allocationMatch(query, row, missing !== undefined)),
  );
}

function allocationMatch(query: string, row: ClusterAddress, isLastKnown: boolean): Match {
  const { address, pool, container, pod } = row;
  const name = pod ?? (/^[0-9a-f]{12,}$/.test(container) ? '' : container);
  return {
    title: pod ?? container,
    description: allocationText(row, isLastKnown),
    place: { pool, prefix: prefixOf(withPrefixLength(address)) },
    rank: rankOf(isExactMatch(row, query), name, query) + (isLastKnown ? lastKnownPenalty : 0),
  };
}

function allocationText(
  { address, container, network, node, durable }: ClusterAddress,
  isLastKnown: boolean,
): string {
  // Only a name of a `durable=only` pool has no container. It has no host either: `node` merely reported it.
  if (durable && container === '') return `${address}, durable name`;
  const host = isLastKnown ? `last seen on ${nameOrId(node)}` : nameOrId(node);
  return `${address}, ${durable ? 'durable name' : network}, ${host}`;
}
