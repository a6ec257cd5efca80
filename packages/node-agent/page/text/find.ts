/** Finds what the user searches for: an address, a prefix, a member, or a container. Pure. */
import { contains, type Prefix, parsePrefix, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Snapshot } from '../../src/api/map/snapshot.ts';
import type { ClusterAddress } from '../../src/contract/clusterView.ts';
import { matchesName, withPrefixLength } from '../../src/support/addresses.ts';
import { nameOrId } from '../../src/support/text.ts';

/** A search result: a member or a prefix to navigate to. */
export interface SearchResult {
  readonly title: string;
  readonly description: string;
  readonly member?: MemberId;
  readonly place?: { readonly pool: string; readonly prefix: Prefix };
}

/** What a search covers. The pools may be of either kind. */
interface SearchScope extends Pick<Snapshot, 'members'> {
  readonly pools: Snapshot['durablePools'];
}

const maxResults = 8;

/** Up to 8 results: an address or prefix, then members, then containers. `allocations`: allocations on any node. */
export function find(
  text: string,
  snapshot: SearchScope,
  allocations: readonly ClusterAddress[],
): readonly SearchResult[] {
  const query = text.trim().toLowerCase();
  if (query === '') return [];
  return [
    ...findPrefix(query, snapshot),
    ...findMembers(query, snapshot),
    ...findAllocations(query, allocations),
  ].slice(0, maxResults);
}

function findPrefix(query: string, { pools }: SearchScope): readonly SearchResult[] {
  const parsed = parsePrefix(withPrefixLength(query));
  if (!parsed.ok) return [];
  const { family, value, length } = parsed.value;
  const pool = Object.entries(pools).find(([, { prefix }]) =>
    contains(prefixOf(prefix), parsed.value),
  );
  if (pool === undefined) return [{ title: query, description: 'not in any pool' }];
  const [name, { prefix }] = pool;
  const place = {
    pool: name,
    prefix: { family, value, length: Math.max(length, prefixOf(prefix).length) },
  };
  return [{ title: query, description: `pool ${name}`, place }];
}

function findMembers(
  query: string,
  { members }: Pick<Snapshot, 'members'>,
): readonly SearchResult[] {
  return Object.entries(members)
    .filter(([member, { name }]) =>
      [name, member].some((each) => each.toLowerCase().includes(query)),
    )
    .map(([member, { name }]) => ({ title: name || member, description: 'host', member }));
}

function findAllocations(
  query: string,
  allocations: readonly ClusterAddress[],
): readonly SearchResult[] {
  return allocations
    .filter((report) => matchesName(report, query))
    .map(({ address, pool, container, pod, network, node, durable }) => {
      const prefix = prefixOf(withPrefixLength(address));
      return {
        title: pod ?? container,
        description: `${address}, ${durable ? 'durable name' : network}, ${nameOrId(node)}`,
        place: { pool, prefix },
      };
    });
}
