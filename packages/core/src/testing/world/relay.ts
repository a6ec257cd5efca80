/**
 * Models the agent's gossipsub, for clusters in which not all nodes are connected:
 * 1. The author of an update sends it to its mesh, about three of its peers.
 * 2. A node that accepts it forwards it to its own mesh, even to peers that already have it. Under load it sends
 * batches, and a crash loses those that wait.
 * 3. Once a second, a node advertises the ids of recent updates to some other peers, which fetch what they lack.
 *
 * A node whose mesh is too small adds a peer as soon as the two connect. Meshes have no timers: their once-a-second
 * maintenance runs lazily, when an update is sent.
 */
import type { Input } from '../../cluster/contract/index.ts';
import { GossipBatches } from '../../cluster/replication/index.ts';
import type { Update } from '../../replica/types.ts';
import { mixed } from '../chance/index.ts';
import type { Machine, Parcel, World } from '../contract/index.ts';

type GossipInput = Extract<Input, { type: 'gossip' }>;
type GossipPayload = Extract<Parcel, { update: Update }>;

/** The assumed size of a compressed entry, because simulated updates are never encoded. */
const entryBytes = 400;

/**
 * The sizes of a node's gossip mesh, the peers to which it forwards updates. A mesh below `fewest` is refilled to
 * `wanted`, and one at `most` accepts no more peers.
 */
const meshSize = { fewest: 2, wanted: 3, most: 8 } as const;
/**
 * How many peers outside a node's gossip mesh are told the ids of its recent updates: this share of them, and at least
 * `fewest`.
 */
const advertiseFanout = { fewest: 3, share: 0.25 } as const;
/** How many times an update's id is advertised, each time to newly drawn peers. */
const advertiseRounds = 2;
const heartbeatMs = 1_000;
/** The shortest interval between scans for gossip meshes whose maintenance is due. */
const scanIntervalMs = 100;

/** The network that carries the gossip. */
interface GossipNetwork {
  readonly cluster: Pick<World, 'nowMs' | 'after' | 'nodes'>;
  peersOf(node: Machine): readonly Machine[];
  /** The latency between two nodes. */
  latencyMs(from: Machine, to: Machine): number;
  send(from: Machine, to: Machine, payload: GossipPayload): void;
  /** Counts the traffic of an update that its receiver already has, without delivering it. */
  countDuplicate(payload: GossipPayload): void;
  /** Counts the traffic of this many advertised or requested ids. */
  countIds(count: number): void;
}

/** The gossipsub state of one node. */
interface GossipState {
  readonly mesh: Set<Machine>;
  readonly phaseMs: number;
  lastHeartbeat: number;
  drawCount: number;
  /** The updates that the node accepted in each recent second, newest first. */
  readonly recentUpdates: (readonly Update[])[];
  newUpdates: Update[];
  isAdvertising: boolean;
  /** The batches that wait to be forwarded, and the agent's start count when they were created. */
  outgoing?: { readonly startCount: number; readonly batches: GossipBatches<Machine, Update> };
}

/** Spreads updates through the gossip meshes of all nodes. */
export class GossipRelay {
  private readonly network: GossipNetwork;
  /** For each update, when each node accepted it, by node index. */
  private readonly acceptTimes = new WeakMap<object, number[]>();
  private readonly gossipStates: GossipState[] = [];
  private isRefused = false;
  private lastScan = -1;

  constructor(network: GossipNetwork) {
    this.network = network;
  }

  /**
   * Adds two newly connected nodes to each other's gossip mesh if either mesh is too small. As with gossipsub's
   * `graftOnSubscribe`, that does not wait for the periodic maintenance.
   */
  connected(one: Machine, other: Machine): void {
    const sizes = [one, other].map((node) => this.prunedMesh(node).size);
    if (Math.min(...sizes) >= meshSize.fewest || Math.max(...sizes) >= meshSize.most) return;
    this.gossipStateOf(one).mesh.add(other);
    this.gossipStateOf(other).mesh.add(one);
  }

  /** Sends a new update from its author to the peers in its gossip mesh. */
  publish(author: Machine, update: Update): void {
    this.markAccepted(author, update);
    const ownMesh = this.meshOf(author);
    const others = this.network.peersOf(author).filter((each) => !ownMesh.includes(each));
    const missingPeerCount = Math.max(0, meshSize.wanted - ownMesh.length);
    const peers =
      missingPeerCount === 0
        ? ownMesh
        : [...ownMesh, ...this.pickRandomPeers(author, others, missingPeerCount)];
    for (const to of peers) this.batchesOf(author).publish(to, update, updateSizeBytes(update));
  }

  /** Keeps the current node from forwarding the gossip that it is processing. */
  refuse(): void {
    this.isRefused = true;
  }

  /** Delivers gossip to a node that lacks it, and forwards it if the node accepts it. */
  deliver(from: Machine, to: Machine, gossip: GossipInput): void {
    const { update } = gossip;
    const { network } = this;
    if (this.acceptTimesOf(update)[to.index] !== undefined) return;
    this.isRefused = false;
    to.take(gossip);
    if (this.isRefused || !to.isUp || to.pausedUntilMs > network.cluster.nowMs) return;
    this.markAccepted(to, update);
    for (const next of this.meshOf(to)) {
      if (next !== from) this.batchesOf(to).forward(next, update, updateSizeBytes(update));
    }
  }

  private batchesOf(node: Machine): GossipBatches<Machine, Update> {
    const { cluster } = this.network;
    const gossipState = this.gossipStateOf(node);
    const { life: startCount } = node;
    if (gossipState.outgoing?.startCount === startCount) return gossipState.outgoing.batches;
    const scheduleWhileUp = (ms: number, callback: () => void): void =>
      cluster.after(ms, () => {
        if (node.life !== startCount || !node.isUp) return;
        if (node.pausedUntilMs > cluster.nowMs)
          scheduleWhileUp(node.pausedUntilMs - cluster.nowMs, callback);
        else callback();
      });
    const batches = new GossipBatches<Machine, Update>({
      nowMs: () => cluster.nowMs,
      after: scheduleWhileUp,
      send: (to, updates) => this.send(node, to, updates),
    });
    gossipState.outgoing = { startCount, batches };
    return batches;
  }

  /** Sends these updates as one message. Drops them if the connection ended while they were queued. */
  private send(from: Machine, to: Machine, updates: readonly Update[]): void {
    const { network } = this;
    if (!network.peersOf(from).includes(to)) return;
    for (const [at, update] of updates.entries()) {
      const payload = { update, isBatched: at > 0 };
      if (this.acceptTimesOf(update)[to.index] === undefined) network.send(from, to, payload);
      else network.countDuplicate(payload);
    }
  }

  private acceptTimesOf(update: Update): number[] {
    const times = this.acceptTimes.get(update) ?? [];
    this.acceptTimes.set(update, times);
    return times;
  }

  private markAccepted(node: Machine, update: Update): void {
    this.acceptTimesOf(update)[node.index] = this.network.cluster.nowMs;
    const gossipState = this.gossipStateOf(node);
    gossipState.newUpdates.push(update);
    if (gossipState.isAdvertising) return;
    gossipState.isAdvertising = true;
    const passedMs = (this.network.cluster.nowMs + gossipState.phaseMs) % heartbeatMs;
    this.network.cluster.after(heartbeatMs - passedMs, () => this.advertise(node, gossipState));
  }

  private gossipStateOf(node: Machine): GossipState {
    let gossipState = this.gossipStates[node.index];
    if (gossipState === undefined) {
      gossipState = {
        mesh: new Set(),
        phaseMs: timerOffsetMs(node),
        lastHeartbeat: -1,
        drawCount: 0,
        recentUpdates: [],
        newUpdates: [],
        isAdvertising: false,
      };
      this.gossipStates[node.index] = gossipState;
    }
    return gossipState;
  }

  /**
   * Returns the peers to which a node forwards gossip. It first runs the due mesh maintenance of all nodes, because
   * others may add this node to their meshes.
   */
  private meshOf(node: Machine): readonly Machine[] {
    const { cluster } = this.network;
    const scanNumber = Math.floor(cluster.nowMs / scanIntervalMs);
    // Skip dead machines, which are the majority in a long run with replacements.
    if (scanNumber !== this.lastScan)
      for (const each of cluster.nodes) if (each.isUp || !each.isGone) this.refillMesh(each);
    this.lastScan = scanNumber;
    this.refillMesh(node);
    const peers = this.network.peersOf(node);
    return [...this.gossipStateOf(node).mesh].filter((each) => peers.includes(each));
  }

  /** A node's gossip mesh, after removing the peers that are no longer connected. */
  private prunedMesh(node: Machine): ReadonlySet<Machine> {
    const peers = this.network.peersOf(node);
    const ownMesh = this.gossipStateOf(node).mesh;
    for (const each of ownMesh) if (!peers.includes(each)) ownMesh.delete(each);
    return ownMesh;
  }

  /** Adds peers to a node's gossip mesh if it has too few, at most once a second. */
  private refillMesh(node: Machine): void {
    const gossipState = this.gossipStateOf(node);
    const heartbeat = Math.floor((this.network.cluster.nowMs + gossipState.phaseMs) / heartbeatMs);
    if (heartbeat === gossipState.lastHeartbeat) return;
    gossipState.lastHeartbeat = heartbeat;
    if (this.prunedMesh(node).size >= meshSize.fewest) return;
    const others = this.network.peersOf(node).filter((each) => !gossipState.mesh.has(each));
    for (const other of this.pickRandomPeers(
      node,
      others,
      meshSize.wanted - gossipState.mesh.size,
    )) {
      const peerMesh = this.gossipStateOf(other).mesh;
      if (peerMesh.size >= meshSize.most) continue;
      peerMesh.add(node);
      gossipState.mesh.add(other);
    }
  }

  /**
   * Advertises the ids of recent updates to some peers outside the gossip mesh, and sends the updates that they lack.
   */
  private advertise(node: Machine, gossipState: GossipState): void {
    const { network } = this;
    gossipState.recentUpdates.unshift(gossipState.newUpdates);
    gossipState.recentUpdates.length = Math.min(advertiseRounds, gossipState.recentUpdates.length);
    gossipState.newUpdates = [];
    const updates = gossipState.recentUpdates.flat();
    gossipState.isAdvertising = updates.length > 0 && node.isUp;
    if (!gossipState.isAdvertising) return;
    network.cluster.after(heartbeatMs, () => this.advertise(node, gossipState));
    const meshPeers = this.meshOf(node);
    const others = network.peersOf(node).filter((each) => !meshPeers.includes(each));
    const count = Math.max(
      advertiseFanout.fewest,
      Math.floor(others.length * advertiseFanout.share),
    );
    for (const to of this.pickRandomPeers(node, others, count)) {
      network.countIds(updates.length);
      const updatesToFetch = updates.filter(
        (update) => this.acceptTimesOf(update)[to.index] === undefined,
      );
      if (updatesToFetch.length > 0) this.fetch(node, to, updatesToFetch);
    }
  }

  /** A missing update arrives after one round trip: the node's request, and a reply in one message. */
  private fetch(from: Machine, to: Machine, updates: readonly Update[]): void {
    const { network } = this;
    network.cluster.after(2 * network.latencyMs(from, to), () => {
      const missingUpdates = updates.filter(
        (each) => this.acceptTimesOf(each)[to.index] === undefined,
      );
      if (missingUpdates.length === 0 || !network.peersOf(from).includes(to)) return;
      network.countIds(missingUpdates.length);
      this.send(from, to, missingUpdates);
    });
  }

  private pickRandomPeers(
    node: Machine,
    from: readonly Machine[],
    count: number,
  ): readonly Machine[] {
    if (from.length <= count) return from;
    const gossipState = this.gossipStateOf(node);
    gossipState.drawCount += 1;
    const { cluster, index } = node;
    const randomRankOf = (each: Machine): number =>
      mixed(cluster.seed, index, each.index, gossipState.drawCount);
    const ranks = from.map(randomRankOf);
    return Array.from({ length: count }, () => {
      const at = ranks.indexOf(Math.min(...ranks));
      ranks[at] = Number.POSITIVE_INFINITY;
      return from[at] as Machine;
    });
  }
}

function updateSizeBytes(update: Update): number {
  return update instanceof Uint8Array ? update.length : entryBytes * update.places.length;
}

/** The offset of a node's one-second gossip timer, so that nodes do not all fire together. */
function timerOffsetMs(node: Machine): number {
  return mixed(node.cluster.seed, node.index, 0, 31) % heartbeatMs;
}
