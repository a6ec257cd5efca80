/** Tells which records a checkpoint has passed. */

import { comparePrefix, overlaps, prefixOf } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import type { BaseRecord } from './types.ts';

interface Region {
  readonly prefix: Prefix;
  readonly version: number;
}

/** The version that a base has at each address. */
export class BaseVersions {
  /** Disjoint and in address order. */
  readonly #pools = new Map<string, Region[]>();

  constructor(records: readonly BaseRecord[]) {
    for (const { pool, version, owns } of records) {
      const regions = this.#pools.get(pool) ?? [];
      this.#pools.set(pool, regions);
      for (const prefix of owns) regions.push({ prefix: prefixOf(prefix), version });
    }
    for (const regions of this.#pools.values())
      regions.sort((a, b) => comparePrefix(a.prefix, b.prefix));
  }

  /** True if the base has this version, or a higher one, at any address of the prefix. */
  hasReached(pool: string, prefix: Prefix, version: number): boolean {
    const regions = this.#pools.get(pool) ?? [];
    const reaches = (region: Region | undefined): boolean =>
      region !== undefined && overlaps(region.prefix, prefix) && region.version >= version;
    let [low, high] = [0, regions.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (comparePrefix((regions[middle] as Region).prefix, prefix) < 0) low = middle + 1;
      else high = middle;
    }
    if (reaches(regions[low - 1])) return true;
    for (
      let region = regions[low];
      region && overlaps(region.prefix, prefix);
      region = regions[++low]
    )
      if (reaches(region)) return true;
    return false;
  }
}
