/** Generates ownership records with fast-check. Most are valid, and some are forged, invalid or in conflict. */
import * as fc from 'fast-check';
import {
  type Cidr,
  covers,
  formatPrefix,
  type Prefix,
  prefixOf,
  splitInto,
  supernet,
} from '../../address/index.ts';
import type { MemberId, NetworkId } from '../../crypto/index.ts';
import { fakeSigner } from '../../crypto/index.ts';
import { type RecordBody, recordId, type SignedRecord, signRecord } from '../../entries/index.ts';

/** A cluster's initial ownership, and the records written since. */
export interface History {
  /** The id of the cluster that all records belong to. */
  readonly network: NetworkId;
  /** The initial ownership records, for `createView({ network, roots })`. */
  readonly roots: readonly RecordBody[];
  /** The later records, each after its predecessors. Signed by `fakeSigner`. */
  readonly records: readonly SignedRecord[];
}

/** Options for generating histories of ownership records. */
export interface HistoryOptions {
  /**
   * Pools by name. Records overlap more often in smaller ones. Default: eight IPv4 addresses and four IPv6 addresses.
   */
  readonly pools?: Readonly<Record<string, Cidr>>;
  /** The members that may own space. Default: three. */
  readonly members?: readonly MemberId[];
  /** Most records. Default 14. */
  readonly records?: number;
}

const tinyPools: Readonly<Record<string, Cidr>> = { a: '10.0.0.0/29', b: 'fd00::/126' };
const network: NetworkId = `sha256:${'0'.repeat(64)}`;

/** Draws a history that includes forged and conflicting records, because views must converge on any input. */
export function history(options: HistoryOptions = {}): fc.Arbitrary<History> {
  const { pools = tinyPools, members = ['ann', 'bob', 'cid'], records: maxRecords = 14 } = options;
  const roots = Object.entries(pools).map(([pool, prefix], at): RecordBody => {
    const owner = members[at % members.length] as MemberId;
    return { network, pool, prefix, version: 1, owner, predecessors: [], kind: 'genesis' };
  });
  return fc.array(recordRecipe(members), { minLength: 1, maxLength: maxRecords }).map((steps) => {
    const records: SignedRecord[] = [];
    for (const each of steps) {
      records.push(buildRecord(each, pools, [...roots, ...records.map(({ body }) => body)]));
    }
    return { network, roots, records };
  });
}

/** The recipe for one record. Its numbers select among the records that exist by then. */
interface RecordRecipe {
  readonly parents: readonly number[];
  readonly partIndex: number;
  /** How many bits longer the record's prefix is than that of its first predecessor. -1 makes it one bit shorter. */
  readonly extraBits: number;
  readonly owner: MemberId;
  readonly kind: 'grant' | 'coalesce';
  readonly isForged: boolean;
}

function recordRecipe(members: readonly MemberId[]): fc.Arbitrary<RecordRecipe> {
  return fc.record({
    parents: fc.array(fc.nat(40), { minLength: 1, maxLength: 3 }),
    partIndex: fc.nat(7),
    extraBits: fc.integer({ min: -1, max: 2 }),
    owner: fc.constantFrom(...members),
    kind: fc.constantFrom('grant' as const, 'grant' as const, 'coalesce' as const),
    isForged: fc.integer({ min: 0, max: 9 }).map((each) => each === 9),
  });
}

function buildRecord(
  recipe: RecordRecipe,
  pools: Readonly<Record<string, Cidr>>,
  earlierRecords: readonly RecordBody[],
): SignedRecord {
  const firstParent = earlierRecords[
    (recipe.parents[0] as number) % earlierRecords.length
  ] as RecordBody;
  const sameOwnerRecords = earlierRecords.filter(
    ({ owner, pool }) => owner === firstParent.owner && pool === firstParent.pool,
  );
  const parents = [
    firstParent,
    ...recipe.parents
      .slice(1)
      .map((pick) => sameOwnerRecords[pick % sameOwnerRecords.length] ?? firstParent),
  ];
  const body: RecordBody = {
    network,
    pool: firstParent.pool,
    prefix: formatPrefix(
      selectPrefix(prefixOf(pools[firstParent.pool] as Cidr), prefixOf(firstParent.prefix), recipe),
    ),
    version: Math.max(...parents.map(({ version }) => version)) + 1,
    owner: recipe.kind === 'coalesce' ? firstParent.owner : recipe.owner,
    predecessors: [...new Set(parents.map(recordId))].sort(),
    kind: recipe.kind,
  };
  return signRecord(fakeSigner(recipe.isForged ? 'eve' : firstParent.owner), body);
}

/**
 * Selects a prefix inside `whole` or, if `extraBits` is negative, its enclosing prefix. The result stays within the pool.
 */
function selectPrefix(pool: Prefix, whole: Prefix, { extraBits, partIndex }: RecordRecipe): Prefix {
  const widenedPrefix = extraBits < 0 ? (supernet(whole) ?? whole) : whole;
  const outerPrefix = covers(pool, widenedPrefix) ? widenedPrefix : pool;
  const bits = outerPrefix.family === 4 ? 32 : 128;
  const parts = [
    ...splitInto(outerPrefix, Math.min(bits, outerPrefix.length + Math.max(0, extraBits))),
  ];
  return parts[partIndex % parts.length] ?? outerPrefix;
}
