/** Detects records that are no newer than a checkpoint's base. */

import { comparePrefix, overlaps, prefixOf } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import { lowerBound } from './claimList.ts';
import type { BaseRecord } from './types.ts';

interface VersionedRegion {
  readonly region: Prefix;
  readonly version: number;
}

/** The version that a base has at each address. */
export class CheckpointVersions {
  /** The base's prefixes with their versions, by pool. Each list is disjoint and in address order. */
  readonly #pools = new Map<string, VersionedRegion[]>();

  constructor(records: readonly BaseRecord[]) {
    for (const { pool, version, owns } of records) {
      const regions = this.#pools.get(pool) ?? [];
      this.#pools.set(pool, regions);
      for (const prefix of owns) regions.push({ region: prefixOf(prefix), version });
    }
    for (const regions of this.#pools.values())
      regions.sort((a, b) => comparePrefix(a.region, b.region));
  }

  /** True if the base has this version, or a higher one, at any address of the prefix. */
  hasVersionAtLeast(pool: string, prefix: Prefix, version: number): boolean {
    const regions = this.#pools.get(pool) ?? [];
    const isAtLeastVersion = (entry: VersionedRegion | undefined): boolean =>
      entry !== undefined && overlaps(entry.region, prefix) && entry.version >= version;
    let low = lowerBound(regions, prefix);
    if (isAtLeastVersion(regions[low - 1])) return true;
    for (let entry = regions[low]; entry && overlaps(entry.region, prefix); entry = regions[++low])
      if (isAtLeastVersion(entry)) return true;
    return false;
  }
}
