/**
 * Who stays connected to whom, as the nodes themselves want it: everybody in a small cluster. What an agent's transport does for a
 * large one: dials whom it is to stay connected to, again and again, and closes what nobody asked for once nothing was said for long.
 */
import type { Machine, World } from '../contract/index.ts';
import type { Travel } from './travel.ts';

/** A connection that neither of the two wants for long is closed when nothing was said for so long. Milliseconds. */
const idleMs = 60_000;
/** Members that a node is to stay connected to, and is not, are dialled so often. Milliseconds. */
const redialMs = 5_000;

/** The connections themselves. */
interface Wires {
  readonly cluster: World;
  areLinked(one: Machine, other: Machine): boolean;
  connect(one: Machine, other: Machine): void;
  disconnect(one: Machine, other: Machine): void;
  saidMs(one: Machine, other: Machine): number;
  readonly travel: Travel;
  peersOf(node: Machine): readonly Machine[];
}

/** See the head of this file. */
export class Peering {
  private readonly wires: Wires;
  private readonly places: number;
  /** Whom nodes stay connected to, where that is not everybody. */
  private readonly chosen = new Map<Machine, ReadonlySet<string>>();
  /** The connections that a node had when none of those was missing: while both stay, there is nobody to dial. */
  private readonly complete = new WeakMap<ReadonlySet<string>, readonly Machine[]>();

  /** `places`: members that a newcomer can dial at first. */
  constructor(wires: Wires, places: number | undefined) {
    this.wires = wires;
    this.places = places ?? Number.POSITIVE_INFINITY;
  }

  /** True while every node stays connected to all others. */
  get isWhole(): boolean {
    return this.chosen.size === 0;
  }

  /** True where gossip does not reach everybody at once. */
  get isRelayed(): boolean {
    return !this.isWhole || this.places < Number.POSITIVE_INFINITY;
  }

  /** True for a node that stays connected to some others only. */
  isChoosy(node: Machine): boolean {
    return this.chosen.has(node);
  }

  /** True where one of the two wants to stay connected to the other. */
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

  /** A newcomer that met a few only dials all that it hears of, until it knows that they are many. */
  learned(node: Machine, members: readonly string[]): void {
    if (this.places === Number.POSITIVE_INFINITY || this.chosen.has(node)) return;
    for (const member of members) {
      for (const other of this.wires.cluster.nodesOf(member)) this.dialSoon(node, other);
    }
  }

  /** The two are connected: for how long depends on what they say. */
  linked(one: Machine, other: Machine): void {
    const { wires } = this;
    if (this.isWhole || !wires.areLinked(one, other)) return;
    wires.cluster.after(idleMs, () => {
      const isIdle = wires.cluster.nowMs - wires.saidMs(one, other) >= idleMs;
      if (!this.isLasting(one, other) && isIdle) wires.disconnect(one, other);
      else this.linked(one, other);
    });
  }

  ended(node: Machine): void {
    this.chosen.delete(node);
  }

  /** Whom a node dials that starts: everybody, or as many as a token names: who was there first, and some by chance. */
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

  /** Dials whom a node is to stay connected to and is not, now and, where it `goesOn`, again and again. */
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
