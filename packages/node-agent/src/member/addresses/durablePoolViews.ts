/** A `durable=only` pool has no blocks, so the member asks a feature what is allocated in it. */
import type { Result } from '@hedgerow/core';
import type { Address } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { AddressDetail, PoolCounts } from '../../contract/addresses.ts';
import type { AddressPage, ClusterAddressDetail, PoolTotals } from '../../contract/clusterView.ts';

/** Reads the `durable=only` pools. Only `showConfirmed` and `page` ask a quorum; the other answers may be stale. */
export interface DurablePoolViews {
  nameCount(pool: string): number;
  /** The name that holds an address, if any. */
  nameAt(pool: string, address: string): string | undefined;
  show(pool: Pool, address: Address): AddressDetail;
  /** Like `show`, after a read from a quorum. */
  showConfirmed(pool: Pool, address: Address): Promise<Result<ClusterAddressDetail>>;
  /** The allocations of all these pools that match the name filter `text`. */
  page(text: string): Promise<Result<AddressPage>>;
  counts(): Promise<readonly PoolCounts[]>;
  totals(pool: Pool): Promise<PoolTotals>;
}

/** The views of the feature that keeps these pools. Every member lists one. */
export function durablePoolViews({
  features,
}: {
  readonly features: readonly { readonly durablePools?: DurablePoolViews }[];
}): DurablePoolViews {
  const views = features.find(({ durablePools }) => durablePools)?.durablePools;
  if (views === undefined) throw new Error('no feature keeps the durable=only pools');
  return views;
}
