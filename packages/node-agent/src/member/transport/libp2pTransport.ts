// Implements the transport from a libp2p node, the sessions with peers, gossip, and the redialing of lost connections.

import { ok, type Refusal, type Result } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { peerIdFromString } from '@libp2p/peer-id';
import type { Libp2p } from 'libp2p';
import { callReportingBugs, detach, reportBug } from '../../support/bugs.ts';
import { Compressor } from './compression.ts';
import type { ConnectionAdmission } from './connectionAdmission.ts';
import { dialWithEachKey, remoteAddresses } from './dial.ts';
import { directProtocolVersions } from './directVersions.ts';
import type { Outcome } from './exchangeQueue.ts';
import { Exchanges } from './exchanges.ts';
import {
  explainListenFailure,
  logLevelFor,
  nothingToDial,
  notJoinedText,
  rejectedGossipReason,
} from './failures.ts';
import { maxGossipBytes, startGossip } from './gossip.ts';
import { addressesOf, parseDialAddress } from './multiaddrs.ts';
import { NameLogStreams } from './nameLogStreams.ts';
import type { Services } from './node.ts';
import { OnDemandConnections } from './onDemand.ts';
import { type Exchange, nameLogProtocol } from './protocols.ts';
import { Redialer } from './redial.ts';
import { dropReasons, Sessions } from './sessions.ts';
import { registerStreamHandlers } from './streamHandlers.ts';
import { TrafficCounters } from './traffic.ts';
import type {
  DialFault,
  DialState,
  Log,
  PeerAddresses,
  Transport,
  TransportLimits,
  TransportOptions,
  TransportStats,
} from './types.ts';

/** The `Transport` of a real node, built on libp2p. */
export class Libp2pTransport implements Transport {
  readonly #options: TransportOptions;
  readonly #node: Libp2p<Services>;
  readonly #log: Log;
  readonly #admission: ConnectionAdmission;
  readonly #sessions: Sessions;
  readonly #redialer: Redialer;
  readonly #traffic = new TrafficCounters();
  readonly #compressor: Compressor;
  readonly #onDemand: OnDemandConnections;
  readonly #nameLog: NameLogStreams;
  readonly #exchanges: Exchanges;
  #stopped: Promise<void> | undefined;
  #publish: ReturnType<typeof startGossip> | undefined;

  constructor(
    options: TransportOptions,
    node: Libp2p<Services>,
    limits: TransportLimits,
    log: Log,
    admission: ConnectionAdmission,
  ) {
    this.#admission = admission;
    this.#options = options;
    this.#node = node;
    this.#log = log;
    const { network, versions = directProtocolVersions } = options;
    const { maxQueuedBytes, idleMs, maxOnDemand } = limits;
    const [compressor, traffic] = [new Compressor(network), this.#traffic];
    this.#compressor = compressor;
    this.#sessions = new Sessions(
      {
        node,
        network,
        versions,
        maxQueuedBytes,
        log,
        membership: admission.membership,
        traffic,
        compressor,
      },
      {
        onOpened: (peer) => {
          this.#redialer.connected(peer);
          callReportingBugs(() =>
            options.handlers.onConnected(peer, this.#sessions.roundTripMs(peer)),
          );
          // Let `hello` go first: a peer that does not know this node yet accepts no other message.
          setImmediate(() => {
            for (const message of this.#onDemand.takeQueued(peer)) this.send(peer, message);
          });
        },
        onClosed: (peer, isSilent) => {
          this.#traffic.dropPeer(peer);
          this.#redialer.disconnected(peer);
          callReportingBugs(() => options.handlers.onDisconnected(peer, isSilent));
        },
        onMessage: (from, message) =>
          callReportingBugs(() => options.handlers.onMessage(from, message)),
        rejectionReason: (peer) => options.handlers.rejectionReason(peer),
        onRejected: (peer, message) => this.#redialer.refused(peer, message),
        onViolation: (peer, fault) => this.#blockPeer(peer, fault),
      },
    );
    this.#redialer = new Redialer({
      self: options.key.member,
      random: Math.random,
      isConnected: (member) => this.#sessions.isOpen(member),
      freeSlot: () => this.#onDemand.freeSlot(),
      onFault: (where, fault) => this.#reportFault(where, fault),
      dial: (addresses) => this.#dialPeer(addresses),
    });
    const { lookUpAddresses } = options;
    const parts = { node, redialer: this.#redialer, traffic, idleMs, maxOnDemand };
    const disconnect = (peer: MemberId): Promise<void> => this.disconnect(peer);
    this.#onDemand = new OnDemandConnections({
      ...parts,
      disconnect,
      ...(lookUpAddresses ? { lookUpAddresses } : {}),
    });
    this.#exchanges = new Exchanges(node, network, (peer) => this.#sessions.roundTripMs(peer));
    this.#nameLog = this.#nameLogStreams(maxQueuedBytes);
  }

  #nameLogStreams(maxQueuedBytes: number): NameLogStreams {
    const { network, handlers } = this.#options;
    return new NameLogStreams({
      node: this.#node,
      protocol: nameLogProtocol(network),
      membership: this.#admission.membership,
      traffic: this.#traffic,
      maxQueuedBytes,
      reach: (member) => this.#onDemand.reach(member, () => this.#sessions.isOpen(member)),
      receive: (from, frame) => handlers.onNameLog?.(from, frame),
    });
  }

  async start(): Promise<Result<void>> {
    const { listen, advertise = [], bootstrap = [], fallback = [] } = this.#options;
    for (const address of [...listen, ...advertise]) {
      const parsed = parseDialAddress(address);
      if (!parsed.ok) return parsed;
    }
    await this.#sessions.start();
    await this.#nameLog.start();
    await registerStreamHandlers(this.#node, this.#options, this.#admission.membership);
    try {
      await this.#node.start();
    } catch (error) {
      await this.#node.stop();
      return explainListenFailure(error, listen);
    }
    this.#listenToGossip();
    for (const address of bootstrap) this.#addBootstrap(address);
    for (const address of fallback) this.#addBootstrap(address, true);
    this.#redialer.start();
    this.#onDemand.start();
    return ok(undefined);
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  async #stop(): Promise<void> {
    this.#onDemand.stop();
    this.#redialer.stop();
    await this.#sessions.stop();
    await this.#node.stop();
  }

  send(to: MemberId, message: Message): void {
    const pushOutcome = this.#sessions.push(to, message);
    if (
      pushOutcome === 'queued' ||
      (pushOutcome === 'absent' && this.#onDemand.queueAndDial(to, message))
    )
      return;
    this.#traffic.dropped();
    if (pushOutcome === 'absent') this.#redialer.dialNow(to);
    const level = pushOutcome === 'long' ? 'error' : 'debug';
    this.#log(level, `dropped a ${message.type} message to ${to}: ${dropReasons[pushOutcome]}`);
  }

  sendNameLog(to: MemberId, frame: Uint8Array): void {
    this.#nameLog.send(to, frame);
    if (!this.#sessions.isOpen(to)) this.#redialer.dialNow(to);
  }

  gossip(update: Uint8Array): void {
    if (this.#publish === undefined || update.length > maxGossipBytes) return;
    this.#traffic.published(update.length);
    this.#publish(update)
      .then(
        (reached) => {
          this.#log('debug', `gossiped ${update.length} bytes to ${reached.size} peers`);
          // A peer that has just connected has not subscribed to gossip yet, so send it the update directly.
          const unsubscribed = this.#sessions.openPeers().filter((peer) => !reached.has(peer));
          const message: Message = { type: 'syncUpdate', update, more: false };
          for (const peer of unsubscribed) this.send(peer, message);
        },
        (error: Error) => this.#log('warn', `gossip failed: ${error.message}`),
      )
      .catch(reportBug);
  }

  sendKeys(keyRing: Uint8Array, to?: MemberId): void {
    const members = to === undefined ? this.connected() : [to];
    for (const member of members) {
      // Send the keys only to members. A revoked node can connect with the old key, and must not learn the new one.
      this.#admission.membership
        .waitForMember(member)
        .then((isMember) => (isMember ? this.#exchanges.send('keys', member, keyRing) : undefined))
        .catch(reportBug);
    }
  }

  async orderLeave(to: MemberId, order: Uint8Array): Promise<boolean> {
    const isDelivered = replyOf(await this.#exchanges.send('leave', to, order)) !== undefined;
    // In a large cluster the member may not be connected. Dial it now, so that a retry succeeds.
    const addresses = isDelivered ? [] : this.#options.lookUpAddresses?.(to);
    if (addresses?.length) this.#redialer.dialOnDemand(to, addressesOf(to, addresses));
    return isDelivered;
  }

  queryStatus(member: MemberId): Promise<Uint8Array | undefined> {
    return this.#exchanges.send('about', member).then(replyOf);
  }

  queryRoutes(member: MemberId): Promise<Uint8Array | undefined> {
    return this.#exchanges.send('routes', member).then(replyOf);
  }

  queryAlarms(member: MemberId): Promise<Uint8Array | undefined> {
    return this.#dialAndQuery('alarms', member).then(replyOf);
  }

  queryHealth(member: MemberId): Promise<Uint8Array | undefined> {
    return this.#dialAndQuery('health', member).then(replyOf);
  }

  requestScan(member: MemberId): Promise<Uint8Array | undefined> {
    return this.#dialAndQuery('look', member).then(replyOf);
  }

  async query(member: MemberId, question: Uint8Array): ReturnType<Transport['query']> {
    const outcome = await this.#dialAndQuery('addresses', member, question);
    return outcome === 'late' ? 'unreachable' : outcome;
  }

  #dialAndQuery(exchange: Exchange, member: MemberId, request?: Uint8Array): Promise<Outcome> {
    return this.#onDemand.keepOpen(member, async () => {
      await this.#onDemand.reach(member, () => this.#sessions.isOpen(member));
      return this.#exchanges.send(exchange, member, request);
    });
  }

  async dial(addresses: readonly string[]): Promise<Result<MemberId, Refusal<DialFault>>> {
    const targets = addresses.map((address) => this.#addBootstrap(address));
    let lastResult: Result<MemberId, Refusal<DialFault>> = nothingToDial;
    for (const target of targets) {
      lastResult = target.ok ? await this.#redialer.attempt(target.value) : target;
      if (lastResult.ok) return lastResult;
    }
    return lastResult;
  }

  setPeers(
    peers: readonly PeerAddresses[],
    departed?: ReadonlySet<MemberId>,
    dialsFirst = false,
  ): void {
    const members = peers.map(({ member, dial }) => [member, addressesOf(member, dial)] as const);
    this.#admission.permanentPeers = new Set(peers.map(({ member }) => member));
    const diallingBack = peers.filter(({ dialsBack }) => dialsBack).map(({ member }) => member);
    this.#redialer.setMembers(new Map(members), departed, dialsFirst, new Set(diallingBack));
  }

  setContacts(addresses: readonly string[], missing: readonly MemberId[]): void {
    const contacts = new Map<string, MemberId | undefined>();
    for (const parsed of addresses.map(parseDialAddress)) {
      if (!parsed.ok || parsed.value.member === this.#options.key.member) continue;
      const { address, member } = parsed.value;
      // Dial without the id. libp2p merges all dials of one id, so this one would wait behind the member's old addresses.
      contacts.set(`${address}`.replace(`/p2p/${member}`, ''), member);
    }
    this.#redialer.setContacts(contacts, missing);
  }

  async dialContacts(): Promise<readonly Refusal<DialFault>[]> {
    const dialResults = await this.#redialer.attemptContacts();
    if (dialResults.some((each) => each.ok)) return [];
    return dialResults.flatMap((each) => (each.ok || each.error.code === 'self' ? [] : each.error));
  }

  async disconnect(peer: MemberId): Promise<void> {
    await this.#node.hangUp(peerIdFromString(peer));
  }

  connected(): readonly MemberId[] {
    return this.#sessions.openPeers();
  }

  runsOtherVersion(member: MemberId): boolean {
    return this.#sessions.runsOtherVersion(member);
  }

  versionOf(peer: MemberId): number | undefined {
    return this.#sessions.versionOf(peer);
  }

  remoteAddresses(): ReadonlyMap<MemberId, readonly string[]> {
    return remoteAddresses(this.#node.getConnections());
  }

  addresses(): readonly string[] {
    return this.#node.getMultiaddrs().map((address) => address.toString());
  }

  dials(): readonly DialState[] {
    return this.#redialer.states();
  }

  stats(): TransportStats {
    return this.#traffic.stats();
  }

  #listenToGossip(): void {
    const { handlers } = this.#options;
    const { gossip } = this.#node.services;
    this.#publish = startGossip(gossip, this.#compressor, (from, update) => {
      const verdict = update === undefined ? 'reject' : handlers.checkGossip(from, update);
      this.#traffic.gossiped(update?.length ?? 0, verdict);
      if (verdict === 'reject') this.#blockPeer(from, rejectedGossipReason);
      return verdict;
    });
  }

  #reportFault(where: string, { code, message }: Refusal<DialFault>): void {
    // A listed replica hangs up on members until it has joined, as at every founding.
    const mayBeJoining = code === 'not-hedgerow' && this.#options.polls !== undefined;
    if (mayBeJoining) this.#log('info', notJoinedText(where), { where, code });
    else this.#log(logLevelFor(code), message, { where, code });
    callReportingBugs(() => this.#options.handlers.onDialFault?.(code));
  }

  #blockPeer(peer: MemberId, fault: string): void {
    const seconds = this.#admission.blockPeer(peer) / 1000;
    this.#log('warn', `${peer} violated the protocol and is blocked for ${seconds} s: ${fault}`);
    detach(this.disconnect(peer));
  }

  async #dialPeer(addresses: readonly string[]): Promise<Result<MemberId, Refusal<DialFault>>> {
    const { key, keys, listen, advice } = this.#options;
    const dialler = { self: key.member, listen, advice };
    const dialled = await dialWithEachKey(this.#node, addresses, dialler, keys().length);
    if (!dialled.ok) return dialled;
    const established = await this.#sessions.established(dialled.value);
    return established.ok ? ok(dialled.value.toString()) : established;
  }

  #addBootstrap(text: string, isFallback = false): Result<string, Refusal<DialFault>> {
    const parsed = parseDialAddress(text);
    if (!parsed.ok) {
      this.#log('warn', parsed.error.message);
      return parsed;
    }
    const { member } = parsed.value;
    const address = parsed.value.address.toString();
    if (member === this.#options.key.member) return ok(address);
    this.#redialer.addBootstrap(address, member, isFallback);
    return ok(address);
  }
}

function replyOf(outcome: Outcome): Uint8Array | undefined {
  return typeof outcome === 'string' ? undefined : outcome;
}
