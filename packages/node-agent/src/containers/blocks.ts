/** Performs the member's calls on its blocks in the run directory. */

import { ok, type Result, refuse } from '@hedgerow/core';
import type { Cidr } from '@hedgerow/core/address';
import type { BlockStock } from '@hedgerow/core/internal/claims';
import { type BlockUsage, stillUsed } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import { type LocalAllocations, noAllocations } from '../member/addresses/localAllocations.ts';
import type { BlockUser } from '../member/feature.ts';
import type { Parts } from '../member/runtime/parts.ts';
import type { BlockEffect } from '../member/runtime/tasks.ts';
import type { MemberKind } from '../member/transport/index.ts';
import type { DurableAddresses } from './rundir/durable.ts';
import type { WatchedHost } from './watchers.ts';

const unpublishedFenceText =
  'the migration fence must first be written to the run directory, which is not writable';

/** Without a run directory, no block has an allocation. */
export class ContainerBlocks implements BlockUser {
  readonly durable: DurableAddresses;
  readonly #parts: Parts;
  readonly #host: () => WatchedHost | undefined;
  readonly #mayGainHost: boolean;
  /** The latest effect on each block that no run directory has answered. */
  readonly #unanswered = new Map<string, BlockEffect>();

  constructor(
    parts: Parts,
    host: () => WatchedHost | undefined,
    durable: DurableAddresses,
    mayGainHost: boolean,
  ) {
    this.durable = durable;
    this.#parts = parts;
    this.#host = host;
    this.#mayGainHost = mayGainHost;
  }

  pools(): readonly Pool[] {
    return this.#host()?.pools ?? [];
  }

  hasExpired(): boolean {
    return this.#host()?.runDirectory.hasExpired() ?? false;
  }

  get kind(): MemberKind {
    return this.#host() ? 'host' : 'replica';
  }

  get allocations(): LocalAllocations {
    return this.#host()?.watchers.allocations ?? noAllocations;
  }

  start(): void {
    this.#host()?.watchers.kernel.start?.();
  }

  scan(mayReuse?: boolean): Promise<void> | undefined {
    return this.#host()?.watchers.kernel.check(mayReuse);
  }

  discover(): Result<readonly BlockUsage[]> {
    return this.#host()?.runDirectory.discoverBlocks() ?? ok([]);
  }

  perform(effect: BlockEffect): void {
    const host = this.#host();
    if (host === undefined) return this.#answerWithoutHost(effect);
    const { shell, poolFiles, runDirectory, watchers } = host;
    // A leaving host must tell the reducer that its bridges no longer hold their ranges.
    if (shell.state.isLeaving || !poolFiles.isComplete()) poolFiles.write();
    if (effect.type === 'withdrawBlock') return runDirectory.withdraw(effect);
    if (effect.type === 'closeBlock') return runDirectory.close(effect);
    const goal = effect.type === 'publishBlock' ? 'publish' : 'reopen';
    watchers.lan.openAfterScans(effect, runDirectory.defer(goal, effect));
  }

  /** Opens the blocks that the reducer requested before the member had a run directory. */
  performUnanswered(): void {
    for (const effect of this.#unanswered.values()) this.perform(effect);
    this.#unanswered.clear();
  }

  /** A member that will never have a run directory reports its blocks as open, or the reducer would keep replacing them and use up the pool. */
  #answerWithoutHost(effect: BlockEffect): void {
    const { type, pool, prefix } = effect;
    const report = (outcome: 'published' | 'withdrawn'): void =>
      queueMicrotask(() => this.#parts.shell.dispatch({ type: outcome, pool, prefix }));
    this.#unanswered.delete(prefix);
    if (type === 'withdrawBlock') report('withdrawn');
    else if (this.#mayGainHost) this.#unanswered.set(prefix, effect);
    else if (type !== 'closeBlock') report('published');
  }

  publishFences(): Result<void> {
    const poolFiles = this.#host()?.poolFiles;
    if (poolFiles === undefined) return ok(undefined);
    if (!poolFiles.isFencePublished()) poolFiles.write();
    return poolFiles.isFencePublished()
      ? ok(undefined)
      : refuse('run-directory', unpublishedFenceText);
  }

  publishPools(): void {
    this.#host()?.poolFiles.write();
  }

  countFree(pool: string, excluded: readonly Cidr[], block?: Cidr): readonly BlockStock[] {
    return this.#host()?.runDirectory.countFree(pool, excluded, block) ?? [];
  }

  closeAll(reason: string): Result<string> {
    const host = this.#host();
    if (host === undefined) return ok(reason);
    const { runDirectory } = host;
    const found = runDirectory.discoverBlocks();
    if (!found.ok) return found;
    for (const block of found.value) runDirectory.close(block);
    const inUseText = stillUsed(found.value, true);
    const message = inUseText === '' ? reason : `${reason} ${inUseText}.`;
    const pools = Object.fromEntries(host.pools.map(({ name }) => [name, { reason: message }]));
    const confirmed = runDirectory.problems().length === 0;
    runDirectory.setReadiness({ ready: false, confirmed, reasons: [message], pools });
    return ok(message);
  }
}
