/**
 * Who may take up room at the door: bounds on connections for each address and each member, which libp2p has for all
 * together only.
 *
 * Guarantee: whoever opens connections and says nothing keeps nobody else out. Handshakes that are slow make way for new
 * ones, those of the address with the most under way first; an honest one takes milliseconds.
 */
import type { MemberId } from '@hedgerow/core/crypto';
import type { ConnectionGater, MultiaddrConnection, PeerId } from '@libp2p/interface';
import type { Gate } from './gate.ts';
import type { Limits } from './types.ts';

const firstPauseMs = 1000;
const maxPauseMs = 600_000;
/** Good conduct for so long after a pause, and all is forgotten. */
const forgivenMs = 3_600_000;
/** Identities cost nothing: of more than this many the one that offended longest ago is forgotten. */
const maxOffenders = 4096;

interface Offender {
  readonly offences: number;
  readonly pausedUntilMs: number;
}

/**
 * Who broke the protocol. Such a peer is cut off, and kept out for a pause that grows each time: an honest member with broken memory comes
 * back by itself, and a hostile one has a few words an hour.
 */
export class Standing {
  readonly #offenders = new Map<MemberId, Offender>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Notes that a peer broke the protocol. Returns its pause, in milliseconds. */
  offended(member: MemberId): number {
    const nowMs = this.#nowMs();
    const last = this.#offenders.get(member);
    const isForgiven = last === undefined || nowMs - last.pausedUntilMs > forgivenMs;
    const offences = isForgiven ? 0 : last.offences;
    const pauseMs = Math.min(firstPauseMs * 2 ** offences, maxPauseMs);
    this.#offenders.delete(member);
    this.#offenders.set(member, { offences: offences + 1, pausedUntilMs: nowMs + pauseMs });
    const [oldest] = this.#offenders.keys();
    if (this.#offenders.size > maxOffenders && oldest !== undefined) this.#offenders.delete(oldest);
    return pauseMs;
  }

  /** True while a peer is kept out. */
  isPaused(member: MemberId): boolean {
    return this.#nowMs() < (this.#offenders.get(member)?.pausedUntilMs ?? 0);
  }
}

/** Connections of one member: both sides may dial at once, and an old one may linger. */
const maxPerMember = 4;

/** See the head of this file. */
export class Doorkeeper {
  readonly #limits: Pick<Limits, 'maxPending' | 'maxConnections'>;
  readonly #standing = new Standing();
  readonly gate: Gate;
  /** Members that this node stays connected to, guardians and guarded among them: for these there is always room. */
  kept: ReadonlySet<MemberId> = new Set();
  /** Handshakes under way by host, the oldest first. */
  readonly #pending = new Map<string, Set<MultiaddrConnection>>();
  /** Connections that stand, by `host ADDRESS` and `member ID`. */
  readonly #open = new Map<string, number>();
  #pendingCount = 0;
  #openCount = 0;

  constructor(limits: Pick<Limits, 'maxPending' | 'maxConnections'>, gate: Gate) {
    this.#limits = limits;
    this.gate = gate;
  }

  /** What libp2p asks: lets in whoever fits within the bounds and is not kept out. */
  gater(): ConnectionGater {
    const isPaused = (peer: PeerId): boolean => this.#standing.isPaused(peer.toString());
    return {
      denyInboundEncryptedConnection: isPaused,
      denyOutboundEncryptedConnection: isPaused,
      denyInboundConnection: (connection) => {
        this.#begin(connection);
        return false;
      },
      denyInboundUpgradedConnection: (peer, connection) => this.#isFull(peer, connection),
    };
  }

  /** Keeps out who broke the protocol. Returns for how long, in milliseconds. */
  keepOut(peer: MemberId): number {
    return this.#standing.offended(peer);
  }

  #begin(connection: MultiaddrConnection): void {
    if (this.#pendingCount >= this.#limits.maxPending) this.#dropSlowest();
    const host = hostOf(connection);
    const ofHost = this.#pending.get(host) ?? new Set();
    this.#pending.set(host, ofHost.add(connection));
    this.#pendingCount += 1;
    connection.addEventListener('close', () => this.#end(connection));
  }

  #end(connection: MultiaddrConnection): void {
    const host = hostOf(connection);
    const ofHost = this.#pending.get(host);
    if (ofHost?.delete(connection) !== true) return;
    this.#pendingCount -= 1;
    if (ofHost.size === 0) this.#pending.delete(host);
  }

  #dropSlowest(): void {
    let most: ReadonlySet<MultiaddrConnection> = new Set();
    for (const ofHost of this.#pending.values()) if (ofHost.size > most.size) most = ofHost;
    const [slowest] = most;
    if (slowest === undefined) return;
    this.#end(slowest);
    slowest.abort(new Error('too many pending handshakes'));
  }

  /** The handshake is over: is there room for this one? Half of it is for members only, and no host has the rest alone. */
  #isFull(peer: PeerId, connection: MultiaddrConnection): boolean {
    this.#end(connection);
    const member = peer.toString();
    const keys = [`host ${hostOf(connection)}`, `member ${member}`] as const;
    const [ofHost = 0, ofMember = 0] = keys.map((key) => this.#open.get(key) ?? 0);
    const half = this.#limits.maxConnections / 2;
    if (ofMember >= maxPerMember) return true;
    if (this.#openCount >= this.#limits.maxConnections && !this.kept.has(member)) return true;
    if (!this.gate.admits(member) && (this.#openCount >= half || ofHost >= half / 2)) return true;
    this.#count(keys, 1);
    connection.addEventListener('close', () => this.#count(keys, -1));
    return false;
  }

  #count(keys: readonly string[], change: 1 | -1): void {
    this.#openCount += change;
    for (const key of keys) {
      const count = (this.#open.get(key) ?? 0) + change;
      if (count === 0) this.#open.delete(key);
      else this.#open.set(key, count);
    }
  }
}

/** The address at the other end; of IPv6 the network, since a host has as many addresses as it likes. */
function hostOf({ remoteAddr }: MultiaddrConnection): string {
  const [, family, host = ''] = remoteAddr.toString().split('/');
  if (family !== 'ip6' || host.startsWith('::')) return host;
  return host.split(':').slice(0, 4).join(':');
}
