/** The reports and methods for departures. */

import type { Result } from '@hedgerow/core';
import type { Cidr } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { GiveUpOrder, Order } from '@hedgerow/core/internal/entries';
import type { NamedMember } from './members.ts';
import type { Status } from './status.ts';

/** The report of `hedgerow forget`: the space that a member owns, and the progress of the member's removal. */
export interface ForgetReport {
  readonly member: MemberId;
  readonly name: string;
  /** True if the member has already left or been forgotten. */
  readonly isGone: boolean;
  /** True if the member is running and connected to this node, so that it cannot be forgotten now. */
  readonly isConnected: boolean;
  /** The time since the last contact, or null if there was none since this agent started. */
  readonly lastHeardMs: number | null;
  /** The time since this revoked member last tried to connect to this node, which shows that it is running. */
  readonly triedMs?: number;
  /** Why the member is not connected, if an agent answers at its address. */
  readonly answers?: string;
  /** True if the member was revoked. Others then reject its messages, so they cannot tell whether it is running. */
  readonly isRevoked?: boolean;
  /** What the member owns according to this node. `size` is the number of addresses, capped at 2^53 - 1. */
  readonly owned: readonly {
    readonly pool: string;
    readonly prefix: Cidr;
    readonly size: number;
  }[];
  /** How many durable addresses the member is known to have, if any. */
  readonly durable?: number;
  /** Present if a plain `forget` passes the member's durable addresses to the heir. */
  readonly keepsDurable?: true;
  /** How many blocks the member pins, if any. Only a `forget` with `now` lets other members use them. */
  readonly pinnedBlocks?: number;
  /**
   * The members that were force-forgotten together with this one, and that no `forget` with `now` has named yet. Until
   * each `command` has run, `now` frees only this member's pinned blocks.
   */
  readonly heldDownFor?: readonly {
    readonly member: MemberId;
    readonly name: string;
    readonly command: string;
  }[];
  /** The predicted answer to a `forget`. Absent if the member has departed. */
  readonly preview?: {
    /** This says why a plain `forget` would be refused now. */
    readonly obstacle?: string;
    /** This says why a force-forget of this member alone would be refused now. */
    readonly forceObstacle?: string;
    /**
     * The names or ids of the members that must be force-forgotten together. The list is empty if a plain `forget` has
     * the quorums that it needs.
     */
    readonly forceWith: readonly string[];
    /** This is false if only the member's own disk stores its register. */
    readonly hasGuardians: boolean;
    /** Present if the member never started. It owns nothing, and an authority's revocation removes it. */
    readonly isUnstarted?: true;
    /** Without new contact, a guardian may count the member as running for this many more milliseconds. */
    readonly contactLeftMs?: number;
  };
  /** The hold-down that the heir applies to the forgotten member's blocks. */
  readonly restMs: number;
  readonly state: 'none' | 'running' | 'done' | 'refused';
  /** Present if the `forget` was refused because the member has started since the order. */
  readonly hasRestarted?: true;
  /** Present if a guardian refused the `forget` because of recent contact. If the member is off, that ends within this many milliseconds. */
  readonly contactEndsWithinMs?: number;
  /** The outcome or, while the operation runs, what it is waiting for. */
  readonly message?: string;
  /** The member that now owns the forgotten member's space. */
  readonly heir?: { readonly member: MemberId; readonly name: string };
}

/** The argument of `Agent.planRemoval`. The list has full member ids. */
export interface RemovalRequest {
  /** The members to remove, even if a connection has outlasted them. By default, all that are unreachable. */
  readonly lost?: readonly MemberId[] | undefined;
}

/** One command of a removal plan. */
export interface RemovalStep {
  /** `revoke` is for a member that never started. `end-pins` is a `forget` with `now`, for a departed member. */
  readonly action: 'forget' | 'force-forget' | 'revoke' | 'end-pins';
  /** Only a force-forget names more than one. */
  readonly members: readonly MemberId[];
  /** The name of each member, or its id if the name is ambiguous or unsafe in a shell. */
  readonly names: readonly string[];
  /** The command may be refused for this many more milliseconds, because of recent contact. */
  readonly waitMs: number;
  /** The time since the last contact with any of the members, in milliseconds. */
  readonly silentMs: number;
  /** What happens if a member still runs: it is shut out, its addresses are duplicated, or the cluster splits in two. */
  readonly risk: 'shut-out' | 'duplicate' | 'split';
  /** True for a `forget` that has failed here before. It may be repeated, but is no longer advised. */
  readonly hasFailed: boolean;
  /** True if an authority must sign the command. */
  readonly needsKey: boolean;
  /** The name of the operator node on which to run the command, unless it is this node. */
  readonly runOn?: string;
}

/** How to remove members that are permanently off. */
export interface RemovalReport {
  /** The commands, in order. */
  readonly steps: readonly RemovalStep[];
  /** The remaining members whose registers have no quorum. */
  readonly withoutQuorum: readonly MemberId[];
  /** The running members that this node does not know. While there are any, there are no steps. */
  readonly unknown: readonly MemberId[];
}

/** `hedgerow leave`: the progress of this node. */
export interface LeaveReport {
  /** The progress of this node's leave. `quarantined` means that a quarantine interrupted it. */
  readonly state: 'no' | 'leaving' | 'left' | 'quarantined';
  readonly waiting: Status['waiting'];
  /** Present if this node has durable addresses that another member can inherit. */
  readonly keepsDurable?: true;
  /** Why the leave stopped, and what still runs on the node. */
  readonly message?: string;
}

/** The arguments of a force-forget, for a member whose register has lost its quorum. */
export interface Unsafe {
  /** Orders signed by an authority that name this node as the heir: one for the member, and one for each member lost with it. */
  readonly orders: readonly GiveUpOrder[];
  /** With `now`, confirms that the machines of all departed members are off too. Space that came from them then skips the hold-down. */
  readonly allDestroyed?: boolean | undefined;
}

/** The options of `Agent.leave`. */
export interface LeaveOptions {
  /**
   * Releases the member's durable addresses instead of passing them to an heir. The value must equal the number of
   * those addresses. The option is required for the last node, for a force-forget, and while a member is below feature
   * level 4.
   */
  readonly releaseDurable?: number | undefined;
}

/** The options of `Agent.forget`. */
export interface ForgetOptions extends LeaveOptions {
  readonly now?: boolean | undefined;
  readonly unsafe?: Unsafe | undefined;
  readonly order?: Order | undefined;
  /** True if a program repeats its own order unattended. It is then refused if the member has started since the first one. */
  readonly isRetry?: boolean | undefined;
}

/** The agent's methods that remove members. */
export interface DepartureMethods {
  /** Plans the removal of lost members, and changes nothing. The caller must confirm that they are off before it takes a step. */
  planRemoval(request?: RemovalRequest): Result<RemovalReport>;
  /**
   * Reports what this node knows about a candidate for `forget`, and how the last attempt ended. `member` is an id, a prefix of an
   * id, or a name. Codes: `unknown-member`, `ambiguous`, `self`.
   */
  aboutForget(member: string): Result<ForgetReport>;
  /**
   * Removes a permanently stopped member and transfers all its space to this node. Returns immediately; the event `forgotten`
   * reports the outcome. Codes: those of `aboutForget`, and `not-authority` for `unsafe` and `order`.
   *
   * - `now` confirms that its disk will never boot again. That ends its hold-down and its pins, also if it was forgotten earlier.
   * - `unsafe` replaces a lost quorum of its guardians with a census of all remaining members.
   * - `order` is signed by an authority. It is required unless this node has the operator role.
   */
  forget(member: string, options: ForgetOptions): Result<ForgetReport>;
  /** Forgets a permanently stopped member. This overload takes the options as positional arguments. */
  forget(member: string, now?: boolean, unsafe?: Unsafe, order?: Order): Result<ForgetReport>;
  /** Starts handing over all of this node's space and duties. The event `left` reports completion. Codes: `alone`, `quarantined`, `durable`. */
  leave(options?: LeaveOptions): Result<LeaveReport>;
  /** The progress of `leave`. */
  leaving(): LeaveReport;
  /** Orders another node to leave. `order` is as for `forget`. Codes: `not-authority`, `not-connected`, `durable`, `ranges`, and those of `aboutForget`. */
  orderLeave(member: string, order?: Order): Promise<Result<NamedMember>>;
}
