// Creates the libp2p node under a transport, and sets each of libp2p's limits explicitly.

import type { GossipSub } from '@libp2p/gossipsub';
import type { ConnectionGater, Logger } from '@libp2p/interface';
import { noise } from '@libp2p/noise';
import { createLibp2p, type Libp2p } from 'libp2p';
import type { AgentKey } from '../identity/keys/index.ts';
import { maxTimeoutFactor } from './adaptiveTimeout.ts';
import type { GossipService } from './gossip.ts';
import { maxDialledAddresses } from './multiaddrs.ts';
import { noiseCrypto } from './noiseCrypto.ts';
import { pskProtector } from './preSharedKey.ts';
import { dialTimeoutMs, handshakeTimeoutMs, roundTripsTimeoutMs } from './protocols.ts';
import { tcpWithStageTimeouts } from './stagedTcp.ts';
import type { TransportLimits } from './types.ts';
import { muxerWithPingTimeout } from './watchedMuxer.ts';

/** The libp2p services that run beside Hedgerow's own protocols. */
export type Services = { gossip: GossipSub };

/** The options for creating a libp2p node. */
interface NodeOptions {
  readonly key: AgentKey;
  /** Pre-shared keys that are accepted, the one to dial with first. */
  readonly keys: () => readonly Uint8Array[];
  /** A further pre-shared key, which is accepted only on inbound connections. */
  readonly pollKey?: Uint8Array | undefined;
  readonly listen: readonly string[];
  readonly advertise: readonly string[];
  readonly limits: TransportLimits;
  readonly onWrongKey: (address: string) => void;
  /** Decides which peers may connect. By default, all may. */
  readonly gater?: ConnectionGater;
}

/** The default limits. They allow a few hundred members to restart at once, or to share one IP address. */
export const defaultLimits: TransportLimits = {
  maxConnections: 512,
  maxOnDemand: 64,
  maxPending: 64,
  maxInboundPerSecond: 64,
  maxQueuedBytes: 4 * 1024 * 1024,
  idleMs: 60_000,
};

/** The time limit for negotiating a protocol, which takes one round trip for each version that is offered. */
const negotiationTimeoutMs = roundTripsTimeoutMs(4);

/** Creates a libp2p node with gossip, without starting it. */
export function createNode(options: NodeOptions, gossip: GossipService): Promise<Libp2p<Services>> {
  return createLibp2p<Services & { withoutOwnRecord: undefined }>({
    ...commonOptions(options),
    services: { gossip, withoutOwnRecord },
  }).then(withoutPeerRecords);
}

/** A node without gossip, which a joining node uses to send its join request. */
export function createNodeWithoutGossip(options: NodeOptions): Promise<Libp2p> {
  return createLibp2p({ ...commonOptions(options), services: { withoutOwnRecord } });
}

/**
 * Keeps libp2p from recording the addresses and protocols of peers. It would decode and encode a record for each dial
 * and each protocol, and keep it for hours. Every dial here names its addresses, which come from the replicated set.
 */
function withoutPeerRecords(node: Libp2p<Services>): Libp2p<Services> {
  node.peerStore.merge = async (id) => ({
    id,
    addresses: [],
    protocols: [],
    metadata: new Map(),
    tags: new Map(),
  });
  return node;
}

/**
 * Keeps libp2p from recording this node's own addresses, which nothing here reads. It would do so a second after a listener
 * opens or closes, and no option cancels that timer, so it would keep the program running after `stop`.
 */
function withoutOwnRecord({ addressManager }: { readonly addressManager: object }): undefined {
  Object.assign(addressManager, { _updatePeerStoreAddresses: () => {} });
}

/**
 * A shared logger that prints nothing. Without it, libp2p builds several loggers for each connection and stream,
 * although they print only if `DEBUG` is set.
 */
const silentLogger: Logger = Object.assign(() => {}, {
  enabled: false,
  error: () => {},
  trace: () => {},
  newScope: () => silentLogger,
});

function commonOptions(
  options: NodeOptions,
): Parameters<typeof createLibp2p>[0] & { start: false } {
  const { key, keys, listen, advertise, limits, onWrongKey, gater = {} } = options;
  // At its own limit, libp2p would refuse or close connections even to guardians. Set it so high that the limits of
  // `ConnectionAdmission` apply first.
  const maxConnections = 2 * limits.maxConnections + limits.maxOnDemand;
  return {
    start: false,
    ...('DEBUG' in process.env ? {} : { logger: { forComponent: () => silentLogger } }),
    privateKey: key.privateKey,
    addresses: { listen: [...listen], announce: [...advertise] },
    transports: [tcpWithStageTimeouts(maxConnections + 2 * limits.maxPending)],
    connectionEncrypters: [noise({ crypto: noiseCrypto })],
    streamMuxers: [muxerWithPingTimeout()],
    connectionProtector: pskProtector(keys, onWrongKey, options.pollKey),
    connectionGater: gater,
    // Turn off libp2p's connection monitor, because `muxerWithPingTimeout` detects dead connections.
    connectionMonitor: { enabled: false },
    connectionManager: {
      maxConnections,
      // Set this limit so high that `ConnectionAdmission` aborts slow handshakes before libp2p refuses new ones.
      maxIncomingPendingConnections: 16 * limits.maxPending,
      inboundConnectionThreshold: limits.maxInboundPerSecond,
      maxParallelDials: 16,
      maxPeerAddrsToDial: maxDialledAddresses,
      // Keep the advertised order: the member knows best which of its addresses others can reach.
      addressSorter: () => 0,
      dialTimeout: dialTimeoutMs,
      // These two cannot adapt, so set them so high that the timeouts of `tcpWithStageTimeouts` apply first.
      addressDialTimeout: maxTimeoutFactor * handshakeTimeoutMs,
      inboundUpgradeTimeout: maxTimeoutFactor * handshakeTimeoutMs,
      outboundStreamProtocolNegotiationTimeout: negotiationTimeoutMs,
      inboundStreamProtocolNegotiationTimeout: negotiationTimeoutMs,
    },
  };
}
