/** Connections to members that this node does not stay connected with: they begin with a message, and end when nothing more is said. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Message } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Libp2p } from 'libp2p';
import { addressesOf } from './multiaddrs.ts';
import { allowedMs } from './protocols.ts';
import type { Redialer } from './redial.ts';
import type { Traffic } from './traffic.ts';
import type { TransportOptions } from './types.ts';

/** A dial and the opening of its session. */
const patienceMs = allowedMs(9);
/** Messages that wait for one member, and members for whom some wait. */
const mostMessages = 32;
const mostMembers = 256;

interface Call {
  readonly messages: Message[];
  readonly untilMs: number;
}

/**
 * Messages to members that are not connected, in a large cluster: they wait for the connection that they lead to. A message whose receiver
 * does not come is dropped; the protocol above repeats what matters.
 */
export class Calls {
  readonly #calls = new Map<MemberId, Call>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Keeps a message for somebody who is being dialled. False where too many wait already. */
  hold(to: MemberId, message: Message): boolean {
    const nowMs = this.#nowMs();
    for (const [member, { untilMs }] of this.#calls) {
      if (untilMs > nowMs) break;
      this.#calls.delete(member);
    }
    const known = this.#calls.get(to);
    if (known === undefined && this.#calls.size >= mostMembers) return false;
    const messages = known?.messages ?? [];
    if (messages.length >= mostMessages) return false;
    messages.push(message);
    // The call that was made last is the last in the map: those before it end before it.
    this.#calls.delete(to);
    this.#calls.set(to, { messages, untilMs: nowMs + patienceMs });
    return true;
  }

  /** What waited for a member that is connected now, in its order. */
  take(member: MemberId): readonly Message[] {
    const { messages = [], untilMs = 0 } = this.#calls.get(member) ?? {};
    this.#calls.delete(member);
    return untilMs > this.#nowMs() ? messages : [];
  }
}

/** An answer comes within this time, or over a connection of its own. Milliseconds. */
const answerMs = 1_000;
/** How long `reach` waits for a connection, and how often it checks. Milliseconds. */
const [reachMs, checkMs] = [3_000, 50];

/** What they are made of. */
interface VisitOptions extends Pick<TransportOptions, 'placesOf'> {
  readonly node: Pick<Libp2p, 'getConnections' | 'peerStore'>;
  readonly redialer: Pick<Redialer, 'call' | 'keeps'>;
  readonly traffic: Traffic;
  readonly idleMs: number;
  readonly maxVisits: number;
  readonly disconnect: (peer: MemberId) => Promise<void>;
}

/** See the head of this file. */
export class Visits {
  readonly #options: VisitOptions;
  readonly #calls = new Calls();
  readonly #ending = new Set<MemberId>();
  #timers: readonly NodeJS.Timeout[] = [];

  constructor(options: VisitOptions) {
    this.#options = options;
  }

  start(): void {
    const { idleMs } = this.#options;
    this.#timers = [
      setInterval(() => this.#closeIdle(), idleMs / 4).unref(),
      // What fails is done the next time.
      setInterval(() => this.#dropPast().catch(() => {}), 10 * idleMs).unref(),
    ];
  }

  stop(): void {
    for (const timer of this.#timers) clearInterval(timer);
  }

  /** True where a message waits for the connection that it leads to. */
  begin(to: MemberId, message: Message): boolean {
    const places = this.#options.placesOf?.(to);
    if (!places?.length || !this.#calls.hold(to, message)) return false;
    this.#options.redialer.call(to, addressesOf(to, places));
    return true;
  }

  /** Begins a visit without a message, and waits a few seconds at most until `isOpen`. */
  async reach(member: MemberId, isOpen: () => boolean): Promise<void> {
    const places = this.#options.placesOf?.(member);
    if (isOpen() || !places?.length) return;
    this.#options.redialer.call(member, addressesOf(member, places));
    const deadlineMs = performance.now() + reachMs;
    while (!isOpen() && performance.now() < deadlineMs) await sleep(checkMs);
  }

  /** What waited for a member that is connected now. */
  begun(member: MemberId): readonly Message[] {
    return this.#calls.take(member);
  }

  /** True where one more may begin. Example: a census asks a thousand members, and each that has answered makes way for the next. */
  makeRoom(): boolean {
    const { traffic, maxVisits } = this.#options;
    const visited = this.#visited();
    if (visited.length < maxVisits) return true;
    // Where nothing was said yet the visit is just beginning.
    const quiet = visited
      .map((peer) => traffic.idleMs(peer))
      .map((ms) => (Number.isFinite(ms) ? ms : 0));
    const longest = Math.max(...quiet);
    if (longest >= answerMs) this.#end(visited[quiet.indexOf(longest)] as MemberId);
    return longest >= answerMs;
  }

  /** Whoever dialled a connection closes it. */
  #visited(): readonly MemberId[] {
    const { node, redialer, placesOf } = this.#options;
    const dialled = node.getConnections().filter(({ direction }) => direction === 'outbound');
    return [...new Set(dialled.map(({ remotePeer }) => remotePeer.toString()))].filter(
      (peer) => !this.#ending.has(peer) && !redialer.keeps(peer) && placesOf?.(peer) !== undefined,
    );
  }

  #closeIdle(): void {
    const { traffic, idleMs } = this.#options;
    for (const peer of this.#visited()) if (traffic.idleMs(peer) >= idleMs) this.#end(peer);
  }

  #end(peer: MemberId): void {
    this.#ending.add(peer);
    void this.#options.disconnect(peer).finally(() => this.#ending.delete(peer));
  }

  /** libp2p notes everybody who was ever connected or dialled. Where members are, the set says. */
  async #dropPast(): Promise<void> {
    const { node } = this.#options;
    for (const { id } of await node.peerStore.all()) {
      if (node.getConnections(id).length === 0) await node.peerStore.delete(id);
    }
  }
}
