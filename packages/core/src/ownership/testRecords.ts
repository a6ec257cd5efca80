// Short ways to write ownership records, for tests of views: signatures are fake, one pool has one owner.
import { fakeSigner } from '../crypto/index.ts';
import { recordId, signRecord } from '../entries/index.ts';
import type { RecordBody, SignedRecord } from '../entries/types.ts';
import { createView } from './index.ts';
import type { Ownership, OwnershipView } from './types.ts';

/** The cluster id of all test records. */
export const network: string = `sha256:${'0'.repeat(64)}`;
/** The one pool, unless another is named. */
export const pool = 'default';

/** The first record of a prefix. */
export function root(prefix: string, owner: string, inPool: string = pool): RecordBody {
  const kind = 'genesis';
  return { network, pool: inPool, prefix, version: 1, owner, predecessors: [], kind };
}

/** A record that follows these, written by the owner of the first. */
export function successorRecord(
  predecessors: readonly RecordBody[],
  prefix: string,
  owner: string,
  change: Partial<RecordBody> = {},
): RecordBody {
  const version = Math.max(...predecessors.map((body) => body.version)) + 1;
  const ids = predecessors.map(recordId).sort();
  const kind = 'grant';
  return { network, pool, prefix, version, owner, predecessors: ids, kind, ...change };
}

/** Signs a record as `writer`, whether or not that member is entitled to. */
export function signedBy(writer: string, body: RecordBody): SignedRecord {
  return signRecord(fakeSigner(writer), body);
}

/** A view that knows these roots alone. */
export function viewOf(...roots: readonly RecordBody[]): OwnershipView {
  return createView({ network, roots });
}

/** Formats pieces as short strings, such as `10.0.0.0/17 @1 ann`. */
export function formatPieces(pieces: Iterable<Ownership>): readonly string[] {
  return Array.from(pieces, ({ prefix, version, owner, disputed }) => {
    return `${prefix} @${version} ${owner}${disputed ? ' disputed' : ''}`;
  });
}

/** The root record by which ann owns the whole pool. */
export const wholePool: RecordBody = root('10.0.0.0/16', 'ann');
/** The record by which ann grants the upper half of the pool to bob. */
export const upperHalf: RecordBody = successorRecord([wholePool], '10.0.128.0/17', 'bob');
