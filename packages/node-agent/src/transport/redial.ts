// Keeps a node connected: dials every known address until it answers, and again when the connection is lost. To avoid a
// dial storm when a cluster restarts, pauses double with each failure and are jittered, few attempts run at once, and
// one member of each pair dials first.

import type { Refusal } from '@hedgerow/core';
import { redialMs } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { RateLimiter } from '@libp2p/utils';
import { detach } from '../support/bugs.ts';
import { stretch } from './stretch.ts';
import {
  type Dialled,
  isSelf,
  isUnderway,
  move,
  newTarget,
  rotated,
  settle,
  type Target,
} from './target.ts';
import type { DialFault, DialState } from './types.ts';

/**
 * Members that were never connected get at most `points` unsuccessful dials in total per `duration` seconds. First
 * attempts and retries are counted separately.
 */
const bound = { points: 32, duration: 30 };

/**
 * Rate-limits dials to members that were never connected. An attacker could otherwise cause many costly dials by
 * announcing fictitious members with sixteen addresses each. The limit does not cut off a real member, which also dials
 * this node. Successful dials do not count, because a census may dial a thousand members for the first time.
 */
class Unmet {
  readonly #attempts = new RateLimiter(bound);

  /** How long the rate limit delays the next dial to this target, in milliseconds. */
  waitMs(target: Target): number {
    const spent = target.isReal ? undefined : this.#attempts.get(kindOf(target));
    return spent !== undefined && spent.consumedPoints >= bound.points ? spent.msBeforeNext : 0;
  }

  /** Dials the target. The attempt counts toward the rate limit unless the target answers. */
  async attempt(target: Target, dial: () => Promise<Dialled>): Promise<void> {
    if (target.isReal) return void (await dial());
    const kind = kindOf(target);
    this.#attempts.penalty(kind);
    if ((await dial()).ok) this.#attempts.reward(kind);
  }
}

/**
 * Returns which rate limit applies to a dial. First attempts and retries have separate limits, so that retries to
 * stopped members cannot delay the first dial to others.
 */
function kindOf({ failures }: Target): string {
  return failures === 0 ? 'first' : 'again';
}

/** How long this node tries to open an on-demand connection after the last message for the member. */
const calledMs = 10_000;

/**
 * On-demand targets: members that this node does not stay connected to, but dials briefly because it has a message for
 * them.
 */
class Called {
  readonly #called = new Map<MemberId, { readonly target: Target; readonly untilMs: number }>();

  add(member: MemberId, addresses: readonly string[]): void {
    const target = this.of(member) ?? newTarget(member, addresses, 0);
    move(target, addresses);
    this.#called.set(member, { target, untilMs: performance.now() + calledMs });
  }

  /** Removes a member that has connected. After a disconnect, it is dialled again only for a new message. */
  end(member: MemberId): void {
    this.#called.delete(member);
  }

  of(member: MemberId): Target | undefined {
    return this.#called.get(member)?.target;
  }

  /** Returns the on-demand dials that have not expired, or are in progress. Drops the others. */
  targets(): readonly Target[] {
    const nowMs = performance.now();
    for (const [member, { target, untilMs }] of this.#called) {
      if (untilMs <= nowMs && !isUnderway(target)) this.#called.delete(member);
    }
    return [...this.#called.values()].map(({ target }) => target);
  }
}

/** Pause after the first failure; doubles up to `redialMs`. */
const firstPauseMs = 250;
/**
 * While no member is connected, the pause between dials to one member is at most this time multiplied by the number of
 * members to dial. Such a node can afford to retry sooner, because it has little else to do.
 */
const alonePauseMs = 4000;

/** Faults that do not clear quickly, and therefore get the longest pause at once. */
const lasting: ReadonlySet<DialFault> = new Set([
  'wrong-key',
  'other-network',
  'other-version',
  'not-admitted',
]);

/**
 * Returns the pause before the next dial, without jitter, after `failures` consecutive failures. If no member is
 * connected, `cutOffFrom` is the number of members that this node should stay connected to. Otherwise it is 0.
 */
function pauseAfterMs(fault: DialFault, failures: number, cutOffFrom: number): number {
  if (lasting.has(fault)) return redialMs;
  const doubledMs = firstPauseMs * 2 ** Math.min(failures - 1, 16);
  return Math.min(doubledMs, redialMs, cutOffFrom === 0 ? redialMs : alonePauseMs * cutOffFrom);
}

/** This node waits this long before it redials a lost connection. */
const againPauseMs = 200;
/** Of two members, the one with the higher id waits this much longer, so that they rarely both dial. */
const secondPauseMs = 1500;
/** The limit on concurrent dials. A slow node divides it by its `stretch`, so that each handshake ends sooner. */
const maxDials = 8;
/** The limit never falls below this, so that one peer that hangs cannot hold up all dials. */
const leastDials = 2;
/** How soon an on-demand dial is retried while the limit of on-demand connections is reached. */
const roomPauseMs = 250;

/** Schedules the dials to bootstrap addresses, permanent peers and on-demand targets. */
export class Redialer {
  readonly #options: RedialOptions;
  readonly #bootstrap = new Map<string, Target>();
  #members = new Map<MemberId, Target>();
  #contacts: readonly Target[] = [];
  #missing: ReadonlySet<MemberId | undefined> = new Set();
  /** Members that this node dials only because it has a message for them. */
  readonly #called = new Called();
  #gone: ReadonlySet<MemberId> = new Set();
  readonly #unmet = new Unmet();
  #timer: NodeJS.Timeout | undefined;
  #running = false;

  constructor(options: RedialOptions) {
    this.#options = options;
  }

  start(): void {
    this.#running = true;
    this.#plan();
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
    const target = newTarget(member, [address], 0, isFallback);
    this.#bootstrap.set(address, { ...target, isReal: true });
    this.#plan();
  }

  /**
   * Replaces the members to stay connected to, and their addresses. Members in `gone` have departed permanently, and
   * are not dialled at bootstrap addresses either.
   */
  setMembers(
    members: ReadonlyMap<MemberId, readonly string[]>,
    gone: ReadonlySet<MemberId> = new Set(),
  ): void {
    this.#gone = gone;
    const next = new Map<MemberId, Target>();
    for (const [member, addresses] of members) {
      if (member === this.#options.self || addresses.length === 0) continue;
      const known = this.#members.get(member);
      if (known !== undefined) move(known, addresses);
      next.set(member, known ?? newTarget(member, addresses, this.#turnMs(member)));
    }
    this.#members = next;
    this.#plan();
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
    const before = new Map(this.#contacts.map((target) => [target.told[0], target]));
    this.#contacts = [...contacts].map(([address, member]) => {
      const known = before.get(address);
      const isSame = known !== undefined && (member === undefined || member === known.member);
      return isSame ? known : newTarget(member, [address], 0);
    });
    this.#plan();
  }

  /** Dials the useful contacts now, whatever their backoff. Resolves when each attempt has ended. */
  async attemptContacts(): Promise<readonly Dialled[]> {
    const dialled = await Promise.all(this.#usefulContacts().map((target) => this.#dial(target)));
    this.#plan();
    return dialled;
  }

  /** Records that the member is connected, whichever side dialled. */
  connected(member: MemberId): void {
    for (const target of this.#targetsOf(member)) {
      target.isReal = true;
      settle(target);
    }
    this.#called.end(member);
  }

  /** Records that the member has disconnected, and schedules a new dial. */
  disconnected(member: MemberId): void {
    const pauseMs = againPauseMs * (1 + this.#options.random()) + this.#turnMs(member);
    for (const target of this.#targetsOf(member)) target.dueMs = performance.now() + pauseMs;
    this.#plan();
  }

  /** Records that the peer was reached, but rejected this node as a non-member. */
  refused(member: MemberId, message: string): void {
    const refusal: Refusal<DialFault> = { code: 'not-admitted', message };
    for (const target of this.#targetsOf(member)) this.#failed(target, refusal);
    this.#plan();
  }

  /** Dials a member at once because there is a message for it, unless it is in backoff after a failure. */
  hurry(member: MemberId): void {
    for (const target of this.#targetsOf(member)) {
      if (target.failures === 0) target.dueMs = 0;
    }
    this.#plan();
  }

  /** Dials a member because there is a message for it, even if it is not one to stay connected to. */
  call(member: MemberId, addresses: readonly string[]): void {
    if (this.#members.has(member)) return this.hurry(member);
    this.#called.add(member, addresses);
    this.#plan();
  }

  /** True if the member is one of those that this node stays connected to. */
  keeps(member: MemberId): boolean {
    return this.#members.has(member);
  }

  /** True if this node is trying to connect to the member, and no dial has failed since their last connection. */
  isConnecting(member: MemberId): boolean {
    const target = this.#members.get(member) ?? this.#called.of(member);
    return this.#running && target?.failures === 0;
  }

  /** Dials this address once, now, in the same way as a bootstrap address. */
  attempt(address: string): Promise<Dialled> {
    const target = this.#bootstrap.get(address) ?? newTarget(undefined, [address], 0);
    return this.#dial(target);
  }

  states(): readonly DialState[] {
    // A contact may be outdated, so it is listed only if an agent there rejects a node that reaches no member.
    const rejecting = this.#contacts.filter(
      ({ refusal }) => refusal !== undefined && lasting.has(refusal.code) && !this.#hasPeer(),
    );
    return [...this.#places(), ...rejecting, ...this.#members.values()].map((target) => ({
      member: target.member,
      addresses: target.addresses,
      connected: this.#isConnected(target),
      failures: target.failures,
      refusal: target.refusal,
    }));
  }

  #targets(): readonly Target[] {
    const known = this.#places().filter(
      ({ member }) => member === undefined || !this.#members.has(member),
    );
    return [
      ...this.#usefulContacts(),
      ...known,
      ...this.#members.values(),
      ...this.#called.targets(),
    ];
  }

  /**
   * Returns the contacts that can lead to a missing member. While any member is connected, each is reached only once,
   * or all nodes of a large cluster would keep dialling the few members that a token names.
   */
  #usefulContacts(): readonly Target[] {
    const open = this.#contacts.filter(
      (target) => !this.#isConnected(target) && !this.#gone.has(target.member ?? ''),
    );
    if (open.length === 0 || !this.#hasPeer()) return open;
    const hasAll = [...this.#members.values()].every((target) => this.#isConnected(target));
    return open.filter(({ isReal, member }) => !isReal && (!hasAll || this.#missing.has(member)));
  }

  /**
   * Returns the configured addresses to dial and, while no member is connected, the addresses from a token. Omits those
   * of departed members.
   */
  #places(): readonly Target[] {
    const hasPeer = this.#hasPeer();
    return [...this.#bootstrap.values()].filter(
      ({ member, isFallback }) =>
        !(hasPeer && isFallback) && (member === undefined || !this.#gone.has(member)),
    );
  }

  #hasPeer(): boolean {
    return [...this.#members.keys()].some((member) => this.#options.isConnected(member));
  }

  #targetsOf(member: MemberId): readonly Target[] {
    const of = [this.#members.get(member) ?? this.#called.of(member)];
    const named = [...this.#bootstrap.values(), ...this.#contacts].filter(
      (target) => target.member === member,
    );
    return [...named, ...of.filter((target) => target !== undefined)];
  }

  #isConnected(target: Target): boolean {
    return target.member !== undefined && this.#options.isConnected(target.member);
  }

  /**
   * Returns this node's delay before it dials. The member with the lower id dials first, so the other rarely has to.
   */
  #turnMs(member: MemberId): number {
    return this.#options.self < member ? 0 : secondPauseMs * stretch();
  }

  /** Starts the dials that are due, and sets the timer for the next one. */
  #plan(): void {
    clearTimeout(this.#timer);
    if (!this.#running) return;
    const targets = this.#targets();
    const limit = Math.max(leastDials, Math.floor(maxDials / stretch()));
    let room = limit - targets.filter(isUnderway).length;
    const open = targets.filter((target) => !isUnderway(target) && !this.#isConnected(target));
    const nowMs = performance.now();
    const later: number[] = [];
    // Dial the targets that have been due longest first, so that none is starved.
    for (const target of open.sort((one, other) => one.dueMs - other.dueMs)) {
      if (isSelf(target)) continue;
      if (target.dueMs > nowMs) later.push(target.dueMs);
      else if (room > 0) {
        const waitMs = this.#begin(target);
        if (waitMs > 0) later.push(nowMs + waitMs);
        else room -= 1;
      }
    }
    if (later.length === 0) return;
    this.#timer = setTimeout(() => this.#plan(), Math.max(1, Math.min(...later) - nowMs));
  }

  /**
   * Starts a dial and returns 0, or returns how many milliseconds the target must wait. Only on-demand targets wait for
   * a free connection slot.
   */
  #begin(target: Target): number {
    const waitMs = this.#unmet.waitMs(target);
    if (waitMs > 0) return waitMs;
    const isVisit = this.#called.of(target.member ?? '') === target;
    if (isVisit && !this.#options.makeRoom()) return roomPauseMs;
    detach(this.#unmet.attempt(target, () => this.#dial(target)).finally(() => this.#plan()));
    return 0;
  }

  #dial(target: Target): Promise<Dialled> {
    const { addresses } = target;
    target.underway ??= this.#options.dial(addresses).then((dialled) => {
      target.underway = undefined;
      // A dial can take seconds to fail. Meanwhile, the member may have announced other addresses, or connected.
      const isOutdated = target.addresses !== addresses || this.#isConnected(target);
      if (dialled.ok) {
        target.member = dialled.value;
        target.isReal = true;
        settle(target);
      } else if (!isOutdated) {
        this.#failed(target, dialled.error);
      }
      return dialled;
    });
    return target.underway;
  }

  #failed(target: Target, refusal: Refusal<DialFault>): void {
    const isNews = target.refusal?.code !== refusal.code;
    target.failures += 1;
    target.refusal = refusal;
    // Addresses that time out use up the whole attempt, so the next attempt starts with later ones.
    if (refusal.code === 'no-answer') target.addresses = rotated(target.addresses);
    const cutOffFrom = this.#hasPeer() ? 0 : this.#members.size;
    const pauseMs = pauseAfterMs(refusal.code, target.failures, cutOffFrom);
    target.dueMs = performance.now() + pauseMs * (0.5 + this.#options.random() / 2);
    if (isNews && this.#running) this.#options.onFault(target.addresses.join(', '), refusal);
  }
}

/** The dependencies of the redialer. */
export interface RedialOptions {
  readonly self: MemberId;
  readonly dial: (addresses: readonly string[]) => Promise<Dialled>;
  readonly isConnected: (member: MemberId) => boolean;
  /** True if one more on-demand connection may open. May close an idle one to make room. */
  readonly makeRoom: () => boolean;
  readonly onFault: (where: string, refusal: Refusal<DialFault>) => void;
  readonly random: () => number;
}
