/**
 * Models the transport's connection management. In a small cluster all nodes stay connected. In a large one, each node
 * keeps dialling its chosen peers, and other connections close when they are idle.
 */
import type { Machine, World } from '../contract/index.ts';
import type { LatencyModel } from './latency.ts';

/** The idle timeout of a connection that neither node wants to keep, in milliseconds. */
const idleTimeoutMs = 60_000;
/** The interval at which a node redials its disconnected permanent peers, in milliseconds. */
const redialIntervalMs = 5_000;

/** The operations on connections that `PeeringModel` needs. */
interface Connections {
  readonly cluster: World;
  areLinked(one: Machine, other: Machine): boolean;
  connect(one: Machine, other: Machine): void;
  disconnect(one: Machine, other: Machine): void;
  lastMessageMs(one: Machine, other: Machine): number;
  readonly latency: LatencyModel;
  peersOf(node: Machine): readonly Machine[];
}

/** Decides which nodes dial each other, and which connections stay open. */
export class PeeringModel {
  private readonly connections: Connections;
  private readonly initialPeerCount: number;
  /** The permanent peers of each node that stays connected to only some members. */
  private readonly permanentPeers = new Map<Machine, ReadonlySet<string>>();
  /**
   * Maps a node's chosen peers to its list of connections when that list last included them all. While neither changes,
   * the node has no peer to redial.
   */
  private readonly lastCompletePeers = new WeakMap<ReadonlySet<string>, readonly Machine[]>();

  /** `initialPeerCount`: how many members a joining node can dial at first. */
  constructor(connections: Connections, initialPeerCount: number | undefined) {
    this.connections = connections;
    this.initialPeerCount = initialPeerCount ?? Number.POSITIVE_INFINITY;
  }

  /** True while every node stays connected to all others. */
  get isFullMesh(): boolean {
    return this.permanentPeers.size === 0;
  }

  /** True if gossip needs forwarding, because not all nodes are connected. */
  get isRelayed(): boolean {
    return !this.isFullMesh || this.initialPeerCount < Number.POSITIVE_INFINITY;
  }

  /** True for a node that stays connected to only some members, as in a large cluster. */
  hasPartialMesh(node: Machine): boolean {
    return this.permanentPeers.has(node);
  }

  /** True if either node wants to stay connected to the other. */
  isPermanentLink(one: Machine, other: Machine): boolean {
    if (this.isFullMesh) return true;
    const wantsConnection = (from: Machine, to: Machine): boolean =>
      this.permanentPeers.get(from)?.has(to.member) ?? true;
    return wantsConnection(one, other) || wantsConnection(other, one);
  }

  stayConnected(node: Machine, to: readonly string[] | undefined): void {
    const { connections } = this;
    if (to === undefined) {
      this.permanentPeers.delete(node);
      for (const other of connections.cluster.nodes) this.dialSoon(node, other);
      return;
    }
    const isFirstPeerChoice = !this.permanentPeers.has(node);
    this.permanentPeers.set(node, new Set(to));
    if (isFirstPeerChoice)
      for (const other of connections.peersOf(node)) this.startIdleTimer(node, other);
    this.redial(node, node.life, isFirstPeerChoice);
  }

  /**
   * A node that joined through a few members dials each one that it learns of, until it finds that it is in a large
   * cluster.
   */
  onMembersLearned(node: Machine, members: readonly string[]): void {
    if (this.initialPeerCount === Number.POSITIVE_INFINITY || this.permanentPeers.has(node)) return;
    for (const member of members) {
      for (const other of this.connections.cluster.nodesOf(member)) this.dialSoon(node, other);
    }
  }

  /** Starts the idle timer of a new connection. */
  startIdleTimer(one: Machine, other: Machine): void {
    const { connections } = this;
    if (this.isFullMesh || !connections.areLinked(one, other)) return;
    connections.cluster.after(idleTimeoutMs, () => {
      const isIdle =
        connections.cluster.nowMs - connections.lastMessageMs(one, other) >= idleTimeoutMs;
      if (!this.isPermanentLink(one, other) && isIdle) connections.disconnect(one, other);
      else this.startIdleTimer(one, other);
    });
  }

  onAgentStopped(node: Machine): void {
    this.permanentPeers.delete(node);
  }

  /**
   * Returns the nodes that a starting node dials. With the option `tokenPlaces`, a joining node dials only that many:
   * the cluster's first node and random others. Otherwise it dials all nodes.
   */
  initialDialTargets(node: Machine): readonly Machine[] {
    const { nodes } = this.connections.cluster;
    if (this.initialPeerCount >= nodes.length || this.permanentPeers.has(node)) return nodes;
    const earlierNodes = nodes.slice(0, Math.max(1, node.index));
    const randomPeers = Array.from({ length: this.initialPeerCount - 1 }, (_, at) => {
      return earlierNodes[
        Math.floor(this.connections.latency.draw(node, node, 23 + at) * earlierNodes.length)
      ] as Machine;
    });
    return [nodes[0] as Machine, ...randomPeers];
  }

  /** Dials the node's disconnected permanent peers. With `shouldRepeat`, repeats that periodically. */
  private redial(node: Machine, startCount: number, shouldRepeat: boolean): void {
    const { cluster } = this.connections;
    const permanentPeers = this.permanentPeers.get(node);
    if (permanentPeers === undefined || node.life !== startCount || !node.isUp) return;
    const peers = this.connections.peersOf(node);
    if (this.lastCompletePeers.get(permanentPeers) !== peers) {
      const wanted = [...permanentPeers].flatMap((member) => cluster.nodesOf(member));
      for (const other of wanted) this.dialSoon(node, other);
      if (wanted.every((other) => peers.includes(other)))
        this.lastCompletePeers.set(permanentPeers, peers);
    }
    if (shouldRepeat) cluster.after(redialIntervalMs, () => this.redial(node, startCount, true));
  }

  private dialSoon(node: Machine, other: Machine): void {
    const { connections } = this;
    if (connections.areLinked(node, other)) return;
    connections.cluster.after(connections.latency.dialMs(node, other, 19, 50), () =>
      connections.connect(node, other),
    );
  }
}
