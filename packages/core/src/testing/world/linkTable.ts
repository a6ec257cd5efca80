/** The state of the network: connections, cuts, and message counts. */
import type { Machine } from '../contract/index.ts';

/** The state of the network link from one machine to another, in that direction only. */
export interface LinkState {
  /** The number of messages sent in this direction. */
  sent: number;
  /** When the last message in this direction arrives, in virtual milliseconds. */
  lastArrivalMs: number;
  /** The number of active cuts. Messages pass only while it is 0. */
  cuts: number;
}

const defaultLinkState: Readonly<LinkState> = { sent: 0, lastArrivalMs: 0, cuts: 0 };

/** The links between machines, stored sparsely: among thousands of nodes, each talks to a few dozen. */
export class LinkTable {
  /** One side of a partition: no message passes between these machines and the others. */
  partitionSide: ReadonlySet<Machine> | undefined;
  /** A dial is refused if any of these returns true. */
  readonly dialFilters: Set<(from: Machine, to: Machine) => boolean> = new Set();
  private readonly links: Map<number, LinkState>[] = [];
  private readonly peers: Machine[][] = [];

  /** The mutable state of one direction of a link. Creates it if necessary. */
  getOrCreate(from: Machine, to: Machine): LinkState {
    const links = this.links[from.index] ?? new Map<number, LinkState>();
    this.links[from.index] = links;
    const link = links.get(to.index) ?? { ...defaultLinkState };
    links.set(to.index, link);
    return link;
  }

  /** The read-only state of one direction of a link. */
  get(from: Machine, to: Machine): Readonly<LinkState> {
    return this.links[from.index]?.get(to.index) ?? defaultLinkState;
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
    return (
      this.get(from, to).cuts === 0 && this.partitionSide?.has(from) === this.partitionSide?.has(to)
    );
  }

  /** True if a dial from `from` to `to` would open a new connection now. */
  mayDial(from: Machine, to: Machine): boolean {
    if (from.member === to.member || this.areLinked(from, to) || !from.isUp || !to.isUp)
      return false;
    for (const isRefused of this.dialFilters) if (isRefused(from, to)) return false;
    return this.isOpen(from, to) && this.isOpen(to, from);
  }

  cut(from: Machine, to: Machine): void {
    this.getOrCreate(from, to).cuts += 1;
  }

  repair(from: Machine, to: Machine): void {
    const link = this.getOrCreate(from, to);
    link.cuts = Math.max(0, link.cuts - 1);
  }

  repairAll(): void {
    this.partitionSide = undefined;
    this.dialFilters.clear();
    for (const links of this.links) for (const link of links?.values() ?? []) link.cuts = 0;
  }
}

/** A number for an ordered pair of machines, which seeds the pair's random latencies. */
export function pairId(from: Machine, to: Machine): number {
  return from.index * 512 + to.index;
}

function byIndex(one: Machine, other: Machine): number {
  return one.index - other.index;
}
