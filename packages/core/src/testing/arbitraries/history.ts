/** Generates ownership records with fast-check. Most are valid, and some are forged, invalid or in conflict. */
import fc from 'fast-check';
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

const tiny: Readonly<Record<string, Cidr>> = { a: '10.0.0.0/29', b: 'fd00::/126' };
const network: NetworkId = `sha256:${'0'.repeat(64)}`;

/** Draws a history that includes forged and conflicting records, because views must converge on any input. */
export function history(options: HistoryOptions = {}): fc.Arbitrary<History> {
  const { pools = tiny, members = ['ann', 'bob', 'cid'], records: maxRecords = 14 } = options;
  const roots = Object.entries(pools).map(([pool, prefix], at): RecordBody => {
    const owner = members[at % members.length] as MemberId;
    return { network, pool, prefix, version: 1, owner, predecessors: [], kind: 'genesis' };
  });
  return fc.array(step(members), { minLength: 1, maxLength: maxRecords }).map((steps) => {
    const records: SignedRecord[] = [];
    for (const each of steps) {
      records.push(written(each, pools, [...roots, ...records.map(({ body }) => body)]));
    }
    return { network, roots, records };
  });
}

/** The recipe for one record. Its numbers select among the records that exist by then. */
interface Step {
  readonly parents: readonly number[];
  readonly place: number;
  /** How many bits longer the record's prefix is than that of its first predecessor. -1 makes it one bit shorter. */
  readonly deeper: number;
  readonly owner: MemberId;
  readonly kind: 'grant' | 'coalesce';
  readonly isForged: boolean;
}

function step(members: readonly MemberId[]): fc.Arbitrary<Step> {
  return fc.record({
    parents: fc.array(fc.nat(40), { minLength: 1, maxLength: 3 }),
    place: fc.nat(7),
    deeper: fc.integer({ min: -1, max: 2 }),
    owner: fc.constantFrom(...members),
    kind: fc.constantFrom('grant' as const, 'grant' as const, 'coalesce' as const),
    isForged: fc.integer({ min: 0, max: 9 }).map((each) => each === 9),
  });
}

function written(
  each: Step,
  pools: Readonly<Record<string, Cidr>>,
  known: readonly RecordBody[],
): SignedRecord {
  const first = known[(each.parents[0] as number) % known.length] as RecordBody;
  const own = known.filter(({ owner, pool }) => owner === first.owner && pool === first.pool);
  const parents = [first, ...each.parents.slice(1).map((pick) => own[pick % own.length] ?? first)];
  const body: RecordBody = {
    network,
    pool: first.pool,
    prefix: formatPrefix(partOf(prefixOf(pools[first.pool] as Cidr), prefixOf(first.prefix), each)),
    version: Math.max(...parents.map(({ version }) => version)) + 1,
    owner: each.kind === 'coalesce' ? first.owner : each.owner,
    predecessors: [...new Set(parents.map(recordId))].sort(),
    kind: each.kind,
  };
  return signRecord(fakeSigner(each.isForged ? 'eve' : first.owner), body);
}

/**
 * Selects a prefix inside `whole` or, if `deeper` is negative, its enclosing prefix. The result stays within the pool.
 */
function partOf(pool: Prefix, whole: Prefix, { deeper, place }: Step): Prefix {
  const wider = deeper < 0 ? (supernet(whole) ?? whole) : whole;
  const around = covers(pool, wider) ? wider : pool;
  const bits = around.family === 4 ? 32 : 128;
  const parts = [...splitInto(around, Math.min(bits, around.length + Math.max(0, deeper)))];
  return parts[place % parts.length] ?? around;
}
