/** Reads the database of release 0.1.0 (schema 2). It has its own validators, because the current ones may change. */
import { createHash } from 'node:crypto';
import type { DatabaseSync } from 'node:sqlite';
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { readV010Members } from '@hedgerow/core/internal/replica';
import { decode } from 'cborg';
import * as z from 'zod';
import {
  exportFormat,
  type NodeExport,
  type PoolPrefix,
  partShape,
  poolShape,
} from './nodeExport.ts';

/** The state of a node, as read from a database of release 0.1.0. */
export interface OldState {
  /** The export according to the database alone. The run directory may have more blocks than it lists. */
  readonly stored: NodeExport;
  /** Blocks that the agent had put into the run directory of this boot and not taken out. */
  readonly published: readonly PoolPrefix[];
}

const bytes = z.instanceof(Uint8Array);
const metaShape = z.object({ member: z.string(), network: z.string(), genesis: bytes });
const genesisShape = z.tuple([
  z.literal('hedgerow/genesis/1'),
  z.object({
    cluster: z.string(),
    pools: z.array(poolShape),
    founders: z.array(z.object({ member: z.string() })),
  }),
]);
const estateShape = z.object({
  holdings: z.array(partShape.and(z.object({ use: z.enum(['reserve', 'committed', 'resting']) }))),
  outbox: z.array(
    z.object({ record: z.object({ body: partShape }), rest: z.boolean().optional() }),
  ),
  out: z.record(z.string(), z.number()),
  in: z.record(z.string(), z.number()),
  guardians: z.object({ members: z.array(z.object({ member: z.string() })) }),
  sealed: z.boolean().optional(),
});

/** Reads a node's state from a database of release 0.1.0. Code: `storage-corrupt`. */
export function readOldState(
  database: DatabaseSync,
  path: string,
  bootId: string,
): Result<OldState> {
  try {
    return ok({
      stored: readExportFromDatabase(database),
      published: readPublishedBlocks(database, bootId),
    });
  } catch (error) {
    const why = error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message;
    return refuse(
      'storage-corrupt',
      `The database ${path} is damaged, or 623671a did not write it: ${why}. Nothing was changed. ` +
        'Stop the containers of this host, and name it with --gone when you found the new cluster.',
    );
  }
}

function readExportFromDatabase(database: DatabaseSync): NodeExport {
  const queryAll = (sql: string) => database.prepare(sql).all();
  const rows = queryAll('SELECT name, value FROM meta').map(({ name, value }) => [name, value]);
  const { member, network, genesis } = metaShape.parse(Object.fromEntries(rows));
  const [, { cluster, pools, founders }] = genesisShape.parse(decode(genesis));
  const estate = readEstate(database, member);
  const updates = queryAll('SELECT bytes FROM updates').map((row) => bytes.parse(row['bytes']));
  const { names, gone } = must(readV010Members(updates));
  // Also collect members from the registers. The replicated set is stored lazily, so it may lack some after a crash.
  const knownMembers = new Set([
    member,
    ...names.keys(),
    ...[...founders, ...estate.guardians.members].map((each) => each.member),
    ...Object.keys({ ...estate.in, ...estate.out }),
    ...queryAll('SELECT owner FROM acceptors').map(({ owner }) => String(owner)),
  ]);
  const holdingsByUse = (use: string): PoolPrefix[] =>
    estate.holdings
      .filter((each) => each.use === use)
      .map(({ pool, prefix }) => ({ pool, prefix }));
  const grantedPrefixes = (isInHoldDown: boolean): PoolPrefix[] =>
    estate.outbox
      .filter(({ rest = false }) => rest === isInHoldDown)
      .map(({ record }) => record.body);
  return {
    format: exportFormat,
    cluster,
    network,
    pools,
    member,
    name: names.get(member) ?? '',
    blocks: holdingsByUse('committed'),
    holdDown: [...holdingsByUse('resting'), ...grantedPrefixes(true)],
    reserve: [...holdingsByUse('reserve'), ...grantedPrefixes(false)],
    members: [...knownMembers].sort().map((each) => ({
      member: each,
      name: names.get(each) ?? '',
      isGone: gone.has(each) || (each === member && estate.sealed === true),
    })),
  };
}

function readEstate(database: DatabaseSync, member: string): z.infer<typeof estateShape> {
  const row = database.prepare('SELECT value, sum FROM register WHERE member = ?').get(member);
  const text = String(row?.['value']);
  if (createHash('sha256').update(text).digest('hex') !== row?.['sum'])
    throw new Error('its register does not match its checksum');
  return estateShape.parse(JSON.parse(text).estate);
}

/**
 * Reads this boot's blocks from the block journal. A row has the name `block POOL PREFIX` and the value `PHASE
 * BOOT-ID`.
 */
function readPublishedBlocks(database: DatabaseSync, bootId: string): readonly PoolPrefix[] {
  const notes = database.prepare(`SELECT name, value FROM notes WHERE name LIKE 'block %'`).all();
  return notes.flatMap(({ name, value }) => {
    const [, pool, prefix] = String(name).split(' ');
    const [phase, boot] = String(value).split(' ');
    return boot === bootId && phase !== 'removed' ? [partShape.parse({ pool, prefix })] : [];
  });
}
