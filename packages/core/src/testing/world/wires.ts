/** The state of the network: connections, cuts, and message counts. */
import type { Machine } from '../contract/index.ts';

/** The state of the network link from one machine to another, in that direction only. */
export interface Wire {
  /** The number of messages sent in this direction. */
  sent: number;
  /** When the last message in this direction arrives, in virtual milliseconds. */
  lastMs: number;
  /** The number of active cuts. Messages pass only while it is 0. */
  cuts: number;
}

const unused: Readonly<Wire> = { sent: 0, lastMs: 0, cuts: 0 };

/** The links between machines, stored sparsely: among thousands of nodes, each talks to a few dozen. */
export class Wires {
  /** One side of a partition: no message passes between these machines and the others. */
  side: ReadonlySet<Machine> | undefined;
  /** A dial is refused if any of these returns true. */
  readonly refusals: Set<(from: Machine, to: Machine) => boolean> = new Set();
  private readonly wires: Map<number, Wire>[] = [];
  private readonly peers: Machine[][] = [];

  /** The mutable state of one direction of a link. Creates it if necessary. */
  from(from: Machine, to: Machine): Wire {
    const wires = this.wires[from.index] ?? new Map<number, Wire>();
    this.wires[from.index] = wires;
    const wire = wires.get(to.index) ?? { ...unused };
    wires.set(to.index, wire);
    return wire;
  }

  /** The read-only state of one direction of a link. */
  of(from: Machine, to: Machine): Readonly<Wire> {
    return this.wires[from.index]?.get(to.index) ?? unused;
  }

  areLinked(one: Machine, other: Machine): boolean {
    return this.peersOf(one).includes(other);
  }

  /** The machines connected to this one, ordered by index. */
  peersOf(node: Machine): readonly Machine[] {
    return this.peers[node.index] ?? [];
  }

  link(one: Machine, other: Machine): void {
    this.peers[one.index] = [...this.peersOf(one), other].sort(byIndex);
    this.peers[other.index] = [...this.peersOf(other), one].sort(byIndex);
  }

  unlink(one: Machine, other: Machine): void {
    this.peers[one.index] = this.peersOf(one).filter((each) => each !== other);
    this.peers[other.index] = this.peersOf(other).filter((each) => each !== one);
  }

  isOpen(from: Machine, to: Machine): boolean {
    return this.of(from, to).cuts === 0 && this.side?.has(from) === this.side?.has(to);
  }

  /** True if a dial from `from` to `to` would open a new connection now. */
  mayDial(from: Machine, to: Machine): boolean {
    if (from.member === to.member || this.areLinked(from, to) || !from.isUp || !to.isUp)
      return false;
    for (const isRefused of this.refusals) if (isRefused(from, to)) return false;
    return this.isOpen(from, to) && this.isOpen(to, from);
  }

  cut(from: Machine, to: Machine): void {
    this.from(from, to).cuts += 1;
  }

  mend(from: Machine, to: Machine): void {
    const wire = this.from(from, to);
    wire.cuts = Math.max(0, wire.cuts - 1);
  }

  mendAll(): void {
    this.side = undefined;
    this.refusals.clear();
    for (const wires of this.wires) for (const wire of wires?.values() ?? []) wire.cuts = 0;
  }
}

/** A number for an ordered pair of machines, which seeds the pair's random latencies. */
export function pairOf(from: Machine, to: Machine): number {
  return from.index * 512 + to.index;
}

function byIndex(one: Machine, other: Machine): number {
  return one.index - other.index;
}
