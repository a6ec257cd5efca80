/** What the member reads from the feature that uses its blocks, to report on addresses and to answer other members. */
import type { Address, Prefix } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import type {
  AddressDetail,
  AddressReport,
  BlockAddress,
  PoolCounts,
} from '../../contract/addresses.ts';
import type { Steps } from '../../support/turns.ts';
import type { MachineFindings } from '../status/unavailable.ts';
import type { LocalTotals } from './localTotals.ts';

/** Selects allocations. It sees blocks and addresses in address order. */
type AllocationFilter = (pool: string, prefix: Prefix) => boolean;

/** What only the allocator knows about an address. */
export type LocalDetail = Pick<
  AddressDetail,
  'blockState' | 'reserved' | 'holder' | 'restLeftMs' | 'keptLeftMs'
>;

/** The allocations in this member's blocks. */
export interface LocalAllocations {
  /** Undefined unless the allocated addresses are used on the member's own machine. */
  readonly machine?: LocalMachine;
  list(filter?: AllocationFilter): Promise<readonly AddressReport[]>;
  describe(pool: Pool, address: Address): LocalDetail;
  /** The addresses of a block that cannot be allocated now. */
  listBlock(pool: Pool, block: Prefix): readonly BlockAddress[];
  /** The allocated addresses that `pool` would no longer allocate. */
  listDisallowed(pool: Pool): readonly AddressReport[];
  /** This node's share of each pool's totals. */
  totals(): Steps<readonly LocalTotals[]>;
  /** Counts the addresses in each pool, in the categories that the metrics use. */
  poolCounts(): Steps<readonly PoolCounts[]>;
}

/** The machine on which the allocated addresses are used. */
export interface LocalMachine {
  readonly findings: MachineFindings;
  holderOf(pool: Pool, address: Address): AddressDetail['holder'];
  /** Reads the addresses in the machine's other network namespaces. `unseen` says which it could not inspect. */
  scan(): Promise<{
    readonly addresses: readonly { address: Address; text: string; namespace: string }[];
    readonly unseen?: string | undefined;
  }>;
}

function* countNothing(): Steps<readonly never[]> {
  yield;
  return [];
}

/** The allocations of a member that allocates nothing from blocks. */
export const noAllocations: LocalAllocations = {
  list: async () => [],
  describe: () => ({}),
  listBlock: () => [],
  listDisallowed: () => [],
  totals: countNothing,
  poolCounts: countNothing,
};
