/**
 * Finds other networks whose old allocator allocates in the fenced range. A node's import is finished only when no such
 * network is left, so the migration cannot end before that. The state directory remembers which networks this node has
 * imported.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, type Prefix, prefixOf } from '@hedgerow/core/address';
import { coversAll } from '@hedgerow/core/internal/fence';
import { spanOf, spansOverlap } from '@hedgerow/core/internal/spans';
import type { Allocator } from '../../containers/allocator/index.ts';
import { hostPrefix } from '../../support/addresses.ts';
import { mkdirDurably, removeDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { readText } from './documents.ts';
import { type ClusterState, migrationOf } from './fence.ts';
import { parseGoAddress, parseGoCidr } from './goJson.ts';
import { hostLocalFolder } from './hostLocal.ts';
import type { Machine, SandboxLocator } from './machine.ts';
import { readNetworks } from './networkFile.ts';
import { type OldNetwork, spaceOfNetwork } from './oldNetwork.ts';
import { allowedSpans } from './poolFit.ts';
import type { Leases } from './ranges.ts';
import { findCacheEntry, isOfOldAllocator, oldAllocatorPattern } from './runtimeCache.ts';
import type { ImportPlan, ImportSite, ImportSource } from './types.ts';

/** Evidence that another network uses an old allocator. */
export interface NetworkEvidence {
  readonly name: string;
  /** The prefixes in which the other network allocates. Absent if they could not be read. */
  readonly space?: readonly Prefix[] | undefined;
  readonly evidence: string;
  /** True if the evidence is an allocation, which remains after its network is imported. */
  readonly isPast?: boolean;
}

/** The record of one network's import, as the state directory stores it. */
type ImportRecord = Pick<ImportPlan, 'ranges'> & {
  readonly names: readonly string[];
  readonly isDone: boolean;
};

function recordPath({ stateDir }: ImportSite, name = ''): string {
  return join(stateDir, 'imports', encodeURIComponent(name));
}

/** Records in the state directory that this node has imported a network. Codes: `io`, `install`. */
export function recordImport(
  site: ImportSite,
  { names = [], ranges }: ImportPlan,
  isDone: boolean,
): Result<void> {
  return writeRecord(site, recordPath(site, names[0]), { names, ranges, isDone });
}

/** Stores JSON in a private folder of the state directory. Codes: `io`, `install`. */
export function writeRecord(site: ImportSite, path: string, record: object): Result<void> {
  try {
    mkdirDurably(dirname(path), 0o700);
  } catch (error) {
    return refuse('io', `Cannot create ${dirname(path)}: ${fileErrorText(error)}.`);
  }
  return site.installFile(path, Buffer.from(JSON.stringify(record)), 0o600);
}

/** Removes the record of a network's import, for `--undo`. Code: `io`. */
export function removeImportRecord(site: ImportSite, name: string): Result<void> {
  try {
    return ok(removeDurably(recordPath(site, name)));
  } catch (error) {
    return refuse('io', `Cannot remove ${recordPath(site, name)}: ${fileErrorText(error)}.`);
  }
}

/** One line for each network that keeps this node's import of `plan` unfinished. */
export function otherNetworks(
  site: ImportSite,
  cluster: ClusterState,
  plan: Pick<ImportPlan, 'ranges' | 'names'> & { readonly sharing: ImportSource['ranges'] },
  candidates: readonly NetworkEvidence[],
): readonly string[] {
  const fenceEvidence = cluster.pools.flatMap((pool) => {
    const ownRanges = plan.ranges.find((each) => each.pool === pool.name)?.range.map(prefixOf);
    if (ownRanges === undefined) return [];
    const range = migrationOf(cluster, pool.name)?.range.map(prefixOf) ?? [];
    const fencesWholePool = plan.sharing !== 'shared' && !coversAll(range, ownRanges);
    return allowedSpans(pool, fencesWholePool ? [prefixOf(pool.prefix)] : [...ownRanges, ...range]);
  });
  const importedNames = new Set(plan.names);
  const recordedEvidence = scanFolder(recordPath(site), (path): readonly NetworkEvidence[] => {
    const { names, ranges, isDone }: ImportRecord = JSON.parse(readFileSync(path, 'utf8'));
    const [name = ''] = names;
    if (isDone) for (const each of names) importedNames.add(each);
    if (isDone || name === plan.names?.[0]) return [];
    const space = ranges.flatMap(({ range }) => range.map(prefixOf));
    return [{ name, space, evidence: 'its import on this host is not finished' }];
  });
  const relevantEvidence = [...recordedEvidence, ...candidates].filter(
    ({ name, space, isPast }) =>
      ![name, name.replace(/.*\//, '')].some((each) => site.ignoredNetworks?.includes(each)) &&
      !(isPast && importedNames.has(name)) &&
      (space?.some((part) => fenceEvidence.some((span) => spansOverlap(span, spanOf(part)))) ??
        true),
  );
  const distinctEvidence = relevantEvidence.filter(
    ({ name }, at) => relevantEvidence.findIndex((each) => each.name === name) === at,
  );
  return distinctEvidence.map(({ name, space, evidence }) =>
    space === undefined
      ? `${name} could not be checked for a network in the fenced range: ${evidence}`
      : `network ${name} also allocates in the fenced range: ${evidence}`,
  );
}

/**
 * Collects evidence of other networks from each entry of a folder. An unreadable path counts as evidence, since it may
 * hide a network.
 */
function scanFolder(
  folder: string,
  read: (path: string, name: string) => readonly NetworkEvidence[],
): readonly NetworkEvidence[] {
  const tryRead = (
    path: string,
    work: () => readonly NetworkEvidence[],
  ): readonly NetworkEvidence[] => {
    try {
      return work();
    } catch (error) {
      const isGone = ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '');
      return isGone ? [] : [{ name: path, evidence: fileErrorText(error) }];
    }
  };
  return tryRead(folder, () =>
    readdirSync(folder)
      .filter((name) => !name.startsWith('.'))
      .flatMap((name) => tryRead(join(folder, name), () => read(join(folder, name), name))),
  );
}

/**
 * Finds other networks of host-local and whereabouts in /etc/cni/net.d and in the folder of `ownFile`, the file being
 * imported. A network with the same name as `ownFile` counts as a copy, and is skipped.
 */
export function evidenceFromFiles(ownFile?: OldNetwork['file']): readonly NetworkEvidence[] {
  const folders = new Set(['/etc/cni/net.d', ...(ownFile ? [dirname(resolve(ownFile.path))] : [])]);
  return [...folders].flatMap((folder) =>
    scanFolder(folder, (path) => {
      if (!/\.(conf|conflist|json|ya?ml)$/.test(path) || !statSync(path).isFile()) return [];
      const text = readText(path, 'IPPool dump');
      if (!text.ok) return [{ name: path, evidence: 'it cannot be read' }];
      if (!oldAllocatorPattern.test(text.value)) return [];
      const networks = readNetworks(path);
      if (!networks.ok)
        return [{ name: path, space: subnetsIn(text.value), evidence: 'it is not valid' }];
      return networks.value.flatMap((network) => {
        const { label, name, isObject, config } = network;
        const isOwn =
          isObject && ownFile?.isObject ? label === ownFile.label : name === ownFile?.name;
        const isOwnFile = !isObject && ownFile !== undefined && path === resolve(ownFile.path);
        if (isOwn || isOwnFile || !oldAllocatorPattern.test(config)) return [];
        const space = spaceOfNetwork(network) ?? subnetsIn(config);
        const evidence = space ? `see ${path}` : `import cannot read a range from ${path}`;
        return [{ name: label || path, space, evidence }];
      });
    }),
  );
}

/**
 * Extracts the subnets from a configuration that an import would refuse. Returns undefined if there are none, or if one
 * is not a CIDR.
 */
function subnetsIn(config: string): readonly Prefix[] | undefined {
  const texts = [...config.matchAll(/"(?:subnet|range)\\?"\s*:\s*\\?"(?:[^"-]*-)?([^"\\]*)/gi)];
  const subnets = texts.flatMap(([, text = '']) => parseGoCidr(text)?.prefix ?? []);
  return subnets.length > 0 && subnets.length === texts.length ? subnets : undefined;
}

/**
 * Finds other networks in which an old allocator has containers. The evidence comes from the runtime's cache,
 * whereabouts' IPPools, and host-local's other lease directories.
 */
export function evidenceFromLeases(
  old: OldNetwork,
  leases: Leases,
  { cache, netnsByAddress }: Machine,
  {
    locate,
    allocator,
  }: { readonly locate: SandboxLocator; readonly allocator: Pick<Allocator, 'holder'> },
): readonly NetworkEvidence[] {
  const toEvidence = (name: string, text: string, evidence: string): readonly NetworkEvidence[] => {
    const [address, holder] = [parseGoAddress(text), allocator.holder(text)];
    const isOwnAllocation = holder.ok && holder.value?.network === name;
    return address && !isOwnAllocation
      ? [{ name, space: [hostPrefix(address)], evidence, isPast: true }]
      : [];
  };
  const cachedEntries = [
    ...leases.entries.map((lease) => ({ ...lease, entry: findCacheEntry(cache, lease) })),
    ...cache.entries.flatMap((entry) =>
      entry.addresses.map((address) => ({ ...entry, address, entry, interface: '' })),
    ),
  ].flatMap(({ entry, ...lease }) => {
    if (!entry?.network || !isOfOldAllocator(entry)) return [];
    if (!netnsByAddress.has(lease.address) && locate(lease).sandboxes.length === 0) return [];
    return toEvidence(
      entry.network,
      lease.address,
      `a container of this host has ${lease.address} on it`,
    );
  });
  const dataDir = dirname(hostLocalFolder(old.file));
  const leaseEvidence = scanFolder(dataDir, (path, name) =>
    scanFolder(path, (_, file) => {
      const address = parseGoAddress(file);
      const isLive = address !== undefined && netnsByAddress.has(formatAddress(address));
      return isLive ? toEvidence(name, file, `${path} has the lease of ${file}`) : [];
    }),
  );
  return [
    ...cache.unread.map(({ path, why }) => ({ name: path, evidence: why })),
    ...cachedEntries,
    ...leaseEvidence,
    ...(leases.otherLeases ?? []).flatMap(({ network, address }) =>
      toEvidence(network, address, `the IPPool of this name lists ${address}`),
    ),
  ];
}
