/** How a cluster is built: everything that a test may want otherwise. */
import type { Message, Tuning } from '../../cluster/contract/index.ts';
import type { MemberId, NetworkId, Signer, Verify } from '../../crypto/types.ts';
import type { Estate } from '../../estate/types.ts';
import type { Genesis } from '../../membership/types.ts';
import type { Pool } from '../../pool/types.ts';
import type { Encoding } from '../../replica/hostile.ts';
import type { Ledger } from '../../replica/ledger.ts';
import type { Replica, Update } from '../../replica/types.ts';
import type { Checker } from './checker.ts';
import type { FaultEvent } from './faultEvent.ts';
import type { RunDir, RunDirParts } from './runDir.ts';

/** How a cluster is built. Everything has a default. */
export interface ClusterOptions {
  /** Default: `defaultPools`. */
  readonly pools?: readonly Pool[];
  /** Addresses of no pool, in blocks, of which authorities may make pools in this run. Default: none. */
  readonly spare?: Pool;
  /** How many of the first nodes share the pools from the start. Default 1. */
  readonly founders?: number;
  /** How many zones the nodes are spread over. With three zones of two other members each a register has six guardians. Default: none. */
  readonly zones?: number;
  /** How many members a newcomer can dial at first, as from a token. Default: all. */
  readonly tokenPlaces?: number;
  /** How long a message travels, milliseconds; two nodes are connected after six times that. Default: 0.5 to 2.5, and up to half a second. */
  readonly linkMs?: number;
  /** Told of everything that nodes send, for who counts it. */
  readonly counts?: (parcel: Parcel) => void;
  /** What differs from the default tuning of a node. `simulate` mixes one from the seed by default. */
  readonly tuning?: Partial<Tuning>;
  /** A cluster with a past; all estates together must own every address once. Default: just born. */
  readonly past?: (member: MemberId, genesis: Genesis) => Past;
  /** Default: all of `allCheckers`. */
  readonly checkers?: () => readonly Checker[];
  /** What happens by chance. Default: `allFaultEvents`. */
  readonly faultEvents?: readonly FaultEvent[];
  /** @deprecated Use `faultEvents`. */
  readonly deeds?: readonly FaultEvent[];
  /** Default: the plain replica. */
  readonly replica?: (parts: ReplicaParts) => Replica;
  /**
   * Nodes with the same entries read one replica together: for thousands of nodes, of which few say something new at a time. Not with
   * `replica`, nor where disks go back in time. Default: each has its own.
   */
  readonly areReplicasShared?: boolean;
  /** Two updates go around at a time, and others wait 15 travels for each: so shared replicas stay few. Default: none waits. */
  readonly isGossipPaced?: boolean;
  /** How liars encode what they send; must be that of `replica`. Default: that of the plain replica. */
  readonly encoding?: Encoding;
  /** Default: a model of the run directory. */
  readonly runDir?: (parts: RunDirParts) => RunDir;
  /** Keep readable lines of everything that happens. */
  readonly isTraced?: boolean;
  /** Invariants that may be broken without ending the run: for scenarios that show a known limit. */
  readonly tolerated?: readonly string[];
  /** Stop after this many steps, also where `lastsMs` is not over. */
  readonly maxSteps?: number;
  /** Stop at this time when it is before the end of `lastsMs`: what comes after does not matter. */
  readonly untilMs?: number;
}

/** What travels: a direct message, gossip, or so many ids of gossip that somebody has. */
export type Parcel =
  | {
      /** To one member. */
      readonly message: Message;
    }
  | {
      /** Entries of the set, for everybody. */
      readonly update: Update;
    }
  | {
      /** How many. */
      readonly ids: number;
    };

/** What the replica of a node is made of. */
export interface ReplicaParts {
  /** The network that its records belong to. */
  readonly network: NetworkId;
  /** Signs as the node's member. */
  readonly signer: Signer;
  /** Names the database it is kept in: no two databases share one. */
  readonly storeId: string;
  /** Checks signatures. */
  readonly verify: Verify;
  /** What it must keep up to date. */
  readonly ledger: Ledger;
}

/** What a member's disk has before it is first started. */
export interface Past {
  /** Its register, kept by itself. */
  readonly estate: Estate;
  /** Stored updates, oldest first. */
  readonly updates: readonly Update[];
}
