/**
 * Connection admission: limits per host and per member, where libp2p has only a total.
 *
 * Guarantees that a peer that opens connections and stays silent cannot lock others out. Slow handshakes are aborted to
 * make room for new ones, starting with the host that has the most pending. An honest handshake takes milliseconds.
 */
import type { MemberId } from '@hedgerow/core/crypto';
import type { ConnectionGater, MultiaddrConnection, PeerId } from '@libp2p/interface';
import type { MembershipCheck } from './gate.ts';
import type { Limits } from './types.ts';

const firstPauseMs = 1000;
const maxPauseMs = 600_000;
/** A peer's protocol violations are forgiven if it commits no new one for this long after it was last blocked. */
const forgivenMs = 3_600_000;
/**
 * The most offenders to track, because an attacker can create any number of identities. The peer whose last offence is
 * oldest is dropped first.
 */
const maxOffenders = 4096;

interface Offender {
  readonly offences: number;
  readonly pausedUntilMs: number;
}

/**
 * Tracks peers that violated the protocol. Each is blocked for a time that doubles with every offence, so an honest
 * member with a transient fault returns by itself, and a hostile one gets only a few messages through per hour.
 */
export class Standing {
  readonly #offenders = new Map<MemberId, Offender>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Records that a peer violated the protocol. Returns for how many milliseconds the peer is blocked. */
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

  /** True while a peer is blocked for violating the protocol. */
  isPaused(member: MemberId): boolean {
    return this.#nowMs() < (this.#offenders.get(member)?.pausedUntilMs ?? 0);
  }
}

/** The limit on connections per member. Both sides may dial at once, and an old connection may linger. */
const maxPerMember = 4;

/** Decides which connections libp2p accepts, by the limits per host and member and the list of blocked peers. */
export class Doorkeeper {
  readonly #limits: Pick<Limits, 'maxPending' | 'maxConnections'>;
  readonly #standing = new Standing();
  readonly membership: MembershipCheck;
  /**
   * The members that this node stays connected to, including its guardians and those that it guards. They are exempt
   * from the total limit.
   */
  permanentPeers: ReadonlySet<MemberId> = new Set();
  /** Handshakes under way by host, the oldest first. */
  readonly #pending = new Map<string, Set<MultiaddrConnection>>();
  /** The number of established connections, by `host ADDRESS` and `member ID`. */
  readonly #open = new Map<string, number>();
  #pendingCount = 0;
  #openCount = 0;

  constructor(limits: Pick<Limits, 'maxPending' | 'maxConnections'>, membership: MembershipCheck) {
    this.#limits = limits;
    this.membership = membership;
  }

  /** The hooks for libp2p, which accept a connection if it is within the limits and its peer is not blocked. */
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

  /** Blocks a peer that violated the protocol. Returns for how long, in milliseconds. */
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
    let largest: ReadonlySet<MultiaddrConnection> = new Set();
    for (const ofHost of this.#pending.values()) if (ofHost.size > largest.size) largest = ofHost;
    const [slowest] = largest;
    if (slowest === undefined) return;
    this.#end(slowest);
    slowest.abort(new Error('too many pending handshakes'));
  }

  /**
   * Called after the handshake: true if the connection must be refused; otherwise counts it. Half of `maxConnections`
   * is reserved for members, and non-members of one host get at most half of the rest.
   */
  #isFull(peer: PeerId, connection: MultiaddrConnection): boolean {
    this.#end(connection);
    const member = peer.toString();
    const keys = [`host ${hostOf(connection)}`, `member ${member}`] as const;
    const [ofHost = 0, ofMember = 0] = keys.map((key) => this.#open.get(key) ?? 0);
    const half = this.#limits.maxConnections / 2;
    if (ofMember >= maxPerMember) return true;
    if (this.#openCount >= this.#limits.maxConnections && !this.permanentPeers.has(member))
      return true;
    if (!this.membership.admits(member) && (this.#openCount >= half || ofHost >= half / 2))
      return true;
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

/** The remote IP address. For IPv6 it is the /64 network, because one host can use any number of addresses in it. */
function hostOf({ remoteAddr }: MultiaddrConnection): string {
  const [, family, host = ''] = remoteAddr.toString().split('/');
  if (family !== 'ip6' || host.startsWith('::')) return host;
  return host.split(':').slice(0, 4).join(':');
}
