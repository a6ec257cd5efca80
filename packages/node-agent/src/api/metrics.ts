/** Defines the Prometheus metrics of an agent. A test compares their names and units with docs/reference/metrics.md. */

import { type CollectFunction, Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { Agent } from '../agent/index.ts';
import type { PodUse, PoolCounts } from '../contract/addresses.ts';
import type { Counts, Status } from '../contract/status.ts';
import { detach } from '../support/bugs.ts';
import { loopDelays } from '../support/loopDelay.ts';
import { syncTimes } from '../support/timings.ts';
import { eachInTurns } from '../support/turns.ts';

/** The part of an agent that is measured. */
export type Measured = Pick<
  Agent,
  'status' | 'poolCounts' | 'map' | 'counts' | 'takeAdds' | 'podUse' | 'on' | 'off'
>;

/** The Prometheus metrics of one agent. */
export interface Metrics {
  readonly contentType: string;
  /** Returns the current metrics in Prometheus's text format. */
  text(): Promise<string>;
  stop(): void;
}

/**
 * The histogram buckets for the duration of an ADD, in seconds. An ADD takes a millisecond or two, or several seconds
 * if it waits for a block.
 */
const addBuckets = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5];
/** How often the plugins' ADD timings are collected, so that they do not pile up when nothing scrapes the metrics. */
const takeMs = 60_000;

/** Starts collecting metrics. `version` is the version of this program. */
export function createMetrics(agent: Measured, version: string): Metrics {
  const registry = new Registry();
  const sample: Sample = { status: agent.status(), counts: agent.counts(), pools: [] };
  ofStatus(registry, sample, version);
  ofSpace(registry, sample);
  ofForeign(registry, sample);
  ofCheckpoint(registry, sample);
  ofCounts(registry, sample);
  ofProcess(registry);
  const { status } = sample;
  const share = gauge(registry, 'pool_owned_ratio', 'Fraction of a pool that a node owns', [
    'pool',
  ]);
  const stopCounting = countGrants(registry, agent, status.member);
  const stopTiming = timeWaits(registry);
  const takeAdds = countAdds(registry, agent);
  const timer = setInterval(takeAdds, takeMs).unref();
  return {
    contentType: registry.contentType,
    async text() {
      const pods = await podMetric(await agent.podUse());
      await takeAdds();
      const pools = await agent.poolCounts();
      Object.assign(sample, { status: agent.status(), counts: agent.counts(), pools });
      for (const { name, shares } of agent.map().pools) {
        const own = shares.find(({ member }) => member === status.member);
        share.set({ pool: name }, own?.share ?? 0);
      }
      return `${await registry.metrics()}\n${pods}`;
    },
    stop() {
      clearInterval(timer);
      stopCounting();
      stopTiming();
    },
  };
}

interface Sample {
  readonly status: Status;
  readonly counts: Counts;
  readonly pools: readonly PoolCounts[];
}

const prefix = 'hedgerow_';

function gauge<T extends string>(
  registry: Registry,
  name: string,
  help: string,
  labelNames: readonly T[] = [],
  collect?: (gauge: Gauge<T>) => void,
): Gauge<T> {
  return new Gauge({
    name: prefix + name,
    help,
    labelNames: [...labelNames],
    registers: [registry],
    ...(collect === undefined ? {} : { collect: collecting(collect) }),
  });
}

/** Resets the gauge before each collection, so that stale series, such as a cleared waiting code, disappear. */
function collecting<T extends string>(
  collect: (gauge: Gauge<T>) => void,
): CollectFunction<Gauge<T>> {
  return function again(this: Gauge<T>) {
    this.reset();
    collect(this);
  };
}

function ofStatus(registry: Registry, sample: Sample, version: string): void {
  const states = ['joining', 'ready', 'isolated', 'quarantined', 'leaving'] as const;
  gauge(
    registry,
    'info',
    'Always 1; the labels identify this agent',
    ['version', 'member', 'name'],
    (it) => it.set({ version, member: sample.status.member, name: sample.status.name }, 1),
  );
  gauge(registry, 'state', '1 for the current state of the node', ['state'], (it) => {
    for (const state of states) it.set({ state }, sample.status.state === state ? 1 : 0);
  });
  gauge(registry, 'pool_blocks', 'Open blocks on this node', ['pool'], (it) => {
    for (const { name: pool, holdings } of sample.status.pools) {
      it.set({ pool }, holdings.filter(({ use }) => use === 'committed').length);
    }
  });
  gauge(registry, 'fenced_addresses', 'Addresses fenced by a migration', ['pool'], (it) => {
    const { pools, migrations = [] } = sample.status;
    for (const { name: pool } of pools) {
      it.set({ pool }, migrations.find((each) => each.pool === pool)?.fencedAddresses ?? 0);
    }
  });
  gauge(registry, 'members', 'Cluster members, including this node', ['heard'], (it) => {
    const members = sample.status.peers.filter(({ gone }) => gone !== true);
    const connectedCount = members.filter(({ connected }) => connected).length;
    const apart = members.filter((peer) => peer.apart === true).length;
    it.set({ heard: 'yes' }, connectedCount + 1);
    it.set({ heard: 'no' }, members.length - connectedCount - apart);
    it.set({ heard: 'apart' }, apart);
  });
  gauge(registry, 'guardians', 'Guardians of this node', ['reachable'], (it) => {
    const { members, reachable } = sample.status.guardians;
    it.set({ reachable: 'yes' }, reachable);
    it.set({ reachable: 'no' }, Math.max(0, members.length - reachable));
  });
  const codes = (all: readonly { readonly code: string }[], it: Gauge<'code'>): void => {
    for (const { code } of all) it.inc({ code });
  };
  gauge(registry, 'alarms', 'Active alarms', ['code'], (it) => codes(sample.status.alarms, it));
  gauge(registry, 'waiting', 'Active waiting codes; `route` counts failed routes', ['code'], (it) =>
    codes(sample.status.waiting, it),
  );
}

function ofSpace(registry: Registry, sample: Sample): void {
  gauge(registry, 'pool_addresses', 'Addresses of this node', ['pool', 'use'], (it) => {
    for (const own of sample.pools)
      for (const use of ['used', 'free', 'reserve', 'static', 'withheld'] as const)
        it.set({ pool: own.pool, use }, own[use]);
  });
  gauge(registry, 'durable_addresses', 'Durable addresses', ['pool'], (it) => {
    for (const { name, durableAddresses = 0 } of sample.status.pools)
      it.set({ pool: name }, durableAddresses);
    for (const { name, names } of sample.status.sharedNames?.pools ?? [])
      it.set({ pool: name }, names);
  });
  const help = 'Addresses that this node may allocate automatically, free or in use';
  gauge(registry, 'pool_capacity_addresses', help, ['pool'], (it) => {
    for (const { pool, capacity } of sample.pools) it.set({ pool }, capacity);
  });
}

function ofForeign(registry: Registry, sample: Sample): void {
  const help = 'Addresses of this node that other machines use';
  gauge(registry, 'foreign_addresses', help, ['pool', 'conflict'], (it) => {
    const { pools, foreign = [] } = sample.status;
    for (const { name: pool } of pools)
      for (const conflict of ['yes', 'no']) it.set({ pool, conflict }, 0);
    for (const { pool, container } of foreign)
      it.inc({ pool, conflict: container === undefined ? 'no' : 'yes' });
  });
}

function ofCheckpoint(registry: Registry, sample: Sample): void {
  const of = (name: string, help: string, field: 'generation' | 'entries' | 'isOverdue'): void => {
    gauge(registry, name, help, [], (it) => it.set(Number(sample.status.checkpoint?.[field] ?? 0)));
  };
  of('checkpoint_generation', 'Generation of the checkpoint; 0 before the first', 'generation');
  of('checkpoint_entries', 'Log entries that the next checkpoint replaces', 'entries');
  of('checkpoint_overdue', '1 while a checkpoint is overdue', 'isOverdue');
}

/** Exports the counters that the agent keeps itself, by copying their values at each scrape. */
function ofCounts(registry: Registry, sample: Sample): void {
  const total = (name: string, help: string, read: (counts: Counts) => Total): void => {
    new Counter({
      name: prefix + name,
      help,
      labelNames: ['direction'],
      registers: [registry],
      collect() {
        const value = read(sample.counts);
        this.reset();
        if (typeof value === 'number') return this.inc(value);
        for (const [direction, count] of Object.entries(value)) this.inc({ direction }, count);
      },
    });
  };
  total('register_writes_total', 'Writes to the register of this node', (it) => it.registerWrites);
  total('messages_total', 'Messages between members, including gossip', (it) => it.messages);
  total(
    'message_bytes_total',
    'Bytes of messages between members, without transport overhead',
    (it) => it.bytes,
  );
}

type Total = number | Counts['messages'];

function ofProcess(registry: Registry): void {
  const named = { registers: [registry] };
  new Gauge({
    ...named,
    name: 'process_resident_memory_bytes',
    help: 'Resident memory size in bytes.',
    collect() {
      this.set(process.memoryUsage.rss());
    },
  });
  new Counter({
    ...named,
    name: 'process_cpu_seconds_total',
    help: 'Total user and system CPU time spent in seconds.',
    collect() {
      const { user, system } = process.cpuUsage();
      this.reset();
      this.inc((user + system) / 1e6);
    },
  });
  new Gauge({
    ...named,
    name: 'process_start_time_seconds',
    help: 'Start time of the process since unix epoch in seconds.',
  }).set(performance.timeOrigin / 1000);
}

/** Registers the histograms of sync time and event-loop delay. Returns the function that stops filling them. */
function timeWaits(registry: Registry): () => void {
  const buckets = [0.001, 0.005, 0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
  const kinds = [
    ['disk_sync_duration_seconds', 'Duration of syncs of the state database', syncTimes],
    ['event_loop_delay_seconds', 'Delay of the event loop, sampled once a second', loopDelays],
  ] as const;
  const stops = kinds.map(([name, help, timings]) => {
    const histogram = new Histogram({ name: prefix + name, help, buckets, registers: [registry] });
    return timings.watch((ms) => histogram.observe(ms / 1000));
  });
  return () => {
    for (const stop of stops) stop();
  };
}

/** Counts grants to and from this node. Returns the function that stops counting. */
function countGrants(registry: Registry, agent: Measured, self: string): () => void {
  const grants = new Counter({
    name: `${prefix}grants_total`,
    help: 'Prefixes that this node granted to or accepted from other nodes',
    labelNames: ['direction'],
    registers: [registry],
  });
  for (const direction of ['given', 'taken']) grants.inc({ direction }, 0);
  const count: Parameters<typeof agent.on<'ownership'>>[1] = (records) => {
    for (const { writer, body } of records) {
      if (body.kind !== 'grant' || writer === body.owner) continue;
      if (writer === self) grants.inc({ direction: 'given' });
      if (body.owner === self) grants.inc({ direction: 'taken' });
    }
  };
  agent.on('ownership', count);
  return () => agent.off('ownership', count);
}

/**
 * Registers the histogram of ADD durations. Returns the function that adds the timings that plugins have recorded since
 * its last call.
 */
function countAdds(registry: Registry, agent: Measured): () => Promise<void> {
  const durations = new Histogram({
    name: `${prefix}add_duration_seconds`,
    help: 'Duration of CNI ADDs and Docker address requests; outcome none: the container got no address',
    labelNames: ['outcome'],
    buckets: addBuckets,
    registers: [registry],
  });
  // Start both series at zero: Prometheus's increase() misses the first event of a series that begins with it.
  for (const outcome of ['given', 'none']) durations.zero({ outcome });
  const take = (): Promise<void> =>
    eachInTurns(agent.takeAdds(), ({ isGiven, ms }) =>
      durations.observe({ outcome: isGiven ? 'given' : 'none' }, ms / 1000),
    );
  detach(take());
  return take;
}

const name = 'hedgerow_pod_addresses';

/** Formats the per-pod metric in slices. prom-client would format all its samples in one turn of the event loop. */
async function podMetric(uses: readonly PodUse[]): Promise<string> {
  const lines = [
    `# HELP ${name} Addresses allocated to a pod on this node`,
    `# TYPE ${name} gauge`,
  ];
  await eachInTurns(uses, ({ pod: text, pool, addresses }) => {
    const slash = text.indexOf('/');
    const [namespace, pod] = [text.slice(0, Math.max(0, slash)), text.slice(slash + 1)];
    const labels = `namespace=${quoted(namespace)},pod=${quoted(pod)},pool=${quoted(pool)}`;
    lines.push(`${name}{${labels}} ${addresses}`);
  });
  return `${lines.join('\n')}\n`;
}

function quoted(value: string): string {
  return `"${value.replace(/[\\"\n]/g, (sign) => (sign === '\n' ? '\\n' : `\\${sign}`))}"`;
}
