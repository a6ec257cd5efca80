/**
 * The second step of importing a node of release 0.1.0: the node becomes a founder of the new cluster, with its old
 * key. The new database is built in a folder of the state directory, and replaces the old one by one rename. An import
 * that is killed before that starts again from nothing.
 */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { must, ok, type Result, refuse } from '@hedgerow/core';
import {
  covers,
  formatPrefix,
  mergePrefixes,
  type Prefix,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import { firstEstate, type Holding } from '@hedgerow/core/internal/estate';
import { decodeGenesis } from '@hedgerow/core/internal/membership';
import { nodeFiles, readBlockJournal } from '../../containers/rundir/index.ts';
import { authorityKeyPath, type Born, initCluster, joinCluster } from '../../member/index.ts';
import {
  databasePath,
  exportedSchemaVersion,
  importedNameNoteKey,
  openState,
  prepareKey,
  type Store,
} from '../../member/store/index.ts';
import { linkDurably, removeDurably, renameDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { checkGenesisLimits, type SpaceDivision } from './divide.ts';
import { type NodeExport, prefixesIn } from './nodeExport.ts';
import { type NodeDirectories, type OldNode, withOldNode } from './oldNode.ts';
import { convertRunDirectory } from './oldRunDirectory.ts';

/** A node of release 0.1.0 that has become a member of the cluster that replaces its old one. */
export interface ImportedNode extends Born {
  readonly name: string;
  readonly blocks: number;
  readonly addresses: number;
}

/** Founds the new cluster on this node. With `isDryRun` it only checks, and `network` is the old cluster's. */
export function foundClusterFromExports(
  dirs: NodeDirectories,
  { cluster, network, pools, founders }: SpaceDivision,
  isDryRun: boolean,
): Promise<Result<ImportedNode>> {
  return withOldNode(dirs, (node) => {
    const { exported } = node;
    if (exported.network !== network || !founders.some(({ member }) => member === exported.member))
      return refuse(
        'input',
        'None of the exports is of this host. Run the command on one of their hosts. Nothing was changed.',
      );
    const genesisFounders = founders.map(({ member, prefixes }) => ({ member, prefixes }));
    const foundingCheck = checkGenesisLimits({ cluster, pools }, genesisFounders);
    if (!foundingCheck.ok) return foundingCheck;
    // Use an existing authority key, as `init` does. It is the operator's own, or was left by a run that was killed.
    const authorityKey = authorityKeyPath(node.stateDir);
    const keyOption = existsSync(authorityKey) ? { authorityKey } : {};
    return importNode(node, isDryRun, (stateDir) =>
      initCluster({ stateDir, cluster, pools, founders: genesisFounders, ...keyOption }),
    );
  });
}

/**
 * Joins the cluster that another node founded from the exports of 0.1.0 nodes. With `isDryRun` it only checks. Its codes
 * include those of `joinCluster`.
 */
export function joinAsFounder(
  dirs: NodeDirectories,
  token: string,
  isDryRun: boolean,
): Promise<Result<ImportedNode>> {
  return withOldNode(dirs, (node) =>
    importNode(node, isDryRun, (stateDir) => joinCluster({ stateDir, token })),
  );
}

/** True when an import has replaced the database of this state directory. Works while the agent runs. */
export function isAlreadyImported(stateDir: string): boolean {
  const path = databasePath(stateDir);
  if (!existsSync(oldDatabasePath(stateDir)) || !existsSync(path)) return false;
  // An agent may hold the lock, so read the schema from the header (sqlite.org/fileformat.html, "user version").
  const [file, version] = [openSync(path, 'r'), Buffer.alloc(4)];
  try {
    readSync(file, version, { position: 60 });
    return version.readUInt32BE() !== exportedSchemaVersion;
  } finally {
    closeSync(file);
  }
}

function oldDatabasePath(stateDir: string): string {
  return join(stateDir, 'hedgerow.623671a.db');
}

async function importNode(
  node: OldNode,
  isDryRun: boolean,
  initialize: (stateDir: string) => Result<Born> | Promise<Result<Born>>,
): Promise<Result<ImportedNode>> {
  const { exported, addresses } = node;
  if (!node.isExported) {
    return refuse(
      'not-exported',
      'This host was not exported. Run "hedgerow import 623671a --export FILE --yes" on every host first. Nothing was changed.',
    );
  }
  const { member, network, name } = exported;
  const summary = { member, network, name, blocks: exported.blocks.length, addresses };
  if (isDryRun) return ok(summary);
  const converted = convertRunDirectory(node.runPaths, exported);
  if (!converted.ok) return converted;
  const staging = join(node.stateDir, 'importing');
  removeDurably(staging, { recursive: true });
  try {
    const prepared = prepareKey(staging, node.key);
    const initialized = prepared.ok ? await initialize(staging) : prepared;
    if (!initialized.ok) return initialized;
    const filled = fillDatabase(staging, node);
    const replaced = filled.ok ? replaceDatabase(staging, node) : filled;
    return replaced.ok ? ok({ ...summary, network: initialized.value.network }) : replaced;
  } finally {
    removeDurably(staging, { recursive: true });
  }
}

/**
 * Fills the new database in `staging`, and marks the node's blocks as open before any agent runs. Otherwise a founder
 * starts with all its space in reserve, which could be granted to other members.
 */
function fillDatabase(staging: string, { exported, bootId, runPaths }: OldNode): Result<unknown> {
  const state = openState(staging);
  if (!state.ok) return state;
  const { store } = state.value;
  try {
    const register = store.loadRegister();
    if (!register.ok) return register;
    const { ballot, estate } = register.value;
    const holdings = estate.holdings.flatMap((holding) => splitByUse(holding, exported));
    if (!matchesExport(exported, store, holdings)) return refuseOtherCluster(exported);
    const stored = store.persist({
      register: { ballot, estate: firstEstate(estate.member, holdings) },
    });
    if (!stored.ok) return stored;
    const isNamed = exported.name !== '' && exported.name !== hostname();
    const nameStored = store.putNotes(isNamed ? { [importedNameNoteKey]: exported.name } : {});
    // Record the existing blocks in the block journal, so that the first start notices a wipe of the run directory.
    return nameStored.ok ? readBlockJournal(store, bootId, nodeFiles, runPaths) : nameStored;
  } finally {
    store.close();
  }
}

/**
 * Splits a holding into open blocks, reserve and hold-down. Space that was neither this node's blocks nor its reserve
 * goes into hold-down, because it may be live on a machine that is only believed to be off.
 */
function splitByUse(holding: Holding, exported: NodeExport): readonly Holding[] {
  const whole = prefixOf(holding.prefix);
  const blocks = prefixesIn(holding.pool, exported.blocks).filter((block) => covers(whole, block));
  const ownedBefore = mergePrefixes([...blocks, ...prefixesIn(holding.pool, exported.reserve)]);
  const holdDown = subtract(whole, ownedBefore);
  const withUse = (use: Holding['use'], prefixes: readonly Prefix[]): Holding[] =>
    prefixes.map((prefix) => ({ ...holding, prefix: formatPrefix(prefix), use }));
  const reserve = subtract(whole, [...blocks, ...holdDown]);
  return [
    ...withUse('committed', blocks),
    ...withUse('resting', holdDown),
    ...withUse('reserve', reserve),
  ];
}

function matchesExport(exported: NodeExport, store: Store, holdings: readonly Holding[]): boolean {
  const { pools, founders } = must(decodeGenesis(store.identity.genesis));
  const textOf = (all: NodeExport['pools']): string =>
    all
      .map(({ name, prefix, blockLength, subnet }) => [name, prefix, blockLength, subnet])
      .sort()
      .join(' ');
  return (
    founders.some(({ member }) => member === exported.member) &&
    textOf(pools) === textOf(exported.pools) &&
    holdings.filter(({ use }) => use === 'committed').length === exported.blocks.length
  );
}

function refuseOtherCluster({ member }: NodeExport): Result<never> {
  return refuse(
    'other-network',
    'That cluster was not founded from the export of this host, and does not leave it its blocks. This host is unchanged. ' +
      `Use a token of the cluster that was, and run "hedgerow member revoke ${member}" in the other one. If this host was named with --gone, ` +
      'stop its containers, reboot it, move its state directory away, and run "hedgerow join TOKEN".',
  );
}

function replaceDatabase(staging: string, { stateDir, database }: OldNode): Result<void> {
  const path = databasePath(stateDir);
  try {
    // Leave WAL mode, but keep the lock. SQLite finds the write-ahead log by file name, and would apply the old log to
    // the new database.
    database.exec('PRAGMA journal_mode = MEMORY');
    removeDurably(oldDatabasePath(stateDir));
    linkDurably(path, oldDatabasePath(stateDir));
    if (existsSync(authorityKeyPath(staging)))
      renameDurably(authorityKeyPath(staging), authorityKeyPath(stateDir));
    renameDurably(databasePath(staging), path);
    return ok(undefined);
  } catch (error) {
    return refuse(
      'state-io',
      `Cannot replace ${path}: ${fileErrorText(error)}. Repair that and run the command again.`,
    );
  }
}
