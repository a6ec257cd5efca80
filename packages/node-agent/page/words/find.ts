/** Finds what the user searches for: an address, a prefix, a member, or a container. Pure. */
import { contains, type Prefix, parsePrefix, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Snapshot } from '../../src/api/map/snapshot.ts';
import type { ClusterAddress } from '../../src/contract/clusterView.ts';
import { matchesName, withLength } from '../../src/support/addresses.ts';
import { nameOrId } from '../../src/support/text.ts';

/** A search result: a member or a prefix to navigate to. */
export interface Found {
  readonly title: string;
  readonly about: string;
  readonly member?: MemberId;
  readonly place?: { readonly pool: string; readonly prefix: Prefix };
}

/** What a search covers. The pools may be of either kind. */
interface Searched extends Pick<Snapshot, 'members'> {
  readonly pools: Snapshot['durablePools'];
}

const most = 8;

/** Up to 8 results: an address or prefix, then members, then containers. `held`: allocations on any node. */
export function find(
  text: string,
  snapshot: Searched,
  held: readonly ClusterAddress[],
): readonly Found[] {
  const words = text.trim().toLowerCase();
  if (words === '') return [];
  return [
    ...findPlace(words, snapshot),
    ...findMembers(words, snapshot),
    ...findHeld(words, held),
  ].slice(0, most);
}

function findPlace(words: string, { pools }: Searched): readonly Found[] {
  const parsed = parsePrefix(withLength(words));
  if (!parsed.ok) return [];
  const { family, value, length } = parsed.value;
  const pool = Object.entries(pools).find(([, { prefix }]) =>
    contains(prefixOf(prefix), parsed.value),
  );
  if (pool === undefined) return [{ title: words, about: 'not in any pool' }];
  const [name, { prefix }] = pool;
  const place = {
    pool: name,
    prefix: { family, value, length: Math.max(length, prefixOf(prefix).length) },
  };
  return [{ title: words, about: `pool ${name}`, place }];
}

function findMembers(words: string, { members }: Pick<Snapshot, 'members'>): readonly Found[] {
  return Object.entries(members)
    .filter(([member, { name }]) =>
      [name, member].some((each) => each.toLowerCase().includes(words)),
    )
    .map(([member, { name }]) => ({ title: name || member, about: 'host', member }));
}

function findHeld(words: string, held: readonly ClusterAddress[]): readonly Found[] {
  return held
    .filter((report) => matchesName(report, words))
    .map(({ address, pool, container, pod, network, node, durable }) => {
      const prefix = prefixOf(withLength(address));
      return {
        title: pod ?? container,
        about: `${address}, ${durable ? 'durable name' : network}, ${nameOrId(node)}`,
        place: { pool, prefix },
      };
    });
}
