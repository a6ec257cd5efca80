/**
 * A Docker network as a source of an import. Docker cannot change a network's allocator, so the old one allocates until the network
 * is removed. The state directory remembers the network's ranges for the run that follows its removal.
 */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { formatPrefix, overlaps, parseAddress, prefixOf, subtract } from '@hedgerow/core/address';
import { outsideZoneText, zoneAdvice } from '@hedgerow/core/internal/claims';
import type { Allocator } from '../../containers/allocator/index.ts';
import { addressesInSandboxes, addressesOfHost } from '../../containers/leaks/index.ts';
import { type DockerNetwork, readAllNetworks, readNetwork } from '../../runtimes/docker/engine.ts';
import { hostPrefix } from '../../support/addresses.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { shellQuote } from '../../support/text.ts';
import { localDuplicates } from './duplicates.ts';
import {
  type ClusterState,
  currentRunPaths,
  locallyHeldAddresses,
  rangesByPool,
  readCluster,
} from './fence.ts';
import { parseGoAddress } from './goJson.ts';
import { inspectMachine, type Machine } from './machine.ts';
import { evidenceFromFiles, otherNetworks, writeRecord } from './otherNetworks.ts';
import { isInPrefixes, isReserved, planSteps, poolOf } from './plan.ts';
import { allowedSpans, checkPoolFit, poolAdvice } from './poolFit.ts';
import type {
  ForeignLease,
  ImportPlan,
  ImportSite,
  ImportSource,
  PoolRange,
  Step,
} from './types.ts';

/** What one run of `hedgerow import` has read about this node, its cluster and Docker. */
interface ImportContext {
  readonly allocator: Allocator;
  readonly cluster: ClusterState;
  readonly machine: Machine;
  readonly networks: ReadonlyMap<string, DockerNetwork>;
}

/**
 * Returns a Docker network as the source of an import. Codes of its `plan`: `engine`, `unknown`, `other-ipam`, `blind`,
 * `io`, and those of `callAgent`.
 */
export function dockerSource(site: ImportSite, engine: string, name: string): ImportSource {
  return {
    ranges: 'unknown',
    async plan() {
      const found = await readNetwork(engine, name);
      if (!found.ok) return found;
      const context = await readContext(site, engine);
      if (!context.ok) return context;
      if (found.value?.driver === 'default')
        return ok(planNetwork(site, name, found.value, context.value));
      const ranges = rememberedRanges(site, name);
      if (!ranges.ok) return ranges;
      if (ranges.value !== undefined && (found.value?.driver ?? 'hedgerow') === 'hedgerow')
        return planRemovedNetwork(site, name, ranges.value, context.value);
      if (found.value === undefined)
        return refuse('unknown', `Docker has no network ${name}. See "docker network ls".`);
      const driverText = `Network ${name} uses the IPAM driver "${found.value.driver}"`;
      return refuse('other-ipam', `${driverText}; only Docker's default driver can be imported.`);
    },
    saveUndoData: ({ ranges }) => writeRecord(site, dockerImportRecordPath(site, name), ranges),
  };
}

async function readContext(site: ImportSite, engine: string): Promise<Result<ImportContext>> {
  const allocator = site.allocatorOf('docker');
  if (!allocator.ok) return allocator;
  const cluster = await readCluster(site);
  if (!cluster.ok) return cluster;
  const machine = await inspectMachine();
  if (!machine.ok) return machine;
  const networks = await readAllNetworks(engine);
  if (!networks.ok) return networks;
  return ok({
    allocator: allocator.value,
    cluster: cluster.value,
    machine: machine.value,
    networks: networks.value,
  });
}

/**
 * Returns the fields of an import plan that give this Docker network's name and ranges, and list the other networks
 * that allocate in those ranges.
 */
function planRangeFields(
  site: ImportSite,
  name: string,
  ranges: readonly PoolRange[],
  { cluster, networks }: ImportContext,
): Pick<ImportPlan, 'ranges' | 'names' | 'otherNetworks'> {
  const candidates = [...networks]
    .filter(([other, { driver }]) => other !== name && driver === 'default')
    .map(([other, { space }]) => ({
      name: other,
      space,
      evidence: "it uses Docker's own allocator",
    }));
  const ownRangeFields = { ranges, names: [name] };
  return {
    ...ownRangeFields,
    otherNetworks: otherNetworks(site, cluster, { ...ownRangeFields, sharing: 'unknown' }, [
      ...candidates,
      ...evidenceFromFiles(),
    ]),
  };
}

/**
 * Plans to release the addresses of a removed network. The driver and the agent would do so within minutes, but the
 * network that replaces it needs them now.
 */
async function planRemovedNetwork(
  site: ImportSite,
  name: string,
  ranges: readonly PoolRange[],
  context: ImportContext,
): Promise<Result<ImportPlan>> {
  const { allocator, cluster, machine, networks } = context;
  const [listed, runPaths] = [allocator.list(), currentRunPaths(site)];
  if (!listed.ok) return listed;
  if (!runPaths.ok) return runPaths;
  const held = [...locallyHeldAddresses(cluster)];
  const live = new Set([
    ...[...networks.values()].flatMap(({ endpoints }) => endpoints.map(({ address }) => address)),
    ...machine.netnsByAddress.keys(),
    ...addressesOfHost(),
    ...(await addressesInSandboxes(runPaths.value, held)),
  ]);
  const steps = [
    ...listed.value.filter(({ attachment }) => attachment.interface.startsWith('import.')),
    ...held.map((address) => ({ address, attachment: { container: '', interface: '' } })),
  ].flatMap(({ address, attachment }): Step[] => {
    const pool = poolOf(cluster, address)?.name ?? '';
    if (live.has(address) || !ranges.some((each) => each.pool === pool)) return [];
    const reason = 'its container has ended, so it is released';
    return [{ ...attachment, address, pool, network: 'docker', netns: '', state: 'gone', reason }];
  });
  return ok({
    ...planRangeFields(site, name, ranges, context),
    steps,
    objections: [],
    exclusions: [],
    notes: [`Docker's own allocator no longer has a network ${name}`],
    isSwitched: true,
  });
}

function planNetwork(
  site: ImportSite,
  name: string,
  old: DockerNetwork,
  context: ImportContext,
): ImportPlan {
  const { allocator, cluster, machine } = context;
  const { subnets, space } = old;
  const leases = old.endpoints.map(leaseFromEndpoint);
  const duplicates = localDuplicates(machine, leases);
  // Trust Docker's API, which is never out of date. An endpoint is in use even if no interface has its address, and an
  // address that the API does not list belongs to another network.
  const facts = {
    allocator,
    cluster,
    duplicates,
    netnsByAddress: machine.netnsByAddress,
    onHost: [],
    subnets,
    space,
  };
  const subnetsWithoutPool = subnets.filter(
    (subnet) => rangesByPool(cluster, [subnet]).length === 0,
  );
  const exclusions = missingExclusions(cluster, old.reserved);
  const allocatedExclusions = exclusions.filter(({ address }) => {
    const holder = allocator.holder(address);
    return holder.ok && holder.value !== undefined;
  });
  return {
    ...planRangeFields(site, name, rangesByPool(cluster, space), context),
    steps: planSteps(facts, leases),
    exclusions,
    duplicates: [...duplicates.values()],
    notes: poolNotes(cluster, old),
    objections: [
      ...subnetsWithoutPool.map((subnet) => {
        const gateway =
          parseGoAddress(old.reserved.find((each) => isInPrefixes([subnet], each)) ?? '') ?? 'none';
        const command = poolAdvice(cluster, { subnet, gateway, isRouted: true });
        return `no pool contains ${formatPrefix(subnet)}: ${command} adds one`;
      }),
      ...cluster.pools
        .filter(
          ({ outsideZone, prefix }) =>
            outsideZone && old.space.some((each) => overlaps(each, prefixOf(prefix))),
        )
        .map((pool) => `${outsideZoneText([pool])}: ${zoneAdvice}`),
      ...allocatedExclusions.map(
        ({ address }) =>
          `network ${name} reserves ${address}, but Hedgerow allocated it: stop that container`,
      ),
    ],
    isSwitched: false,
    manualStep: `Move the containers off network ${name} and remove it with "docker network rm ${shellQuote(name)}"`,
  };
}

/** Warns the operator of the addresses that the old Docker network could use, but that the pools do not allow. */
function poolNotes(cluster: ClusterState, old: DockerNetwork): readonly string[] {
  const reserved = old.reserved.flatMap((each) => parseGoAddress(each) ?? []).map(hostPrefix);
  const ranges = rangesByPool(
    cluster,
    old.space.flatMap((part) => subtract(part, reserved)),
  );
  return cluster.pools.flatMap((pool) => {
    const space = ranges.find((each) => each.pool === pool.name)?.range.map(prefixOf);
    if (space === undefined) return [];
    const fixedAddresses = old.endpoints
      .map(({ address }) => address)
      .filter((address) => poolOf(cluster, address) === pool)
      .filter(
        (address) => allowedSpans(pool, [hostPrefix(must(parseAddress(address)))]).length === 0,
      );
    const command = `hedgerow pool set ${pool.name} ${fixedAddresses.map((each) => `static+=${each}`).join(' ')}`;
    return [
      ...checkPoolFit(pool, { space, mayRequest: true, hasFallback: true, nodes: 1 }).notes,
      ...(fixedAddresses.length > 0
        ? [
            `pool ${pool.name} would refuse a request for ${fixedAddresses.join(', ')}. For fixed addresses, run \`${command}\``,
          ]
        : []),
    ];
  });
}

/**
 * Converts a Docker endpoint into an address to import. The driver identifies a container by its MAC address, which an
 * ipvlan endpoint lacks.
 */
export function leaseFromEndpoint({
  address,
  mac,
  id,
  name,
}: DockerNetwork['endpoints'][number]): ForeignLease {
  const container = mac.replaceAll(':', '-') || id;
  // Each address of a container is an allocation of its own, because the driver releases them separately.
  const ifname = `import.${randomBytes(3).toString('hex')}`;
  return { address, name, network: 'docker', container, interface: ifname };
}

function missingExclusions(
  cluster: ClusterState,
  reserved: readonly string[],
): ImportPlan['exclusions'] {
  return reserved.flatMap((address) => {
    const pool = poolOf(cluster, address);
    return pool === undefined || isReserved(pool, address) ? [] : [{ pool: pool.name, address }];
  });
}

function dockerImportRecordPath({ stateDir }: ImportSite, name: string): string {
  return join(stateDir, 'docker-imports', `${encodeURIComponent(name)}.json`);
}

/** The ranges of a network that was imported on this node; undefined if it was not. Code: `io`. */
export function rememberedRanges(
  site: ImportSite,
  name: string,
): Result<readonly PoolRange[] | undefined> {
  const path = dockerImportRecordPath(site, name);
  try {
    const ranges: readonly PoolRange[] = JSON.parse(readFileSync(path, 'utf8'));
    for (const { range } of ranges) range.forEach(prefixOf);
    return ok(ranges);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return ok(undefined);
    return refuse('io', `Cannot read ${path}: ${fileErrorText(error)}.`);
  }
}
