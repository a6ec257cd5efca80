/**
 * Connections and messages on their way. Messages between two nodes keep their order unless a fault
 * says otherwise; a message that is on its way when its connection breaks may still arrive.
 */
import type { Input, Message } from '../../cluster/contract/index.ts';
import type { SignedRecord } from '../../entries/types.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { Update } from '../../replica/types.ts';
import type {
  ClusterOptions,
  Fates,
  Links,
  Machine,
  NetFault,
  Parcel,
  World,
} from '../contract/index.ts';
import { describeInput } from './history.ts';
import { LatencyModel } from './latency.ts';
import { LinkTable, pairId } from './linkTable.ts';
import { PeeringModel } from './peering.ts';
import { GossipRelay } from './relay.ts';

const maxConcurrentUpdates = 2;
/** The number of hops in which an update reaches all of 5,000 nodes. */
const maxGossipHops = 15;

/**
 * Limits how many updates spread at once, so that nodes can keep sharing replicas. Further updates wait at their
 * publishers, as they might on any network. Without the limit, twelve members that replace a guardian at once would
 * produce up to 4,096 distinct replicated sets, so thousands of nodes would each need their own copy.
 */
class GossipThrottle {
  private readonly cluster: Pick<World, 'nowMs' | 'at'>;
  private readonly spreadDurationMs: number;
  /** When the latest updates finish spreading, earliest first. */
  private readonly endsMs: number[] = Array.from({ length: maxConcurrentUpdates }, () => 0);

  /** `linkMs`: how long a message travels. */
  constructor(cluster: Pick<World, 'nowMs' | 'at'>, linkMs: number) {
    this.cluster = cluster;
    this.spreadDurationMs = maxGossipHops * linkMs;
  }

  /** Calls `startSpreading` as soon as another update may spread, in the order of these calls. */
  add(startSpreading: () => void): void {
    const atMs = Math.max(this.cluster.nowMs, this.endsMs.shift() as number);
    this.endsMs.push(atMs + this.spreadDurationMs);
    this.cluster.at(atMs, startSpreading);
  }
}

/** The last messages of a cluster, for the fault that sends one of them many times. */
class RecentMessages {
  private readonly recent: { to: Machine; input: Input }[] = [];

  /** Samples a message for later floods. `n`: its sequence number between its sender and receiver. */
  remember(to: Machine, input: Input, n: number): void {
    if (this.recent.length < 64) this.recent.push({ to, input });
    else if ((n & 15) === 0) this.recent[(n >> 4) & 63] = { to, input };
  }

  /** Redelivers the recent message that `pick` selects `copies` times, and returns its type for the trace. */
  send(pick: number, copies: number): string {
    const sample = this.recent[pick % Math.max(1, this.recent.length)];
    if (sample === undefined) return 'nothing';
    for (let copy = 0; copy < copies; copy += 1) {
      sample.to.cluster.after(1 + copy / 10, () => sample.to.take(sample.input));
    }
    return sample.input.type;
  }
}

type LinkOptions = Pick<ClusterOptions, 'tokenPlaces' | 'linkMs' | 'counts' | 'isGossipPaced'>;

/** All connections of a cluster. */
export class SimLinks implements Links {
  fates: Fates;
  struck: NetFault[] | undefined;
  sent = 0;
  overhears: ((to: Machine, record: SignedRecord) => void) | undefined;
  readonly cluster: World;
  private readonly linkTable = new LinkTable();
  private readonly options: LinkOptions;
  /** @internal */ readonly latency: LatencyModel;
  /** Decides which nodes stay connected to each other. */
  private readonly peering: PeeringModel;
  private readonly relay: GossipRelay;
  private readonly throttle: GossipThrottle | undefined;
  private readonly recentMessages = new RecentMessages();

  /** @internal */
  constructor(cluster: World, messageFaults: Fates, options: LinkOptions) {
    this.cluster = cluster;
    this.fates = messageFaults;
    this.options = options;
    this.latency = new LatencyModel(cluster, options.linkMs);
    this.peering = new PeeringModel(this, options.tokenPlaces);
    if (options.isGossipPaced) this.throttle = new GossipThrottle(cluster, options.linkMs ?? 1);
    this.relay = new GossipRelay({
      peersOf: (node) => this.peersOf(node),
      latencyMs: (from, to) => this.latency.messageMs(pairId(from, to)),
      send: (from, to, payload) => this.sendPayload(from, to, payload),
      countDuplicate: (payload) => options.counts?.(payload),
      countIds: (ids) => options.counts?.({ ids }),
      cluster,
    });
  }

  areLinked(one: Machine, other: Machine): boolean {
    return this.linkTable.areLinked(one, other);
  }

  isOpen(from: Machine, to: Machine): boolean {
    return this.linkTable.isOpen(from, to);
  }

  connect(one: Machine, other: Machine): void {
    if (this.peering.isPermanentLink(one, other)) this.dial(one, other);
  }

  /** @internal Connects two nodes though neither stays connected to the other. */
  dial(one: Machine, other: Machine): void {
    if (!this.linkTable.mayDial(one, other)) return;
    this.linkTable.link(one, other);
    if (this.peering.isRelayed) this.relay.connected(one, other);
    one.take({ type: 'connected', peer: other.member });
    other.take({ type: 'connected', peer: one.member });
    this.peering.startIdleTimer(one, other);
  }

  stayConnected(node: Machine, to: readonly string[] | undefined): void {
    this.peering.stayConnected(node, to);
  }

  learned(node: Machine, members: readonly string[]): void {
    this.peering.onMembersLearned(node, members);
  }

  /** @internal The arrival time of the last message between two nodes, in either direction. */
  lastMessageMs(one: Machine, other: Machine): number {
    return Math.max(
      this.linkTable.get(one, other).lastArrivalMs,
      this.linkTable.get(other, one).lastArrivalMs,
    );
  }

  peersOf(node: Machine): readonly Machine[] {
    return this.linkTable.peersOf(node);
  }

  disconnect(one: Machine, other: Machine): void {
    if (!this.areLinked(one, other)) return;
    this.linkTable.unlink(one, other);
    one.take({ type: 'disconnected', peer: other.member });
    other.take({ type: 'disconnected', peer: one.member });
  }

  ended(node: Machine): void {
    this.peering.onAgentStopped(node);
    for (const other of this.peersOf(node)) {
      this.linkTable.unlink(node, other);
      const detectionDelayMs = 1 + this.latency.draw(node, other, 7) * 3_000;
      this.cluster.after(detectionDelayMs, () => {
        if (!this.areLinked(node, other)) other.take({ type: 'disconnected', peer: node.member });
      });
    }
  }

  started(node: Machine): void {
    for (const other of this.peering.initialDialTargets(node)) {
      if (other === node) continue;
      this.cluster.after(this.latency.dialMs(node, other, 11, 500), () =>
        this.connect(node, other),
      );
    }
  }

  cut(from: Machine, to: Machine): void {
    this.linkTable.cut(from, to);
  }

  mend(from: Machine, to: Machine): void {
    this.linkTable.repair(from, to);
    this.cluster.after(1 + this.latency.draw(from, to, 13) * 3_000, () => this.connect(from, to));
  }

  divide(side: ReadonlySet<Machine>): void {
    this.linkTable.partitionSide = side;
    for (const one of side) {
      for (const other of this.peersOf(one)) if (!side.has(other)) this.disconnect(one, other);
    }
  }

  refuseDials(node: Machine, isRefused: (from: Machine) => boolean): () => void {
    const dialFilter = (from: Machine, to: Machine): boolean => to === node && isRefused(from);
    this.linkTable.dialFilters.add(dialFilter);
    return () => {
      if (!this.linkTable.dialFilters.delete(dialFilter)) return;
      for (const other of this.cluster.nodes) this.connect(other, node);
    };
  }

  mendAll(): void {
    this.linkTable.repairAll();
    const { nodes } = this.cluster;
    for (const one of nodes) {
      for (const other of nodes) {
        if (one.index < other.index && this.peering.isPermanentLink(one, other))
          this.cluster.after(1, () => this.connect(one, other));
      }
    }
  }

  send(from: Machine, member: string, message: Message): void {
    for (const to of this.cluster.nodesOf(member)) {
      if (!this.areLinked(from, to)) {
        if (this.peering.hasPartialMesh(from)) this.dialAndSend(from, to, message);
        continue;
      }
      if (message.type === 'grant' && this.overhears !== undefined) {
        const { overhears } = this;
        this.overhears = undefined;
        overhears(to, message.record);
      }
      this.sendPayload(from, to, { message });
    }
  }

  sendFrame(from: Machine, member: string, onArrival: (to: Machine) => void): void {
    for (const to of this.cluster.nodesOf(member)) {
      if (this.areLinked(from, to)) this.transmit(from, to, () => onArrival(to));
      else if (this.peering.hasPartialMesh(from))
        this.cluster.after(this.latency.dialMs(from, to, 29, 50), () => this.dial(from, to));
    }
  }

  private dialAndSend(from: Machine, to: Machine, message: Message): void {
    this.cluster.after(this.latency.dialMs(from, to, 29, 50), () => {
      this.dial(from, to);
      if (this.areLinked(from, to)) this.sendPayload(from, to, { message });
    });
  }

  gossip(from: Machine, update: Update): void {
    if (this.throttle === undefined) this.spread(from, update);
    else this.throttle.add(() => this.spread(from, update));
  }

  private spread(from: Machine, update: Update): void {
    if (this.peering.isRelayed) this.relay.publish(from, update);
    else for (const to of this.peersOf(from)) this.sendPayload(from, to, { update });
  }

  refuse(): void {
    this.relay.refuse();
  }

  flood(pick: number, copies: number): string {
    return this.recentMessages.send(pick, copies);
  }

  private sendPayload(from: Machine, to: Machine, payload: Exclude<Parcel, { ids: number }>): void {
    const messageNumber = this.linkTable.get(from, to).sent;
    this.sent += 1;
    this.options.counts?.(payload);
    const input: Input =
      'message' in payload
        ? { type: 'message', from: from.member, message: payload.message }
        : { type: 'gossip', from: from.member, update: payload.update };
    if (this.transmit(from, to, () => this.deliver(from, to, input)))
      this.recentMessages.remember(to, input, messageNumber);
  }

  /** Applies the network's faults to one message, and schedules its arrivals. Returns false if it is lost. */
  private transmit(from: Machine, to: Machine, onArrival: () => void): boolean {
    const { cluster } = this;
    const link = this.linkTable.getOrCreate(from, to);
    const n = link.sent;
    link.sent += 1;
    if (!this.isOpen(from, to)) return false;
    const fault = this.fates.of(from.index, to.index, n);
    if (fault !== undefined) {
      this.struck?.push(fault);
      cluster.injected(fault.kind);
      if (fault.kind === 'lose') return false;
    }
    let arrivesMs = cluster.nowMs + this.latency.messageMs(pairId(from, to), n);
    if (fault === undefined || isDuplicated(fault)) {
      arrivesMs = Math.max(arrivesMs, link.lastArrivalMs);
      link.lastArrivalMs = arrivesMs;
    } else arrivesMs += fault.byMs;
    cluster.at(arrivesMs, onArrival);
    if (fault !== undefined && isDuplicated(fault)) cluster.at(arrivesMs + fault.byMs, onArrival);
    return true;
  }

  private deliver(from: Machine, to: Machine, input: Input): void {
    const { cluster } = this;
    cluster.say(() => `${to.name} gets ${describeInput(input)} of ${from.name}`);
    if (input.type === 'gossip' && this.peering.isRelayed) this.relay.deliver(from, to, input);
    else to.take(input);
    if (this.areLinked(from, to) && rejectsAsNonMember(cluster, from, to, input)) {
      this.disconnect(from, to);
      cluster.after(1 + this.latency.draw(from, to, 17) * 3_000, () => this.connect(from, to));
    }
  }
}

function isDuplicated({ kind }: NetFault): boolean {
  return kind === 'duplicate' || kind === 'staleReplay';
}

/**
 * True if `to` closes the connection because it does not know `from` as a member, as after a lost `hello`. Both nodes
 * then reconnect and send `hello` again. A sender that is retired, or has proved its membership by reporting its
 * checkpoint, may stay connected to exchange a checkpoint.
 */
function rejectsAsNonMember({ nowMs }: World, from: Machine, to: Machine, input: Input): boolean {
  if (input.type !== 'message' || input.message.type === 'hello') return false;
  if (to.replica === undefined || to.slowMs > 0 || to.pausedUntilMs > nowMs) return false;
  if (isRetired(to.replica, from.member) || to.state?.checkpoints?.reports.has(from.member))
    return false;
  const { admissions } = to.replica;
  return !admissions.isAdmitted(from.member) && !admissions.isRevoked(from.member);
}
