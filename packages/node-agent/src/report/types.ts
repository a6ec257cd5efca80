/**
 * What a node tells about itself: a stable interface for programs, as JSON on the command line and the
 * local API. Fields are only ever added.
 */
import type { Cidr } from '@hedgerow/core/address';
import type { Alarm, Phase, Waiting } from '@hedgerow/core/cluster';
import type { MemberId, NetworkId } from '@hedgerow/core/crypto';
import type { Use } from '@hedgerow/core/estate';
import type { MigrationReport } from './migrationTypes.ts';

/** `GET /v1/status`; `hedgerow status --json` has `nodes` beside it. */
export interface Status {
  readonly member: MemberId;
  readonly name: string;
  /** Name of the cluster, for people; `network` is what tells two of one name apart. */
  readonly cluster: string;
  readonly network: NetworkId;
  /** Failure domain, or ''. */
  readonly zone: string;
  /** Of the agent, which may be another than that of the command line. */
  readonly version: string;
  /** Since the agent started. */
  readonly upMs: number;
  /** Multiaddrs on which the agent listens. */
  readonly listen: readonly string[];
  /** Whether the agent writes routes to the containers of other nodes. */
  readonly routes: 'none' | 'host-gw';
  /** `stopped`: only told by an agent in this process, once it was stopped. */
  readonly state: Phase | 'stopped';
  readonly pools: readonly PoolStatus[];
  readonly guardians: GuardianStatus;
  readonly peers: readonly PeerStatus[];
  /** What this node waits for, and why. */
  readonly waiting: readonly (Waiting & StatusAdvice)[];
  /** What a human should look at. */
  readonly alarms: readonly StatusAlarm[];
  /** What may not do what was meant, and goes on: pools that meet networks of this host. Missing when all is well. */
  readonly warnings?: readonly string[];
  /** Migrations from other allocators that still fence addresses. Missing when there are none. */
  readonly migrations?: readonly MigrationReport[];
}

/** One pool as this node has it. */
export interface PoolStatus {
  readonly name: string;
  readonly prefix: Cidr;
  readonly blockLength: number;
  /** None while the node is joining and has not confirmed what it owns. */
  readonly holdings: readonly HoldingStatus[];
  /** Free addresses in committed blocks, and addresses in reserve; at most 2^53 - 1. */
  readonly free: { readonly committed: number; readonly reserve: number };
}

/** One holding. `used` is 0 for everything that is not committed. */
export interface HoldingStatus {
  readonly prefix: Cidr;
  readonly version: number;
  readonly use: Use;
  readonly used: number;
  /** Addresses, at most 2^53 - 1. */
  readonly size: number;
  /** Addresses that containers may have; missing where it is not committed. The others are reserved or excluded. */
  readonly usable?: number;
  /** It gives out no new addresses: they are in doubt, or this node leaves. Missing where it does. */
  readonly closed?: boolean;
}

/** Who keeps this node's register. No members means: itself. */
export interface GuardianStatus {
  /** Counts the changes of guardians, from 1. */
  readonly epoch: number;
  readonly members: readonly MemberId[];
  readonly quorum: number;
  readonly reachable: number;
  /** Each of them; this node itself counts as connected. */
  readonly connections: readonly Pick<PeerStatus, 'member' | 'name' | 'connected'>[];
}

/** Another member. `lastHeardMs`: this long ago, or null when never since the start or, in a large cluster, too long ago to remember. */
export interface PeerStatus {
  readonly member: MemberId;
  readonly name: string;
  readonly connected: boolean;
  readonly lastHeardMs: number | null;
  /** It left or was forgotten, and its agent still runs. */
  readonly gone?: boolean;
  /** It is not connected, and need not be: in a large cluster a node hears a few others. */
  readonly apart?: boolean;
  /** An authority took it out. What it owns is its own until it is forgotten. */
  readonly revoked?: boolean;
}

/** What the diagnostics catalogue says about a code. Agents of earlier releases send none of it. */
export interface StatusAdvice {
  readonly title?: string;
  readonly severity?: 'critical' | 'warning' | 'info';
  readonly impact?: string;
  /** What to do, in order. Commands stand in backquotes. */
  readonly steps?: readonly string[];
  /** A page of the documentation, such as `docs/runbooks/dispute.md`. */
  readonly runbook?: string;
}

/** An alarm without its proof. */
export type StatusAlarm = Pick<Alarm, 'code' | 'cause' | 'args' | 'message' | 'records'> &
  StatusAdvice;

/** `hedgerow map --json`: who owns what, as far as this node knows. */
export interface MapReport {
  readonly network: NetworkId;
  /** The member that answers. */
  readonly member: MemberId;
  readonly pools: readonly PoolMap[];
}

/** The partition of one pool. */
export interface PoolMap {
  readonly name: string;
  readonly prefix: Cidr;
  readonly blockLength: number;
  /** Disjoint, in address order. */
  readonly pieces: readonly MapPiece[];
  /** Largest first. */
  readonly shares: readonly MapShare[];
}

/** One piece of the partition. */
export interface MapPiece {
  readonly prefix: Cidr;
  readonly version: number;
  readonly owner: MemberId;
  readonly disputed: boolean;
}

/** What one member has of a pool. */
export interface MapShare {
  readonly member: MemberId;
  readonly name: string;
  /** At most 2^53 - 1. */
  readonly addresses: number;
  /** Of the pool, 0 to 1. */
  readonly share: number;
}

/** `hedgerow forget`: what a member has, and what becomes of it. */
export interface ForgetReport {
  readonly member: MemberId;
  readonly name: string;
  /** It left, or was forgotten before. */
  readonly isGone: boolean;
  /** It runs, and talks to the node that answers: it is not forgotten now. */
  readonly isConnected: boolean;
  /** This long ago, or null when never since the start of the agent that answers. */
  readonly lastHeardMs: number | null;
  /** It was revoked, and tried to connect to the node that answers this long ago: it runs. */
  readonly triedMs?: number;
  /** Nobody listens to it any more, so nobody can tell whether it runs. */
  readonly isRevoked?: boolean;
  /** What it owns as far as this node knows. `size`: addresses, at most 2^53 - 1. */
  readonly owned: readonly {
    readonly pool: string;
    readonly prefix: Cidr;
    readonly size: number;
  }[];
  /** How long its addresses rest at the heir. */
  readonly restMs: number;
  readonly state: 'none' | 'running' | 'done' | 'refused';
  /** How it ended; while it runs, what it waits for. */
  readonly message?: string;
  /** Who has its addresses now. */
  readonly heir?: { readonly member: MemberId; readonly name: string };
}

/** `hedgerow leave`: how far this node is with leaving. */
export interface LeaveReport {
  /** `quarantined`: it was leaving, and is not any more. */
  readonly state: 'no' | 'leaving' | 'left' | 'quarantined';
  readonly waiting: Status['waiting'];
  /** Why it leaves no more, and what still runs there. */
  readonly message?: string;
}

/** What the run directory has lost while containers may have lived. */
export interface LossReport {
  readonly lost: readonly LostBlock[];
  /** A container that can be seen to live with an address there, in words. */
  readonly inUse?: string;
}

/** A block that gives out nothing until an operator vouches for it. */
export interface LostBlock {
  readonly pool: string;
  readonly prefix: Cidr;
  /**
   * The block itself, entries in it, or what says that the directory is the one it was. `record`: it is a single address,
   * and who has it is lost.
   */
  readonly lost: 'block' | 'entries' | 'notes' | 'record';
}
