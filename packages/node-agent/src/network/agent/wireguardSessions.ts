/** Observes WireGuard's sessions with other hosts, and restarts those that WireGuard would not restart by itself. */

import { createSocket } from 'node:dgram';
import type { NodeState } from '@hedgerow/core/internal/cluster';
import { isClone, isUnconfirmedCopy } from '@hedgerow/core/internal/cluster';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import type { KernelAccess, KernelInputs } from '../index.ts';
import { innerVxlanPort, linkLocalOf, wireguardDeviceName } from '../tunnel/carrier.ts';
import { macOf } from '../tunnel/device.ts';
import { type ListedPeer, readWireguard, type WireguardPeer } from '../tunnel/wireguardPeers.ts';

/** WireGuard uses a session for at most this long. With keepalives, it renews a working one earlier. */
const maxSessionMs = 180_000;
/** A running host without a session starts a handshake within this time, because its keepalive is due every 25 s. */
const handshakeTimeoutMs = 30_000;
/** After a host has let the wait for a handshake pass, further batches of a probe do not wait for this long. */
const skipSilentHostForMs = 300_000;
const pollMs = 1_000;

interface SessionSettings {
  readonly network: string;
  readonly self: string;
  readonly port: number;
  readonly key: string;
}

/** Whether this host is a copy of another, and so has the same WireGuard key. */
type CloneEvidence = 'proven' | 'possible';

/** Returns undefined for a node that is no copy. Until the reducer has started, any node may be one. */
export function cloneEvidenceOf(state: NodeState): CloneEvidence | undefined {
  if (isClone(state)) return 'proven';
  const hasStarted = state.bootNonce !== '';
  return !hasStarted || (isUnconfirmedCopy(state) && !state.booted) ? 'possible' : undefined;
}

/** The sessions of one cluster's WireGuard device. */
export class WireguardSessions {
  /** This member's public key. */
  readonly key: string;
  readonly #settings: SessionSettings;
  readonly #kernel: KernelAccess;
  readonly #device: string;
  readonly #startedMs = performance.now();
  /** The last working endpoint of each key, including those of removed members. */
  readonly #endpoints = new Map<string, string>();
  readonly #silentAtMs = new Map<string, number>();
  #liveKeys: ReadonlySet<string> = new Set();
  #writtenPeers: readonly WireguardPeer[] = [];
  /** True if the device had peers when the agent started. */
  #wasInUse: boolean | undefined;

  constructor(settings: SessionSettings, kernel: KernelAccess) {
    this.key = settings.key;
    this.#settings = settings;
    this.#kernel = kernel;
    this.#device = wireguardDeviceName(tunnelDeviceName(settings.network));
  }

  /**
   * Reads the sessions for the desired state. A missing device has none. A copy's handshakes would take the original's
   * traffic. So a suspected copy adds no first peer, but keeps those that running containers may use.
   */
  async inputs(copy?: CloneEvidence): Promise<NonNullable<KernelInputs['sessions']>> {
    const peers = await this.#read().catch(() => []);
    this.#wasInUse ??= peers.length > 0;
    const expired = peers.filter((peer) => peer.handshakeMs > 0 && !this.#liveKeys.has(peer.key));
    return {
      key: this.key,
      endpoints: this.#endpoints,
      expired: expired.map(({ key }) => key),
      written: this.#writtenPeers,
      isSilenced: copy === 'proven' || (copy === 'possible' && !this.#wasInUse),
    };
  }

  /** Records the peers that the device now has, so that the next round notices a peer that has moved. */
  record(peers: readonly WireguardPeer[]): void {
    this.#writtenPeers = peers;
  }

  /** True if this key had a session when the device was last read. */
  has(key: string): boolean {
    return this.#liveKeys.has(key);
  }

  /**
   * Sends a datagram to a member that may have rebooted, and lost its session. WireGuard starts a handshake after 15 s
   * without a reply to data, but expects no reply to keepalives. The member cannot start one if this host is behind NAT.
   */
  wake(member: string): void {
    const addressOf = (id: string): string => `${linkLocalOf(macOf(id))}%${this.#device}`;
    const { self, port } = this.#settings;
    const socket = createSocket('udp6').unref();
    // An error means that the device or the peer does not exist yet. Adding the peer starts a handshake too.
    socket.on('error', () => socket.close());
    socket.bind(0, addressOf(self), () =>
      socket.send('', innerVxlanPort(port), addressOf(member), () => socket.close()),
    );
  }

  /**
   * Waits until each of these newly added peers has a session, or would have one if its host ran. Before that, the
   * containers of a host behind NAT would look dead. Rejects if the device lacks a peer.
   */
  async awaitHandshakes(keys: readonly string[], signal: AbortSignal): Promise<void> {
    const beganMs = performance.now();
    const isKnownSilent = (key: string): boolean =>
      beganMs - (this.#silentAtMs.get(key) ?? -Infinity) < skipSilentHostForMs;
    for (;;) {
      const peers = await this.#read();
      if (!keys.every((key) => peers.some((peer) => peer.key === key)))
        throw new Error(`${this.#device} has no peer for the former owner yet`);
      const awaitedKeys = keys.filter((key) => !this.has(key) && !isKnownSilent(key));
      if (awaitedKeys.every((key) => performance.now() >= this.#deadlineMs(key, beganMs))) {
        for (const key of awaitedKeys) this.#silentAtMs.set(key, performance.now());
        return;
      }
      await new Promise((resolve) => setTimeout(resolve, pollMs).unref());
      signal.throwIfAborted();
    }
  }

  /** A host whose endpoint is unknown must start the handshake. It may first use up a session from before this start. */
  #deadlineMs(key: string, beganMs: number): number {
    if (this.#endpoints.has(key)) return beganMs + handshakeTimeoutMs;
    return Math.max(beganMs, this.#startedMs + maxSessionMs) + handshakeTimeoutMs;
  }

  async #read(): Promise<readonly ListedPeer[]> {
    const { peers } = await readWireguard(this.#kernel, this.#device);
    // A handshake seems to lie in the future if this host's clock was set back.
    const live = peers.filter(
      (peer) => peer.handshakeMs > 0 && Math.abs(Date.now() - peer.handshakeMs) < maxSessionMs,
    );
    this.#liveKeys = new Set(live.map(({ key }) => key));
    for (const { key, endpoint } of live) {
      if (endpoint !== undefined) this.#endpoints.set(key, endpoint);
      this.#silentAtMs.delete(key);
    }
    return peers;
  }
}
