// Spreads updates to all members over gossipsub. Only this file depends on how gossipsub works.
//
// Connections are authenticated and every entry is signed by its writer, so messages carry no signature of their own
// (StrictNoSign). The hash of its content identifies a message, whichever member sends it. A message is forwarded only
// after the validator has accepted it.
import { createHash } from 'node:crypto';
import { GossipBatches } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import {
  type GossipSub,
  type GossipSubComponents,
  gossipsub,
  TopicValidatorResult,
} from '@libp2p/gossipsub';
import { type Stream, serviceDependencies } from '@libp2p/interface';
import type { Compressor } from './compression.ts';
import {
  type Libp2pComponents,
  type MembershipCheck,
  membersOnlyRegistrar,
} from './membershipCheck.ts';
import { gossipTopic } from './protocols.ts';
import type { GossipVerdict } from './types.ts';

/** Longest update that is gossiped. Longer ones travel by anti-entropy. */
export const maxGossipBytes: number = 256 * 1024;

/**
 * A message id is this many bytes of its SHA-256. A collision takes 2^48 tries, and only lets an attacker suppress one
 * of its own messages. Matching another sender's id is infeasible.
 */
const messageIdBytes = 12;

/**
 * The fan-out of gossip. Each member forwards new updates to about three others. It also advertises their ids to a few
 * more, in two consecutive seconds, so a peer that missed one learns of it a second later. Anti-entropy repairs the
 * rest, so neither has to be reliable. IDONTWANT is sent only for large updates, because it costs peers as much as a
 * small duplicate.
 */
const fanOutOptions = {
  D: 3,
  Dlo: 2,
  Dhi: 8,
  Dscore: 2,
  Dout: 1,
  floodPublish: false,
  Dlazy: 3,
  gossipFactor: 0.25,
  mcacheGossip: 2,
  idontwantMinDataSize: 16 * 1024,
} as const;

/** The factory from which libp2p creates the gossip service. */
export type GossipService = (components: GossipSubComponents & Libp2pComponents) => GossipSub;

/**
 * Processes a gossiped update, and says whether to forward it. `update` is undefined if the frame was malformed or too
 * long.
 */
type GossipValidator = (from: MemberId, update: Uint8Array | undefined) => GossipVerdict;

/**
 * Creates a gossipsub service for `createLibp2p`, with limits on the memory that a peer can make this node use. The
 * service tracks only Hedgerow's topic, and caps the lists in control messages. Tracking unlimited topics was
 * CVE-2026-46679 in the predecessor of this library.
 */
export function gossipService(membership: MembershipCheck): GossipService {
  const createGossipsub = gossipsub({
    globalSignaturePolicy: 'StrictNoSign',
    msgIdFn: ({ data }) => createHash('sha256').update(data).digest().subarray(0, messageIdBytes),
    allowedTopics: [gossipTopic],
    allowPublishToZeroTopicPeers: true,
    ignoreDuplicatePublishError: true,
    fallbackToFloodsub: false,
    emitSelf: false,
    doPX: false,
    tagMeshPeers: false,
    ...fanOutOptions,
    // Turn off the penalty for sharing an IP address. Members often do, and would otherwise stop exchanging gossip.
    scoreParams: { IPColocationFactorWeight: 0 },
    maxInboundDataLength: 2 * maxGossipBytes,
    maxOutboundBufferSize: 16 * maxGossipBytes,
    maxTopicBytesPerPeer: 16 * 1024,
    decodeRpcLimits: {
      maxSubscriptions: 16,
      maxMessages: 512,
      maxIhaveMessageIDs: 2048,
      maxIwantMessageIDs: 2048,
      maxIdontwantMessageIDs: 512,
      maxControlMessages: 512,
      maxPeerInfos: 0,
    },
  });
  return (components) => {
    const registrar = { value: membersOnlyRegistrar(components, membership) };
    const service = createGossipsub(Object.create(components, { registrar }));
    keepOpenStreams(service);
    forwardInBatches(service);
    // gossipsub depends on the identify service only to learn of peers, which `membersOnlyRegistrar` reports instead.
    return Object.assign(service, { [serviceDependencies]: [] });
  };
}

/** Returns gossipsub's outbound streams by peer, which its TypeScript interface does not expose. */
function streamsOf(service: GossipSub): Map<MemberId, { readonly rawStream: Stream }> {
  return (service as unknown as { streamsOutbound: ReturnType<typeof streamsOf> }).streamsOutbound;
}

/**
 * Makes gossipsub store only open streams. If a peer disconnects while a stream to it is being opened, gossipsub would
 * keep the dead stream and open none on the next connection.
 */
function keepOpenStreams(service: GossipSub): void {
  const streams = streamsOf(service);
  const originalSet = streams.set.bind(streams);
  streams.set = (peer, stream) =>
    stream.rawStream.status === 'open' ? originalSet(peer, stream) : streams;
}

/** One message of gossipsub's wire format: any number of updates, and control messages. */
interface Rpc {
  readonly subscriptions: readonly unknown[];
  readonly messages: readonly { readonly data?: Uint8Array }[];
  readonly control?: unknown;
}

/** The methods by which gossipsub sends. Its class has them, its interface does not. */
interface GossipSendMethods {
  sendRpc(to: MemberId, rpc: Rpc): boolean;
  forwardMessage(...args: unknown[]): void;
}

/**
 * Makes gossipsub put several updates into one message under load. The updates keep their ids and are validated one by
 * one, so the receiver needs no support for batches. gossipsub's control messages, and the updates that a peer
 * requested with one, are sent at once.
 */
function forwardInBatches(service: GossipSub): void {
  const internals = service as unknown as GossipSendMethods;
  const sendRpc = internals.sendRpc.bind(internals);
  const forwardMessage = internals.forwardMessage.bind(internals);
  let [isForwarding, isSent] = [false, false];
  const batches = new GossipBatches<MemberId, Rpc['messages'][number]>({
    nowMs: () => performance.now(),
    after: (ms, callback) => void setTimeout(callback, ms).unref(),
    send: (to, messages) => {
      isSent = sendRpc(to, { subscriptions: [], messages });
    },
  });
  internals.forwardMessage = (...args) => {
    isForwarding = true;
    try {
      forwardMessage(...args);
    } finally {
      isForwarding = false;
    }
  };
  internals.sendRpc = (to, rpc) => {
    const [message] = rpc.messages;
    if (message === undefined || rpc.control !== undefined) return sendRpc(to, rpc);
    batches[isForwarding ? 'forward' : 'publish'](to, message, message.data?.length ?? 0);
    return isForwarding || isSent;
  };
}

/**
 * Subscribes to the topic and returns the publish function. That resolves to the peers that gossip will reach, directly
 * or through others.
 */
export function startGossip(
  service: GossipSub,
  compressor: Compressor,
  check: GossipValidator,
): (update: Uint8Array) => Promise<ReadonlySet<MemberId>> {
  service.topicValidators.set(gossipTopic, (peer, { data }) => {
    const isTooLong = data.length > 1 + maxGossipBytes;
    const update = isTooLong ? undefined : compressor.decompress(data, maxGossipBytes);
    return verdicts[check(peer.toString(), update)];
  });
  service.subscribe(gossipTopic);
  return async (update) => {
    // Count only subscribers with an open stream, because a peer may subscribe before this node can send to it.
    const streams = streamsOf(service);
    const subscribers = service
      .getSubscribers(gossipTopic)
      .filter((peer) => streams.has(peer.toString()));
    const { recipients } = await service.publish(gossipTopic, compressor.compress(update));
    return new Set([...subscribers, ...recipients].map((peer) => peer.toString()));
  };
}

const verdicts = {
  accept: TopicValidatorResult.Accept,
  ignore: TopicValidatorResult.Ignore,
  reject: TopicValidatorResult.Reject,
} as const satisfies Record<GossipVerdict, TopicValidatorResult>;
