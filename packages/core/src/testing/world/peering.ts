/**
 * Models the transport's connection management. In a small cluster all nodes stay connected. In a large one, each node
 * keeps dialling its chosen peers, and other connections close when they are idle.
 */
import type { Machine, World } from '../contract/index.ts';
import type { Travel } from './travel.ts';

/** The idle timeout of a connection that neither node wants to keep, in milliseconds. */
const idleMs = 60_000;
/** The interval at which a node redials its disconnected permanent peers, in milliseconds. */
const redialMs = 5_000;

/** The operations on connections that `Peering` needs. */
interface Wires {
  readonly cluster: World;
  areLinked(one: Machine, other: Machine): boolean;
  connect(one: Machine, other: Machine): void;
  disconnect(one: Machine, other: Machine): void;
  lastMessageMs(one: Machine, other: Machine): number;
  readonly travel: Travel;
  peersOf(node: Machine): readonly Machine[];
}

/** Decides which nodes dial each other, and which connections stay open. */
export class Peering {
  private readonly wires: Wires;
  private readonly places: number;
  /** The permanent peers of each node that stays connected to only some members. */
  private readonly chosen = new Map<Machine, ReadonlySet<string>>();
  /**
   * Maps a node's chosen peers to its list of connections when that list last included them all. While neither changes,
   * the node has no peer to redial.
   */
  private readonly complete = new WeakMap<ReadonlySet<string>, readonly Machine[]>();

  /** `places`: how many members a joining node can dial at first. */
  constructor(wires: Wires, places: number | undefined) {
    this.wires = wires;
    this.places = places ?? Number.POSITIVE_INFINITY;
  }

  /** True while every node stays connected to all others. */
  get isWhole(): boolean {
    return this.chosen.size === 0;
  }

  /** True if gossip needs forwarding, because not all nodes are connected. */
  get isRelayed(): boolean {
    return !this.isWhole || this.places < Number.POSITIVE_INFINITY;
  }

  /** True for a node that stays connected to only some members, as in a large cluster. */
  isChoosy(node: Machine): boolean {
    return this.chosen.has(node);
  }

  /** True if either node wants to stay connected to the other. */
  isLasting(one: Machine, other: Machine): boolean {
    if (this.isWhole) return true;
    const wants = (from: Machine, to: Machine): boolean =>
      this.chosen.get(from)?.has(to.member) ?? true;
    return wants(one, other) || wants(other, one);
  }

  stayConnected(node: Machine, to: readonly string[] | undefined): void {
    const { wires } = this;
    if (to === undefined) {
      this.chosen.delete(node);
      for (const other of wires.cluster.nodes) this.dialSoon(node, other);
      return;
    }
    const isFirst = !this.chosen.has(node);
    this.chosen.set(node, new Set(to));
    if (isFirst) for (const other of wires.peersOf(node)) this.linked(node, other);
    this.redial(node, node.life, isFirst);
  }

  /**
   * A node that joined through a few members dials each one that it learns of, until it finds that it is in a large
   * cluster.
   */
  learned(node: Machine, members: readonly string[]): void {
    if (this.places === Number.POSITIVE_INFINITY || this.chosen.has(node)) return;
    for (const member of members) {
      for (const other of this.wires.cluster.nodesOf(member)) this.dialSoon(node, other);
    }
  }

  /** Starts the idle timer of a new connection. */
  linked(one: Machine, other: Machine): void {
    const { wires } = this;
    if (this.isWhole || !wires.areLinked(one, other)) return;
    wires.cluster.after(idleMs, () => {
      const isIdle = wires.cluster.nowMs - wires.lastMessageMs(one, other) >= idleMs;
      if (!this.isLasting(one, other) && isIdle) wires.disconnect(one, other);
      else this.linked(one, other);
    });
  }

  ended(node: Machine): void {
    this.chosen.delete(node);
  }

  /**
   * Returns the nodes that a starting node dials. With the option `tokenPlaces`, a joining node dials only that many:
   * the cluster's first node and random others. Otherwise it dials all nodes.
   */
  firstDialled(node: Machine): readonly Machine[] {
    const { nodes } = this.wires.cluster;
    if (this.places >= nodes.length || this.chosen.has(node)) return nodes;
    const before = nodes.slice(0, Math.max(1, node.index));
    const drawn = Array.from({ length: this.places - 1 }, (_, at) => {
      return before[
        Math.floor(this.wires.travel.draw(node, node, 23 + at) * before.length)
      ] as Machine;
    });
    return [nodes[0] as Machine, ...drawn];
  }

  /** Dials the node's disconnected permanent peers. With `goesOn`, repeats that periodically. */
  private redial(node: Machine, life: number, goesOn: boolean): void {
    const { cluster } = this.wires;
    const chosen = this.chosen.get(node);
    if (chosen === undefined || node.life !== life || !node.isUp) return;
    const peers = this.wires.peersOf(node);
    if (this.complete.get(chosen) !== peers) {
      const wanted = [...chosen].flatMap((member) => cluster.nodesOf(member));
      for (const other of wanted) this.dialSoon(node, other);
      if (wanted.every((other) => peers.includes(other))) this.complete.set(chosen, peers);
    }
    if (goesOn) cluster.after(redialMs, () => this.redial(node, life, true));
  }

  private dialSoon(node: Machine, other: Machine): void {
    const { wires } = this;
    if (wires.areLinked(node, other)) return;
    wires.cluster.after(wires.travel.dialMs(node, other, 19, 50), () => wires.connect(node, other));
  }
}
