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
import { textOf } from './history.ts';
import { Peering } from './peering.ts';
import { Relay } from './relay.ts';
import { Travel } from './travel.ts';
import { pairOf, Wires } from './wires.ts';

const atOnce = 2;
/** The number of hops in which an update reaches all of 5,000 nodes. */
const travels = 15;

/**
 * Limits how many updates spread at once, so that nodes can keep sharing replicas. Further updates wait at their
 * publishers, as they might on any network. Without the limit, twelve members that replace a guardian at once would
 * produce up to 4,096 distinct replicated sets, so thousands of nodes would each need their own copy.
 */
class Waves {
  private readonly cluster: Pick<World, 'nowMs' | 'at'>;
  private readonly waveMs: number;
  /** When the latest updates finish spreading, earliest first. */
  private readonly endsMs: number[] = Array.from({ length: atOnce }, () => 0);

  /** `linkMs`: how long a message travels. */
  constructor(cluster: Pick<World, 'nowMs' | 'at'>, linkMs: number) {
    this.cluster = cluster;
    this.waveMs = travels * linkMs;
  }

  /** Calls `begins` as soon as another update may spread, in the order of these calls. */
  add(begins: () => void): void {
    const atMs = Math.max(this.cluster.nowMs, this.endsMs.shift() as number);
    this.endsMs.push(atMs + this.waveMs);
    this.cluster.at(atMs, begins);
  }
}

/** The last messages of a cluster, for the fault that sends one of them many times. */
class Floods {
  private readonly recent: { to: Machine; input: Input }[] = [];

  /** Samples a message for later floods. `n`: its sequence number between its sender and receiver. */
  remember(to: Machine, input: Input, n: number): void {
    if (this.recent.length < 64) this.recent.push({ to, input });
    else if ((n & 15) === 0) this.recent[(n >> 4) & 63] = { to, input };
  }

  /** Redelivers the recent message that `pick` selects `copies` times, and returns its type for the trace. */
  send(pick: number, copies: number): string {
    const parcel = this.recent[pick % Math.max(1, this.recent.length)];
    if (parcel === undefined) return 'nothing';
    for (let copy = 0; copy < copies; copy += 1) {
      parcel.to.cluster.after(1 + copy / 10, () => parcel.to.take(parcel.input));
    }
    return parcel.input.type;
  }
}

type Options = Pick<ClusterOptions, 'tokenPlaces' | 'linkMs' | 'counts' | 'isGossipPaced'>;

/** All connections of a cluster. */
export class SimLinks implements Links {
  fates: Fates;
  struck: NetFault[] | undefined;
  sent = 0;
  overhears: ((to: Machine, record: SignedRecord) => void) | undefined;
  readonly cluster: World;
  private readonly wires = new Wires();
  private readonly options: Options;
  /** @internal */ readonly travel: Travel;
  /** Decides which nodes stay connected to each other. */
  private readonly peering: Peering;
  private readonly relay: Relay;
  private readonly waves: Waves | undefined;
  private readonly floods = new Floods();

  /** @internal */
  constructor(cluster: World, fates: Fates, options: Options) {
    this.cluster = cluster;
    this.fates = fates;
    this.options = options;
    this.travel = new Travel(cluster, options.linkMs);
    this.peering = new Peering(this, options.tokenPlaces);
    if (options.isGossipPaced) this.waves = new Waves(cluster, options.linkMs ?? 1);
    this.relay = new Relay({
      peersOf: (node) => this.peersOf(node),
      travelMs: (from, to) => this.travel.messageMs(pairOf(from, to)),
      carry: (from, to, parcel) => this.carry(from, to, parcel),
      carriesInVain: (parcel) => options.counts?.(parcel),
      countIds: (ids) => options.counts?.({ ids }),
      cluster,
    });
  }

  areLinked(one: Machine, other: Machine): boolean {
    return this.wires.areLinked(one, other);
  }

  isOpen(from: Machine, to: Machine): boolean {
    return this.wires.isOpen(from, to);
  }

  connect(one: Machine, other: Machine): void {
    if (this.peering.isLasting(one, other)) this.dial(one, other);
  }

  /** @internal Connects two nodes though neither stays connected to the other. */
  dial(one: Machine, other: Machine): void {
    if (!this.wires.mayDial(one, other)) return;
    this.wires.link(one, other);
    if (this.peering.isRelayed) this.relay.connected(one, other);
    one.take({ type: 'connected', peer: other.member });
    other.take({ type: 'connected', peer: one.member });
    this.peering.linked(one, other);
  }

  stayConnected(node: Machine, to: readonly string[] | undefined): void {
    this.peering.stayConnected(node, to);
  }

  learned(node: Machine, members: readonly string[]): void {
    this.peering.learned(node, members);
  }

  /** @internal The arrival time of the last message between two nodes, in either direction. */
  lastMessageMs(one: Machine, other: Machine): number {
    return Math.max(this.wires.of(one, other).lastMs, this.wires.of(other, one).lastMs);
  }

  peersOf(node: Machine): readonly Machine[] {
    return this.wires.peersOf(node);
  }

  disconnect(one: Machine, other: Machine): void {
    if (!this.areLinked(one, other)) return;
    this.wires.unlink(one, other);
    one.take({ type: 'disconnected', peer: other.member });
    other.take({ type: 'disconnected', peer: one.member });
  }

  ended(node: Machine): void {
    this.peering.ended(node);
    for (const other of this.peersOf(node)) {
      this.wires.unlink(node, other);
      const noticeMs = 1 + this.travel.draw(node, other, 7) * 3_000;
      this.cluster.after(noticeMs, () => {
        if (!this.areLinked(node, other)) other.take({ type: 'disconnected', peer: node.member });
      });
    }
  }

  started(node: Machine): void {
    for (const other of this.peering.firstDialled(node)) {
      if (other === node) continue;
      this.cluster.after(this.travel.dialMs(node, other, 11, 500), () => this.connect(node, other));
    }
  }

  cut(from: Machine, to: Machine): void {
    this.wires.cut(from, to);
  }

  mend(from: Machine, to: Machine): void {
    this.wires.mend(from, to);
    this.cluster.after(1 + this.travel.draw(from, to, 13) * 3_000, () => this.connect(from, to));
  }

  divide(side: ReadonlySet<Machine>): void {
    this.wires.side = side;
    for (const one of side) {
      for (const other of this.peersOf(one)) if (!side.has(other)) this.disconnect(one, other);
    }
  }

  refuseDials(node: Machine, isRefused: (from: Machine) => boolean): () => void {
    const refusal = (from: Machine, to: Machine): boolean => to === node && isRefused(from);
    this.wires.refusals.add(refusal);
    return () => {
      if (!this.wires.refusals.delete(refusal)) return;
      for (const other of this.cluster.nodes) this.connect(other, node);
    };
  }

  mendAll(): void {
    this.wires.mendAll();
    const { nodes } = this.cluster;
    for (const one of nodes) {
      for (const other of nodes) {
        if (one.index < other.index && this.peering.isLasting(one, other))
          this.cluster.after(1, () => this.connect(one, other));
      }
    }
  }

  send(from: Machine, member: string, message: Message): void {
    for (const to of this.cluster.nodesOf(member)) {
      if (!this.areLinked(from, to)) {
        if (this.peering.isChoosy(from)) this.dialAndSend(from, to, message);
        continue;
      }
      if (message.type === 'grant' && this.overhears !== undefined) {
        const { overhears } = this;
        this.overhears = undefined;
        overhears(to, message.record);
      }
      this.carry(from, to, { message });
    }
  }

  sendFrame(from: Machine, member: string, arrive: (to: Machine) => void): void {
    for (const to of this.cluster.nodesOf(member)) {
      if (this.areLinked(from, to)) this.transmit(from, to, () => arrive(to));
      else if (this.peering.isChoosy(from))
        this.cluster.after(this.travel.dialMs(from, to, 29, 50), () => this.dial(from, to));
    }
  }

  private dialAndSend(from: Machine, to: Machine, message: Message): void {
    this.cluster.after(this.travel.dialMs(from, to, 29, 50), () => {
      this.dial(from, to);
      if (this.areLinked(from, to)) this.carry(from, to, { message });
    });
  }

  gossip(from: Machine, update: Update): void {
    if (this.waves === undefined) this.spread(from, update);
    else this.waves.add(() => this.spread(from, update));
  }

  private spread(from: Machine, update: Update): void {
    if (this.peering.isRelayed) this.relay.publish(from, update);
    else for (const to of this.peersOf(from)) this.carry(from, to, { update });
  }

  refuse(): void {
    this.relay.refuse();
  }

  flood(pick: number, copies: number): string {
    return this.floods.send(pick, copies);
  }

  private carry(from: Machine, to: Machine, parcel: Exclude<Parcel, { ids: number }>): void {
    const n = this.wires.of(from, to).sent;
    this.sent += 1;
    this.options.counts?.(parcel);
    const input: Input =
      'message' in parcel
        ? { type: 'message', from: from.member, message: parcel.message }
        : { type: 'gossip', from: from.member, update: parcel.update };
    if (this.transmit(from, to, () => this.deliver(from, to, input)))
      this.floods.remember(to, input, n);
  }

  /** Applies the network's faults to one message, and schedules its arrivals. Returns false if it is lost. */
  private transmit(from: Machine, to: Machine, arrive: () => void): boolean {
    const { cluster } = this;
    const wire = this.wires.from(from, to);
    const n = wire.sent;
    wire.sent += 1;
    if (!this.isOpen(from, to)) return false;
    const fault = this.fates.of(from.index, to.index, n);
    if (fault !== undefined) {
      this.struck?.push(fault);
      cluster.injected(fault.kind);
      if (fault.kind === 'lose') return false;
    }
    let arrivesMs = cluster.nowMs + this.travel.messageMs(pairOf(from, to), n);
    if (fault === undefined || isCopied(fault)) {
      arrivesMs = Math.max(arrivesMs, wire.lastMs);
      wire.lastMs = arrivesMs;
    } else arrivesMs += fault.byMs;
    cluster.at(arrivesMs, arrive);
    if (fault !== undefined && isCopied(fault)) cluster.at(arrivesMs + fault.byMs, arrive);
    return true;
  }

  private deliver(from: Machine, to: Machine, input: Input): void {
    const { cluster } = this;
    cluster.say(() => `${to.name} gets ${textOf(input)} of ${from.name}`);
    if (input.type === 'gossip' && this.peering.isRelayed) this.relay.take(from, to, input);
    else to.take(input);
    if (this.areLinked(from, to) && isTurnedAway(cluster, from, to, input)) {
      this.disconnect(from, to);
      cluster.after(1 + this.travel.draw(from, to, 17) * 3_000, () => this.connect(from, to));
    }
  }
}

function isCopied({ kind }: NetFault): boolean {
  return kind === 'duplicate' || kind === 'staleReplay';
}

/**
 * True if `to` closes the connection because it does not know `from` as a member, as after a lost `hello`. Both nodes
 * then reconnect and send `hello` again. A sender that is retired, or has proved its membership by reporting its
 * checkpoint, may stay connected to exchange a checkpoint.
 */
function isTurnedAway({ nowMs }: World, from: Machine, to: Machine, input: Input): boolean {
  if (input.type !== 'message' || input.message.type === 'hello') return false;
  if (to.replica === undefined || to.slowMs > 0 || to.pausedUntilMs > nowMs) return false;
  if (isRetired(to.replica, from.member) || to.state?.checkpoints?.reports.has(from.member))
    return false;
  const { admissions } = to.replica;
  return !admissions.isAdmitted(from.member) && !admissions.isRevoked(from.member);
}
