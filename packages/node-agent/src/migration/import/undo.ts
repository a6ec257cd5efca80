/**
 * Returns a network to its old allocator, at any stage of an import or after the migration has ended. The range is fenced first, the
 * old allocator learns the addresses in use second, and the network's file is restored last, so a killed undo can be run again.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { mergePrefixes, prefixOf } from '@hedgerow/core/address';
import type { MigrationStep } from '../../contract/migrations.ts';
import { hostPrefix } from '../../support/addresses.ts';
import { mkdirDurably, removeDurably, renameDurably, writeDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { rememberedRanges } from './dockerSource.ts';
import { readText } from './documents.ts';
import {
  type ClusterState,
  locallyHeldAddresses,
  migrate,
  migrationOf,
  ownMigrationStage,
  rangesByPool,
  readCluster,
} from './fence.ts';
import { hostLocalFolder, leaseFileText } from './hostLocal.ts';
import { createSandboxLocator, inspectMachine } from './machine.ts';
import { backupPath } from './networkFile.ts';
import { type OldNetwork, readLeases, readOldNetwork } from './oldNetwork.ts';
import { removeImportRecord } from './otherNetworks.ts';
import { isInPrefixes } from './plan.ts';
import { waitForRunningAdds } from './runningAdds.ts';
import { withoutServerFields } from './serverFields.ts';
import { type CniNetwork, gatewaysOf } from './sources.ts';
import type { ForeignLease, ImportSite, PoolRange } from './types.ts';

/** What `import --undo` returns to the old allocator. `folder` is always present for host-local. */
export interface UndoResult {
  /** The allocations that belong to the old allocator again. */
  readonly held: readonly ForeignLease[];
  /** host-local's lease directory. */
  readonly folder?: string;
  readonly notes: readonly string[];
}

/** The options of `hedgerow import --undo`. */
export interface UndoOptions {
  /** True to carry out the undo, and false to only report what it would do. */
  readonly shouldApply: boolean;
  /** The operator confirms that the old allocator knows the addresses of the other nodes. */
  readonly isForced: boolean;
}

/**
 * Returns an imported CNI network to its old allocator. Codes: `outside`, `unlisted`, `busy`, `blind`, `io`, and those
 * of `readOldNetwork`, `readLeases` and `migrate`.
 */
export async function undoNetwork(
  site: ImportSite,
  network: CniNetwork,
  { shouldApply, isForced }: UndoOptions,
): Promise<Result<UndoResult>> {
  const read = readOldNetwork(network.conf, network.allocator, network.options);
  if (!read.ok) return read;
  const old = read.value;
  const singleImport = old.isConverted ? checkSingleImport(network.conf) : ok(undefined);
  if (!singleImport.ok) return singleImport;
  const cluster = await readCluster(site);
  if (!cluster.ok) return cluster;
  const ranges = returnedRanges(old, cluster.value).filter(
    ({ pool }) => old.isConverted || ownMigrationStage(cluster.value, pool) === 'importing',
  );
  const isShared = old.source === 'whereabouts';
  if (shouldApply) {
    const fenced = await migrate(site, undoSteps(cluster.value, ranges, { isShared, isForced }));
    const recordRemoved = fenced.ok ? removeImportRecord(site, old.file.label) : fenced;
    if (!recordRemoved.ok) return recordRemoved;
  }
  if (!old.isConverted)
    return ok({ held: [], notes: [`${network.conf} already uses ${old.source}`] });
  const addsEnded = shouldApply ? await waitForRunningAdds() : ok(undefined);
  const undoResult = addsEnded.ok ? planUndo(site, old) : addsEnded;
  if (!undoResult.ok) return undoResult;
  const { held } = undoResult.value;
  const skipsListingCheck =
    isShared && ranges.every(({ pool }) => isFirstMigrationOpen(cluster.value, pool));
  const listingCheck =
    isShared && !skipsListingCheck
      ? checkListedByWhereabouts(old, network, held, cluster.value)
      : ok(undefined);
  if (!listingCheck.ok) return listingCheck;
  if (!shouldApply) return undoResult;
  const leasesWritten = isShared ? ok(undefined) : await writeHostLocalLeases(site, old, held);
  if (!leasesWritten.ok) return leasesWritten;
  const cleaned = old.file.isObject
    ? stripServerFields(site, backupPath(network.conf))
    : ok(undefined);
  if (!cleaned.ok) return cleaned;
  const restored = restoreBackup(network.conf);
  return restored.ok ? undoResult : restored;
}

/**
 * Releases the allocations that an import of this Docker network created. The network's range stays fenced. Codes:
 * `unknown`, `io`, and those of the migration steps.
 */
export async function undoDocker(
  site: ImportSite,
  name: string,
  { shouldApply, isForced }: UndoOptions,
): Promise<Result<UndoResult>> {
  const ranges = rememberedRanges(site, name);
  if (!ranges.ok) return ranges;
  if (ranges.value === undefined)
    return refuse('unknown', `Docker network ${name} was not imported on this host.`);
  const cluster = await readCluster(site);
  if (!cluster.ok) return cluster;
  const steps = undoSteps(cluster.value, ranges.value, { isShared: true, isForced });
  const fenced = await migrate(site, shouldApply ? steps : []);
  const recordRemoved = fenced.ok && shouldApply ? removeImportRecord(site, name) : fenced;
  const allocator = recordRemoved.ok ? site.allocatorOf('docker') : recordRemoved;
  if (!allocator.ok) return allocator;
  const listed = allocator.value.list();
  if (!listed.ok) return listed;
  const space = ranges.value.flatMap(({ range }) => range.map(prefixOf));
  const inside = listed.value.filter(({ address }) => isInPrefixes(space, address));
  const own = inside.filter(({ attachment }) => !attachment.interface.startsWith('import.'));
  if (own.length > 0) {
    const addresses = own.map(({ address }) => address).join(', ');
    const advice = 'Remove those containers, then run this command again';
    return refuse(
      'unlisted',
      `Hedgerow allocated ${addresses}, which Docker's allocator would not know. ${advice}.`,
    );
  }
  for (const { attachment, address } of shouldApply ? inside : []) {
    const released = allocator.value.release({ attachment, address });
    if (!released.ok) return released;
  }
  const held = inside.map(({ address, attachment }) => ({
    address,
    network: 'docker',
    ...attachment,
  }));
  return ok({
    held,
    notes: ["the network's gateway and auxiliary addresses stay excluded from the pool"],
  });
}

/**
 * True while the pool's first migration is open. Until that migration ends, Hedgerow's only allocations in a range that
 * nodes share are imported ones, which the old allocator already knows.
 */
function isFirstMigrationOpen(cluster: ClusterState, pool: string): boolean {
  const migration = migrationOf(cluster, pool);
  return migration?.state === 'open' && migration.generation === 1;
}

/**
 * Returns the ranges that an undo must fence: the old allocator's space, and also its gateways if the end of a
 * migration may have lifted their fence.
 */
function returnedRanges(old: OldNetwork, cluster: ClusterState): readonly PoolRange[] {
  const gateways = old.sets.flat().flatMap(({ gateway }) => (gateway ? [hostPrefix(gateway)] : []));
  const baseRanges = rangesByPool(cluster, old.space);
  if (baseRanges.every(({ pool }) => isFirstMigrationOpen(cluster, pool))) return baseRanges;
  return rangesByPool(cluster, mergePrefixes([...old.space, ...gateways]));
}

function undoSteps(
  cluster: ClusterState,
  ranges: readonly PoolRange[],
  { isShared, isForced }: { readonly isShared: boolean; readonly isForced: boolean },
): readonly MigrationStep[] {
  return ranges.map(({ pool, range }) => {
    const force = isForced || (isShared && isFirstMigrationOpen(cluster, pool));
    return { pool, step: 'undo', range, force };
  });
}

/**
 * Lists the allocations that an undo returns to the old allocator, with a note for each one outside the old subnets.
 */
function planUndo(site: ImportSite, old: OldNetwork): Result<UndoResult> {
  const network = old.file.name;
  const allocator = site.allocatorOf(network);
  const listed = allocator.ok ? allocator.value.list() : allocator;
  if (!listed.ok) return listed;
  const all = listed.value.map(({ address, attachment }) => ({ address, network, ...attachment }));
  const gateways = gatewaysOf(old);
  const onGateway = all.find(({ address }) => gateways.includes(address));
  if (onGateway !== undefined) {
    const conflictText = `Container ${onGateway.container} has ${onGateway.address}, the gateway of the old network`;
    return refuse(
      'outside',
      `${conflictText}. Remove that container, then run this command again.`,
    );
  }
  const notes = all
    .filter(({ address }) => !isInPrefixes(old.subnets, address))
    .map(
      ({ address }) =>
        `${address} is outside the old subnets: Hedgerow keeps it allocated until its container ends`,
    );
  if (old.file.isObject) notes.push('apply the restored NetworkAttachmentDefinition with kubectl');
  const held = all.filter(({ address }) => isInPrefixes(old.subnets, address));
  return ok({
    held,
    notes,
    ...(old.source === 'host-local' && { folder: hostLocalFolder(old.file) }),
  });
}

/**
 * Checks that whereabouts already lists every address in use here. This command cannot add any, because it does not
 * write to Kubernetes, where whereabouts keeps its data.
 */
function checkListedByWhereabouts(
  old: OldNetwork,
  { options }: CniNetwork,
  held: readonly ForeignLease[],
  cluster: ClusterState,
): Result<void> {
  const leases = readLeases(old, options);
  if (!leases.ok) return leases;
  const owners = new Map(
    leases.value.entries.map(({ address, container }) => [address, container]),
  );
  const missing = [
    ...held
      .filter(({ address, container }) => owners.get(address) !== container)
      .map(({ address }) => address),
    ...[...locallyHeldAddresses(cluster)].filter((address) => !owners.has(address)),
  ].filter((address) => isInPrefixes(old.space, address));
  if (missing.length === 0) return ok(undefined);
  return refuse(
    'unlisted',
    `Pods of this host have ${missing.join(', ')}, which the IPPools do not list for them, so whereabouts would allocate these addresses ` +
      "again. Delete those pods, and run this command again with a current --ippools file. The network's file was not changed.",
  );
}

/** Writes a lease for each allocation, and removes the leases of containers that have ended. */
async function writeHostLocalLeases(
  site: ImportSite,
  old: OldNetwork,
  held: readonly ForeignLease[],
): Promise<Result<void>> {
  const machine = await inspectMachine();
  if (!machine.ok) return machine;
  const allocator = site.allocatorOf('import');
  if (!allocator.ok) return allocator;
  const before = readLeases(old);
  if (!before.ok) return before;
  const { netnsByAddress } = machine.value;
  const locate = createSandboxLocator(machine.value, before.value.entries, allocator.value);
  const folder = hostLocalFolder(old.file);
  const leased = new Set([...before.value.entries, ...held].map(({ address }) => address));
  const unleased = [...netnsByAddress.keys()]
    .filter((address) => isInPrefixes(old.space, address) && !leased.has(address))
    .map((address) => ({
      address,
      network: old.file.name,
      container: 'unknown',
      interface: 'eth0',
    }));
  try {
    mkdirDurably(folder, 0o755);
    for (const each of before.value.entries)
      if (!netnsByAddress.has(each.address) && locate(each).sandboxes.length === 0)
        removeDurably(join(folder, each.address));
    for (const each of [...held, ...unleased])
      writeDurably(join(folder, each.address), leaseFileText(each), 0o644);
    return ok(undefined);
  } catch (error) {
    return refuse('io', `Cannot write to ${folder}: ${fileErrorText(error)}.`);
  }
}

/**
 * Refuses to restore a file from which other networks were imported too. They would return to their old allocator
 * without a fence.
 */
function checkSingleImport(conf: string): Result<void> {
  const [now, before] = [conf, backupPath(conf)].map((path) => readText(path, 'network file'));
  const countPluginUses = (text: typeof now): number =>
    text?.ok ? text.value.split('hedgerow-ipam').length : 1;
  if (countPluginUses(now) - countPluginUses(before) <= 1) return ok(undefined);
  return refuse(
    'input',
    `${conf} has several imported networks. Save this one alone as FILE, and its entry of ${backupPath(conf)} as ${backupPath('FILE')}, ` +
      'then undo FILE. Nothing was changed.',
  );
}

/**
 * Removes the fields that the API server sets from the saved Kubernetes objects. The operator has applied newer objects
 * since, so the server would refuse the saved ones as outdated.
 */
function stripServerFields({ installFile }: ImportSite, path: string): Result<void> {
  const text = readText(path, 'network file');
  if (!text.ok) return text;
  const cleaned = withoutServerFields(text.value);
  if (cleaned === text.value) return ok(undefined);
  return installFile(path, Buffer.from(cleaned), statSync(path).mode & 0o777);
}

function restoreBackup(conf: string): Result<void> {
  try {
    renameDurably(backupPath(conf), conf);
    return ok(undefined);
  } catch (error) {
    return refuse(
      'io',
      `Cannot restore ${conf} from ${backupPath(conf)}: ${fileErrorText(error)}.`,
    );
  }
}
