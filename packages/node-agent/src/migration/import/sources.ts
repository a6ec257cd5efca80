/** CNI networks of host-local and whereabouts as sources of an import. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, prefixOf } from '@hedgerow/core/address';
import { maxHeldAddresses } from '@hedgerow/core/internal/fence';
import type { Allocator } from '../../containers/allocator/index.ts';
import { addressesOfHost } from '../../containers/leaks/index.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { localDuplicates } from './duplicates.ts';
import { type ClusterState, rangesByPool, readCluster } from './fence.ts';
import type { Fields } from './goJson.ts';
import { createSandboxLocator, inspectMachine, type Machine } from './machine.ts';
import { backupPath } from './networkFile.ts';
import { buildNewNetwork, type NewNetwork } from './newIpam.ts';
import { type OldNetwork, type ReadOptions, readLeases, readOldNetwork } from './oldNetwork.ts';
import { evidenceFromFiles, evidenceFromLeases, otherNetworks } from './otherNetworks.ts';
import { isInPrefixes, planSteps } from './plan.ts';
import type { Leases } from './ranges.ts';
import { cachedLeases, findCacheEntry, withPodName } from './runtimeCache.ts';
import type { ImportPlan, ImportSite, ImportSource, Step } from './types.ts';

/** A network's file, and how to read it. */
export interface CniNetwork {
  readonly allocator: OldNetwork['source'];
  readonly conf: string;
  readonly options: ReadOptions;
}

/**
 * Returns a CNI network as the source of an import. Codes of its `plan`: `blind`, and those of `readOldNetwork`,
 * `readLeases`, `Allocator` and `callAgent`.
 */
export function cniSource(site: ImportSite, network: CniNetwork): ImportSource {
  return {
    ranges: rangeSharing(network.allocator),
    listsAllNodes: network.options.ippools !== undefined,
    plan: () => planNetwork(site, network),
    saveUndoData({ isSwitched, manualStep }) {
      // Keep an existing backup. A file of several NetworkAttachmentDefinitions is imported once for each, and only the
      // first backup has them all unchanged.
      const hasBackup =
        isSwitched || (manualStep !== undefined && existsSync(backupPath(network.conf)));
      return hasBackup ? ok(undefined) : backUpFile(site, network.conf);
    },
  };
}

function rangeSharing(allocator: CniNetwork['allocator']): ImportSource['ranges'] {
  return allocator === 'host-local' ? 'per-node' : 'shared';
}

async function planNetwork(site: ImportSite, network: CniNetwork): Promise<Result<ImportPlan>> {
  const { conf, options } = network;
  const read = readOldNetwork(conf, network.allocator, options);
  if (!read.ok) return read;
  const old = read.value;
  const allocator = site.allocatorOf('import');
  if (!allocator.ok) return allocator;
  const cluster = await readCluster(site);
  if (!cluster.ok) return cluster;
  const newNetwork = buildNewNetwork(allocator.value, old, cluster.value);
  if (!newNetwork.ok) return newNetwork;
  // Read the interfaces before the leases. A starting container gets its lease first, so each address seen has a lease.
  const machine = await inspectMachine();
  if (!machine.ok) return machine;
  const leases = readLeases(old, options);
  if (!leases.ok) return leases;
  const context = { allocator: allocator.value, cluster: cluster.value, machine: machine.value };
  const leasePlan = planLeases(
    site,
    old,
    newNetwork.value,
    withCachedLeases(old, leases.value, context),
    context,
  );
  const { ipam, text, objections, notes, hostRanges } = newNetwork.value;
  const isCopyOfKubernetesObject = old.file.isObject || options.name !== undefined;
  const manualStep = `Put the new contents of ${conf} into the NetworkAttachmentDefinition with kubectl`;
  return ok({
    ...leasePlan,
    ...(hostRanges.length > 0 && { hostRanges }),
    exclusions: [],
    notes: [...notes, ...leaseDataNotes(old, leases.value, machine.value)],
    isSwitched: old.isConverted,
    objections: [
      ...(old.isConverted ? [] : [...objections, ...missingDataObjections(leases.value, context)]),
      ...excessHoldWarnings(leasePlan.steps),
    ],
    ...(old.isConverted
      ? {}
      : { file: { path: conf, text, ipam }, ...(isCopyOfKubernetesObject && { manualStep }) }),
  });
}

/** What one run of `hedgerow import` has read about this node and its cluster. */
interface ImportContext {
  readonly allocator: Allocator;
  readonly cluster: ClusterState;
  readonly machine: Machine;
}

/**
 * Adds the leases that are only in the runtime's cache and on no interface. An example is a DPDK pod that started after
 * the IPPools were dumped.
 */
function withCachedLeases(
  old: OldNetwork,
  leases: Leases,
  { machine, allocator }: ImportContext,
): Leases {
  const locate = createSandboxLocator(machine, [], allocator);
  const unlisted = cachedLeases(machine.cache, old.file.name).filter(
    (each) =>
      isInPrefixes(old.subnets, each.address) &&
      !machine.netnsByAddress.has(each.address) &&
      locate(each).sandboxes.length > 0 &&
      !leases.entries.some(
        ({ address, container }) => address === each.address && container === each.container,
      ),
  );
  return { ...leases, entries: [...leases.entries, ...unlisted] };
}

/**
 * Returns an objection if the IPPools were not given, and a sandbox exists whose address is neither in the runtime's
 * cache nor on an interface.
 */
function missingDataObjections(
  { path }: Leases,
  { machine, allocator }: ImportContext,
): readonly string[] {
  if (path !== '') return [];
  const blankLease = { address: '', network: '', container: '', interface: '' };
  const [first] = createSandboxLocator(machine, [], allocator)(blankLease).sandboxes;
  return first === undefined
    ? []
    : [
        `--ippools was not given, and ${first.path} may use an address that no interface shows: pass the IPPools`,
      ];
}

function planLeases(
  site: ImportSite,
  old: OldNetwork,
  { ipam, gateways }: NewNetwork,
  leases: Leases,
  { allocator, cluster, machine }: ImportContext,
): Pick<ImportPlan, 'steps' | 'ranges' | 'names' | 'otherNetworks' | 'duplicates'> {
  const locate = createSandboxLocator(machine, leases.entries, allocator);
  const duplicates = localDuplicates(machine, leases.entries, leases.otherLeases);
  const { doubts, suspects } = findDoubtfulLeases(old, leases, machine);
  const facts = {
    ...{ allocator, cluster, locate, duplicates, doubts, gateways },
    netnsByAddress: machine.netnsByAddress,
    onHost: addressesOfHost().filter((address) => mayGoToNewContainer(old, ipam, address)),
    subnets: old.subnets,
    space: old.space,
    isInterleaved: old.source === 'whereabouts',
    ...(old.isConverted ? {} : { whyUnlisted: whyUnlisted(old, leases) }),
  };
  const ranges = rangesByPool(cluster, old.space);
  const names = [old.file.label, old.file.name, ...(leases.ipPools ?? [])];
  const evidence = [
    ...evidenceFromFiles(old.file),
    ...evidenceFromLeases(old, leases, machine, facts),
  ];
  const namedLeases = leases.entries.map((each) => withPodName(machine.cache, each));
  return {
    steps: planSteps(facts, namedLeases),
    ranges,
    names,
    otherNetworks: otherNetworks(
      site,
      cluster,
      { ranges, names, sharing: rangeSharing(old.source) },
      evidence,
    ),
    duplicates: [...duplicates.values(), ...suspects],
  };
}

/**
 * Finds the leases of whereabouts that the runtime's cache contradicts. An outdated dump of the IPPools names the
 * previous holder of an address. If the import trusted it, a late DEL or a GC for that holder would release the address
 * while another pod uses it.
 */
function findDoubtfulLeases(
  { source, file }: OldNetwork,
  leases: Leases,
  { cache, netnsByAddress }: Machine,
): { doubts: ReadonlyMap<string, string>; suspects: readonly string[] } {
  const doubtByAddress = new Map<string, string>();
  const duplicateWarnings: string[] = [];
  const isCached = cache.entries.some((entry) => entry.file.startsWith(`${file.name}-`));
  for (const each of source === 'whereabouts' ? leases.entries : []) {
    const { address, name, container } = each;
    const { network = file.name, file: entry } = findCacheEntry(cache, each) ?? {};
    if (network !== file.name)
      doubtByAddress.set(address, `its container is on network ${network}`);
    if (entry !== undefined || !isCached || !netnsByAddress.has(address)) continue;
    doubtByAddress.set(address, 'its container is unknown');
    duplicateWarnings.push(
      `${address} may be a duplicate: it is in use here, but the IPPools list it for ${name || container}, which this host's runtime does not know`,
    );
  }
  return { doubts: doubtByAddress, suspects: duplicateWarnings };
}

function leaseDataNotes(old: OldNetwork, leases: Leases, { cache }: Machine): readonly string[] {
  const isUncached =
    old.source === 'whereabouts' && cache.entries.length === 0 && leases.entries.length > 0;
  return [
    ...leases.notes,
    ...(leases.isFound ? [] : [missingLeasesText(old, leases)]),
    ...(isUncached
      ? [
          "the runtime's cache in /var/lib/cni is empty, so import cannot tell which network a pod is on: import every network that shares this range",
        ]
      : []),
  ];
}

/**
 * Returns an objection to the import if this node would have to fence too many addresses. One network namespace of an
 * unknown container can cause that, because it might use any address that the old allocator lists for any node.
 */
function excessHoldWarnings(steps: readonly Step[]): readonly string[] {
  const held = steps.filter(({ state }) => state === 'hold' || state === 'held');
  const paths = held.find(({ isUncertain }) => isUncertain)?.sandboxes?.map(({ path }) => path);
  if (held.length <= maxHeldAddresses || paths === undefined) return [];
  return [
    `${held.length} addresses may be in use here, and a host can fence ${maxHeldAddresses}: stop the containers of ${paths.join(', ')}, or remove these namespaces if they are unused`,
  ];
}

/**
 * True if a new container could get this address of the host, because the new `ipam` does not exclude it. A gateway is
 * always at risk, because the files on other nodes may not exclude it.
 */
function mayGoToNewContainer(old: OldNetwork, ipam: Fields, address: string): boolean {
  if (gatewaysOf(old).includes(address)) return true;
  const excluded: readonly string[] = Array.isArray(ipam['exclude']) ? ipam['exclude'] : [];
  return !isInPrefixes(excluded.map(prefixOf), address);
}

/** The gateways of the old network's containers. */
export function gatewaysOf({ sets }: OldNetwork): readonly string[] {
  return sets.flat().flatMap(({ gateway }) => (gateway ? [formatAddress(gateway)] : []));
}

function missingLeasesText({ source }: OldNetwork, { path }: Leases): string {
  if (source === 'host-local') return `the lease directory ${path} does not exist`;
  return path === '' ? '--ippools was not given' : `${path} has no IPPool for this network`;
}

function whyUnlisted(old: OldNetwork, leases: Leases): string {
  const cause = leases.isFound ? `${leases.path} does not list it` : missingLeasesText(old, leases);
  const advice =
    old.source === 'host-local'
      ? 'Check the network\'s "name" and "dataDir"'
      : 'Pass the current output of "kubectl get ippools.whereabouts.cni.cncf.io -A -o json" as --ippools';
  return `${cause}. ${advice}, or add --partly to fence the address while it is in use`;
}

/** Copies the network's file for `--undo` and later runs. Codes: `io`, `install`. */
function backUpFile({ installFile }: ImportSite, path: string): Result<void> {
  try {
    return installFile(backupPath(path), readFileSync(path), statSync(path).mode & 0o777);
  } catch (error) {
    return refuse('io', `Cannot copy ${path}: ${fileErrorText(error)}. Nothing was changed.`);
  }
}
