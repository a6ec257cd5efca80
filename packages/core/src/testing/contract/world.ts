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
  /** Its place in `cluster.nodes`. */
  readonly index: number;
  /** `n0`, `n1` and so on, in messages and traces. */
  readonly name: string;
  /** The member that it is; a copy of a node is the same one. */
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
  /** True: its agent may not be started again. */
  isGone: boolean;
  /** True: nor may anything else there. */
  isDead: boolean;
  /** True: an operator told it to leave. */
  isLeaving: boolean;
  /** What nobody did there. */
  readonly neglect: Neglect;
  /** Why the machine is off for good, with a disk that is what it was. */
  buriedBy: string | undefined;
  /** No input is carried through before this virtual time, milliseconds. */
  pausedUntilMs: number;
  /** Milliseconds that each step takes; 0: none. */
  slowMs: number;
  /** Inputs that wait because it stands still, or is slow. */
  readonly late: ReadonlySet<Input>;
  /** Where the agent is killed next, if it is. */
  armed: Armed | undefined;
  /** Share of writes that fail, from 0 to 1. */
  writeErrors: number;
  /** Last number of the address that the host has. */
  host: number;
  /** Starts the agent on what its disk has, and with what an operator or the machine says to it. */
  start(words?: StartWords): void;
  /**
   * Kills the agent; containers stay. `point` names the place for the coverage table. With `losesUnflushed` what
   * was only kept, not stored, is lost.
   */
  crash(point: string, losesUnflushed: boolean): void;
  /** Gives an input to the agent; later while it is paused or slow, never when it is down. */
  take(input: Input): void;
  /** From now on its clock runs at `rate` (0: it stands still), after a jump ahead of `aheadMs`. Timers are set anew. */
  changeClock(rate: number, aheadMs: number): void;
  /** Lets the agent look at its run directory within so many milliseconds. */
  pollSoon(withinMs: number): void;
  /** @internal What it announces of itself. */
  announcement(): Extract<Input, { type: 'announce' }>['body'];
}

/**
 * All machines with what is between them, and the time that passes for them. `Node`: what it has for machines.
 * Times are virtual milliseconds.
 */
export interface World<Node extends Machine = Machine> extends Incidents, News<Machine> {
  /** Everything by chance follows from it. */
  readonly seed: number;
  /** The birth of the cluster: pools, founders, and the nonce made from the seed. */
  readonly genesis: Genesis;
  /** Turns addresses and blocks of all pools into small numbers and back. */
  readonly space: Space;
  /** Names of all pools, in the order of the options. */
  readonly poolNames: readonly string[];
  /** Checks signatures of members; fake ones, as all nodes use. */
  readonly verify: Verify;
  /** The network: connections, partitions, messages under way. */
  readonly links: Links;
  /** All nodes by number: those that joined later and copies of nodes included. */
  readonly nodes: readonly Node[];
  /** @internal What members own in truth. */
  readonly registers: Registers<Machine>;
  /** @internal Makes replicas, and what liars send of them. */
  readonly replicas: Replicas;
  /** Virtual time, milliseconds since the start of the run. */
  readonly nowMs: number;
  /** Inputs that nodes carried through so far. */
  readonly steps: number;
  /** The first broken promise that is not tolerated; the run ends with it. */
  readonly violation: Violation | undefined;
  /** Where the time of quiet at the end began: nothing is done from then on. */
  readonly quiet: Quiet | undefined;
  /** When all faults ended. */
  readonly healedAtMs: number | undefined;
  /** A new member with an empty estate, or its founder's, admitted by this node or by somebody who may. It is not started. */
  addNode(sponsor?: Machine): Node;
  /** Puts a node on this disk into the cluster; what it owns counts from now on. */
  place(signer: Signer, disk: Disk): Node;
  /** Nodes that say they are this member: more than one only where one was cloned. */
  nodesOf(member: string): readonly Node[];
  /** Calls back at this virtual time, or at once when it is past. */
  at(atMs: number, happens: () => void): void;
  /** After so many virtual milliseconds. */
  after(delayMs: number, happens: () => void): void;
  /** Lets time pass. Stops at a violation, or after so many steps: then false. Not for fault events and checkers. */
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
  /** Told of the next grant that somebody sends, once: a liar may pass it on as its own. */
  overhears: ((to: Machine, record: SignedRecord) => void) | undefined;
  /** True while the two are connected. */
  areLinked(one: Machine, other: Machine): boolean;
  /** Who is connected to this one, in the order of their numbers. */
  peersOf(node: Machine): readonly Machine[];
  /** True when nothing keeps messages of `from` away from `to`. */
  isOpen(from: Machine, to: Machine): boolean;
  /** Tries to connect two nodes; nothing happens while one is down or cannot hear the other. */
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
  /** Takes one `cut` back; the two connect again. */
  mend(from: Machine, to: Machine): void;
  /** Cuts and disconnects these from all others until `mendAll`, in place of the last such side. It costs nothing for each pair. */
  divide(side: ReadonlySet<Machine>): void;
  /** `node` takes no new connection that one of these dials, until what is returned is called. */
  refuseDials(node: Machine, isRefused: (from: Machine) => boolean): () => void;
  /** Takes all cuts and refusals back. */
  mendAll(): void;
  /** Sends a direct message. It is lost when the two are not connected, unless `from` stays connected to some members only: then it connects them. */
  send(from: Machine, member: string, message: Message): void;
  /** Sends an update to everybody who is connected, and by them to all others where some nodes stay connected to some members only. */
  gossip(from: Machine, update: Update): void;
  /** Delivers a recent message, chosen by any whole number from 0, so many times. Its type, for the trace. */
  flood(pick: number, copies: number): string;
}
