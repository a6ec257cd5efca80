// Keeps a node connected: dials every known address until it answers, and again when the connection is lost. To avoid a
// dial storm when a cluster restarts, pauses double with each failure and are jittered, few attempts run at once, and
// one member of each pair dials first.

import type { Refusal } from '@hedgerow/core';
import { redialMs } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { RateLimiter } from '@libp2p/utils';
import { detach } from '../../support/bugs.ts';
import { timeoutFactor } from './adaptiveTimeout.ts';
import {
  type DialResult,
  type DialTarget,
  isDialling,
  isSelf,
  newDialTarget,
  resetBackoff,
  rotateAddresses,
  updateAddresses,
} from './target.ts';
import type { DialFault, DialState } from './types.ts';

/**
 * Members that were never connected get at most `points` unsuccessful dials in total per `duration` seconds. First
 * attempts and retries are counted separately.
 */
const unverifiedDialRate = { points: 32, duration: 30 };

/**
 * Rate-limits dials to members that were never connected. An attacker could otherwise cause many costly dials by
 * announcing fictitious members with sixteen addresses each. The limit does not cut off a real member, which also dials
 * this node. Successful dials do not count, because a census may dial a thousand members for the first time.
 */
class UnverifiedDialLimiter {
  readonly #attempts = new RateLimiter(unverifiedDialRate);

  /** How long the rate limit delays the next dial to this target, in milliseconds. */
  waitMs(target: DialTarget): number {
    const usage = target.isKnownToExist ? undefined : this.#attempts.get(rateLimitKeyOf(target));
    return usage !== undefined && usage.consumedPoints >= unverifiedDialRate.points
      ? usage.msBeforeNext
      : 0;
  }

  /** Dials the target. The attempt counts toward the rate limit unless the target answers. */
  async attempt(target: DialTarget, dial: () => Promise<DialResult>): Promise<void> {
    if (target.isKnownToExist) return void (await dial());
    const rateLimitKey = rateLimitKeyOf(target);
    this.#attempts.penalty(rateLimitKey);
    if ((await dial()).ok) this.#attempts.reward(rateLimitKey);
  }
}

/**
 * Returns which rate limit applies to a dial. First attempts and retries have separate limits, so that retries to
 * stopped members cannot delay the first dial to others.
 */
function rateLimitKeyOf({ failures }: DialTarget): string {
  return failures === 0 ? 'first' : 'again';
}

/** How long this node tries to open an on-demand connection after the last message for the member. */
const onDemandDialTimeoutMs = 10_000;

/**
 * On-demand targets: members that this node does not stay connected to, but dials briefly because it has a message for
 * them.
 */
class OnDemandTargets {
  readonly #targets = new Map<
    MemberId,
    { readonly target: DialTarget; readonly untilMs: number }
  >();

  add(member: MemberId, addresses: readonly string[]): void {
    const target = this.get(member) ?? newDialTarget(member, addresses, 0);
    updateAddresses(target, addresses);
    this.#targets.set(member, { target, untilMs: performance.now() + onDemandDialTimeoutMs });
  }

  /** Removes a member that has connected. After a disconnect, it is dialled again only for a new message. */
  end(member: MemberId): void {
    this.#targets.delete(member);
  }

  get(member: MemberId): DialTarget | undefined {
    return this.#targets.get(member)?.target;
  }

  /** Returns the on-demand dials that have not expired, or are in progress. Drops the others. */
  targets(): readonly DialTarget[] {
    const nowMs = performance.now();
    for (const [member, { target, untilMs }] of this.#targets) {
      if (untilMs <= nowMs && !isDialling(target)) this.#targets.delete(member);
    }
    return [...this.#targets.values()].map(({ target }) => target);
  }
}

/** Pause after the first failure; doubles up to `redialMs`. */
const firstPauseMs = 250;
/**
 * While no member is connected, the pause between dials to one member is at most this time multiplied by the number of
 * members to dial. Such a node can afford to retry sooner, because it has little else to do.
 */
const isolatedPausePerMemberMs = 4000;

/** Faults that do not clear quickly, and therefore get the longest pause at once. */
const persistentFaults: ReadonlySet<DialFault> = new Set([
  'wrong-key',
  'other-network',
  'other-version',
  'not-admitted',
]);

/**
 * Returns the pause before the next dial, without jitter, after `failures` consecutive failures. If no member is
 * connected, `missingPeers` is the number of members that this node should stay connected to. Otherwise it is 0.
 */
function backoffMs(fault: DialFault, failures: number, missingPeers: number): number {
  if (persistentFaults.has(fault)) return redialMs;
  const doubledMs = firstPauseMs * 2 ** Math.min(failures - 1, 16);
  return Math.min(
    doubledMs,
    redialMs,
    missingPeers === 0 ? redialMs : isolatedPausePerMemberMs * missingPeers,
  );
}

/** This node waits this long before it redials a lost connection. */
const reconnectDelayMs = 200;
/** Of two members, the one with the higher id waits this much longer, so that they rarely both dial. */
const tieBreakDelayMs = 1500;
/** The limit on concurrent dials. A slow node divides it by its `timeoutFactor`, so that each handshake ends sooner. */
const maxConcurrentDials = 8;
/** The limit never falls below this, so that one peer that hangs cannot hold up all dials. */
const minConcurrentDials = 2;
/** How soon an on-demand dial is retried while the limit of on-demand connections is reached. */
const slotRetryDelayMs = 250;

/** Schedules the dials to bootstrap addresses, permanent peers and on-demand targets. */
export class Redialer {
  readonly #options: RedialOptions;
  readonly #bootstrap = new Map<string, DialTarget>();
  #members = new Map<MemberId, DialTarget>();
  #contacts: readonly DialTarget[] = [];
  #missing: ReadonlySet<MemberId | undefined> = new Set();
  /** Members that this node dials only because it has a message for them. */
  readonly #onDemand = new OnDemandTargets();
  #departed: ReadonlySet<MemberId> = new Set();
  #diallingBack: ReadonlySet<MemberId> = new Set();
  readonly #dialLimiter = new UnverifiedDialLimiter();
  #timer: NodeJS.Timeout | undefined;
  #running = false;

  constructor(options: RedialOptions) {
    this.#options = options;
  }

  start(): void {
    this.#running = true;
    this.#scheduleDials();
  }

  stop(): void {
    this.#running = false;
    clearTimeout(this.#timer);
  }

  /**
   * Adds an address from the configuration or, with `isFallback`, from a token. A fallback is dialled only while no
   * member is connected, because members announce more recent addresses.
   */
  addBootstrap(address: string, member: MemberId | undefined, isFallback = false): void {
    if (this.#bootstrap.has(address)) return;
    const target = newDialTarget(member, [address], 0, isFallback);
    this.#bootstrap.set(address, { ...target, isKnownToExist: true });
    this.#scheduleDials();
  }

  /**
   * Replaces the members to stay connected to, and their addresses. Members in `departed` have departed permanently, and
   * are not dialled at bootstrap addresses either. With `dialsFirst`, new members are dialled at once, whatever their ids.
   * Those in `diallingBack` are not dialled again after a failure, unless this node reaches no member.
   */
  setMembers(
    members: ReadonlyMap<MemberId, readonly string[]>,
    departed: ReadonlySet<MemberId> = new Set(),
    dialsFirst = false,
    diallingBack: ReadonlySet<MemberId> = new Set(),
  ): void {
    this.#departed = departed;
    this.#diallingBack = diallingBack;
    const newTargets = new Map<MemberId, DialTarget>();
    for (const [member, addresses] of members) {
      if (member === this.#options.self || addresses.length === 0) continue;
      const knownTarget = this.#members.get(member);
      if (knownTarget !== undefined) updateAddresses(knownTarget, addresses);
      newTargets.set(
        member,
        knownTarget ?? newDialTarget(member, addresses, dialsFirst ? 0 : this.#dialDelayMs(member)),
      );
    }
    this.#members = newTargets;
    this.#scheduleDials();
  }

  /**
   * Replaces the contacts: addresses that may be newer than those that members have announced, each with the member that
   * is expected there, if that is known. The contacts of the `missing` members are dialled even if this node has all its peers.
   */
  setContacts(
    contacts: ReadonlyMap<string, MemberId | undefined>,
    missing: readonly MemberId[] = [],
  ): void {
    this.#missing = new Set(missing);
    const before = new Map(this.#contacts.map((target) => [target.announced[0], target]));
    this.#contacts = [...contacts].map(([address, member]) => {
      const known = before.get(address);
      const isSameTarget = known !== undefined && (member === undefined || member === known.member);
      return isSameTarget ? known : newDialTarget(member, [address], 0);
    });
    this.#scheduleDials();
  }

  /** Dials the useful contacts now, whatever their backoff. Resolves when each attempt has ended. */
  async attemptContacts(): Promise<readonly DialResult[]> {
    const dialResults = await Promise.all(
      this.#usefulContacts().map((target) => this.#dial(target)),
    );
    this.#scheduleDials();
    return dialResults;
  }

  /** Records that the member is connected, whichever side dialled. */
  connected(member: MemberId): void {
    for (const target of this.#targetsOf(member)) {
      target.isKnownToExist = true;
      resetBackoff(target);
    }
    this.#onDemand.end(member);
  }

  /** Records that the member has disconnected, and schedules a new dial. */
  disconnected(member: MemberId): void {
    const pauseMs = reconnectDelayMs * (1 + this.#options.random()) + this.#dialDelayMs(member);
    for (const target of this.#targetsOf(member)) target.dueMs = performance.now() + pauseMs;
    this.#scheduleDials();
  }

  /** Records that the peer was reached, but rejected this node as a non-member. */
  refused(member: MemberId, message: string): void {
    const refusal: Refusal<DialFault> = { code: 'not-admitted', message };
    for (const target of this.#targetsOf(member)) this.#recordFailure(target, refusal);
    this.#scheduleDials();
  }

  /** Dials a member at once because there is a message for it, unless it is in backoff after a failure. */
  dialNow(member: MemberId): void {
    for (const target of this.#targetsOf(member)) {
      if (target.failures === 0) target.dueMs = 0;
    }
    this.#scheduleDials();
  }

  /** Dials a member because there is a message for it, even if it is not one to stay connected to. */
  dialOnDemand(member: MemberId, addresses: readonly string[]): void {
    if (this.#members.has(member)) return this.dialNow(member);
    this.#onDemand.add(member, addresses);
    this.#scheduleDials();
  }

  /** True if the member is one of those that this node stays connected to. */
  isPermanentPeer(member: MemberId): boolean {
    return this.#members.has(member);
  }

  /** True if this node is trying to connect to the member, and no dial has failed since their last connection. */
  isConnecting(member: MemberId): boolean {
    const target = this.#members.get(member) ?? this.#onDemand.get(member);
    return this.#running && target?.failures === 0;
  }

  /** Dials this address once, now, in the same way as a bootstrap address. */
  attempt(address: string): Promise<DialResult> {
    const target = this.#bootstrap.get(address) ?? newDialTarget(undefined, [address], 0);
    return this.#dial(target);
  }

  states(): readonly DialState[] {
    // A contact may be outdated, so it is listed only if an agent there rejects a node that reaches no member.
    const rejectingContacts = this.#contacts.filter(
      ({ refusal }) =>
        refusal !== undefined && persistentFaults.has(refusal.code) && !this.#hasPeer(),
    );
    return [...this.#bootstrapTargets(), ...rejectingContacts, ...this.#members.values()].map(
      (target) => ({
        member: target.member,
        addresses: target.addresses,
        connected: this.#isConnected(target),
        failures: target.failures,
        refusal: target.refusal,
      }),
    );
  }

  #targets(): readonly DialTarget[] {
    const known = this.#bootstrapTargets().filter(
      ({ member }) => member === undefined || !this.#members.has(member),
    );
    return [
      ...this.#usefulContacts(),
      ...known,
      ...this.#memberTargets(),
      ...this.#onDemand.targets(),
    ];
  }

  /** Returns the members to dial. A node that reaches no member dials all, because the others may not know its address. */
  #memberTargets(): readonly DialTarget[] {
    const all = [...this.#members.values()];
    if (this.#diallingBack.size === 0 || !this.#hasPeer()) return all;
    return all.filter(
      ({ member = '', failures }) => failures === 0 || !this.#diallingBack.has(member),
    );
  }

  /**
   * Returns the contacts that can lead to a missing member. While any member is connected, each is reached only once,
   * or all nodes of a large cluster would keep dialling the few members that a token names.
   */
  #usefulContacts(): readonly DialTarget[] {
    const unconnected = this.#contacts.filter(
      (target) => !this.#isConnected(target) && !this.#departed.has(target.member ?? ''),
    );
    if (unconnected.length === 0 || !this.#hasPeer()) return unconnected;
    const allConnected = this.#memberTargets().every((target) => this.#isConnected(target));
    return unconnected.filter(
      ({ isKnownToExist, member }) =>
        !isKnownToExist && (!allConnected || this.#missing.has(member)),
    );
  }

  /**
   * Returns the configured addresses to dial and, while no member is connected, the addresses from a token. Omits those
   * of departed members.
   */
  #bootstrapTargets(): readonly DialTarget[] {
    const hasPeer = this.#hasPeer();
    return [...this.#bootstrap.values()].filter(
      ({ member, isFallback }) =>
        !(hasPeer && isFallback) && (member === undefined || !this.#departed.has(member)),
    );
  }

  #hasPeer(): boolean {
    return [...this.#members.keys()].some((member) => this.#options.isConnected(member));
  }

  #targetsOf(member: MemberId): readonly DialTarget[] {
    const memberTargets = [this.#members.get(member) ?? this.#onDemand.get(member)];
    const addressTargets = [...this.#bootstrap.values(), ...this.#contacts].filter(
      (target) => target.member === member,
    );
    return [...addressTargets, ...memberTargets.filter((target) => target !== undefined)];
  }

  #isConnected(target: DialTarget): boolean {
    return target.member !== undefined && this.#options.isConnected(target.member);
  }

  /**
   * Returns this node's delay before it dials. The member with the lower id dials first, so the other rarely has to.
   */
  #dialDelayMs(member: MemberId): number {
    return this.#options.self < member ? 0 : tieBreakDelayMs * timeoutFactor();
  }

  /** Starts the dials that are due, and sets the timer for the next one. */
  #scheduleDials(): void {
    clearTimeout(this.#timer);
    if (!this.#running) return;
    const targets = this.#targets();
    const limit = Math.max(minConcurrentDials, Math.floor(maxConcurrentDials / timeoutFactor()));
    let freeSlots = limit - targets.filter(isDialling).length;
    const unconnected = targets.filter(
      (target) => !isDialling(target) && !this.#isConnected(target),
    );
    const nowMs = performance.now();
    const dueTimesMs: number[] = [];
    // Dial the targets that have been due longest first, so that none is starved.
    for (const target of unconnected.sort((one, other) => one.dueMs - other.dueMs)) {
      if (isSelf(target)) continue;
      if (target.dueMs > nowMs) dueTimesMs.push(target.dueMs);
      else if (freeSlots > 0) {
        const waitMs = this.#startDial(target);
        if (waitMs > 0) dueTimesMs.push(nowMs + waitMs);
        else freeSlots -= 1;
      }
    }
    if (dueTimesMs.length === 0) return;
    this.#timer = setTimeout(
      () => this.#scheduleDials(),
      Math.max(1, Math.min(...dueTimesMs) - nowMs),
    );
  }

  /**
   * Starts a dial and returns 0, or returns how many milliseconds the target must wait. Only on-demand targets wait for
   * a free connection slot.
   */
  #startDial(target: DialTarget): number {
    const waitMs = this.#dialLimiter.waitMs(target);
    if (waitMs > 0) return waitMs;
    const isOnDemand = this.#onDemand.get(target.member ?? '') === target;
    if (isOnDemand && !this.#options.freeSlot()) return slotRetryDelayMs;
    detach(
      this.#dialLimiter
        .attempt(target, () => this.#dial(target))
        .finally(() => this.#scheduleDials()),
    );
    return 0;
  }

  #dial(target: DialTarget): Promise<DialResult> {
    const { addresses } = target;
    target.activeDial ??= this.#options.dial(addresses).then((dialled) => {
      target.activeDial = undefined;
      // A dial can take seconds to fail. Meanwhile, the member may have announced other addresses, or connected.
      const isOutdated = target.addresses !== addresses || this.#isConnected(target);
      if (dialled.ok) {
        target.member = dialled.value;
        target.isKnownToExist = true;
        resetBackoff(target);
      } else if (!isOutdated) {
        this.#recordFailure(target, dialled.error);
      }
      return dialled;
    });
    return target.activeDial;
  }

  #recordFailure(target: DialTarget, refusal: Refusal<DialFault>): void {
    const isNewFault = target.refusal?.code !== refusal.code;
    target.failures += 1;
    target.refusal = refusal;
    // Addresses that time out use up the whole attempt, so the next attempt starts with later ones.
    if (refusal.code === 'no-answer') target.addresses = rotateAddresses(target.addresses);
    const missingPeers = this.#hasPeer() ? 0 : this.#members.size;
    const pauseMs = backoffMs(refusal.code, target.failures, missingPeers);
    target.dueMs = performance.now() + pauseMs * (0.5 + this.#options.random() / 2);
    if (isNewFault && this.#running) this.#options.onFault(target.addresses.join(', '), refusal);
  }
}

/** The dependencies of the redialer. */
export interface RedialOptions {
  readonly self: MemberId;
  readonly dial: (addresses: readonly string[]) => Promise<DialResult>;
  readonly isConnected: (member: MemberId) => boolean;
  /** True if one more on-demand connection may open. May close an idle one to make room. */
  readonly freeSlot: () => boolean;
  readonly onFault: (where: string, refusal: Refusal<DialFault>) => void;
  readonly random: () => number;
}
