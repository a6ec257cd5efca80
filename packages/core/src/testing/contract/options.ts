/** The options with which a test configures a simulated cluster. */
import type { Message, Tuning } from '../../cluster/contract/index.ts';
import type { MemberId, NetworkId, Signer, Verify } from '../../crypto/types.ts';
import type { Estate } from '../../estate/types.ts';
import type { Genesis } from '../../membership/types.ts';
import type { Pool } from '../../pool/types.ts';
import type { Encoding } from '../../replica/byzantine.ts';
import type { Ledger } from '../../replica/ledger.ts';
import type { Replica, Update } from '../../replica/types.ts';
import type { Checker } from './checker.ts';
import type { FaultEvent } from './faultEvent.ts';
import type { RunDir, RunDirParts } from './runDir.ts';

/** The options of a simulated cluster. All have defaults. */
export interface ClusterOptions {
  /** The pools in the genesis. Default: `defaultPools`. */
  readonly pools?: readonly Pool[];
  /**
   * Makes every node a peer of `openRanges`, whose program requests and returns ranges of any size. No containers run,
   * and the options for offline blocks and run directories do not apply. Default: false.
   */
  readonly ranges?: boolean;
  /** Blocks from which authorities may add pools during the run. A pool that lies inside, with the same block size, can grow. Default: none. */
  readonly spare?: Pool;
  /** How many of the first nodes share the pools from the start. Default 1. */
  readonly founders?: number;
  /**
   * How many zones the nodes are spread over. A register has six guardians if each of three zones has two members
   * besides the register's owner. Default: no zones.
   */
  readonly zones?: number;
  /** How many members a joining node can dial at first, as listed in a token. Default: all. */
  readonly tokenPlaces?: number;
  /** Message latency in milliseconds. Connecting takes six times as long. Default: 0.5 to 2.5, and up to 500 to connect. */
  readonly linkMs?: number;
  /** Called for everything that nodes send, to measure traffic. */
  readonly counts?: (parcel: Parcel) => void;
  /** Overrides of the nodes' default tuning. By default `simulate` draws them from the seed. */
  readonly tuning?: Partial<Tuning>;
  /** How many offline blocks of each pool every node keeps at first. Default: none. */
  readonly offlineBlocks?: number;
  /** Makes `offlineBlocks` an upper limit, below which each node keeps as many as its containers need. Default: false. */
  readonly fitsOfflineBlocks?: boolean;
  /** Makes every node pin its offline blocks. Default: false. */
  readonly pinsBlocks?: boolean;
  /**
   * Nodes make checkpoints, and announce this build's feature level unless `featureLevels` is given. It cannot be
   * combined with `areReplicasShared`. Default: they make none.
   */
  readonly checkpoints?: CheckpointPace;
  /** The initial state of each member. Together, the estates must own every address exactly once. Default: a new cluster. */
  readonly past?: (member: MemberId, genesis: Genesis) => Past;
  /** Creates the invariant checkers of a run. Default: `allCheckers`. */
  readonly checkers?: () => readonly Checker[];
  /** The events that occur at random. Default: `allFaultEvents`. */
  readonly faultEvents?: readonly FaultEvent[];
  /** Creates each node's replica. Default: the plain replica, which encodes nothing. */
  readonly replica?: (parts: ReplicaParts) => Replica;
  /**
   * Lets nodes with the same entries share one replica. Use it for thousands of nodes of which few publish at a time, but not with
   * `replica` or with disk rollbacks. Default: each node has its own.
   */
  readonly areReplicasShared?: boolean;
  /**
   * Lets only two updates spread by gossip at a time. Each gets 15 message latencies to spread, and later updates wait.
   * With `areReplicasShared`, this keeps the number of distinct replicas low. Default: no update waits.
   */
  readonly isGossipPaced?: boolean;
  /** The encoding that Byzantine members use, which must match `replica`. Default: that of the plain replica. */
  readonly encoding?: Encoding;
  /** Creates each node's run directory. Default: an in-memory model. */
  readonly runDir?: (parts: RunDirParts) => RunDir;
  /**
   * Adds an operator who follows the recovery steps of `status`, and checks that they restore service (L5). The operator arrives
   * when the faults end (`early`), or after the other invariants have been checked (`late`). Default: none.
   */
  readonly operator?: 'early' | 'late';
  /** Ends the run with containers that use up the pools, stop, and start on other nodes (L8). For pools of a few hundred addresses. Peers request more ranges instead, while one is off (L19). */
  readonly fillsPools?: boolean;
  /**
   * Agents tell the reducer how many containers wait for an address. Default: they do not, as with plugins of release
   * 0.1.1.
   */
  readonly countsWaiters?: boolean;
  /**
   * The feature levels that nodes announce, in turn. Default: none, and such a node neither coalesces its space nor makes
   * checkpoints.
   */
  readonly featureLevels?: readonly number[];
  /** Heirs probe addresses before a hold-down ends, as agents do by default. Default: they do not. */
  readonly probesHoldDowns?: boolean;
  /** Records a readable trace of all events. */
  readonly isTraced?: boolean;
  /**
   * What does not fail the run: a documented limit, such as `a running node was forgotten`, or every violation of an
   * invariant, such as `L1`.
   */
  readonly tolerated?: readonly string[];
  /**
   * Ends the faults after this many steps, even before the end of `lastsMs`. The cluster's recovery then takes more
   * steps.
   */
  readonly maxSteps?: number;
  /** Stops at this virtual time, if it is before the end of `lastsMs`. */
  readonly untilMs?: number;
}

/** The options of a simulated cluster, in which pools may be written as for the library and the command line. */
export interface RunOptions extends Omit<ClusterOptions, 'pools' | 'spare'> {
  /** The pools in the genesis, as objects or as strings like `default=10.244.0.0/20,block=26`. */
  readonly pools?: readonly (Pool | string)[];
  /** The `spare` of `ClusterOptions`, as an object or a string. */
  readonly spare?: Pool | string;
}

/** How often a simulated cluster makes a checkpoint. */
export interface CheckpointPace {
  /** The tuning `checkpointEntries`: a checkpoint is due after this many entries, plus one for each member. */
  readonly entries: number;
  /** The tuning `checkpointMs`: the shortest time between two checkpoints, in milliseconds. */
  readonly everyMs: number;
}

/** One transmission: a direct message, a gossiped update, or a number of advertised gossip ids. */
export type Parcel =
  | {
      /** A direct message to one member. */
      readonly message: Message;
    }
  | {
      /** Entries of the replicated set, for all members. */
      readonly update: Update;
      /** True if this update travels in the same message as the previous one. */
      readonly isBatched?: boolean;
    }
  | {
      /** The number of gossip ids in the transmission. */
      readonly ids: number;
    };

/** The dependencies of a node's replica. */
export interface ReplicaParts {
  /** The id of the cluster that the replica's records belong to. */
  readonly network: NetworkId;
  /** Signs as the node's member. */
  readonly signer: Signer;
  /** The unique id of the database that stores the replica. */
  readonly storeId: string;
  /** Checks signatures. */
  readonly verify: Verify;
  /** The ledger that the replica must update. */
  readonly ledger: Ledger;
}

/** The contents of a member's disk before its first start. */
export interface Past {
  /** The value of the member's register, which has no guardians yet. */
  readonly estate: Estate;
  /** Stored updates, oldest first. */
  readonly updates: readonly Update[];
}
