/** Reports the unavailable addresses to the reducer, and writes them to each pool's file for plugins. */

import {
  bitsOf,
  type Cidr,
  covers,
  formatPrefix,
  mergePrefixes,
  overlaps,
  type Prefix,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import { poolInZone, poolWithoutIsolation } from '@hedgerow/core/internal/claims';
import { type FencedPool, fitIntoPoolFile, withFence } from '@hedgerow/core/internal/fence';
import { type Pool, withNamedRanges } from '@hedgerow/core/internal/pool';
import { isRangeGateway } from '@hedgerow/core/internal/ranges';
import { isAllocatable } from '../member/machine/poolAddresses.ts';
import {
  type PoolSources,
  unavailableOnNode,
  withExclusions,
} from '../member/status/localPools.ts';
import { prefixesWithCause, type UnavailablePrefix } from '../member/status/unavailable.ts';
import { hostPrefix } from '../support/addresses.ts';
import type { Host, PoolFiles } from './host.ts';
import type { LocalNetwork } from './networks/localNetwork.ts';

/** The most prefixes of hosts, routers and foreign machines in one file. Plugins parse them at each ADD. */
const maxForeignMachines = 512;

/** One pool as plugins and the reducer get it. */
export interface PoolPublication {
  readonly file: FencedPool;
  /**
   * The prefixes that the pool file excludes because of findings on this host. The reducer knows the other causes
   * itself.
   */
  readonly withheld: readonly Cidr[];
  /** The held addresses and the gateways on bridges, whose blocks must stay on this node. */
  readonly held: readonly Cidr[];
}

/** Creates the writer of the pool files. Creating it writes nothing. */
export function createPoolFiles(
  sources: () => Pick<Host, keyof PoolSources | 'runDirectory'>,
): PoolFiles {
  let [isComplete, isFencePublished] = [false, true];
  /** The withheld and held addresses that were last reported to the reducer, by pool name and epoch. */
  const lastInputs = new Map<string, string>();
  const adoptingPrefixes = new Set<Prefix>();
  function notifyReducer({ file: { name, epoch = 0 }, withheld, held }: PoolPublication): void {
    const inputFingerprint = [...withheld, ...held.map((each) => `held ${each}`)].join();
    const key = `${name} ${epoch}`;
    if (inputFingerprint === (lastInputs.get(key) ?? '')) return;
    lastInputs.set(key, inputFingerprint);
    sources().shell.dispatch({ type: 'withheld', pool: name, prefixes: withheld, held });
  }
  function write(): boolean {
    const { findings, runDirectory } = sources();
    const publications = publicationsOf(sources());
    const files = publications.map(({ file }) => file);
    const isUnfenced = files.every(({ fenced }) => fenced === undefined);
    const allMachinesFit = files.every(({ exclude = [] }) => exclude.length < maxForeignMachines);
    isComplete = findings.held.length === 0 && isUnfenced && allMachinesFit;
    const isWritten = runDirectory.setPools(files);
    isFencePublished = isWritten || isUnfenced;
    for (const publication of publications)
      notifyReducer(withAdoptions(publication, [...adoptingPrefixes]));
    return isWritten;
  }
  return {
    write,
    isComplete: () => isComplete,
    isFencePublished: () => isFencePublished,
    whileAdopting(address, claim) {
      const prefix = hostPrefix(address);
      adoptingPrefixes.add(prefix);
      write();
      return claim().finally(() => {
        adoptingPrefixes.delete(prefix);
        write();
      });
    },
  };
}

/** Reports addresses that are being adopted as held instead of withheld. The reducer may then open their blocks, but not grant them. */
function withAdoptions(
  publication: PoolPublication,
  adoptingPrefixes: readonly Prefix[],
): PoolPublication {
  const { file, withheld, held } = publication;
  const adoptedInPool = adoptingPrefixes.filter((each) => covers(prefixOf(file.prefix), each));
  if (adoptedInPool.length === 0) return publication;
  return {
    file,
    withheld: withheld.flatMap((each) => subtract(prefixOf(each), adoptedInPool)).map(formatPrefix),
    held: [...held, ...adoptedInPool.map(formatPrefix)],
  };
}

/** Reads this host's addresses again, and computes what plugins and the reducer must know about each pool. */
export function publicationsOf(sources: Pick<Host, keyof PoolSources>): readonly PoolPublication[] {
  const { pools, findings, shell, options } = sources;
  findings.readAddresses();
  const blocks = shell.state.register.value.estate.holdings
    .filter(({ use }) => use === 'committed')
    .map(({ prefix }) => prefixOf(prefix));
  return pools.map((published) => {
    const pool = withNamedRanges(published, shell.state.namedRanges);
    const { held, ...publication } = publicationOf(
      pool,
      unavailableOnNode(sources, pool),
      blocks,
      options.zone ?? '',
    );
    // A range ends when its host leaves, whatever its bridges have.
    const gateways = shell.state.isLeaving ? [] : gatewaysOnBridges(pool, findings.localNetwork);
    return { ...publication, held: [...held, ...gateways] };
  });
}

/** The gateways of the pool's ranges that are on this host's bridges. A bridge keeps its gateway when its last container stops. */
function gatewaysOnBridges(pool: Pool, { networks }: LocalNetwork): readonly Cidr[] {
  return networks
    .filter(({ isBridge, address }) => isBridge && isRangeGateway(pool, address))
    .map(({ address }) => formatPrefix(hostPrefix(address)));
}

/**
 * Adds the addresses of machines, held addresses and the fence to a pool's `exclude`. If they do not all fit into the
 * pool file, those in the open `blocks` have priority.
 */
function publicationOf(
  pool: Pool,
  unavailable: readonly UnavailablePrefix[],
  blocks: readonly Prefix[],
  zone: string,
): PoolPublication {
  const machines = machinesForPoolFile(pool, unavailable, blocks);
  const isClosed = unavailable.some(({ cause }) => cause === 'unisolated');
  const servedPool = isClosed ? poolWithoutIsolation(pool) : pool;
  const poolExcludingMachines = poolInZone(withExclusions(servedPool, machines), zone);
  const held = prefixesWithCause(unavailable, 'held');
  const heldPrefixesInFile = fitIntoPoolFile(poolExcludingMachines, mergePrefixes(held), blocks);
  const fenced = prefixesWithCause(unavailable, 'fenced');
  return {
    file: withFence(withExclusions(poolExcludingMachines, heldPrefixesInFile), fenced, blocks),
    withheld: [...machines, ...heldPrefixesInFile].map(formatPrefix),
    held: held.map(formatPrefix),
  };
}

function machinesForPoolFile(
  pool: Pool,
  unavailable: readonly UnavailablePrefix[],
  blocks: readonly Prefix[],
): readonly Prefix[] {
  const all = prefixesWithCause(unavailable, 'host-or-router', 'member-host', 'foreign');
  const prefixesToList = mergePrefixes(all.filter((each) => needsListing(pool, each)));
  if (prefixesToList.length <= maxForeignMachines) return prefixesToList;
  const hostAndRouterPrefixes = prefixesWithCause(unavailable, 'host-or-router');
  return overlappingFirst(hostAndRouterPrefixes, overlappingFirst(blocks, prefixesToList)).slice(
    0,
    maxForeignMachines,
  );
}

/** True if the pool file must exclude the prefix, because the pool's own settings would let containers have it. */
function needsListing(pool: Pool, prefix: Prefix): boolean {
  if (prefix.length === bitsOf(prefix.family)) return isAllocatable(pool, prefix);
  return !(pool.exclude ?? []).some((each) => covers(prefixOf(each), prefix));
}

function overlappingFirst(preferred: readonly Prefix[], all: readonly Prefix[]): readonly Prefix[] {
  const isPreferred = (prefix: Prefix): boolean => preferred.some((each) => overlaps(prefix, each));
  return [...all.filter(isPreferred), ...all.filter((each) => !isPreferred(each))];
}
