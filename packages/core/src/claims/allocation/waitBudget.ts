/**
 * Decides how long an ADD waits for an address before it tries its next choice, such as a fallback pool. The plugin and
 * the library share this code, and differ only in how they sleep.
 *
 * Guarantee: a wait times out only after a search for a free address that began past the deadline. On a busy host a
 * search can take seconds, and miss blocks that open meanwhile.
 */

import type { RunPlace } from '../layout/paths.ts';
import type { AgentFile } from '../messages/agentFile.ts';
import { isRunning } from '../messages/agentLiveness.ts';
import { newBlockMs, type PoolRequest } from '../messages/blockRequests.ts';
import type { Host } from '../messages/host.ts';
import type { BlockRequester, WakeupTicket } from '../messages/tickets.ts';
import { readAgent } from './openRunDir.ts';
import { isNewBlockLikelyToServe } from './previous.ts';
import type { Shortage } from './refused.ts';
import { isPermanentShortage, readShortage } from './whyNoSpace.ts';

/**
 * How long an ADD waits for a free address from another node, before it uses a fallback pool or an address that is kept
 * for another name. This and the next two limits are in milliseconds.
 */
const otherNodeWaitMs = 2_000;
/** How long an ADD waits for another node's address while the agent is down or cannot open blocks. */
const noAgentWaitMs = 250;
/**
 * How long an ADD waits for a container with the same sticky name to end on another node. That node reports a release
 * within about a second.
 */
const releaseWaitMs = 3_000;
/**
 * How long an ADD waits for a block that gives it its previous address, or spares that of another container. The agent
 * ignores a request within a second of opening a block, so this covers two repetitions.
 */
const preferenceWaitMs = 3_000;

/** The state of an ADD's wait for one kind of address in one pool. */
interface PoolWaitState {
  readonly atMs: number;
  readonly wallMs: number;
  readonly wakesBefore: number;
  /** Why no other node has a block, as the agent reported it. Set only if that report ended the wait. */
  shortage?: string | undefined;
}

/** How to sleep before the next search. */
export interface SearchPause<T> {
  /** The ticket to sleep on. If it is undefined, nothing will wake the caller, which must poll. */
  readonly ticket: T | undefined;
  /** Milliseconds until the request for a block must be repeated. */
  readonly dueInMs: number;
  /** Milliseconds until this wait ends; 0 if only one more search is left. */
  readonly leftMs: number;
}

/** Decides how long one ADD waits for addresses. The time limit starts when this object is created. */
export class WaitBudget<T extends WakeupTicket> {
  /** Requests blocks from the agent. The caller must call its `end()` after the ADD. */
  readonly requester: BlockRequester<T>;
  /** How long the ADD may wait in all pools together, in milliseconds. */
  waitMs: number;
  readonly #host: Host;
  readonly #nowMs: () => number;
  readonly #steps = new Map<string, PoolWaitState>();
  readonly #startedAtMs: number;
  #lastWakeMs: number;
  #wakeCount = 0;

  /** Starts the ADD's time limit of `waitMs`. `nowMs` must read a monotonic clock. */
  constructor(host: Host, nowMs: () => number, requester: BlockRequester<T>, waitMs: number) {
    this.requester = requester;
    this.waitMs = waitMs;
    this.#host = host;
    this.#nowMs = nowMs;
    this.#startedAtMs = nowMs();
    this.#lastWakeMs = this.#startedAtMs;
  }

  /**
   * Asks the agent for a block, and returns how the ADD should sleep. Returns undefined if the ADD should stop waiting
   * and try its next choice, such as a fallback pool.
   */
  pause(
    place: RunPlace,
    agent: AgentFile | undefined,
    request: PoolRequest,
    shortage: Shortage,
  ): SearchPause<T> | undefined {
    const key = shortage.isPreference ? `${keyOf(request)} preference` : keyOf(request);
    const hasNextChoice = request.isFreeOnly || shortage.isPreference;
    const poolWait = this.#steps.get(key) ?? {
      atMs: this.#nowMs(),
      wallMs: this.#host.wallMs(),
      wakesBefore: this.#wakeCount,
    };
    this.#steps.set(key, poolWait);
    if (request.requested === undefined && this.#wakeCount > poolWait.wakesBefore) {
      const reportedShortage =
        poolWait.shortage ?? readShortage(this.#host, place, request, poolWait.wallMs);
      // Stop waiting if the shortage will last. An ADD with another choice, such as a fallback pool, stops at any
      // shortage, even one that a cooldown or an unreachable node causes.
      if (hasNextChoice || isPermanentShortage(reportedShortage))
        poolWait.shortage = reportedShortage;
      if (poolWait.shortage !== undefined) return undefined;
    }
    const fromMs = hasNextChoice ? poolWait.atMs : this.#startedAtMs;
    // Leave half of the remaining time to the later choices.
    const waitBudgetMs = hasNextChoice
      ? (this.#startedAtMs + this.waitMs - fromMs) / 2
      : this.waitMs;
    const maxMs = shortage.isPreference
      ? this.#preferenceLimitMs(place, request)
      : this.#limitMs(agent, request, shortage);
    const limitMs = Math.min(waitBudgetMs, maxMs);
    const isExpired = Math.max(0, this.#lastWakeMs - fromMs) >= limitMs;
    const pending = this.requester.request(place, request, isExpired ? undefined : poolWait.wallMs);
    const leftMs = Math.max(0, fromMs + limitMs - this.#nowMs());
    return isExpired ? undefined : { ...pending, leftMs };
  }

  /** Records that the ADD has woken from a sleep. Returns how long it has waited, in milliseconds. */
  recordWake(): number {
    this.#wakeCount += 1;
    this.#lastWakeMs = this.#nowMs();
    return this.#lastWakeMs - this.#startedAtMs;
  }

  /** Why no other node had a block for this request, if the agent found that out during the wait. */
  shortageOf(place: RunPlace, request: PoolRequest): string | undefined {
    const step = this.#steps.get(keyOf(request));
    return step && (step.shortage ?? readShortage(this.#host, place, request, step.wallMs));
  }

  /** Reads the agent's state afresh, because an ADD that began during a boot saw an agent that was not ready. */
  #preferenceLimitMs(place: RunPlace, request: PoolRequest): number {
    const read = readAgent(this.#host, place);
    const agent = read.ok ? read.value : undefined;
    if (!isRunning(this.#host, agent)) return 0;
    const canOpenBlocks = agent?.ready && !agent.pools[request.pool.name]?.isBlocked;
    return canOpenBlocks && isNewBlockLikelyToServe(this.#host.files, place, request)
      ? preferenceWaitMs
      : noAgentWaitMs;
  }

  #limitMs(agent: AgentFile | undefined, request: PoolRequest, shortage: Shortage): number {
    // Wait at most half of the limit for the name's own address, which leaves time to find another address.
    if (shortage.isInUse) return Math.min(releaseWaitMs, this.waitMs / 2);
    if (shortage.resting === 0 && !shortage.kept && !request.isFreeOnly) return this.waitMs;
    const isUp = isRunning(this.#host, agent);
    const { reason, isBlocked } = agent?.pools[request.pool.name] ?? {};
    if (shortage.resting > 0) return isUp && reason === undefined ? newBlockMs : 0;
    return isUp && agent?.ready && !isBlocked ? otherNodeWaitMs : noAgentWaitMs;
  }
}

function keyOf({ pool, requested, isFreeOnly = false }: PoolRequest): string {
  return `${pool.name} ${requested?.value} ${isFreeOnly}`;
}
