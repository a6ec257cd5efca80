/** A libp2p peer id in its text form (`12D3Koo...`): it contains the member's Ed25519 public key. */
export type MemberId = string;

/** The cluster id: `sha256:<64 hex digits>` of the genesis. Every signature, topic and protocol id includes it. */
export type NetworkId = string;

/** Signs as one member. Ed25519, deterministic (RFC 8032). */
export interface Signer {
  readonly member: MemberId;
  sign(bytes: Uint8Array): Uint8Array;
}

/** True when `signature` over `bytes` is that member's. Never throws; a malformed member id is false. */
export type Verify = (member: MemberId, bytes: Uint8Array, signature: Uint8Array) => boolean;
