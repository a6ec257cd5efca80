/** What is known of the addresses in one block. */
import type { Cidr } from '@hedgerow/core/address';
import type { AddressReport } from './addresses.ts';

/** `GET /v1/block`: the state of a block's addresses on this node. Empty for a block of another node. */
export interface BlockReport {
  readonly pool: string;
  readonly block: Cidr;
  /** In address order. Free addresses are not listed. */
  readonly addresses: readonly BlockAddress[];
}

/** An address that cannot be allocated now. */
export interface BlockAddress {
  readonly address: string;
  /** `resting`: in cooldown. `reserved`: the gateway or a similar address, or one that the pool excludes. */
  readonly state: 'used' | 'resting' | 'reserved';
  /** A human-readable reason why it is reserved. */
  readonly reason?: string;
  /** The attachment that holds it. */
  readonly holder?: Omit<AddressReport, 'address' | 'pool' | 'block'>;
}
