// Sessions with peers. A session begins when this node's own stream to a connected peer opens, and ends with that
// stream. Every message of the peer is delivered between `onConnected` and `onDisconnected`.

import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { type Message, redialMs } from '@hedgerow/core/internal/cluster';
import { TooLongError } from '@hedgerow/core/internal/codec';
import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import type { Connection, PeerId, Stream } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import type { Libp2p } from 'libp2p';
import { reportBug } from '../../support/bugs.ts';
import { setAdaptiveTimeout, withAdaptiveTimeout } from './adaptiveTimeout.ts';
import type { Compressor } from './compression.ts';
import type { DirectProtocolVersion, DirectProtocolVersions } from './directVersions.ts';
import { explainDialFailure, otherVersionText } from './failures.ts';
import { createFramer, type Framer } from './framer.ts';
import { readMessages } from './inbox.ts';
import { sendJoinRequest } from './joinExchange.ts';
import { type MembershipCheck, nonMemberTimeoutMs } from './membershipCheck.ts';
import { createSendQueue, type SendQueue } from './outbox.ts';
import { PeerThrottle } from './peerThrottle.ts';
import {
  diagnosisProtocol,
  directProtocol,
  maxRoundTripMs,
  roundTripsTimeoutMs,
} from './protocols.ts';
import type { TrafficCounters } from './traffic.ts';
import type { DialFault, Log } from './types.ts';
import { hadPingTimeout } from './watchedMuxer.ts';

/**
 * The messages that go ahead in the send queue, because a peer considers this node unreachable if they are late. None
 * of them depends on an earlier message.
 */
const urgentTypes: ReadonlySet<Message['type']> = new Set([
  'heartbeat',
  'heartbeatReply',
  'registerAnswer',
]);

/** The messages about clones. They go out on every connection of a member, because each may lead to another agent. */
const cloneMessageTypes: ReadonlySet<Message['type']> = new Set(['heartbeatReply', 'disowned']);

const openTimeoutMs = roundTripsTimeoutMs(4);
/** The pause before a lost stream is reopened on a live connection. It grows with each failure. */
const reopenPauseMs = 500;
const maxReopens = 4;
const rejectionGraceMs = 1000;
/** How long queued messages may delay a stop. */
const flushTimeoutMs = 500;
/** The limit on a peer's streams in each direction. It is two, so that a new stream can replace an old one. */
const maxStreamsPerDirection = 2;

/** A peer of another version counts as running for this long after its last answer. It covers two of its dials. */
const otherVersionMs = 2 * redialMs;

/**
 * The messages accepted from a guest: a non-member that stays connected to exchange a checkpoint. Its other messages
 * are dropped without penalty, because it believes that both sides are members.
 */
const guestMessageTypes: ReadonlySet<Message['type']> = new Set([
  'hello',
  'checkpoint',
  'checkpointRequest',
  'checkpointPart',
]);

/** The callbacks through which sessions report. */
interface SessionHandlers {
  readonly onOpened: (peer: MemberId) => void;
  readonly onClosed: (peer: MemberId, isSilent: boolean) => void;
  readonly onMessage: (from: MemberId, message: Message) => void;
  readonly onViolation: (peer: MemberId, fault: string) => void;
  /** The reason to give a non-member for rejecting it. */
  readonly rejectionReason: (peer: MemberId) => string;
  /** Called when a peer rejects this node as a non-member, with the peer's reason. The connection is closed. */
  readonly onRejected: (by: MemberId, why: string) => void;
}

/** The dependencies of `Sessions`. */
interface SessionOptions {
  readonly node: Libp2p;
  readonly network: NetworkId;
  readonly versions: DirectProtocolVersions;
  readonly maxQueuedBytes: number;
  readonly log: Log;
  readonly membership: MembershipCheck;
  readonly traffic: TrafficCounters;
  readonly compressor: Compressor;
}

/** The reasons for dropping an outgoing message. */
export const dropReasons = {
  absent: 'it is not connected',
  slow: 'it reads too slowly',
  // Drop an oversized message instead of throwing. Other members' data in registers and the replicated set can make a
  // message too long, so throwing would let them crash this agent.
  long: 'the message is too large',
  unspoken: 'its version of the protocol has no such message',
} as const;

type OpenResult = Result<Stream, Refusal<DialFault>>;

interface Session {
  readonly established: Promise<OpenResult>;
  outbox: SendQueue | undefined;
  /** The protocol version of this node's outgoing stream, once that is open. */
  codec?: DirectProtocolVersion;
  stream?: Stream;
  roundTripMs?: number;
}

/** An outgoing stream on a connection that the session does not use. */
interface SideStream {
  readonly outbox: SendQueue;
  readonly codec: DirectProtocolVersion;
}

/** Keeps one session per connected peer, and sends and receives the reducer's messages over it. */
export class Sessions {
  readonly #options: SessionOptions;
  readonly #handlers: SessionHandlers;
  readonly #sessions = new Map<MemberId, Session>();
  /** The supported versions by protocol name. They are offered in this order, newest first. */
  readonly #versions: ReadonlyMap<string, DirectProtocolVersion>;
  readonly #encodeFrame: Framer;
  readonly #sideStreams = new WeakMap<Connection, Promise<SideStream | undefined>>();
  readonly #throttle = new PeerThrottle();
  /** When each member last answered without a common protocol version, whichever side had dialled. */
  readonly #otherVersionAtMs = new Map<MemberId, number>();
  #stopped = false;

  constructor(options: SessionOptions, handlers: SessionHandlers) {
    this.#options = options;
    this.#handlers = handlers;
    this.#encodeFrame = createFramer(options.compressor);
    const { network, versions } = options;
    this.#versions = new Map(versions.map((each) => [directProtocol(network, each.version), each]));
  }

  async start(): Promise<void> {
    await this.#options.node.handle(
      [...this.#versions.keys()],
      (stream, connection) => this.#accept(stream, connection),
      { maxInboundStreams: maxStreamsPerDirection, maxOutboundStreams: maxStreamsPerDirection },
    );
    this.#options.node.addEventListener('peer:connect', ({ detail }) => void this.#open(detail, 0));
    this.#options.node.addEventListener('connection:open', ({ detail }) =>
      this.#closeUnlessMember(detail, nonMemberTimeoutMs),
    );
  }

  /** Stops reopening streams, and flushes queued messages. The libp2p node closes the connections. */
  async stop(): Promise<void> {
    this.#stopped = true;
    const signal = AbortSignal.timeout(flushTimeoutMs);
    await Promise.all([...this.#sessions.values()].map(({ outbox }) => outbox?.close(signal)));
  }

  push(to: MemberId, message: Message): 'queued' | keyof typeof dropReasons {
    const { outbox, codec } = this.#sessions.get(to) ?? {};
    if (outbox === undefined || codec === undefined) return 'absent';
    if (cloneMessageTypes.has(message.type)) this.#pushOnSideStreams(to, message);
    try {
      const frame = this.#encodeFrame(message, codec);
      if (frame === undefined) return 'unspoken';
      if (!outbox.push(frame, urgentTypes.has(message.type))) return 'slow';
      this.#options.traffic.sent(frame.length, to);
      return 'queued';
    } catch (error) {
      if (error instanceof TooLongError) return 'long';
      throw error;
    }
  }

  /** Sends a message on the member's connections that its session does not use. */
  #pushOnSideStreams(to: MemberId, message: Message): void {
    const sessionStream = this.#sessions.get(to)?.stream;
    for (const connection of this.#options.node.getConnections(peerIdFromString(to))) {
      if (connection.streams.some((stream) => stream === sessionStream)) continue;
      const sideStreamOpened =
        this.#sideStreams.get(connection) ?? this.#openSideStream(connection);
      this.#sideStreams.set(connection, sideStreamOpened);
      sideStreamOpened
        .then((sideStream) => {
          const frame = sideStream && this.#encodeFrame(message, sideStream.codec);
          if (frame !== undefined) sideStream?.outbox.push(frame);
        })
        .catch(reportBug);
    }
  }

  async #openSideStream(connection: Connection): Promise<SideStream | undefined> {
    const dropStream = (): undefined => void this.#sideStreams.delete(connection);
    const stream = await this.#newStream(connection).catch(() => undefined);
    if (stream?.status !== 'open') return dropStream();
    stream.addEventListener('close', dropStream);
    const sendQueue = createSendQueue(stream, this.#options.maxQueuedBytes);
    return { outbox: sendQueue, codec: this.#codecOf(stream) };
  }

  #newStream(connection: Connection): Promise<Stream> {
    return withAdaptiveTimeout(openTimeoutMs, (signal) =>
      connection.newStream([...this.#versions.keys()], {
        signal,
        maxOutboundStreams: maxStreamsPerDirection,
      }),
    );
  }

  #receive(from: MemberId, message: Message, bytes: number): void {
    this.#options.traffic.received(bytes, from);
    this.#handlers.onMessage(from, message);
  }

  isOpen(peer: MemberId): boolean {
    return this.#sessions.get(peer)?.outbox !== undefined;
  }

  /** The version of the direct protocol in use with a peer; undefined without a session. */
  versionOf(peer: MemberId): number | undefined {
    return this.#sessions.get(peer)?.codec?.version;
  }

  /** See `Transport.runsOtherVersion`. */
  runsOtherVersion(peer: MemberId): boolean {
    const atMs = this.#otherVersionAtMs.get(peer);
    return atMs !== undefined && performance.now() - atMs < otherVersionMs;
  }

  /** Estimates the round-trip time from how long the session took to open. Returns 0 without a session. */
  roundTripMs(peer: MemberId): number {
    return this.#sessions.get(peer)?.roundTripMs ?? 0;
  }

  #codecOf({ protocol }: Stream): DirectProtocolVersion {
    const codec = this.#versions.get(protocol);
    if (codec === undefined) throw new Error(`a stream of ${protocol}, which was not offered`);
    return codec;
  }

  /** Members with a session. */
  openPeers(): readonly MemberId[] {
    const peers = [...this.#sessions.keys()];
    return peers.filter((peer) => this.isOpen(peer) && this.#options.membership.admits(peer));
  }

  /** Opens a session with a connected peer if there is none, and resolves to the outcome. */
  established(peer: PeerId): Promise<Result<unknown, Refusal<DialFault>>> {
    return this.#open(peer, 0).established;
  }

  #open(peer: PeerId, attempt: number): Session {
    const member = peer.toString();
    const known = this.#sessions.get(member);
    if (known !== undefined) return known;
    const startedAtMs = performance.now();
    const session: Session = { outbox: undefined, established: this.#openStream(peer) };
    this.#sessions.set(member, session);
    session.established
      .then((opened) => {
        if (opened.ok && opened.value.status === 'open') {
          session.roundTripMs = Math.min(
            maxRoundTripMs,
            Math.round(performance.now() - startedAtMs),
          );
          this.#begin(peer, session, opened.value);
          return;
        }
        this.#sessions.delete(member);
        if (!opened.ok)
          this.#options.log('debug', `no session with ${member}: ${opened.error.message}`);
        this.#reopen(peer, attempt + 1);
      })
      .catch(reportBug);
    return session;
  }

  #begin(peer: PeerId, session: Session, stream: Stream): void {
    const member = peer.toString();
    this.#otherVersionAtMs.delete(member);
    session.stream = stream;
    session.codec = this.#codecOf(stream);
    session.outbox = createSendQueue(stream, this.#options.maxQueuedBytes);
    stream.addEventListener('close', () => {
      session.outbox = undefined;
      this.#sessions.delete(member);
      this.#handlers.onClosed(member, hadPingTimeout(stream));
      this.#reopen(peer, 1);
    });
    session.outbox.refusal
      .then(async (why) => {
        if (why === undefined) return;
        await this.#options.node.hangUp(peer);
        this.#handlers.onRejected(member, why);
      })
      .catch(reportBug);
    this.#handlers.onOpened(member);
  }

  /** Retries the stream after a pause, if the connection is still open. The redialer handles lost connections. */
  #reopen(peer: PeerId, attempt: number): void {
    if (attempt > maxReopens) return;
    setTimeout(() => {
      if (this.#stopped || this.#options.node.getConnections(peer).length === 0) return;
      this.#open(peer, attempt);
    }, reopenPauseMs * attempt).unref();
  }

  async #openStream(peer: PeerId): Promise<OpenResult> {
    const connection = this.#options.node.getConnections(peer)[0];
    if (connection === undefined) return refuse('failed', 'the connection is gone');
    try {
      return ok(await this.#newStream(connection));
    } catch (error) {
      const isUnsupported = (error as Error).name === 'UnsupportedProtocolError';
      if (isUnsupported) return this.#diagnoseMismatch(connection);
      return { ok: false, error: explainDialFailure(error, connection.remoteAddr.toString()) };
    }
  }

  /**
   * Finds out why a peer does not speak the direct protocol: it is in another cluster, runs another version, or is only
   * joining.
   */
  async #diagnoseMismatch(connection: Connection): Promise<Result<never, Refusal<DialFault>>> {
    const where = connection.remoteAddr.toString();
    try {
      const question = { network: this.#options.network };
      const reply = await sendJoinRequest(await connection.newStream(diagnosisProtocol), question);
      if (!reply.ok && reply.error.code === 'other-network') {
        await connection.close();
        return refuse('other-network', `${where}: ${reply.error.message}`);
      }
      if (reply.ok) {
        const peer = connection.remotePeer.toString();
        if (this.#options.membership.admits(peer))
          this.#otherVersionAtMs.set(peer, performance.now());
        return refuse('other-version', otherVersionText(where));
      }
    } catch (error) {
      this.#options.log('debug', `${where} is not a peer: ${(error as Error).message}`);
    }
    return refuse(
      'not-hedgerow',
      `${where} has the pre-shared key, but does not follow the member protocol.`,
    );
  }

  #accept(stream: Stream, connection: Connection): void {
    const from = connection.remotePeer.toString();
    const { established } = this.#open(connection.remotePeer, 0);
    const ready = established.then((opened) => opened.ok);
    const deliver: Parameters<typeof readMessages>[3] = (message, bytes) => {
      const { membership } = this.#options;
      const isGuest = membership.isGuest(from);
      if (isGuest && !guestMessageTypes.has(message.type)) return undefined;
      if (!isGuest && message.type !== 'hello' && !membership.admits(from))
        return this.#rejectNonMember(connection);
      if (this.isOpen(from)) this.#receive(from, message, bytes);
      if (membership.admits(from) || membership.isGuest(from)) return undefined;
      return membership
        .waitForMember(from)
        .then((isMember) => (isMember ? undefined : this.#rejectNonMember(connection)));
    };
    const codec = this.#codecOf(stream);
    const { compressor } = this.#options;
    readMessages(stream, ready, compressor, deliver, codec, this.#throttle.budgetFor(from))
      .then((fault) => {
        if (fault !== undefined) this.#handlers.onViolation(from, fault);
      })
      .catch(reportBug);
  }

  /** Rejects a non-member: returns the reason to send it, and closes the connection once it has had time to read that. */
  #rejectNonMember(connection: Connection): string {
    const { remotePeer, remoteAddr } = connection;
    const why = this.#handlers.rejectionReason(remotePeer.toString());
    this.#options.log('info', `rejected ${remotePeer} at ${remoteAddr}: ${why}`);
    this.#closeUnlessMember(connection, rejectionGraceMs);
    return why;
  }

  /**
   * Closes the connection after `afterMs` unless the peer is a member or a guest by then. Its other connections stay
   * open.
   */
  #closeUnlessMember(connection: Connection, afterMs: number): void {
    setAdaptiveTimeout(afterMs, () => {
      const [{ membership }, peer] = [this.#options, connection.remotePeer.toString()];
      if (membership.admits(peer) || connection.status !== 'open') return;
      if (membership.isGuest(peer)) return this.#closeUnlessMember(connection, afterMs);
      connection.close().catch((error: Error) => connection.abort(error));
    });
  }
}
