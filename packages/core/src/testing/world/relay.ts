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

type Gossip = Extract<Input, { type: 'gossip' }>;
type Carried = Extract<Parcel, { update: Update }>;

/** The assumed size of a compressed entry, because simulated updates are never encoded. */
const entryBytes = 400;

/**
 * The sizes of a node's gossip mesh, the peers to which it forwards updates. A mesh below `fewest` is refilled to
 * `wanted`, and one at `most` accepts no more peers.
 */
const mesh = { fewest: 2, wanted: 3, most: 8 } as const;
/**
 * How many peers outside a node's gossip mesh are told the ids of its recent updates: this share of them, and at least
 * `fewest`.
 */
const advertiseFanout = { fewest: 3, share: 0.25 } as const;
/** How many times an update's id is advertised, each time to newly drawn peers. */
const rounds = 2;
const beatMs = 1_000;
/** The shortest interval between scans for gossip meshes whose maintenance is due. */
const scanIntervalMs = 100;

/** The network that carries the gossip. */
interface Carrier {
  readonly cluster: Pick<World, 'nowMs' | 'after' | 'nodes'>;
  peersOf(node: Machine): readonly Machine[];
  /** The latency between two nodes. */
  travelMs(from: Machine, to: Machine): number;
  carry(from: Machine, to: Machine, parcel: Carried): void;
  /** Counts the traffic of an update that its receiver already has, without delivering it. */
  carriesInVain(parcel: Carried): void;
  /** Counts the traffic of this many advertised or requested ids. */
  countIds(count: number): void;
}

/** The gossipsub state of one node. */
interface Gossiper {
  readonly mesh: Set<Machine>;
  readonly phaseMs: number;
  beats: number;
  draws: number;
  /** The updates that the node accepted in each recent second, newest first. */
  readonly taken: (readonly Update[])[];
  latest: Update[];
  isAdvertising: boolean;
  /** The batches that wait to be forwarded, and the agent's start count when they were created. */
  outgoing?: { readonly life: number; readonly batches: GossipBatches<Machine, Update> };
}

/** Spreads updates through the gossip meshes of all nodes. */
export class Relay {
  private readonly carrier: Carrier;
  /** For each update, when each node accepted it, by node index. */
  private readonly taken = new WeakMap<object, number[]>();
  private readonly gossipers: Gossiper[] = [];
  private isRefused = false;
  private lastScan = -1;

  constructor(carrier: Carrier) {
    this.carrier = carrier;
  }

  /**
   * Adds two newly connected nodes to each other's gossip mesh if either mesh is too small. As with gossipsub's
   * `graftOnSubscribe`, that does not wait for the periodic maintenance.
   */
  connected(one: Machine, other: Machine): void {
    const sizes = [one, other].map((node) => this.pruned(node).size);
    if (Math.min(...sizes) >= mesh.fewest || Math.max(...sizes) >= mesh.most) return;
    this.gossiperOf(one).mesh.add(other);
    this.gossiperOf(other).mesh.add(one);
  }

  /** Sends a new update from its author to the peers in its gossip mesh. */
  publish(author: Machine, update: Update): void {
    this.takes(author, update);
    const own = this.meshOf(author);
    const others = this.carrier.peersOf(author).filter((each) => !own.includes(each));
    const missing = Math.max(0, mesh.wanted - own.length);
    const peers = missing === 0 ? own : [...own, ...this.draw(author, others, missing)];
    for (const to of peers) this.batchesOf(author).publish(to, update, sizeOf(update));
  }

  /** Keeps the current node from forwarding the gossip that it is processing. */
  refuse(): void {
    this.isRefused = true;
  }

  /** Delivers gossip to a node that lacks it, and forwards it if the node accepts it. */
  take(from: Machine, to: Machine, gossip: Gossip): void {
    const { update } = gossip;
    const { carrier } = this;
    if (this.takenBy(update)[to.index] !== undefined) return;
    this.isRefused = false;
    to.take(gossip);
    if (this.isRefused || !to.isUp || to.pausedUntilMs > carrier.cluster.nowMs) return;
    this.takes(to, update);
    for (const next of this.meshOf(to)) {
      if (next !== from) this.batchesOf(to).forward(next, update, sizeOf(update));
    }
  }

  private batchesOf(node: Machine): GossipBatches<Machine, Update> {
    const { cluster } = this.carrier;
    const gossiper = this.gossiperOf(node);
    const { life } = node;
    if (gossiper.outgoing?.life === life) return gossiper.outgoing.batches;
    const after = (ms: number, then: () => void): void =>
      cluster.after(ms, () => {
        if (node.life !== life || !node.isUp) return;
        if (node.pausedUntilMs > cluster.nowMs) after(node.pausedUntilMs - cluster.nowMs, then);
        else then();
      });
    const batches = new GossipBatches<Machine, Update>({
      nowMs: () => cluster.nowMs,
      after,
      send: (to, updates) => this.send(node, to, updates),
    });
    gossiper.outgoing = { life, batches };
    return batches;
  }

  /** Sends these updates as one message. Drops them if the connection ended while they were queued. */
  private send(from: Machine, to: Machine, updates: readonly Update[]): void {
    const { carrier } = this;
    if (!carrier.peersOf(from).includes(to)) return;
    for (const [at, update] of updates.entries()) {
      const parcel = { update, isBatched: at > 0 };
      if (this.takenBy(update)[to.index] === undefined) carrier.carry(from, to, parcel);
      else carrier.carriesInVain(parcel);
    }
  }

  private takenBy(update: Update): number[] {
    const taken = this.taken.get(update) ?? [];
    this.taken.set(update, taken);
    return taken;
  }

  private takes(node: Machine, update: Update): void {
    this.takenBy(update)[node.index] = this.carrier.cluster.nowMs;
    const gossiper = this.gossiperOf(node);
    gossiper.latest.push(update);
    if (gossiper.isAdvertising) return;
    gossiper.isAdvertising = true;
    const passedMs = (this.carrier.cluster.nowMs + gossiper.phaseMs) % beatMs;
    this.carrier.cluster.after(beatMs - passedMs, () => this.advertise(node, gossiper));
  }

  private gossiperOf(node: Machine): Gossiper {
    let gossiper = this.gossipers[node.index];
    if (gossiper === undefined) {
      gossiper = {
        mesh: new Set(),
        phaseMs: phaseMs(node),
        beats: -1,
        draws: 0,
        taken: [],
        latest: [],
        isAdvertising: false,
      };
      this.gossipers[node.index] = gossiper;
    }
    return gossiper;
  }

  /**
   * Returns the peers to which a node forwards gossip. It first runs the due mesh maintenance of all nodes, because
   * others may add this node to their meshes.
   */
  private meshOf(node: Machine): readonly Machine[] {
    const { cluster } = this.carrier;
    const scan = Math.floor(cluster.nowMs / scanIntervalMs);
    // Skip dead machines, which are the majority in a long run with replacements.
    if (scan !== this.lastScan)
      for (const each of cluster.nodes) if (each.isUp || !each.isGone) this.fill(each);
    this.lastScan = scan;
    this.fill(node);
    const peers = this.carrier.peersOf(node);
    return [...this.gossiperOf(node).mesh].filter((each) => peers.includes(each));
  }

  /** A node's gossip mesh, after removing the peers that are no longer connected. */
  private pruned(node: Machine): ReadonlySet<Machine> {
    const peers = this.carrier.peersOf(node);
    const own = this.gossiperOf(node).mesh;
    for (const each of own) if (!peers.includes(each)) own.delete(each);
    return own;
  }

  /** Adds peers to a node's gossip mesh if it has too few, at most once a second. */
  private fill(node: Machine): void {
    const gossiper = this.gossiperOf(node);
    const beats = Math.floor((this.carrier.cluster.nowMs + gossiper.phaseMs) / beatMs);
    if (beats === gossiper.beats) return;
    gossiper.beats = beats;
    if (this.pruned(node).size >= mesh.fewest) return;
    const others = this.carrier.peersOf(node).filter((each) => !gossiper.mesh.has(each));
    for (const other of this.draw(node, others, mesh.wanted - gossiper.mesh.size)) {
      const theirs = this.gossiperOf(other).mesh;
      if (theirs.size >= mesh.most) continue;
      theirs.add(node);
      gossiper.mesh.add(other);
    }
  }

  /**
   * Advertises the ids of recent updates to some peers outside the gossip mesh, and sends the updates that they lack.
   */
  private advertise(node: Machine, gossiper: Gossiper): void {
    const { carrier } = this;
    gossiper.taken.unshift(gossiper.latest);
    gossiper.taken.length = Math.min(rounds, gossiper.taken.length);
    gossiper.latest = [];
    const updates = gossiper.taken.flat();
    gossiper.isAdvertising = updates.length > 0 && node.isUp;
    if (!gossiper.isAdvertising) return;
    carrier.cluster.after(beatMs, () => this.advertise(node, gossiper));
    const inMesh = this.meshOf(node);
    const others = carrier.peersOf(node).filter((each) => !inMesh.includes(each));
    const count = Math.max(
      advertiseFanout.fewest,
      Math.floor(others.length * advertiseFanout.share),
    );
    for (const to of this.draw(node, others, count)) {
      carrier.countIds(updates.length);
      const wanted = updates.filter((update) => this.takenBy(update)[to.index] === undefined);
      if (wanted.length > 0) this.fetch(node, to, wanted);
    }
  }

  /** A missing update arrives after one round trip: the node's request, and a reply in one message. */
  private fetch(from: Machine, to: Machine, updates: readonly Update[]): void {
    const { carrier } = this;
    carrier.cluster.after(2 * carrier.travelMs(from, to), () => {
      const lacking = updates.filter((each) => this.takenBy(each)[to.index] === undefined);
      if (lacking.length === 0 || !carrier.peersOf(from).includes(to)) return;
      carrier.countIds(lacking.length);
      this.send(from, to, lacking);
    });
  }

  private draw(node: Machine, from: readonly Machine[], count: number): readonly Machine[] {
    if (from.length <= count) return from;
    const gossiper = this.gossiperOf(node);
    gossiper.draws += 1;
    const { cluster, index } = node;
    const rank = (each: Machine): number => mixed(cluster.seed, index, each.index, gossiper.draws);
    const ranks = from.map(rank);
    return Array.from({ length: count }, () => {
      const at = ranks.indexOf(Math.min(...ranks));
      ranks[at] = Number.POSITIVE_INFINITY;
      return from[at] as Machine;
    });
  }
}

function sizeOf(update: Update): number {
  return update instanceof Uint8Array ? update.length : entryBytes * update.places.length;
}

/** The offset of a node's one-second gossip timer, so that nodes do not all fire together. */
function phaseMs(node: Machine): number {
  return mixed(node.cluster.seed, node.index, 0, 31) % beatMs;
}
