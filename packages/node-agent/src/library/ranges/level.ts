/**
 * Asks the other peers for the feature level of values and large ranges. A peer that has announced it cannot return to
 * 0.6.0, so this peer does not ask while it knows of one that still runs that release.
 */
import { ok, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { rangesLevel } from '@hedgerow/core/internal/membership';
import { membersBelowLevel } from '../../agent/admission/levels.ts';
import { nameOrId } from '../../support/text.ts';
import { type Peer, waitFor } from './peer.ts';

/** The first version of the direct protocol whose agents can announce the level. */
const firstCapableProtocol = 16;
/** A request gives the other peers this many milliseconds to connect, and so to show their version. */
const contactWaitMs = 5_000;
/** The connected peers get this many milliseconds to announce the level. */
const levelWaitMs = 60_000;

/** One call's request for the level. */
export class LevelRequest {
  readonly #peer: Peer;
  readonly #contactDeadlineMs = performance.now() + contactWaitMs;
  /** The peers that ran an older release when they were last connected. */
  readonly #older = new Set<MemberId>();

  constructor(peer: Peer) {
    this.#peer = peer;
  }

  /** Waits for the connected peers. If some peer lacks the level, returns a clause that names it, and says what to do. */
  async findObstacle(signal: AbortSignal | undefined): Promise<Result<string | undefined>> {
    const { ranges } = this.#peer;
    const waited = await waitFor(this.#peer, { waitMs: levelWaitMs, signal }, () => {
      const lacking = this.#advance();
      const isAnswered = ranges.needsLevel && !lacking.some((each) => this.#isConnected(each));
      return isAnswered || this.#older.size > 0 ? ok(undefined) : undefined;
    });
    if (!waited.ok && waited.error.code !== 'not-ready') return waited;
    const lacking = this.#advance();
    if (lacking.length === 0) return ok(undefined);
    if (this.#older.size > 0)
      return ok(
        `every peer needs Hedgerow 0.7.0 or later for that. Upgrade ${this.#namesOf([...this.#older])}`,
      );
    return ok(
      `every peer must first confirm that it runs Hedgerow 0.7.0 or later. Start ${this.#namesOf(lacking)}, or remove() those that are destroyed`,
    );
  }

  /** Asks for the level as soon as the older peers are upgraded. */
  continueInBackground(): void {
    const { ranges } = this.#peer;
    const advance = (): void => {
      this.#advance();
      if (ranges.needsLevel) ranges.waiters.delete(advance);
    };
    ranges.waiters.add(advance);
  }

  /** Asks for the level if nothing speaks against it. Returns the peers that lack it. */
  #advance(): readonly MemberId[] {
    const { agent, ranges } = this.#peer;
    const { env, shell } = ranges.node;
    const isInUse = env.replica.levels.needed >= rangesLevel;
    const lacking = isInUse ? [] : membersBelowLevel(env, agent.member, rangesLevel);
    for (const member of new Set([...lacking, ...this.#older])) {
      const protocol = lacking.includes(member)
        ? ranges.node.transport.versionOf(member)
        : firstCapableProtocol;
      if (protocol === undefined) continue;
      if (protocol < firstCapableProtocol) this.#older.add(member);
      else this.#older.delete(member);
    }
    const knowsVersions =
      lacking.every((each) => this.#isConnected(each)) ||
      performance.now() >= this.#contactDeadlineMs;
    if (!ranges.needsLevel && this.#older.size === 0 && knowsVersions) {
      ranges.needsLevel = true;
      // The agent reviews its announcement after each input.
      shell.dispatch({ type: 'tick' });
    }
    return lacking;
  }

  #isConnected(member: MemberId): boolean {
    return this.#peer.ranges.node.transport.versionOf(member) !== undefined;
  }

  #namesOf(list: readonly MemberId[]): string {
    const { members } = this.#peer.ranges.node.env.replica;
    return list
      .map((member) => nameOrId({ member, name: members.get(member)?.name ?? '' }))
      .join(', ');
  }
}
