/** The reducer's inputs and effects: its contract with the shell that runs it. */

import type { Cidr } from '../../address/types.ts';
import type { ObservedBinding } from '../../claims/agent/observedNames.ts';
import type { BlockStock } from '../../claims/allocation/freeAddresses.ts';
import type { HandoverRole } from '../../claims/allocation/handover.ts';
import type { SpaceRequest } from '../../claims/messages/blockRequests.ts';
import type { VmQuestion } from '../../claims/messages/vmLookups.ts';
import type { MemberId, Signer, Verify } from '../../crypto/types.ts';
import type { DrainLists } from '../../entries/drainOrder.ts';
import type { GiveUpOrder, Order } from '../../entries/order.ts';
import type {
  ClusterEntry,
  MemberBody,
  RecordId,
  SignedRecord,
  SignedRegister,
} from '../../entries/types.ts';
import type { DurableChange } from '../../estate/changes.ts';
import type { Estate } from '../../estate/types.ts';
import type { FenceStep } from '../../fence/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { AcceptorRecord } from '../../register/acceptorAnswers.ts';
import type { Versioned } from '../../register/types.ts';
import type { Replica, Update } from '../../replica/types.ts';
import type { DisownedStart, Message, NameBinding, Piece } from './messages.ts';

export type { BlockStock } from '../../claims/allocation/freeAddresses.ts';
export type { FreeHint, Message, NameBinding, RefusalReason } from './messages.ts';

/** The environment that the shell passes to each step. Core has no clock and no randomness of its own. */
export interface Env {
  /** Monotonic milliseconds. Timeouts and pacing only: safety never depends on it. */
  readonly nowMs: number;
  /**
   * The wall clock, in milliseconds since the epoch. Only offline blocks that are not pinned need it. If it is missing, they do not open
   * before this start is confirmed.
   */
  readonly wallMs?: number;
  /** Returns a uniformly distributed random number in [0, 1). */
  readonly random: () => number;
  readonly signer: Signer;
  readonly verify: Verify;
  /** This node's replica. Only the reducer may change it. */
  readonly replica: Replica;
  /** This node's restrictions that no majority has confirmed, by pool. Each change replaces the map. */
  readonly restrictions?: ReadonlyMap<string, PoolRestriction>;
}

/** What a node withholds from a pool beyond the pool's published properties. The lists have ranges, prefixes or addresses. */
export interface PoolRestriction {
  readonly exclude: readonly string[];
  readonly static: readonly string[];
  readonly disabled: boolean;
}

/** How full one committed block is, as the run directory shows it. */
export interface BlockUsage {
  readonly pool: string;
  readonly prefix: Cidr;
  readonly used: number;
  /** How many of the block's addresses, in use or not, the node remembers for named containers. */
  readonly previous?: number;
  /** True if the block's address is on this node for a handover. It is set only for blocks found at startup. */
  readonly isBorrowed?: true;
  /** True if plugins can allocate from the block. The reducer closes such a block if the register does not list it. */
  readonly isOpen?: true;
}

/** The stored record of a node's offline blocks. Times are wall-clock milliseconds. */
export interface OfflineMarks {
  readonly blocks: readonly Piece[];
  /** The offline blocks whose pins every member has stored. They need no confirmation, and do not expire. */
  readonly pinned?: readonly Piece[];
  /** The boot nonce of the start that last confirmed that this node owns the offline blocks. */
  readonly start: string;
  /** When the offline blocks were last confirmed. It is absent once the node has had a reason to doubt what it owns. */
  readonly confirmedAtMs?: number;
  /** The latest time that the wall clock has shown since the last confirmation. */
  readonly seenAtMs: number;
}

/** What a node stores about clones. */
export interface CloneRecord {
  readonly disowned: readonly DisownedStart[];
  /** A start of this state directory was disowned. */
  readonly isClone?: true;
  /** An earlier start had a reason to doubt this state directory, and neither its peers nor an operator have confirmed it since. */
  readonly isUnconfirmed?: true;
  /** The start at which an operator last adopted this state directory. Statements about earlier starts do not count. */
  readonly adoptedAt?: string;
}

/** An input to the reducer: a message, a tick, a local request, or the result of an effect. */
export type Input =
  /** Starts the node with the state that the shell has read from its database. */
  | {
      readonly type: 'start';
      readonly register: Versioned;
      readonly bootNonce: string;
      /**
       * The copies of registers that this node stores as a guardian. Once other members guard this node's own register,
       * the list also has that register's first epoch.
       */
      readonly acceptors?: readonly AcceptorRecord<Estate>[];
      /**
       * The boot nonces of this state directory's earlier starts, whether or not they reached the register: guardians
       * may know any of them. Any other nonce in the register proves a rollback or a clone. Default: only the one in
       * `register`.
       */
      readonly nonces?: readonly string[];
      /**
       * Why the shell suspects a rollback or a clone, such as a changed machine id. The node quarantines itself and
       * withholds its votes during this start.
       */
      readonly suspicion?: string;
      /** The boot nonces that this state directory created itself, oldest first. */
      readonly earlierStarts?: readonly string[];
      /** The record of the last `clones` event. */
      readonly clones?: CloneRecord;
      /** The operator confirms that no other machine runs with this state directory (`--adopt`). */
      readonly isAdopted?: boolean;
      /** The state directory was copied, moved or restored. Peers must confirm it, unless `isAlone` is set. */
      readonly isCopied?: boolean;
      /** The operator confirms that no other member is left to contact (`--alone`). */
      readonly isAlone?: boolean;
      /** The node was told to `leave` before this start, and goes on with it. */
      readonly isLeaving?: boolean;
      /** The blocks that are in the run directory at startup, even if this member does not own them. Default: none. */
      readonly found?: readonly BlockUsage[];
      /** How many blocks of each pool to keep open for use after a reboot without a quorum. Default: 0. */
      readonly offlineBlocks?: number;
      /**
       * If true, `offlineBlocks` is only an upper limit. The node keeps as many offline blocks as its containers need,
       * and none in a small pool.
       */
      readonly fitsOfflineBlocks?: boolean;
      /** If true, the node pins its offline blocks, and then uses them without a time limit. */
      readonly pinsBlocks?: boolean;
      /** If present, a program chooses the offline blocks, and has chosen these. */
      readonly chosenBlocks?: readonly Piece[];
      /**
       * The record of offline blocks that the last `persistOffline` effect stored. The shell must pass it even if
       * `offlineBlocks` is 0 now.
       */
      readonly offlineMarks?: OfflineMarks;
      /** The table of sticky names that the shell stored after the last `names` event. Default: empty. */
      readonly names?: readonly NameBinding[];
      /**
       * True if the shell sends hold-down probes, so that only a `probed` input ends a hold-down. This field is not a
       * stable API.
       */
      readonly probesHoldDowns?: boolean;
    }
  /** Reports which addresses of a holding answered a hold-down probe. */
  | ({
      readonly type: 'probed';
      readonly answered: readonly string[];
      readonly failure?: string;
    } & Piece)
  /**
   * Reports that this node has had no quorum for `afterMs`, so other members may have forgotten it. This input is not a
   * stable API.
   */
  | { readonly type: 'isolated'; readonly afterMs: number }
  /**
   * Reports the used and released addresses at the wall-clock time `atMs`, for all pools whose sticky addresses move
   * between nodes. The shell sends this input when those addresses change.
   */
  | {
      readonly type: 'namesSeen';
      readonly addresses: readonly ObservedBinding[];
      readonly atMs: number;
      readonly questions?: readonly VmQuestion[];
    }
  /**
   * An operator removes the binding of this sticky address.
   */
  | { readonly type: 'dropName'; readonly pool: string; readonly prefix: Cidr }
  /** Replaces the `namedRanges` of a host. */
  | { readonly type: 'namedRanges'; readonly ranges: readonly Cidr[] }
  /** Replaces the `chosenBlocks` of the start. `isEstablished` means that the peer's first start has succeeded. */
  | { readonly type: 'chosen'; readonly blocks: readonly Piece[]; readonly isEstablished: boolean }
  /** The program of a peer waits for any range of this pool that is outside `excluded`. */
  | { readonly type: 'rangeWanted'; readonly pool: string; readonly excluded: readonly Cidr[] }
  /** The program of a peer waits for exactly this range. */
  | ({ readonly type: 'rangeWanted' } & Piece)
  /**
   * Reports that a peer's block is open, so that its program may choose it. Such a block has no files: it opens at once,
   * and stays open while it is chosen. For `request`, see `published`.
   */
  | ({ readonly type: 'rangeOpen'; readonly request?: number } & Piece)
  /** The program of a peer replaces the departed member `former`, and asks for one of the blocks that it pins. */
  | ({ readonly type: 'inherit'; readonly former: MemberId } & Piece)
  /** That program cannot be sure of the last pin statement of `former`. It repeats the input until its own statement says so. */
  | { readonly type: 'doubtPins'; readonly former: MemberId }
  /** That program has all known ranges of `former`, and ends their pins. `order` is needed unless this node is an operator or the heir. */
  | { readonly type: 'endKnownPins'; readonly former: MemberId; readonly order?: Order }
  /** The program of a peer confirms that its copied state directory lacks nothing. */
  | { readonly type: 'restoreConfirmed' }
  /** The first start of a peer was refused, so the connected members should replace it as a guardian. */
  | { readonly type: 'standDown' }
  /** A `persistOffline` effect has ended. With a `failure`, it left the database as it was. */
  | { readonly type: 'offlineStored'; readonly failure?: string }
  /**
   * Reports the result of a `persistCheckpoint` effect. After a `failure`, the database is unchanged. This input is not
   * a stable API.
   */
  | { readonly type: 'checkpointStored'; readonly failure?: string }
  /**
   * An operator confirms the checkpoint that this node has downloaded and cannot confirm itself. This input is not a
   * stable API.
   */
  | { readonly type: 'takeCheckpoint'; readonly id: string }
  /** A `persistAcceptor` effect is durable. Each is answered by either this input or `acceptorPersistFailed`. */
  | { readonly type: 'acceptorPersisted'; readonly owner: MemberId; readonly epoch: number }
  | { readonly type: 'acceptorPersistFailed'; readonly owner: MemberId; readonly epoch: number }
  /** An operator forgets a permanently stopped member. Ends in an event `forgotten`. */
  | {
      readonly type: 'forget';
      readonly member: MemberId;
      readonly now: boolean;
      /** An authority's signed order. Required unless this node is an operator. */
      readonly order?: Order;
      /** The number of durable addresses that the operator agreed to release. */
      readonly releaseDurable?: number | undefined;
      /** True if a program repeats its earlier order, without a new confirmation that the member is off. */
      readonly isRetry?: boolean | undefined;
    }
  /**
   * An operator force-forgets members that were lost together. Each member needs an authority's order that names this
   * node as the heir. The reducer runs a census, and then emits a `forgotten` event for each member.
   */
  | {
      readonly type: 'giveUp';
      /** The number of durable addresses that the operator agreed to release. */
      readonly releaseDurable?: number | undefined;
      readonly now: boolean;
      /** With `now`: the machines of all departed members are off too, so no space needs a hold-down for them. */
      readonly allDestroyed?: boolean | undefined;
      readonly orders: readonly [GiveUpOrder, ...(readonly GiveUpOrder[])];
    }
  /**
   * Requests changes of durable addresses. The shell reads the outcome from the stored register. This input is not a
   * stable API: programs call `Agent.allocateDurable`.
   */
  | { readonly type: 'durable'; readonly changes: readonly DurableChange[] }
  /**
   * Tells the node to hand over all its space and leave. Waiting codes show the progress, and the event `left` reports
   * the end.
   */
  | { readonly type: 'leave' }
  /** Issues or renews the drain order. */
  | ({ readonly type: 'orderDrains'; readonly cordoned?: readonly MemberId[] } & DrainLists)
  /** A `persist` effect is durable. Each is answered by either this input or `onPersistFailed`. */
  | { readonly type: 'persisted'; readonly write: number }
  /** A `persist` effect failed and left the database as it was. The reducer will try again. */
  | { readonly type: 'persistFailed'; readonly write: number; readonly reason: string }
  /** A peer has connected. The estimate `roundTripMs` (default: 0) extends the timeouts for its answers. */
  | { readonly type: 'connected'; readonly peer: MemberId; readonly roundTripMs?: number }
  /**
   * A peer has disconnected. `isSilent` means that the connection timed out instead of closing. The member may be
   * stalled, or its link broken.
   */
  | { readonly type: 'disconnected'; readonly peer: MemberId; readonly isSilent?: boolean }
  | {
      readonly type: 'message';
      readonly from: MemberId;
      readonly message: Message;
      /**
       * The current state of the blocks in the run directory. The shell adds it to a `survey`, and to a `request` for a
       * specific address. Without it, the reducer uses the last `usage` input and knows of no cooldowns.
       */
      readonly blocks?: readonly BlockStock[];
    }
  | { readonly type: 'gossip'; readonly update: Update; readonly from: MemberId }
  /** This node's announcement, which is published if it differs from the one in the replicated set. */
  | {
      readonly type: 'announce';
      readonly body: Omit<MemberBody, 'network' | 'member' | 'sequence'>;
      /** This agent's feature level, which the node publishes once. */
      readonly level?: number;
    }
  /** Signed entries to publish, about membership, pools, dispute resolutions or a former member's pins. */
  | { readonly type: 'membership'; readonly entries: readonly (ClusterEntry | SignedRegister)[] }
  /**
   * Requests a step in the migration of a pool from another allocator.
   */
  | { readonly type: 'migration'; readonly pool: string; readonly step: FenceStep }
  /** Reports the usage of all non-empty blocks. The shell sends it when the usage changes, at most once a second. */
  | { readonly type: 'usage'; readonly blocks: readonly BlockUsage[] }
  /**
   * Reports, as merged prefixes, all addresses of a pool that this host withholds because other machines use them.
   * `held` lists the held addresses, whose blocks stay with this node. The input replaces the pool's previous report,
   * and is not stored.
   */
  | {
      readonly type: 'withheld';
      readonly pool: string;
      readonly prefixes: readonly Cidr[];
      readonly held?: readonly Cidr[];
    }
  /**
   * Reports that an ADD found no free address in this pool, and waits. `count` is the number of ADDs that wait with the
   * same request (default: 1). `vm` identifies the VM whose pod needs the `requested` address: see `vmInterfaceId`.
   */
  | ({ readonly type: 'wanted'; readonly count?: number; readonly vm?: string } & SpaceRequest)
  /**
   * Answers a `closeBlock` effect that closes a block for a handover. `isUsedByVm` means that the block is closed, and
   * that a pod of the migrating VM has its address.
   */
  | {
      readonly type: 'lent';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
      readonly isUsedByVm: boolean;
    }
  /**
   * Reports that a block is open in the run directory.
   *
   * Each effect on a block has a request number. In every report about a block, `request` is the number of the latest
   * effect that the shell has begun for it, or 0 if there is none. The reducer drops a `published` or `withdrawn` input
   * that a later effect has superseded. A shell that omits `request` must not delay effects on blocks.
   */
  | {
      readonly type: 'published';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
    }
  /** A withdrawn block has left the run directory, after it became empty and its cooldown ended. */
  | {
      readonly type: 'withdrawn';
      /** What remained of the cooldown, if the request had `skipsCooldown`. */
      readonly cooldownMs?: number;
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
    }
  /**
   * Something other than the agent removed data from the run directory, so addresses that look free may be in use.
   * `lost` says what: a block that was opened in this boot, entries in it, or the block journal that identifies the
   * directory (`notes`).
   */
  | {
      readonly type: 'wiped';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
      readonly lost: 'block' | 'entries' | 'notes';
    }
  /**
   * An operator has confirmed that no running container has an address of a wiped block, and the confirmation is stored
   * in the run directory. The shell then sends a `withdrawn` input for each wiped block once it is empty.
   */
  | { readonly type: 'lossAccepted' }
  /**
   * The process or its machine was suspended for more than half of `forgetRestMs`, so others may be using this node's
   * blocks by now.
   */
  | { readonly type: 'stoodStill' }
  /** The agent is about to stop cleanly. It tells its guardians, so that they accept its next start without a delay. */
  | { readonly type: 'stopping' }
  /** The time asked for with `wake` came. Early and spurious ticks are harmless. */
  | { readonly type: 'tick' };

/** The events that the reducer reports to the shell. */
export type ClusterEvent =
  /** These records are new in the replicated set. The ownership view shows their effect. */
  | { readonly type: 'ownership'; readonly records: readonly SignedRecord[] }
  /** Members that sent a new announcement, were admitted or revoked, or whose registers moved or were sealed. */
  | { readonly type: 'members'; readonly members: readonly MemberBody[] }
  /** An authority changed these pools, which have their new properties. Emitted before any effect of the change. */
  | { readonly type: 'pools'; readonly pools: readonly Pool[] }
  /** The migration fences may have changed. Plugins must have them before the next effect is carried out. */
  | { readonly type: 'fences' }
  /** The table of sticky names has changed. The shell should tell plugins soon, and may store the table later. */
  | { readonly type: 'names' }
  /** The shell must store this record durably, and pass it to the next start. */
  | { readonly type: 'clones'; readonly record: CloneRecord }
  /**
   * The replicated set now continues from this stored checkpoint, so the shell may replace its stored updates with a
   * snapshot. `isChecked` means that this node computed the checkpoint itself.
   */
  | {
      readonly type: 'checkpoint';
      readonly generation: number;
      readonly id: string;
      readonly isChecked: boolean;
    }
  | { readonly type: 'alarm'; readonly alarm: Alarm }
  /** Reports how a `forget` ended. If it was refused, nothing changed. If it is done, `heir` has all the space. */
  | {
      readonly type: 'forgotten';
      readonly member: MemberId;
      readonly outcome: 'done' | 'refused';
      /** The member that now owns the space: this node, or another member that forgot the owner first. */
      readonly heir?: MemberId;
      /** Present if the `forget` was refused because the member has started since the order. */
      readonly hasRestarted?: true;
      /** The cause of the diagnostic `refused`, if one applies. */
      readonly cause?: string;
      readonly message: string;
    }
  /** This node has begun or stopped to drain. */
  | { readonly type: 'draining'; readonly isDraining: boolean }
  /** The leave is complete: this node owns no space and guards no register, so the agent may stop. */
  | { readonly type: 'left' };

/**
 * An action that the reducer requests. The shell performs effects **in order**, and those of one step before those of
 * the next.
 *
 * Contract: an effect that depends on a `persist`, such as sending a message, publishing an entry or opening a block,
 * is emitted only by the step that handles the matching `persisted` input. If a `persist` fails, the shell reports
 * `onPersistFailed` and changes nothing.
 */
export type Effect =
  /** Stores the register's new value, entries of the replicated set, or both, in one durable transaction. */
  | {
      readonly type: 'persist';
      readonly write: number;
      readonly register?: Versioned;
      readonly update?: Update;
    }
  /**
   * Durably writes this guardian's copy of a register, by owner and epoch. Answered by `acceptorPersisted` or
   * `acceptorPersistFailed`.
   */
  | { readonly type: 'persistAcceptor'; readonly record: AcceptorRecord<Estate> }
  /**
   * Deletes this guardian's copy of an epoch that the replicated set proves to be over. The shell must keep the copy
   * unless that proof is on disk. Not answered.
   */
  | { readonly type: 'dropAcceptor'; readonly owner: MemberId; readonly epoch: number }
  /**
   * Durably replaces the record of the offline blocks. The shell answers with `offlineStored`. Only a node that has or
   * had offline blocks emits this effect.
   */
  | { readonly type: 'persistOffline'; readonly marks: OfflineMarks }
  /**
   * Durably replaces the stored checkpoint, and stores `update` in the same transaction. Answered by
   * `checkpointStored`. Occurs only on a node that announces a feature level.
   */
  | { readonly type: 'persistCheckpoint'; readonly bytes: Uint8Array; readonly update?: Update }
  /**
   * Stores entries that were received from peers. The shell may delay the write, because one round of anti-entropy
   * restores lost entries.
   */
  | { readonly type: 'storeLater'; readonly update: Update }
  /**
   * Sends a message. With `isAfterStore`, the shell first makes all updates of `storeLater` durable, and drops the
   * message if it cannot.
   */
  | {
      readonly type: 'send';
      readonly to: MemberId;
      readonly message: Message;
      readonly isAfterStore?: true;
    }
  /**
   * Gossips a stored update. The shell builds the message with `Replica.sent`, which may add this node's earlier
   * entries from the clock `since` on. With `isSent`, every member already has a direct copy, so the shell sends nothing.
   */
  | {
      readonly type: 'gossip';
      readonly update: Update;
      readonly since: number;
      readonly isSent?: true;
    }
  /**
   * Stay connected to these members, or to all if undefined. Any other member is dialled when there is a message for
   * it, gets that message once connected, and is disconnected when idle.
   */
  | { readonly type: 'peers'; readonly stayConnectedTo: readonly MemberId[] | undefined }
  /** The gossip in this step's input was hostile or damaged: do not forward it, and penalize its sender. */
  | { readonly type: 'reject' }
  /**
   * The gossip in this step's input was sent or written by a node that is not known as a member: drop it without a
   * penalty.
   */
  | { readonly type: 'ignore' }
  /**
   * Creates a block's directory in the run directory, at most once per boot. The shell answers with `published` or
   * `wiped`. `isNew` means that the block has just left the reserve, so no container can have one of its addresses,
   * even if the run directory was wiped.
   */
  | {
      readonly type: 'publishBlock';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
      readonly isNew: boolean;
    }
  /**
   * Moves a block to draining/, waits out its cooldown, and removes it. Safe to repeat. Answered by `withdrawn`, or by
   * `published` if the block came into use meanwhile and stays open. `skipsCooldown`: its one address moves with its
   * sticky name and needs no cooldown, or this node drains and the block's next owner waits instead.
   */
  | {
      readonly type: 'withdrawBlock';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
      readonly skipsCooldown?: true;
    }
  /** Closes a block by moving it to draining/, where it stays. The cause is a dispute, an alarm or a `handover`. */
  | {
      readonly type: 'closeBlock';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
      readonly handover?: HandoverRole;
    }
  /**
   * Reopens a closed block, keeping its allocations. Answered like `publishBlock`, or by `withdrawn` if it has already
   * left the run directory.
   */
  | {
      readonly type: 'reopenBlock';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
    }
  /** Requests a `tick` input at this monotonic time. It replaces the previous `wake`. */
  | { readonly type: 'wake'; readonly atMs: number }
  | { readonly type: 'event'; readonly event: ClusterEvent };

/** The phase of a node's life cycle, which `status` shows as its state. */
export type Phase = 'joining' | 'ready' | 'isolated' | 'quarantined' | 'leaving';

/** A waiting code: something that the node cannot do yet, with a message that says why. */
export interface Waiting {
  readonly code: string;
  /** The cause within the waiting code. `args` has the values in its message. See docs/reference/diagnostics.md. */
  readonly cause?: string;
  readonly args?: Readonly<Record<string, unknown>>;
  readonly pool?: string;
  /** The member that the waiting code concerns. */
  readonly member?: MemberId;
  readonly message: string;
  /** The text that follows the count when several waiting codes of this kind are summarized in one line. */
  readonly many?: string;
}

/** A condition that needs an operator. The alarm stays raised until its cause is gone. */
export interface Alarm {
  readonly code:
    | 'dispute'
    | 'rolled-back'
    | 'wiped'
    | 'storage'
    | 'clone'
    /** Two values were signed under one ballot, so the register accepts no more writes. */
    | 'frozen'
    /** This member was forgotten or has left, and its space belongs to others. */
    | 'forgotten'
    /** Containers use blocks that this node found in its run directory and does not own. */
    | 'strays'
    /** Another machine uses the address of a container. The agent raises this alarm, not the reducer. */
    | 'duplicate'
    /** An agent of another cluster answers where a peer is expected. The agent raises this alarm too. */
    | 'other-cluster'
    /** The name log has two histories, or had. The agent raises this alarm. */
    | 'names-forked'
    /** This node has refused an entry of the name log. The agent raises this alarm. */
    | 'names-invalid'
    | 'revoked'
    /** This node has had no quorum for so long that it may have been forgotten. */
    | 'isolated'
    /** Checkpoints are overdue, or this node cannot follow them. */
    | 'checkpoint'
    /**
     * This node suspects its own rollback, and has stopped voting in the current epochs of the registers that it
     * guards.
     */
    | 'abstains';
  /** The cause within the alarm's code. `args` has the values in its message. See docs/reference/diagnostics.md. */
  readonly cause?: string;
  readonly args?: Readonly<Record<string, unknown>>;
  /** The other member that the alarm concerns, if any. */
  readonly member?: MemberId;
  readonly message: string;
  /** The records that contradict each other, if the alarm is about a dispute. */
  readonly records?: readonly RecordId[];
  /** Each report of the alarm appends the current number of addresses in use on this node. */
  readonly countsLive?: true;
}
