/**
 * Writes the routes to new owners without waiting for a round, which can spend seconds in `nft` and `iptables` on a busy host.
 *
 * Guarantee: a route is written early only if a round has already written the filters that guard it. No prefix loses its
 * route early, because its blackhole would be missing.
 */
import { isDeepStrictEqual } from 'node:util';
import { covers, prefixOf } from '@hedgerow/core/address';
import type { Route } from '../support/routeTable.ts';
import type { KernelAccess } from './kernel/access.ts';
import { applyState, type RoundHooks } from './reconcile.ts';
import type { KernelState } from './state.ts';

/** The state that a round should write. */
export interface RoundGoal {
  readonly state: KernelState;
  /** Computes the state again, for the present cluster and the host as the round saw it. Undefined if only a round can. */
  recompute(): KernelState | undefined;
}

/** How long a change waits for a round. An idle host has written the routes by then. */
const graceMs = 100;

/** Writes routes beside the rounds of `KernelLoop`, but never while a round writes them. */
export class EarlyRoutes {
  readonly #kernel: KernelAccess;
  readonly #onError: (error: Error) => void;
  /** The goal whose filters and routes are in the kernel. Undefined while a round writes routes, and after a failure. */
  #written: RoundGoal | undefined;
  /** The routes that were written early since the last round computed its state. */
  #added: readonly Route[] = [];
  #requestCount = 0;
  #servedCount = 0;
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<void> = Promise.resolve();
  #isStopped = false;

  constructor(kernel: KernelAccess, onError: (error: Error) => void) {
    this.#kernel = kernel;
    this.#onError = onError;
  }

  /** Call it when an input of the desired state has changed. */
  request(): void {
    this.#requestCount++;
    this.#schedule();
  }

  /** Returns the hooks for a round that has just computed its goal. They keep it from undoing newer routes. */
  hooksFor(goal: RoundGoal): Pick<RoundHooks, 'beforeRouting' | 'afterRouting'> {
    const requestCount = this.#requestCount;
    this.#added = [];
    return {
      beforeRouting: async (state, { isTunnelClosed }) => {
        this.#written = undefined;
        await this.#writing;
        return isTunnelClosed ? state : withRoutes(state, this.#added);
      },
      afterRouting: (state, { failures }) => {
        if (Object.keys(failures).length > 0) return;
        this.#written = { ...goal, state };
        this.#servedCount = requestCount;
        this.#schedule();
      },
    };
  }

  /** Resolves when nothing is being written. */
  stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    return this.#writing;
  }

  #schedule(): void {
    if (this.#isStopped || this.#servedCount === this.#requestCount) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#writing = this.#writing.then(() => this.#write()).catch(this.#onError);
    }, graceMs).unref();
  }

  /** Ignores what the kernel refuses, because the round that follows each request tries again and reports it. */
  async #write(): Promise<void> {
    const written = this.#written;
    if (written === undefined || this.#servedCount === this.#requestCount) return;
    const current = written.recompute();
    if (!current || !isDeepStrictEqual(guardsOf(current), guardsOf(written.state))) return;
    const known = new Set(written.state.routes.map(hopKeyOf));
    const added = current.routes.filter((route) => !known.has(hopKeyOf(route)));
    if (added.length === 0) return;
    const state = withRoutes(written.state, added);
    this.#written = { ...written, state };
    this.#added = replaceRoutes(this.#added, added);
    await applyState(
      state,
      this.#kernel,
      ({ name }) => name === 'tunnel peers' || name === 'routes',
    );
  }
}

/** Returns what must be in the kernel ahead of the routes of a state. */
function guardsOf({ pools, tunnel, poolFilter, separation, betweenPools }: KernelState): unknown {
  return [pools, tunnel, poolFilter, separation, betweenPools];
}

function hopKeyOf({ prefix, via }: Route): string {
  return `${prefix} ${via}`;
}

function withRoutes(state: KernelState, added: readonly Route[]): KernelState {
  return added.length === 0 ? state : { ...state, routes: replaceRoutes(state.routes, added) };
}

/** Adds the newer routes, and drops the older ones inside them, which would hide them. */
function replaceRoutes(older: readonly Route[], newer: readonly Route[]): readonly Route[] {
  const prefixes = newer.map(({ prefix }) => prefixOf(prefix));
  const kept = older.filter((route) => {
    const prefix = prefixOf(route.prefix);
    return !prefixes.some((each) => covers(each, prefix));
  });
  return [...kept, ...newer];
}
