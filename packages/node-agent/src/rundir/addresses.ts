/**
 * Lists the addresses that attachments hold on this node. An address that is held throughout a listing appears exactly once, even if
 * its block is closed or reopened between two steps. Only the agent moves blocks, so none moves within a step.
 */
import {
  bitsOf,
  compareAddress,
  formatAddress,
  formatPrefix,
  type Prefix,
} from '@hedgerow/core/address';
import {
  type Area,
  areaPath,
  blockPath,
  type Files,
  holderAt,
  namesIn,
  parseBlockName,
  podOf,
  poolsPath,
  type RunPlace,
} from '@hedgerow/core/claims';
import { areas, parseAddressName } from '@hedgerow/core/internal/scans';
import type { AddressReport } from '../contract/addresses.ts';
import type { Steps } from '../support/turns.ts';

/** Asked about each block, and then about each address of an accepted block, as a prefix of full length. The rest is not read. */
export type AddressFilter = (pool: string, prefix: Prefix) => boolean;

interface PoolBlock {
  readonly pool: string;
  readonly block: Prefix;
}

/** The held addresses in address order. What cannot be read is left out. */
export function* addressSteps(
  files: Files,
  place: RunPlace,
  accepts: AddressFilter = () => true,
): Steps<readonly AddressReport[]> {
  const reports: AddressReport[] = [];
  for (const { pool, block } of blocksOf(files, place)) {
    if (!accepts(pool, block)) continue;
    const names = namesInAreas(files, (area) => blockPath(place, pool, area, block));
    const addresses = names.flatMap((name) => parseAddressName(name) ?? []).sort(compareAddress);
    const blockText = formatPrefix(block);
    yield;
    for (const address of addresses) {
      if (!accepts(pool, { ...address, length: bitsOf(address.family) })) continue;
      yield;
      const owner = holderAt(files, place, { pool, block, address })?.attachment;
      if (owner === undefined) continue;
      const pod = podOf(files, place, owner);
      reports.push({
        address: formatAddress(address),
        pool,
        block: blockText,
        network: owner.network,
        container: owner.containerId,
        interface: owner.ifname,
        ...(pod === undefined ? {} : { pod }),
      });
    }
  }
  return reports;
}

function blocksOf(files: Files, place: RunPlace): readonly PoolBlock[] {
  const all = namesIn(files, poolsPath(place)).flatMap((pool) =>
    namesInAreas(files, (area) => areaPath(place, pool, area))
      .flatMap((name) => parseBlockName(name) ?? [])
      .map((block) => ({ pool, block })),
  );
  return all.sort((a, b) => compareAddress(a.block, b.block));
}

function namesInAreas(files: Files, pathIn: (area: Area) => string): readonly string[] {
  return [...new Set(areas.flatMap((area) => namesIn(files, pathIn(area))))];
}
