/** What happens to a node and what it does: the contract between the reducer and the shell that runs it. */

import type { Cidr } from '../../address/types.ts';
import type { SeenName } from '../../claims/agent/seenNames.ts';
import type { HandoverRole } from '../../claims/allocation/handover.ts';
import type { BlockStock } from '../../claims/allocation/stock.ts';
import type { VmQuestion } from '../../claims/messages/vmLookups.ts';
import type { SpaceWish } from '../../claims/messages/wanted.ts';
import type { MemberId, Signer, Verify } from '../../crypto/types.ts';
import type { GiveUpOrder, Order } from '../../entries/order.ts';
import type { ClusterEntry, MemberBody, RecordId, SignedRecord } from '../../entries/types.ts';
import type { DurableChange } from '../../estate/changes.ts';
import type { Estate } from '../../estate/types.ts';
import type { FenceStep } from '../../fence/index.ts';
import type { Dispute } from '../../ownership/types.ts';
import type { Pool } from '../../pool/types.ts';
import type { AcceptorRecord } from '../../register/judgement.ts';
import type { Versioned } from '../../register/types.ts';
import type { Replica, Update } from '../../replica/types.ts';
import type { Message, NameBinding, Piece } from './messages.ts';

export type { BlockStock } from '../../claims/allocation/stock.ts';
export type { FreeHint, Message, NameBinding, RefusalReason } from './messages.ts';

/** What the world gives to a step. Core has no clock and no randomness of its own. */
export interface Env {
  /** Monotonic milliseconds. Timeouts and pacing only: safety never depends on it. */
  readonly nowMs: number;
  /** The wall clock, in milliseconds since the epoch. Only offline blocks need it: without it, they never open unconfirmed. */
  readonly wallMs?: number;
  /** Uniform in [0, 1). */
  readonly random: () => number;
  readonly signer: Signer;
  readonly verify: Verify;
  /** Owned by the reducer: nobody else may change it. */
  readonly replica: Replica;
}

/** How full one committed block is, as the run directory shows it. */
export interface BlockUsage {
  readonly pool: string;
  readonly prefix: Cidr;
  readonly used: number;
  /** Only among the blocks that a start found: its address is here for a handover. */
  readonly isBorrowed?: true;
  /** Plugins can allocate from it. The reducer closes such a block if the register does not list it. */
  readonly isOpen?: true;
}

/** The stored record of a node's offline blocks. Times are wall-clock milliseconds. */
export interface OfflineMarks {
  readonly blocks: readonly Piece[];
  /** The boot nonce of the start that confirmed them last. */
  readonly start: string;
  /** When it did so. Absent once the node has had a reason to doubt what it owns. */
  readonly confirmedAtMs?: number;
  /** The latest time that the clock has shown since. */
  readonly seenAtMs: number;
}

/** What happens to a node. */
export type Input =
  /** The shell starts the node on what it read from its database. */
  | {
      readonly type: 'start';
      readonly register: Versioned;
      readonly bootNonce: string;
      /** Registers of others that this store keeps, and this node's own of epoch 1 once guardians took it over. */
      readonly acceptors?: readonly AcceptorRecord<Estate>[];
      /**
       * Boot nonces of this store's starts before, written or not: guardians may still know each of them. Another one
       * in the register proves a rollback or a clone. Default: only the one in `register`.
       */
      readonly nonces?: readonly string[];
      /** Why this store suspects that it went back in time (another machine, say); its guardian duty ends. */
      readonly suspicion?: string;
      /** The operator's word that no other member is left to ask (`--alone`). */
      readonly isAlone?: boolean;
      /** The node was told to `leave` before this start, and goes on with it. */
      readonly isLeaving?: boolean;
      /** Blocks that lie in the run directory, whoever put them there. Default: none. */
      readonly found?: readonly BlockUsage[];
      /** How many blocks of each pool to keep open for use after a reboot without a quorum. Default: 0. */
      readonly offlineBlocks?: number;
      /** What the last `persistOffline` stored. It must be passed even if `offlineBlocks` is 0 now. */
      readonly offlineMarks?: OfflineMarks;
      /** The table of names as it was after an earlier event `names`. Default: empty. */
      readonly names?: readonly NameBinding[];
      /** True if a hold-down ends only by an input `probed`. Not stable. */
      readonly probesHoldDowns?: boolean;
    }
  /** The addresses that answered a probe of a holding in hold-down. Not stable. */
  | ({
      readonly type: 'probed';
      readonly answered: readonly string[];
      readonly failure?: string;
    } & Piece)
  /** This node has had no quorum for `afterMs`, so the others may have forgotten it. Not stable. */
  | { readonly type: 'isolated'; readonly afterMs: number }
  /** The used and released addresses of all pools that follow names, at the wall-clock time `atMs`. Sent when they changed. Not stable. */
  | {
      readonly type: 'namesSeen';
      readonly addresses: readonly SeenName[];
      readonly atMs: number;
      readonly questions?: readonly VmQuestion[];
    }
  /** An operator frees this address of the name that it is kept for. Not stable: programs call `Agent.dropName`. */
  | { readonly type: 'dropName'; readonly pool: string; readonly prefix: Cidr }
  /** A `persistOffline` effect has ended. With a `failure`, it left the database as it was. */
  | { readonly type: 'offlineStored'; readonly failure?: string }
  /** A `persistCheckpoint` effect has ended. With a `failure`, it left the database as it was. Not stable. */
  | { readonly type: 'checkpointStored'; readonly failure?: string }
  /** An operator confirms the checkpoint that this node has downloaded and cannot confirm itself. Not stable. */
  | { readonly type: 'takeCheckpoint'; readonly id: string }
  /** A `persistAcceptor` effect is durable. Exactly one of these two follows each. */
  | { readonly type: 'acceptorPersisted'; readonly owner: MemberId; readonly epoch: number }
  | { readonly type: 'acceptorPersistFailed'; readonly owner: MemberId; readonly epoch: number }
  /** The operator's word that a member is off for good. Ends in an event `forgotten`. */
  | {
      readonly type: 'forget';
      readonly member: MemberId;
      readonly now: boolean;
      /** Of an authority, where this node is none whose own word counts. */
      readonly order?: Order;
      /** The number of durable addresses that the operator agreed to release. */
      readonly releaseDurable?: number | undefined;
    }
  /**
   * The same of members that were lost together, where no quorum is left: by a census of all that live. One order for each, which
   * names this node as the heir. Ends in an event `forgotten` for each.
   */
  | {
      readonly type: 'giveUp';
      /** The number of durable addresses that the operator agreed to release. */
      readonly releaseDurable?: number | undefined;
      readonly now: boolean;
      readonly orders: readonly [GiveUpOrder, ...(readonly GiveUpOrder[])];
    }
  /** Changes of durable addresses. The stored register shows the outcome. Not stable: programs call `Agent.allocateDurable`. */
  | { readonly type: 'durable'; readonly changes: readonly DurableChange[] }
  /** Hand everything over and stop. Ends in an event `left`; progress is in `waiting`. */
  | { readonly type: 'leave' }
  /** A `persist` effect is durable. Exactly one of these two follows each `persist`. */
  | { readonly type: 'persisted'; readonly write: number }
  /** A `persist` effect failed and left the database as it was. The reducer will try again. */
  | { readonly type: 'persistFailed'; readonly write: number; readonly reason: string }
  /** `roundTripMs`: an estimate, by which the wait for this member's answers is extended. Default: 0. */
  | { readonly type: 'connected'; readonly peer: MemberId; readonly roundTripMs?: number }
  /** `isSilent`: the connection did not end, but nothing came over it any more. That member may hang, or its link be broken. */
  | { readonly type: 'disconnected'; readonly peer: MemberId; readonly isSilent?: boolean }
  | {
      readonly type: 'message';
      readonly from: MemberId;
      readonly message: Message;
      /** With a `survey`, or a `request` for a requested address: the blocks as the run directory has them now. Default: the last `usage` counts, and no cooldown is known. */
      readonly blocks?: readonly BlockStock[];
    }
  | { readonly type: 'gossip'; readonly update: Update; readonly from: MemberId }
  /** What this node says of itself (name, addresses) when it differs from what the set has. */
  | {
      readonly type: 'announce';
      readonly body: Omit<MemberBody, 'network' | 'member' | 'sequence'>;
      /** The feature level of this agent, published once. Not stable. */
      readonly level?: number;
    }
  /** Who is a member, what a pool is like, or how a dispute ends, signed here or elsewhere, for the set. */
  | { readonly type: 'membership'; readonly entries: readonly ClusterEntry[] }
  /** A step in the migration of a pool from another allocator. Not stable: programs call `Agent.migrate`. */
  | { readonly type: 'migration'; readonly pool: string; readonly step: FenceStep }
  /** Use of all blocks that hold anything; one that is not listed is empty. Sent when it changed, at most once a second. */
  | { readonly type: 'usage'; readonly blocks: readonly BlockUsage[] }
  /**
   * All addresses of a pool that this host keeps from its plugins because other machines use them, merged. It replaces the last such
   * input, and is not stored. `held`: those that are live on this host without a claim; their blocks stay with this node.
   */
  | {
      readonly type: 'withheld';
      readonly pool: string;
      readonly prefixes: readonly Cidr[];
      readonly held?: readonly Cidr[];
    }
  /** An ADD found nothing free in this pool and waits. `count`: how many wait with this wish, default 1. `vm`: the launcher pod that wants `requested`, see `vmOf`. */
  | ({ readonly type: 'wanted'; readonly count?: number; readonly vm?: string } & SpaceWish)
  /** The answer to each `closeBlock` that lends. `isUsedByVm`: the block is closed, and a pod of that VM has its address. Not stable. */
  | {
      readonly type: 'lent';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
      readonly isUsedByVm: boolean;
    }
  /**
   * A block is open in the run directory. In each answer about a block, `request` is that of the latest effect that the shell has begun
   * for it, or 0 if there is none. The reducer drops a `published` or `withdrawn` that a later effect has superseded. A shell that omits
   * `request` must not delay effects on blocks.
   */
  | {
      readonly type: 'published';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
    }
  /** A withdrawn block was empty, rested, and is gone from the run directory. */
  | {
      readonly type: 'withdrawn';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
    }
  /**
   * Containers may use addresses of a block that look free. `lost` and not by the agent: the block, which this boot
   * published; entries in it; or the number of the notes, which says that the run directory is not the one it was.
   */
  | {
      readonly type: 'wiped';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
      readonly lost: 'block' | 'entries' | 'notes';
    }
  /**
   * The operator's word that no container lives which had an address of a wiped block. It is durable in the run directory,
   * and a `withdrawn` follows for each of these blocks once it is empty.
   */
  | { readonly type: 'lossAccepted' }
  /** The process or its machine stood still for more than half of `forgetRestMs`: others may use the blocks of this node by now. */
  | { readonly type: 'stoodStill' }
  /** The agent is about to stop cleanly: its next start need not wait for guardians to believe it. */
  | { readonly type: 'stopping' }
  /** The time asked for with `wake` came. Early and spurious ticks are harmless. */
  | { readonly type: 'tick' };

/** What the rest of the program may want to know. */
export type ClusterEvent =
  /** Records that are new in the set: look at the view for what they changed. */
  | { readonly type: 'ownership'; readonly records: readonly SignedRecord[] }
  /** Members that announced something new, were admitted or taken out, or whose registers moved on or ended. */
  | { readonly type: 'members'; readonly members: readonly MemberBody[] }
  /** An authority changed these pools: so they are now. Told before anything that follows from it. */
  | { readonly type: 'pools'; readonly pools: readonly Pool[] }
  /** The migration fences may have changed. Plugins must have them before the next effect is carried out. */
  | { readonly type: 'fences' }
  /** The addresses that are kept for names have changed. Tell plugins soon, and store the table when convenient. */
  | { readonly type: 'names' }
  /** The set continues from this stored checkpoint: stored updates may be replaced by a snapshot. `isChecked`: this node computed it. */
  | {
      readonly type: 'checkpoint';
      readonly generation: number;
      readonly id: string;
      readonly isChecked: boolean;
    }
  | { readonly type: 'alarm'; readonly alarm: Alarm }
  /** How a `forget` ended. `refused` changed nothing; `heir` has everything when it is done. */
  | {
      readonly type: 'forgotten';
      readonly member: MemberId;
      readonly outcome: 'done' | 'refused';
      /** Who has the addresses now: this node, or another one that was faster. */
      readonly heir?: MemberId;
      readonly message: string;
    }
  /** Everything is handed over and nothing is guarded here any more: the agent may stop. */
  | { readonly type: 'left' };

/**
 * What a node does. The shell carries effects out **in order**, one step's before the next step's.
 *
 * Contract: whatever follows from a `persist` (a send, a publication, a block in the run directory)
 * is emitted only by the step that got its `persisted`. A shell that fails a persist reports
 * `persistFailed` and changes nothing.
 */
export type Effect =
  /** One durable transaction: the register's new value and/or entries of the set. */
  | {
      readonly type: 'persist';
      readonly write: number;
      readonly register?: Versioned;
      readonly update?: Update;
    }
  /**
   * One durable write of a register that this store keeps, by owner and epoch. Answered by
   * `acceptorPersisted` or `acceptorPersistFailed`.
   */
  | { readonly type: 'persistAcceptor'; readonly record: AcceptorRecord<Estate> }
  /**
   * A register that this store keeps no more: its epoch is over, as a proof in the set says. That proof must be on disk first, or the
   * register stays there. Not answered.
   */
  | { readonly type: 'dropAcceptor'; readonly owner: MemberId; readonly epoch: number }
  /** Durably replaces the record of the offline blocks. Answered by `offlineStored`. Occurs only on a node that has or had some. */
  | { readonly type: 'persistOffline'; readonly marks: OfflineMarks }
  /** Durably replaces the stored checkpoint. Answered by `checkpointStored`. Occurs only on a node that announces feature level 2. */
  | { readonly type: 'persistCheckpoint'; readonly bytes: Uint8Array }
  /** Entries received from others: store when convenient; losing them costs one anti-entropy round. */
  | { readonly type: 'storeLater'; readonly update: Update }
  | { readonly type: 'send'; readonly to: MemberId; readonly message: Message }
  /** To everybody, this update that was stored: `Replica.sent` makes of it, and of `since`, what travels. */
  | { readonly type: 'gossip'; readonly update: Update; readonly since: number }
  /**
   * Stay connected to these members; undefined: to all. Who is not among them is dialled when a message is for it, gets that
   * message once it is connected, and is let go when nothing more is said.
   */
  | { readonly type: 'peers'; readonly stayConnectedTo: readonly MemberId[] | undefined }
  /** The gossip of this step's input was hostile or damaged: do not pass it on, and blame who did. */
  | { readonly type: 'reject' }
  /** It is from or of somebody who is no member, as far as this node knows: do not pass it on, and blame nobody. */
  | { readonly type: 'ignore' }
  /**
   * mkdir in the run directory, at most once per boot; answered by `published` or `wiped`. `isNew`: it was in reserve until
   * this write, so no container has an address of it, whatever the run directory has lost.
   */
  | {
      readonly type: 'publishBlock';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
      readonly isNew: boolean;
    }
  /**
   * rename to draining/, wait, rmdir; answered by `withdrawn`. Safe to repeat. Answered by `published` when
   * the block came into use meanwhile and stays open. `skipsCooldown`: its one address moves with its name, and need not cool down first.
   */
  | {
      readonly type: 'withdrawBlock';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
      readonly skipsCooldown?: true;
    }
  /** Move to draining/ and keep it there: a dispute or an alarm stops new addresses, or the address is in a `handover`. */
  | {
      readonly type: 'closeBlock';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
      readonly handover?: HandoverRole;
    }
  /**
   * Let a block that a dispute had closed take new addresses again, with those that it has. Answered like `publishBlock`, or by
   * `withdrawn` where it had left before.
   */
  | {
      readonly type: 'reopenBlock';
      readonly pool: string;
      readonly prefix: Cidr;
      readonly request?: number;
    }
  /** Give a `tick` at this time (monotonic); replaces the one before. */
  | { readonly type: 'wake'; readonly atMs: number }
  | { readonly type: 'event'; readonly event: ClusterEvent };

/** Where a node stands between its start and its end. */
export type Phase = 'joining' | 'ready' | 'isolated' | 'quarantined' | 'leaving';

/** Something that the node waits for, and why, in words. */
export interface Waiting {
  readonly code: string;
  /** Which of the code's causes applies, and the values in the message: see docs/reference/diagnostics.md. */
  readonly cause?: string;
  readonly args?: Readonly<Record<string, unknown>>;
  readonly pool?: string;
  /** Whom it is about. */
  readonly member?: MemberId;
  readonly message: string;
  /** How many of the kind are told in one line: this, after their number. */
  readonly many?: string;
}

/** Something a human should look at. Stays until its cause is gone. */
export interface Alarm {
  readonly code:
    | 'dispute'
    | 'rolled-back'
    | 'wiped'
    | 'storage'
    | 'clone'
    /** two values were signed under one ballot: the register takes nothing any more */
    | 'frozen'
    /** others took this member's space: it was forgotten, or it left */
    | 'forgotten'
    /** containers live in blocks that this node found in its run directory and does not own */
    | 'strays'
    /** another machine uses the address of a container; the agent raises it, not the reducer */
    | 'duplicate'
    | 'revoked'
    /** this node has had no quorum for so long that it may have been forgotten */
    | 'isolated'
    /** checkpoints are overdue, or this node cannot follow them */
    | 'checkpoint'
    /** this store suspects itself and keeps no registers in their present epochs any more */
    | 'abstains';
  /** Which of the code's causes applies, and the values in the message: see docs/reference/diagnostics.md. */
  readonly cause?: string;
  readonly args?: Readonly<Record<string, unknown>>;
  /** Whom it is about, when that is another member. */
  readonly member?: MemberId;
  readonly message: string;
  /** Of a dispute: the records that contradict each other. */
  readonly records?: readonly RecordId[];
  /** Whenever it is told the message goes on with how many addresses are in use here. */
  readonly countsLive?: true;
  /** @deprecated Use `args`. Present where a member granted the same addresses twice. */
  readonly dispute?: Dispute;
}
