/** The reports and methods for tokens. */

import type { Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Role } from '@hedgerow/core/internal/entries';

/** The options of a join token. */
export interface TokenOptions {
  readonly ttlMs?: number;
  /** How many members may join with the token. Default: 1,024. */
  readonly uses?: number;
  /** The role of the members that join with the token. Default: `member`. */
  readonly role?: Role;
  /** Restricts the token to this member. */
  readonly member?: MemberId;
}

/** A join token that was created or used on this node. */
export interface TokenReport {
  readonly id: MemberId;
  readonly role: Role;
  /** When the token expires, in ISO 8601 and UTC. */
  readonly expiresAt: string;
  /**
   * The token's state. `used` means that it has reached its use limit. `void` means that its signer may no longer admit
   * members, or that the member it names was revoked.
   */
  readonly state: 'open' | 'expired' | 'used' | 'revoked' | 'void';
  /** How many members may join with the token. Absent means 1,024. */
  readonly uses?: number;
  /** The only member that may use the token. */
  readonly member?: MemberId;
  /** The members that joined with the token through this node. */
  readonly joined: readonly { readonly member: MemberId; readonly name: string }[];
  /** The sponsors that admitted a member with the token. */
  readonly acceptedBy: readonly MemberId[];
}

/** An invitation signed by an authority, and the seed of its bearer key, if it has one. */
export interface Prepared {
  readonly signed: Uint8Array;
  readonly bearer?: Uint8Array;
}

/** The agent's methods that manage join tokens. */
export interface TokenMethods {
  /**
   * Creates a token for `joinCluster` and `hedgerow join`. `prepared` is an invitation signed by an authority instead of this node.
   * Codes: `not-allowed`, `no-address`.
   */
  createToken(options?: TokenOptions, prepared?: Prepared): Result<string>;
  /** The join tokens that were created or used on this node. */
  tokens(): Result<readonly TokenReport[]>;
  /** Makes this node reject a token, given its id or a prefix of the id. Other sponsors still accept it. Code: `unknown-token`. */
  revokeToken(id: string): Result<TokenReport>;
}

/** The result of `Agent.reconnect`. */
export interface ReconnectReport {
  /** Why each dial failed. Empty if one succeeded, or if none was needed. */
  readonly failures: readonly string[];
}

/** A member whose machine exists, according to an orchestrator. */
export interface RosterMember {
  readonly member: MemberId;
  /** The multiaddr of its agent. */
  readonly address?: string;
}

/** The agent's methods that tell it where its cluster is now. While they name a member that it does not know, it removes none. */
export interface ReconnectMethods {
  /**
   * Dials the addresses in a token whenever a member is missing, also after a restart. Resolves after the first attempt.
   * It replaces older tokens, and does not count as a use. Codes: those of a token, and `token-network`.
   */
  reconnect(token: string): Promise<Result<ReconnectReport>>;
  /** Dials those of these members that are missing, and returns those that this node does not know. The list lasts until the next call, or five minutes. */
  setRoster(members: readonly RosterMember[]): Result<readonly MemberId[]>;
}
