/**
 * Pools that records add. An authority wants a pool; the record of whoever may add it names that wish, and has it beside it:
 * so whoever knows the record knows the pool.
 */
import { covers, formatPrefix, type Prefix, prefixOf, subtract } from '../address/index.ts';
import { checkPool } from '../pool/pool.ts';
import { ownable } from '../pool/properties.ts';
import { membershipEntryId } from './clusterEntry.ts';
import { decodeEntry } from './entryCodec.ts';
import type { AdditionBody, RecordBody, SignedAddition, SignedRecord } from './types.ts';

/** What certificates say: each record is asked about again and again, and never changed. */
const known = new WeakMap<Uint8Array, SignedAddition | undefined>();

/** The wish that a record carries out; undefined for one that adds no pool, or no sound one. */
export function additionIn({ body, certificate }: SignedRecord): SignedAddition | undefined {
  if (body.kind !== 'pool' || certificate === undefined) return undefined;
  if (!known.has(certificate)) known.set(certificate, read(certificate));
  const addition = known.get(certificate);
  if (addition === undefined || addition.body.network !== body.network) return undefined;
  return membershipEntryId(addition) === body.adds ? addition : undefined;
}

function read(certificate: Uint8Array): SignedAddition | undefined {
  const entry = decodeEntry(certificate);
  if (!entry.ok || entry.value.type !== 'addition') return undefined;
  const { pool, grows } = entry.value.body;
  if (!checkPool(pool).ok) return undefined;
  if (grows === undefined) return entry.value;
  const former = prefixOf(grows);
  const isWider = grows !== pool.prefix && covers(prefixOf(pool.prefix), former);
  return isWider && former.length <= pool.blockLength ? entry.value : undefined;
}

/** The addresses that get an owner when this request is carried out. */
export function addedPrefixes({ pool, grows }: AdditionBody): readonly Prefix[] {
  return grows === undefined ? ownable(pool) : subtract(prefixOf(pool.prefix), [prefixOf(grows)]);
}

/**
 * The roots of lineage of a pool that a record adds, or of the addresses by which it grows one: all are its writer's. They are in
 * force with the record, and are not separate entries: no member can publish a root that names what it adds.
 */
export function addedRoots(record: SignedRecord): readonly RecordBody[] {
  const request = additionIn(record)?.body;
  const { network, owner, adds } = record.body;
  if (request === undefined || adds === undefined) return [];
  return addedPrefixes(request).map((prefix) => ({
    network,
    pool: request.pool.name,
    prefix: formatPrefix(prefix),
    version: 1,
    owner,
    predecessors: [],
    kind: 'genesis',
    adds,
  }));
}
