/**
 * Keeps the kernel's routes equal to what the ownership map says, and only those of this cluster.
 *
 * Changes are coalesced: while one round runs, any number of updates makes one more. A round lists what
 * is there, adds and replaces, then removes, so that a prefix that is split never goes unrouted between.
 * Rounds also run now and then, so that routes removed by others, or lost with an interface, come back.
 */
import { overlaps, prefixOf } from '@hedgerow/core/address';
import type { DesiredRoutes } from './desired.ts';
import {
  createRouteTable,
  type FailedChange,
  type Route,
  type RouteChange,
  type RouteTable,
} from './kernel.ts';

/** What `createRoutes` needs. */
interface RoutesOptions {
  /** Asked at the start of each round. */
  readonly desired: () => DesiredRoutes | Promise<DesiredRoutes>;
  /** All that is in it and not desired goes. */
  readonly table?: RouteTable;
  /** Run in each round before the routes are written. One that rejects is reported, and stops nothing else. */
  readonly steps?: readonly ((routes: readonly Route[]) => Promise<unknown>)[];
  /** Undoes the steps, for `remove`. */
  readonly cleanUp?: () => Promise<unknown>;
  /** Told after each round what cannot be routed, and why; empty when all is well. */
  readonly onProblems?: (problems: readonly RouteProblem[]) => void;
  /** Least time between two rounds. */
  readonly minGapMs?: number;
  /** A round at least this often. */
  readonly repairMs?: number;
}

/** A prefix that stays unrouted for now. `prefix` is '' when no route at all can be written. */
export interface RouteProblem {
  readonly prefix: string;
  readonly reason: string;
  /** This host does not take it, or cannot be asked. Else it is where the other node is that stands in the way. */
  readonly isRefused?: true;
}

/** The running reconciliation. */
export interface Routes {
  /** The map or a node address changed. */
  update(): void;
  /** Resolves when a round that began after this call has ended. */
  settled(): Promise<void>;
  /** Replaces the routes that are wanted beside the desired ones. Resolves like `settled`. */
  setTemporary(routes: readonly Route[]): Promise<void>;
  /** Stops reconciling; routes stay, because pods go on while the agent is down. */
  stop(): Promise<void>;
  /** Stops, and takes all routes away: this node is no member any more. */
  remove(): Promise<void>;
}

/** Starts reconciling, with a first round at once. */
export function createRoutes(options: RoutesOptions): Routes {
  let temporary: readonly Route[] = [];
  const withTemporary = ({ routes, unroutable }: DesiredRoutes): DesiredRoutes => ({
    routes: [...routes, ...temporary],
    unroutable,
  });
  const rounds = startRounds({
    ...options,
    desired: async () => withTemporary(await options.desired()),
  });
  return {
    ...rounds,
    setTemporary(routes) {
      temporary = routes;
      return rounds.settled();
    },
  };
}

function startRounds(options: RoutesOptions): Omit<Routes, 'setTemporary'> {
  const { table = createRouteTable(), minGapMs = 20, repairMs = 30_000 } = options;
  let stopped = false;
  let timer: NodeJS.Timeout | undefined;
  let running: Promise<void> | undefined;
  let removal: Promise<void> | undefined;
  let again = false;
  let waiters: (() => void)[] = [];

  async function round(): Promise<void> {
    const served = waiters;
    waiters = [];
    again = false;
    const problems = await reconcile(table, options.desired, options.steps);
    options.onProblems?.(problems);
    for (const done of served) done();
  }
  function start(): void {
    clearTimeout(timer);
    running = round().finally(() => {
      running = undefined;
      if (!stopped) schedule(again ? minGapMs : repairMs);
    });
  }
  function schedule(delayMs: number): void {
    clearTimeout(timer);
    timer = setTimeout(start, delayMs);
    timer.unref();
  }
  function update(): void {
    if (stopped) return;
    if (running !== undefined) again = true;
    else if (!again) {
      again = true;
      schedule(minGapMs);
    }
  }
  async function stop(): Promise<void> {
    stopped = true;
    clearTimeout(timer);
    await (removal ?? running);
    for (const done of waiters) done();
    waiters = [];
  }
  start();
  return {
    update,
    settled() {
      if (stopped) return Promise.resolve();
      const done = new Promise<void>((resolve) => waiters.push(resolve));
      update();
      return done;
    },
    stop,
    remove() {
      const none = (): DesiredRoutes => ({ routes: [], unroutable: [] });
      const steps = options.cleanUp && [options.cleanUp];
      removal = stop().then(() => reconcile(table, none, steps).then(options.onProblems));
      return removal;
    },
  };
}

/** One round. Never rejects: what went wrong is in the answer. */
async function reconcile(
  table: RouteTable,
  desired: RoutesOptions['desired'],
  steps: RoutesOptions['steps'] = [],
): Promise<readonly RouteProblem[]> {
  let problems: RouteProblem[] = [];
  try {
    const { routes, unroutable } = await desired();
    problems = unroutable.map(({ prefix, reason }) => ({ prefix, reason }));
    for (const step of steps)
      await step(routes).catch(({ message }: Error) =>
        problems.push({ prefix: '', reason: message, isRefused: true }),
      );
    const awaited = unroutable.flatMap((each) => (each.isUnannounced ? prefixOf(each.prefix) : []));
    const changes = routeChanges(await table.list(), routes).filter(
      ({ action, route }) =>
        action !== 'delete' || !awaited.some((prefix) => overlaps(prefix, prefixOf(route.prefix))),
    );
    const failed = await table.apply(changes);
    return [...problems, ...failed.map(explain)];
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return [...problems, { prefix: '', reason, isRefused: true }];
  }
}

/** The changes from what is there to what is wanted: additions first. */
export function routeChanges(
  present: readonly Route[],
  wanted: readonly Route[],
): readonly RouteChange[] {
  const current = present.filter((route) => route.outdatedMetric === undefined);
  const there = new Map(current.map((route) => [route.prefix, route]));
  const keep = new Set(wanted.map((route) => route.prefix));
  const changes: RouteChange[] = [];
  for (const route of wanted) {
    const old = there.get(route.prefix);
    if (old?.via === route.via) continue;
    // `add` is exclusive, so a route of the same prefix that somebody else wrote is never replaced.
    changes.push({ action: old === undefined ? 'add' : 'replace', route });
  }
  for (const route of present) {
    const isStale = !keep.has(route.prefix) || route.outdatedMetric !== undefined;
    if (isStale) changes.push({ action: 'delete', route });
  }
  return changes;
}

function explain({ change, reason }: FailedChange): RouteProblem {
  const { prefix, via } = change.route;
  if (change.action === 'delete') return { prefix, reason: `stale route not removed: ${reason}` };
  if (/File exists/.test(reason)) {
    return {
      prefix,
      isRefused: true,
      reason: `another program has a route to ${prefix}; remove it so that the agent can install its own`,
    };
  }
  if (
    change.route.tunnel === undefined &&
    /invalid gateway|unreachable|No route to host/i.test(reason)
  ) {
    return {
      prefix,
      reason: `next hop ${via} is not on a network of this host (${reason}); host-gw needs all nodes on one link, and vxlan does not`,
    };
  }
  return { prefix, reason: `route via ${via} refused: ${reason}`, isRefused: true };
}
