/**
 * Connection admission: limits per host and per member, where libp2p has only a total.
 *
 * Guarantees that a peer that opens connections and stays silent cannot lock others out. Slow handshakes are aborted to
 * make room for new ones, starting with the host that has the most pending. An honest handshake takes milliseconds.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { ConnectionGater, MultiaddrConnection, PeerId } from '@libp2p/interface';
import type { MembershipCheck } from './membershipCheck.ts';
import type { TransportLimits } from './types.ts';

const firstPeerBlockMs = 1000;
const maxPeerBlockMs = 600_000;
/** A peer's protocol violations are forgiven if it commits no new one for this long after it was last blocked. */
const offenceExpiryMs = 3_600_000;
/**
 * The most offenders to track, because an attacker can create any number of identities. The peer whose last offence is
 * oldest is dropped first.
 */
const maxOffenders = 4096;

interface Offender {
  readonly offences: number;
  readonly blockedUntilMs: number;
}

/**
 * Tracks peers that violated the protocol. Each is blocked for a time that doubles with every offence, so an honest
 * member with a transient fault returns by itself, and a hostile one gets only a few messages through per hour.
 */
export class PeerBlocklist {
  readonly #offenders = new Map<MemberId, Offender>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Records that a peer violated the protocol. Returns for how many milliseconds the peer is blocked. */
  recordOffence(member: MemberId): number {
    const nowMs = this.#nowMs();
    const last = this.#offenders.get(member);
    const hasCleanRecord = last === undefined || nowMs - last.blockedUntilMs > offenceExpiryMs;
    const offences = hasCleanRecord ? 0 : last.offences;
    const blockMs = Math.min(firstPeerBlockMs * 2 ** offences, maxPeerBlockMs);
    this.#offenders.delete(member);
    this.#offenders.set(member, { offences: offences + 1, blockedUntilMs: nowMs + blockMs });
    const [oldest] = this.#offenders.keys();
    if (this.#offenders.size > maxOffenders && oldest !== undefined) this.#offenders.delete(oldest);
    return blockMs;
  }

  /** True while a peer is blocked for violating the protocol. */
  isBlocked(member: MemberId): boolean {
    return this.#nowMs() < (this.#offenders.get(member)?.blockedUntilMs ?? 0);
  }
}

/** The limit on connections per member. Both sides may dial at once, and an old connection may linger. */
const maxConnectionsPerMember = 4;

/** Decides which connections libp2p accepts, by the limits per host and member and the list of blocked peers. */
export class ConnectionAdmission {
  readonly #limits: Pick<TransportLimits, 'maxPending' | 'maxConnections'>;
  readonly #blocklist = new PeerBlocklist();
  readonly membership: MembershipCheck;
  /**
   * The members that this node stays connected to, including its guardians and those that it guards. They are exempt
   * from the total limit.
   */
  permanentPeers: ReadonlySet<MemberId> = new Set();
  /** Handshakes under way by host, the oldest first. */
  readonly #pending = new Map<string, Set<MultiaddrConnection>>();
  /** The number of established connections, by `host ADDRESS` and `member ID`. */
  readonly #openByKey = new Map<string, number>();
  #pendingCount = 0;
  #openCount = 0;

  constructor(
    limits: Pick<TransportLimits, 'maxPending' | 'maxConnections'>,
    membership: MembershipCheck,
  ) {
    this.#limits = limits;
    this.membership = membership;
  }

  /** The hooks for libp2p, which accept a connection if it is within the limits and its peer is not blocked. */
  gater(): ConnectionGater {
    const isBlocked = (peer: PeerId): boolean => this.#blocklist.isBlocked(peer.toString());
    return {
      denyInboundEncryptedConnection: isBlocked,
      denyOutboundEncryptedConnection: isBlocked,
      denyInboundConnection: (connection) => {
        this.#beginHandshake(connection);
        return false;
      },
      denyInboundUpgradedConnection: (peer, connection) => this.#isFull(peer, connection),
    };
  }

  /** Blocks a peer that violated the protocol. Returns for how long, in milliseconds. */
  blockPeer(peer: MemberId): number {
    return this.#blocklist.recordOffence(peer);
  }

  #beginHandshake(connection: MultiaddrConnection): void {
    if (this.#pendingCount >= this.#limits.maxPending) this.#dropSlowest();
    const host = hostOf(connection);
    const fromHost = this.#pending.get(host) ?? new Set();
    this.#pending.set(host, fromHost.add(connection));
    this.#pendingCount += 1;
    connection.addEventListener('close', () => this.#endHandshake(connection));
  }

  #endHandshake(connection: MultiaddrConnection): void {
    const host = hostOf(connection);
    const fromHost = this.#pending.get(host);
    if (fromHost?.delete(connection) !== true) return;
    this.#pendingCount -= 1;
    if (fromHost.size === 0) this.#pending.delete(host);
  }

  #dropSlowest(): void {
    let largestHostGroup: ReadonlySet<MultiaddrConnection> = new Set();
    for (const fromHost of this.#pending.values())
      if (fromHost.size > largestHostGroup.size) largestHostGroup = fromHost;
    const [slowest] = largestHostGroup;
    if (slowest === undefined) return;
    this.#endHandshake(slowest);
    slowest.abort(new Error('too many pending handshakes'));
  }

  /**
   * Called after the handshake: true if the connection must be refused; otherwise counts it. Half of `maxConnections`
   * is reserved for members, and non-members of one host get at most half of the rest.
   */
  #isFull(peer: PeerId, connection: MultiaddrConnection): boolean {
    this.#endHandshake(connection);
    const member = peer.toString();
    const keys = [`host ${hostOf(connection)}`, `member ${member}`] as const;
    const [fromHost = 0, fromMember = 0] = keys.map((key) => this.#openByKey.get(key) ?? 0);
    const halfOfMaxConnections = this.#limits.maxConnections / 2;
    if (fromMember >= maxConnectionsPerMember) return true;
    if (this.#openCount >= this.#limits.maxConnections && !this.permanentPeers.has(member))
      return true;
    if (
      !this.membership.admits(member) &&
      (this.#openCount >= halfOfMaxConnections || fromHost >= halfOfMaxConnections / 2)
    )
      return true;
    this.#count(keys, 1);
    connection.addEventListener('close', () => this.#count(keys, -1));
    return false;
  }

  #count(keys: readonly string[], change: 1 | -1): void {
    this.#openCount += change;
    for (const key of keys) {
      const count = (this.#openByKey.get(key) ?? 0) + change;
      if (count === 0) this.#openByKey.delete(key);
      else this.#openByKey.set(key, count);
    }
  }
}

/** The remote IP address. For IPv6 it is the /64 network, because one host can use any number of addresses in it. */
function hostOf({ remoteAddr }: MultiaddrConnection): string {
  const [, family, host = ''] = remoteAddr.toString().split('/');
  if (family !== 'ip6' || host.startsWith('::')) return host;
  return host.split(':').slice(0, 4).join(':');
}
