/** Lists and inspects the addresses in the run directory, and releases them for an operator. */

import type { Result } from '@hedgerow/core';
import {
  type Address,
  compareAddress,
  formatAddress,
  formatPrefix,
  type Prefix,
  prefixOf,
} from '@hedgerow/core/address';
import {
  type Area,
  type Attachment,
  areaPath,
  blockAreas,
  blockPath,
  durableNetwork,
  type Files,
  holderAt,
  namesIn,
  type OwnerHint,
  parseAddressName,
  parseBlockName,
  podOf,
  poolsPath,
  type RunPlace,
  writeOwners,
} from '@hedgerow/core/internal/claims';
import type {
  AddressHolder,
  AddressReport,
  PodUse,
  ReleaseReport,
} from '../../contract/addresses.ts';
import { hostPrefix } from '../../support/addresses.ts';
import { eachInTurns, runAllSteps, runInTurns, type Steps } from '../../support/turns.ts';
import type { ClaimLister, Namespaces } from '../leaks/index.ts';
import { type DockerNames, endpointKey, readDockerNames } from './dockerNames.ts';
import type { DurableAddresses } from './durable.ts';
import { type AddressInBlock, holderOf, releaseAllocation } from './holder.ts';

/** Lists, inspects and releases the addresses in the run directory. */
export interface RunDirAddresses {
  /**
   * Lists the addresses that are allocated on this node, in order. Without a filter, it blocks the event loop for a
   * time that grows with their number.
   */
  addresses(filter?: AddressFilter): readonly AddressReport[];
  /** Like `addresses`, but yields to the event loop while it reads. */
  listAddresses(filter?: AddressFilter): Promise<readonly AddressReport[]>;
  /** How many addresses pods hold, by pool. */
  podUse(): Promise<readonly PodUse[]>;
  /** All claims, read in slices. */
  readonly claims: ClaimLister;
  /** See `blocksByClaimedAddress`. */
  claimedBlocks(): Steps<ReadonlyMap<string, PoolBlock>>;
  /** Returns the attachment that holds this address on this node. */
  holder(location: AddressInBlock): AddressHolder | undefined;
  /** True if the address is allocated on this node. This check is cheaper than `holder`. */
  isAllocated(location: AddressInBlock): boolean;
  /** Releases this address. Refusals: see `releaseAllocation`. */
  release(location: AddressInBlock, isForced: boolean): Result<ReleaseReport>;
  /** Replaces a pool's owner hints, which plugins use in their messages. Errors are ignored. */
  setOwners(pool: string, owners: Iterable<OwnerHint>): void;
}

export function createRunDirAddresses(
  files: Files,
  place: RunPlace,
  namespaces: Namespaces,
  claims: ClaimLister,
  durable?: DurableAddresses,
): RunDirAddresses {
  return {
    addresses: (filter) => runAllSteps(listAddressesInSteps(files, place, durable, filter)),
    listAddresses: (filter) => runInTurns(listAddressesInSteps(files, place, durable, filter)),
    podUse: () => countPodAddresses(claims),
    claims,
    claimedBlocks: () => blocksByClaimedAddress(files, place),
    holder: (location) => holderOf(files, place, namespaces, location, durable),
    isAllocated: (location) => holderAt(files, place, location) !== undefined,
    release: (location, isForced) =>
      releaseAllocation(files, place, namespaces, location, isForced, durable),
    setOwners: (pool, owners) => {
      writeOwners(files, place, pool, owners);
    },
  };
}

/**
 * Selects the addresses to list. It is called for each block, and then for each address of an accepted block, as a
 * full-length prefix. Rejected blocks and addresses are not read.
 */
type AddressFilter = (pool: string, prefix: Prefix) => boolean;

interface PoolBlock {
  readonly pool: string;
  readonly block: Prefix;
}

/**
 * Lists this node's allocated addresses in order, omitting what cannot be read. An address that stays allocated
 * throughout appears exactly once, even if its block is closed or reopened between two steps. Only the agent moves
 * blocks, so none moves within a step.
 */
function* listAddressesInSteps(
  files: Files,
  place: RunPlace,
  durable?: DurableAddresses,
  filter: AddressFilter = () => true,
): Steps<readonly AddressReport[]> {
  const reports: AddressReport[] = [];
  const dockerNameOf = dockerNameReader(place);
  for (const { pool, block } of blocksOf(files, place, durable)) {
    if (!filter(pool, block)) continue;
    const names = namesInAreas(files, (area) => blockPath(place, pool, area, block));
    const blockText = formatPrefix(block);
    const durableReports = durable?.reportsForBlock(blockText);
    const claimedValues = names.flatMap((name) => parseAddressName(name)?.value ?? []);
    const values = [...new Set([...claimedValues, ...(durableReports?.keys() ?? [])])];
    const addresses = values.map((value) => ({ family: block.family, value })).sort(compareAddress);
    yield;
    for (const address of addresses) {
      if (!filter(pool, hostPrefix(address))) continue;
      yield;
      const owner = holderAt(files, place, { pool, block, address })?.attachment;
      const row = durableReports?.get(address.value);
      if (row && !owner && durable?.bound.has(row.container)) reports.push(row);
      if (owner === undefined) continue;
      const pod = dockerNameOf(owner, address) ?? podOf(files, place, owner);
      reports.push({
        address: formatAddress(address),
        pool,
        block: blockText,
        network: owner.network,
        container: owner.containerId,
        interface: owner.ifname,
        ...(pod === undefined ? {} : { pod }),
        ...(owner.network === durableNetwork && { durable: true as const }),
      });
    }
  }
  return reports;
}

/** Returns a function that finds the name of a Docker container. It reads the driver's file at most once. */
function dockerNameReader({
  root,
}: RunPlace): (owner: Attachment, address: Address) => string | undefined {
  let names: DockerNames | undefined;
  return ({ network, containerId }, address) => {
    if (network !== 'docker') return undefined;
    names ??= readDockerNames(root);
    return names[endpointKey(containerId, formatAddress(address))]?.[0];
  };
}

/** The block of each claimed address, by the address's file name. Reads only the blocks' directories. */
export function* blocksByClaimedAddress(
  files: Files,
  place: RunPlace,
): Steps<ReadonlyMap<string, PoolBlock>> {
  const claimed = new Map<string, PoolBlock>();
  for (const location of blocksOf(files, place)) {
    for (const name of namesInAreas(files, (area) =>
      blockPath(place, location.pool, area, location.block),
    ))
      claimed.set(name, location);
    yield;
  }
  return claimed;
}

/** A text that changes with the result of `blocksByClaimedAddress`, and is much cheaper to get. */
export function* claimsFingerprint(files: Files, place: RunPlace): Steps<string> {
  const parts: string[] = [];
  for (const pool of namesIn(files, poolsPath(place))) {
    for (const path of blockAreas.map((area) => areaPath(place, pool, area))) {
      for (const name of namesIn(files, path)) {
        const stat = files.lstat(`${path}/${name}`);
        parts.push(typeof stat === 'string' ? stat : `${name} ${stat.nlink} ${stat.mtimeMs}`);
        yield;
      }
    }
  }
  return parts.join();
}

function blocksOf(files: Files, place: RunPlace, durable?: DurableAddresses): readonly PoolBlock[] {
  const all = namesIn(files, poolsPath(place)).flatMap((pool) =>
    namesInAreas(files, (area) => areaPath(place, pool, area))
      .flatMap((name) => parseBlockName(name) ?? [])
      .map((block) => ({ pool, block })),
  );
  const presentBlocks = new Set(
    durable?.blocks.size ? all.map(({ block }) => formatPrefix(block)) : [],
  );
  for (const { pool, prefix } of durable?.blocks.values() ?? [])
    if (!presentBlocks.has(prefix)) all.push({ pool, block: prefixOf(prefix) });
  return all.sort((a, b) => compareAddress(a.block, b.block));
}

function namesInAreas(files: Files, pathForArea: (area: Area) => string): readonly string[] {
  return [...new Set(blockAreas.flatMap((area) => namesIn(files, pathForArea(area))))];
}

/** Counts the addresses of each pod and pool, for metrics. Omits containers whose runtime supplied no name. */
async function countPodAddresses(list: ClaimLister): Promise<readonly PodUse[]> {
  const uses = new Map<string, PodUse>();
  await eachInTurns(await list(), ({ pod, pool }) => {
    if (pod === undefined) return;
    const key = `${pool} ${pod}`;
    uses.set(key, { pod, pool, addresses: (uses.get(key)?.addresses ?? 0) + 1 });
  });
  return [...uses.values()];
}
