/**
 * The interfaces of a machine, the simulated world and its network. They refer to each other, so they share a file.
 * Their implementations know each other only through these interfaces.
 */
import type { Alarm, Input, Message } from '../../cluster/contract/index.ts';
import type { NodeState } from '../../cluster/state/index.ts';
import type { MemberId, Signer, Verify } from '../../crypto/types.ts';
import type { GiveUpOrder, Order } from '../../entries/order.ts';
import type {
  ClusterEntry,
  MembershipEntry,
  RecordId,
  RulingBody,
  SignedEntry,
  SignedRecord,
} from '../../entries/types.ts';
import type { Estate, GuardianSet } from '../../estate/types.ts';
import type { Genesis } from '../../membership/types.ts';
import type { Pool, Properties } from '../../pool/types.ts';
import type { AcceptorRecord } from '../../register/acceptorAnswers.ts';
import type { Accepted } from '../../register/messages.ts';
import type { Versioned } from '../../register/types.ts';
import type { Replica, Update, Vector } from '../../replica/types.ts';
import type { Armed, Containers, Memory, Neglect, StartWords } from './agent.ts';
import type { Disk } from './disk.ts';
import type { Fates, NetFault } from './faults.ts';
import type { Incidents } from './incidents.ts';
import type { RangeProgram } from './rangeProgram.ts';
import type { RunDir } from './runDir.ts';
import type { Quiet, Violation } from './script.ts';
import type { Space } from './space.ts';

/** A machine: a disk, a run directory, containers, and an agent that can be killed at any point and started again. */
export interface Machine {
  /** The machine's index in `cluster.nodes`. */
  readonly index: number;
  /** The machine's name in messages and traces: `n0`, `n1` and so on. */
  readonly name: string;
  /** The machine's member id. A clone has the same id. */
  readonly member: string;
  /** Signs as the machine's member. */
  readonly signer: Signer;
  /** The machine's database, which survives a crash. */
  readonly disk: Disk;
  /** The machine's run directory. */
  readonly run: RunDir;
  /** The container runtime, which starts and stops containers. */
  readonly containers: Containers;
  /** The program that uses `openRanges`, in a cluster with the option `ranges`. */
  readonly program?: RangeProgram | undefined;
  /** @internal The cache that speeds up the agent's restarts. */
  readonly memory: Memory;
  /** The simulated cluster that the machine belongs to. */
  readonly cluster: World;
  /** The alarms that the machine's agent has raised, oldest first. */
  readonly alarms: Alarm[];
  /** Counts starts of the agent. */
  readonly life: number;
  /** True while the agent's process runs. */
  readonly isUp: boolean;
  /** The reducer's state while the agent runs. */
  readonly state: NodeState | undefined;
  /** The replicated set while the agent runs. */
  readonly replica: Replica | undefined;
  /** True if the machine's agent may not be restarted. */
  isGone: boolean;
  /** True if neither the agent nor any container may start on the machine again. */
  isDead: boolean;
  /** True if an operator has told this node to leave. */
  isLeaving: boolean;
  /** @internal The rest of a `leave` that waits until the node has handed over its vote in the name log. */
  pendingLeave?: (() => void) | undefined;
  /** @internal Hands over that vote, and then calls `pendingLeave`. Undefined if the cluster has no name log. */
  handOverVote?: () => void;
  /** @internal True while the node's replica of the name log waits for its peers to confirm a copied disk. */
  isLogUnconfirmed?: () => boolean;
  /** The steps that the operator failed to take on this machine. */
  readonly neglect: Neglect;
  /** The name of the event that switched the machine off permanently, if any. Its disk stays intact. */
  buriedBy: string | undefined;
  /** The agent processes no input before this virtual time, in milliseconds. */
  pausedUntilMs: number;
  /** The virtual milliseconds that each step of a slow agent takes. 0 means no delay. */
  slowMs: number;
  /** Inputs that are queued because the agent is suspended or slow. */
  readonly late: ReadonlySet<Input>;
  /** The point at which the agent is killed next. Undefined if no crash is scheduled. */
  armed: Armed | undefined;
  /** Share of writes that fail, from 0 to 1. */
  writeErrors: number;
  /** How many offline blocks of each pool its agent keeps, from the next start. Default: none. */
  offlineBlocks?: number;
  /** @internal The ranges that the host's configuration names, from its next start. */
  namedRanges: readonly string[];
  /** @internal The milliseconds that jumps and fast rates have added to its monotonic clock. */
  readonly clockGainMs: () => number;
  /** @internal The virtual time of its agent's latest start, and `clockGainMs` at that time. */
  readonly lastStart?: { readonly atMs: number; readonly gainMs: number };
  /** How far its wall clock is ahead of virtual time, in milliseconds. Default: 0. */
  wallErrorMs?: number;
  /** The feature level that the agent announces at its next start. Default: 0, which stands for none. */
  featureLevel?: number;
  /** The last octet of the IPv4 address that the node announces for its host. */
  host: number;
  /** Starts the agent from its disk, with any confirmations from the operator or signals from the machine. */
  start(words?: StartWords): void;
  /**
   * Kills the agent; containers keep running. `point` names the crash point for the coverage table. With `losesUnflushed`, writes
   * that were not flushed are lost.
   */
  crash(point: string, losesUnflushed: boolean): void;
  /** Delivers an input to the agent. The input is delayed while the agent is paused or slow, and dropped while it is down. */
  take(input: Input): void;
  /** Advances its clock by `aheadMs`, then runs it at `rate` (0 stops it). Timers are rescheduled. */
  changeClock(rate: number, aheadMs: number): void;
  /** Makes the agent poll its run directory within this many milliseconds. */
  pollSoon(withinMs: number): void;
  /** @internal Makes the agent poll its run directory at once. */
  look: () => void;
  /** @internal Builds the node's announcement. */
  announcement(): Extract<Input, { type: 'announce' }>['body'];
}

/** All machines, the network between them, and virtual time in milliseconds. `Node` is the type of the machines. */
export interface World<Node extends Machine = Machine> extends Incidents, News<Machine> {
  /** Determines all random choices. */
  readonly seed: number;
  /** The cluster's genesis: pools, founders, and a nonce derived from the seed. */
  readonly genesis: Genesis;
  /** Turns addresses and blocks of all pools into small numbers and back. */
  readonly space: Space;
  /** Names of the pools that serve containers, in the order of the options. */
  readonly poolNames: readonly string[];
  /** Verifies the fake signatures that all simulated nodes use. */
  readonly verify: Verify;
  /** The network: connections, partitions, messages under way. */
  readonly links: Links;
  /** All nodes by number, including clones and nodes that joined later. */
  readonly nodes: readonly Node[];
  /** @internal The true value of each register, whatever nodes believe. */
  readonly registers: Registers<Machine>;
  /** @internal Creates replicas, and the updates that Byzantine members forge. */
  readonly replicas: Replicas;
  /** The checkpoints that nodes have taken so far. */
  readonly checkpoints?: CheckpointLog;
  /** Virtual time, milliseconds since the start of the run. */
  readonly nowMs: number;
  /** The number of inputs that nodes have processed so far. */
  readonly steps: number;
  /** The first violation that is not tolerated. It ends the run. */
  readonly violation: Violation | undefined;
  /** The start of the final quiet period, in which no more events occur. */
  readonly quiet: Quiet | undefined;
  /** When all faults ended. */
  readonly healedAtMs: number | undefined;
  /**
   * Adds a member without starting it. Its estate is empty unless it is a founder. It is admitted by `sponsor`, or else by a signer
   * that may admit members. With `isEphemeral`, its admission has that mark.
   */
  addNode(sponsor?: Machine, isEphemeral?: boolean): Node;
  /** Adds a node with this disk to the cluster. From now on, the checkers count the space that it owns. */
  place(signer: Signer, disk: Disk): Node;
  /** The nodes that run as this member: more than one only if it was cloned. */
  nodesOf(member: string): readonly Node[];
  /** Calls back at this virtual time, or at once when it is past. */
  at(atMs: number, happens: () => void): void;
  /** Calls back after this many virtual milliseconds. */
  after(delayMs: number, happens: () => void): void;
  /**
   * Advances virtual time. Returns false if it stops early, at a violation or after `maxSteps`. Fault events and checkers must not
   * call it.
   */
  runUntil(untilMs: number, maxSteps?: number): boolean;
}

/**
 * All connections of a cluster. Messages between two nodes keep their order unless a fault says otherwise;
 * one that is on its way when its connection breaks may still arrive.
 */
export interface Links {
  /** @internal Decides which messages suffer network faults. */
  fates: Fates;
  /** @internal The list that records the injected network faults. Undefined if they are not recorded. */
  struck: NetFault[] | undefined;
  /** Messages sent so far. */
  readonly sent: number;
  /** Called once, with the next grant that any node sends. A Byzantine member may forward that grant as its own. */
  overhears: ((to: Machine, record: SignedRecord) => void) | undefined;
  /** True while the two are connected. */
  areLinked(one: Machine, other: Machine): boolean;
  /** The nodes connected to this one, ordered by number. */
  peersOf(node: Machine): readonly Machine[];
  /** True if nothing blocks messages from `from` to `to`. */
  isOpen(from: Machine, to: Machine): boolean;
  /** Tries to connect two nodes. Does nothing if one is down or cannot reach the other. */
  connect(one: Machine, other: Machine): void;
  /** Breaks a connection; both sides notice. */
  disconnect(one: Machine, other: Machine): void;
  /** @internal An agent has started: connects it to its peers. */
  started(node: Machine): void;
  /** @internal A process ended: its peers notice within seconds. */
  ended(node: Machine): void;
  /** @internal Sets the members that a node stays connected to. Undefined means all. */
  stayConnected(node: Machine, to: readonly string[] | undefined): void;
  /** @internal A node has learned of members. It dials them, unless it is in a large cluster. */
  learned(node: Machine, members: readonly string[]): void;
  /** @internal Keeps the current node from forwarding the gossip that it is processing. */
  refuse(): void;
  /** Nothing from `from` reaches `to` until `mend`. */
  cut(from: Machine, to: Machine): void;
  /** Undoes one `cut`, and the two nodes reconnect. */
  mend(from: Machine, to: Machine): void;
  /**
   * Partitions these nodes from all others until `mendAll`, replacing any earlier partition of this kind. It has no cost per pair of
   * nodes.
   */
  divide(side: ReadonlySet<Machine>): void;
  /** Makes `node` refuse new connections from matching nodes, until the returned function is called. */
  refuseDials(node: Machine, isRefused: (from: Machine) => boolean): () => void;
  /** Undoes all cuts and dial refusals. */
  mendAll(): void;
  /**
   * Sends a direct message. It is lost if the nodes are not connected, except in a large cluster, where `from` connects
   * on demand.
   */
  send(from: Machine, member: string, message: Message): void;
  /** @internal Like `send`, for a protocol beside the reducer's. Calls `arrive` for each delivery, and does not count in `sent`. */
  sendFrame(from: Machine, member: string, arrive: (to: Machine) => void): void;
  /** Sends an update to all connected nodes. In a large cluster, they forward it to all others. */
  gossip(from: Machine, update: Update): void;
  /** Redelivers a recent message `copies` times. `pick`, any non-negative integer, selects it. Returns its type for the trace. */
  flood(pick: number, copies: number): string;
}

/** The callbacks through which machines report events to the simulation. `Node` is the type of the machines. */
export interface News<Node> {
  /** Adds a line to the history of a traced run. `text` is called only if the run is traced. */
  say(text: () => string): void;
  /** Counts an injected fault. */
  injected(fault: string): void;
  /** Records a violation, which ends the run unless it is tolerated. For checks outside a `Checker`. */
  violated(invariant: string, message: string): void;
  /**
   * @internal Counts one failure that a documented limit allows. Call it only where the check would otherwise fail.
   * `invariant` is `liveness` for a limit that many liveness checks share. `limit` is one of `limitNames`. `what`
   * describes the failure, and `when` is appended to the limit's name.
   */
  excuse(invariant: string, limit: string, what?: string, when?: string): void;
  /** @internal An agent was killed at this point, and its last write was for this message or input. */
  crashed(node: Node, point: string, cause: string): void;
  /** @internal A node is about to process an input of this type. */
  stepping(node: Node, what: string): void;
  /** @internal A node has processed an input. */
  stepped(node: Node, input: Input): void;
  /** @internal A container got an address. */
  claimed(node: Node, address: number, name?: string): void;
  /** @internal An address is on no container of this node any more. */
  freed(node: Node, address: number): void;
  /** @internal A plugin returned addresses for a container, or checked again which ones it has. */
  answered(node: Node, container: string, addresses: readonly number[]): void;
  /** @internal The true estate of a node's member changed. */
  registered(node: Node, before: Estate | undefined, after: Estate): void;
  /** @internal A write became durable. */
  stored(node: Node): void;
  /** @internal A node switched to a checkpoint. */
  tookCheckpoint(node: Node, taken: TakenCheckpoint): void;
  /** @internal A node raised an alarm. */
  alarmed(node: Node, alarm: Alarm): void;
}

/** The true value of each member's register. `Node` is the type of the machines. */
export interface Registers<Node> {
  /** A node has stored its own register. `isFault`: its database was created or replaced, rather than written. */
  stored(node: Node, register: Versioned, isFault?: boolean): void;
  /** A guardian has stored a value that it accepted. */
  accepted(record: AcceptorRecord<Estate>, accepted: Accepted<Estate>): void;
  /** The estates of all members. A cloned member without guardians has one per machine. */
  all(): readonly Estate[];
  /** The estates of one member. A cloned member without guardians has one per machine. */
  of(member: string): readonly Estate[];
  /**
   * The guardian sets that need a quorum: two while the set changes, and none while the owner alone stores the
   * register.
   */
  setsOf(member: string): readonly GuardianSet[];
}

/** Makes the replicas of honest nodes, and the updates that Byzantine members forge. */
export interface Replicas {
  /** Creates a replica that is empty, or has only this encoded checkpoint. */
  empty(signer: Signer, storeId: string, checkpoint?: Uint8Array): Replica;
  /** A replica with everything that a disk has. */
  load(signer: Signer, disk: Disk): Replica;
  /** The updates in a new member's database: its proof of membership. */
  birth(signer: Signer, storeId: string): readonly Update[];
  /** The authority's entries that revoke a member, and readmit the members that it sponsored. */
  revoke(member: MemberId): readonly MembershipEntry[];
  /** The authority's entry that changes a pool's properties. It supersedes earlier ones. */
  change(pool: string, properties: Properties, sequence?: number): ClusterEntry;
  /** The authority's request to add or remove a pool, or to grow the pool whose current prefix is `grows`. */
  want(pool: Pool, grows?: string, sequence?: number): ClusterEntry;
  /** The authority's entry that resolves a dispute. */
  rule(body: RulingBody): ClusterEntry;
  /** The authority's order to forget a member. */
  order(member: MemberId): Order;
  /** The authority's order to force-forget a member in favour of `heir`. */
  giveUp(member: MemberId, heir: MemberId): GiveUpOrder;
  /** Forges a well-formed update: the signer's proof of membership, then any entry under any id. */
  published(signer: Signer, storeId: string, id: RecordId, entry: SignedEntry): Update;
  /** Encodes a state vector from the next position of each log. */
  vectorOf(next: ReadonlyMap<number, number>): Vector;
}

/** A checkpoint that a node has switched to. */
export interface TakenCheckpoint {
  /** 1 for the cluster's first checkpoint. */
  readonly generation: number;
  /** The hash of the checkpoint's content, without the votes. */
  readonly id: string;
  /** True if the node recomputed the checkpoint from its own logs. False if it downloaded it. */
  readonly isChecked: boolean;
}

/** The checkpoints of one run. */
export interface CheckpointLog {
  /** The generation of every checkpoint that an honest node has taken, by id. */
  readonly generations: Map<string, number>;
  /** The ids of the false checkpoints that Byzantine members have made. */
  readonly forged: Set<string>;
  /** Members in whose name false proposals or votes were sent. */
  readonly liars: Set<string>;
  /** How often a node switched to a checkpoint that it had recomputed from its own logs. */
  recomputed: number;
  /** How often a node took a checkpoint that it had downloaded. */
  downloaded: number;
  /** How often the operator ran `checkpoint take`. */
  confirmed: number;
}
