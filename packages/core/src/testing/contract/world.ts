/**
 * What everybody in the simulator may know of a machine, of the world that it is in, and of the network between machines.
 * They name each other, so they stand in one file. The classes behind them know no more of each other than this.
 */
import type { Alarm, Input, Message } from '../../cluster/contract/index.ts';
import type { NodeState } from '../../cluster/state/index.ts';
import type { Signer, Verify } from '../../crypto/types.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Genesis } from '../../membership/types.ts';
import type { Replica, Update } from '../../replica/types.ts';
import type { Armed, Containers, Memory, Neglect, StartWords } from './agent.ts';
import type { CheckpointLog } from './checkpoints.ts';
import type { Disk } from './disk.ts';
import type { Fates, NetFault } from './faults.ts';
import type { Incidents } from './incidents.ts';
import type { News } from './news.ts';
import type { Registers } from './registers.ts';
import type { Replicas } from './replicas.ts';
import type { RunDir } from './runDir.ts';
import type { Quiet, Violation } from './script.ts';
import type { Space } from './space.ts';

/** A machine: a disk, a run directory, containers, and an agent that can be killed at any point and started again. */
export interface Machine {
  /** Its index in `cluster.nodes`. */
  readonly index: number;
  /** `n0`, `n1` and so on, in messages and traces. */
  readonly name: string;
  /** Its member id. A clone has the same id. */
  readonly member: string;
  /** Signs as that member. */
  readonly signer: Signer;
  /** What survives a crash. */
  readonly disk: Disk;
  /** Its run directory. */
  readonly run: RunDir;
  /** Its container runtime: starts and stops containers. */
  readonly containers: Containers;
  /** @internal What a process leaves to the next one besides the disk. */
  readonly memory: Memory;
  /** The world that it is in. */
  readonly cluster: World;
  /** Alarms that it raised, oldest first. */
  readonly alarms: Alarm[];
  /** Counts starts of the agent. */
  readonly life: number;
  /** True while the agent's process runs. */
  readonly isUp: boolean;
  /** The reducer's state while the agent runs. */
  readonly state: NodeState | undefined;
  /** The replicated set while the agent runs. */
  readonly replica: Replica | undefined;
  /** True if its agent may not be restarted. */
  isGone: boolean;
  /** True if nothing else on the machine may be started either. */
  isDead: boolean;
  /** True: an operator told it to leave. */
  isLeaving: boolean;
  /** The steps that the operator failed to take on it. */
  readonly neglect: Neglect;
  /** Why the machine is permanently off, with its disk intact. */
  buriedBy: string | undefined;
  /** It processes no input before this virtual time, in milliseconds. */
  pausedUntilMs: number;
  /** Milliseconds that each step takes; 0: none. */
  slowMs: number;
  /** Inputs that are queued because it is suspended or slow. */
  readonly late: ReadonlySet<Input>;
  /** Where the agent is killed next, if it is. */
  armed: Armed | undefined;
  /** Share of writes that fail, from 0 to 1. */
  writeErrors: number;
  /** How many offline blocks of each pool its agent keeps, from the next start. Default: none. */
  offlineBlocks?: number;
  /** @internal The milliseconds that jumps and fast rates have added to its monotonic clock. */
  readonly clockGainMs?: () => number;
  /** How far its wall clock is ahead of virtual time, in milliseconds. Default: 0. */
  wallErrorMs?: number;
  /** The feature level that it announces at its next start. Default: 0, as an agent of 45f18412. */
  featureLevel?: number;
  /** The last number of the host's address. */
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
  look?: () => void;
  /** @internal What it announces of itself. */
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
  /** Names of all pools, in the order of the options. */
  readonly poolNames: readonly string[];
  /** Verifies the fake signatures that all simulated nodes use. */
  readonly verify: Verify;
  /** The network: connections, partitions, messages under way. */
  readonly links: Links;
  /** All nodes by number, including clones and nodes that joined later. */
  readonly nodes: readonly Node[];
  /** @internal What members own in truth. */
  readonly registers: Registers<Machine>;
  /** @internal Makes replicas, and what liars send of them. */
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
   * that may admit members.
   */
  addNode(sponsor?: Machine): Node;
  /** Adds a node with this disk to the cluster. The space that it owns counts from now on. */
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
  /** @internal What goes wrong with messages. */
  fates: Fates;
  /** @internal Where network faults that strike are recorded, if they are. */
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
  /** @internal A process started: it dials everybody, and is dialled. */
  started(node: Machine): void;
  /** @internal A process ended: its peers notice within seconds. */
  ended(node: Machine): void;
  /** @internal Whom a node stays connected to from now on; undefined: everybody. */
  stayConnected(node: Machine, to: readonly string[] | undefined): void;
  /** @internal A node heard of members: it dials them while it stays connected to everybody. */
  learned(node: Machine, members: readonly string[]): void;
  /** @internal A node does not pass on the gossip that it works on. */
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
   * Sends a direct message. It is lost if the nodes are not connected, unless `from` uses a partial mesh, in which case it connects
   * on demand.
   */
  send(from: Machine, member: string, message: Message): void;
  /** Sends an update to all connected nodes. In a partial mesh, they forward it to all others. */
  gossip(from: Machine, update: Update): void;
  /** Redelivers a recent message `copies` times. `pick`, any non-negative integer, selects it. Returns its type for the trace. */
  flood(pick: number, copies: number): string;
}
