/** How a cluster begins, as plain data. */
import type { Cidr } from '../address/types.ts';
import type { MemberId } from '../crypto/types.ts';
import type { Pool } from '../pool/types.ts';

/** A founder, with the prefixes that it owns from the start. */
export interface Founder {
  readonly member: MemberId;
  readonly prefixes: readonly { readonly pool: string; readonly prefix: Cidr }[];
}

/** The document that founds a cluster. Its hash is the cluster id. */
export interface Genesis {
  readonly cluster: string;
  /** 32 random hex digits, so that two clusters with the same name have different cluster ids. */
  readonly nonce: string;
  readonly pools: readonly Pool[];
  readonly founders: readonly Founder[];
  /** Keys that admit and revoke members, and sign tokens and orders. They are separate from the members' keys. */
  readonly authorities: readonly MemberId[];
}
