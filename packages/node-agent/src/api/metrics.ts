/** Defines the Prometheus metrics of an agent. A test compares their names and units with docs/reference/metrics.md. */

import { type CollectFunction, Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { PodUse, PoolCounts } from '../contract/addresses.ts';
import type { Counts, Status } from '../contract/status.ts';
import type { Agent } from '../member/index.ts';
import { detach } from '../support/bugs.ts';
import { loopDelays } from '../support/loopDelay.ts';
import { diskSyncTimes } from '../support/timings.ts';
import { eachInTurns } from '../support/turns.ts';

/** The part of an agent that is measured. */
export type MeasuredAgent = Pick<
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
const addDurationBuckets = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5];
/** How often the plugins' ADD timings are collected, so that they do not pile up when nothing scrapes the metrics. */
const collectIntervalMs = 60_000;

/** Starts collecting metrics. `version` is the version of this program. */
export function createMetrics(agent: MeasuredAgent, version: string): Metrics {
  const registry = new Registry();
  const sample: MetricsSample = { status: agent.status(), counts: agent.counts(), pools: [] };
  addStatusMetrics(registry, sample, version);
  addSpaceMetrics(registry, sample);
  addForeignMetrics(registry, sample);
  addCheckpointMetrics(registry, sample);
  addCounters(registry, sample);
  addProcessMetrics(registry);
  const { status } = sample;
  const share = gauge(registry, 'pool_owned_ratio', 'Fraction of a pool that this host owns', [
    'pool',
  ]);
  const stopCounting = countGrants(registry, agent, status.member);
  const stopTiming = observeDelays(registry);
  const collectAdds = countAdds(registry, agent);
  const timer = setInterval(collectAdds, collectIntervalMs).unref();
  return {
    contentType: registry.contentType,
    async text() {
      const pods = await podMetric(await agent.podUse());
      await collectAdds();
      const pools = await agent.poolCounts();
      Object.assign(sample, { status: agent.status(), counts: agent.counts(), pools });
      for (const { name, shares } of agent.map().pools) {
        const ownShare = shares.find(({ member }) => member === status.member);
        share.set({ pool: name }, ownShare?.share ?? 0);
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

interface MetricsSample {
  readonly status: Status;
  readonly counts: Counts;
  readonly pools: readonly PoolCounts[];
}

const metricPrefix = 'hedgerow_';

function gauge<T extends string>(
  registry: Registry,
  name: string,
  help: string,
  labelNames: readonly T[] = [],
  collect?: (gauge: Gauge<T>) => void,
): Gauge<T> {
  return new Gauge({
    name: metricPrefix + name,
    help,
    labelNames: [...labelNames],
    registers: [registry],
    ...(collect === undefined ? {} : { collect: withGaugeReset(collect) }),
  });
}

/** Resets the gauge before each collection, so that stale series, such as a cleared waiting code, disappear. */
function withGaugeReset<T extends string>(
  collect: (gauge: Gauge<T>) => void,
): CollectFunction<Gauge<T>> {
  return function resetAndCollect(this: Gauge<T>) {
    this.reset();
    collect(this);
  };
}

function addStatusMetrics(registry: Registry, sample: MetricsSample, version: string): void {
  const states = ['joining', 'ready', 'isolated', 'quarantined', 'leaving'] as const;
  gauge(
    registry,
    'info',
    'Always 1; the labels identify this agent',
    ['version', 'member', 'name'],
    (metric) => metric.set({ version, member: sample.status.member, name: sample.status.name }, 1),
  );
  gauge(registry, 'state', '1 for the current state of the host', ['state'], (metric) => {
    for (const state of states) metric.set({ state }, sample.status.state === state ? 1 : 0);
  });
  gauge(registry, 'pool_blocks', 'Open blocks on this host', ['pool'], (metric) => {
    for (const { name: pool, holdings } of sample.status.pools) {
      metric.set({ pool }, holdings.filter(({ use }) => use === 'committed').length);
    }
  });
  gauge(registry, 'fenced_addresses', 'Addresses fenced by a migration', ['pool'], (metric) => {
    const { pools, migrations = [] } = sample.status;
    for (const { name: pool } of pools) {
      metric.set({ pool }, migrations.find((each) => each.pool === pool)?.fencedAddresses ?? 0);
    }
  });
  gauge(registry, 'members', 'Hosts, including this one', ['heard'], (metric) => {
    const members = sample.status.peers.filter(({ gone }) => gone !== true);
    const connectedCount = members.filter(({ connected }) => connected).length;
    const indirectCount = members.filter((peer) => peer.apart === true).length;
    metric.set({ heard: 'yes' }, connectedCount + 1);
    metric.set({ heard: 'no' }, members.length - connectedCount - indirectCount);
    metric.set({ heard: 'apart' }, indirectCount);
  });
  gauge(registry, 'guardians', 'Guardians of this host', ['reachable'], (metric) => {
    const { members, reachable } = sample.status.guardians;
    metric.set({ reachable: 'yes' }, reachable);
    metric.set({ reachable: 'no' }, Math.max(0, members.length - reachable));
  });
  const countCodes = (all: readonly { readonly code: string }[], metric: Gauge<'code'>): void => {
    for (const { code } of all) metric.inc({ code });
  };
  gauge(registry, 'alarms', 'Active alarms', ['code'], (metric) =>
    countCodes(sample.status.alarms, metric),
  );
  gauge(
    registry,
    'waiting',
    'Active waiting codes; `route` counts failed routes',
    ['code'],
    (metric) => countCodes(sample.status.waiting, metric),
  );
}

function addSpaceMetrics(registry: Registry, sample: MetricsSample): void {
  gauge(registry, 'pool_addresses', 'Addresses of this host', ['pool', 'use'], (metric) => {
    for (const counts of sample.pools)
      for (const use of ['used', 'free', 'reserve', 'static', 'withheld'] as const)
        metric.set({ pool: counts.pool, use }, counts[use]);
  });
  gauge(registry, 'pool_ranges', 'Ranges of a whole pool', ['pool', 'use'], (metric) => {
    for (const { pool, ranges } of sample.pools)
      for (const [use, count] of Object.entries(ranges ?? {})) metric.set({ pool, use }, count);
  });
  gauge(registry, 'durable_addresses', 'Durable addresses', ['pool'], (metric) => {
    for (const { name, durableAddresses = 0 } of sample.status.pools)
      metric.set({ pool: name }, durableAddresses);
    for (const { name, names } of sample.status.sharedNames?.pools ?? [])
      metric.set({ pool: name }, names);
  });
  const help = 'Addresses that this host may allocate automatically, free or in use';
  gauge(registry, 'pool_capacity_addresses', help, ['pool'], (metric) => {
    for (const { pool, capacity } of sample.pools) metric.set({ pool }, capacity);
  });
}

function addForeignMetrics(registry: Registry, sample: MetricsSample): void {
  const help = 'Addresses of this host that other machines use';
  gauge(registry, 'foreign_addresses', help, ['pool', 'conflict'], (metric) => {
    const { pools, foreign = [] } = sample.status;
    for (const { name: pool } of pools)
      for (const conflict of ['yes', 'no']) metric.set({ pool, conflict }, 0);
    for (const { pool, container } of foreign)
      metric.inc({ pool, conflict: container === undefined ? 'no' : 'yes' });
  });
}

function addCheckpointMetrics(registry: Registry, sample: MetricsSample): void {
  const addGauge = (
    name: string,
    help: string,
    field: 'generation' | 'entries' | 'isOverdue',
  ): void => {
    gauge(registry, name, help, [], (metric) =>
      metric.set(Number(sample.status.checkpoint?.[field] ?? 0)),
    );
  };
  addGauge(
    'checkpoint_generation',
    'Generation of the checkpoint; 0 before the first',
    'generation',
  );
  addGauge('checkpoint_entries', 'Log entries that the next checkpoint replaces', 'entries');
  addGauge('checkpoint_overdue', '1 while a checkpoint is overdue', 'isOverdue');
}

/** Exports the counters that the agent keeps itself, by copying their values at each scrape. */
function addCounters(registry: Registry, sample: MetricsSample): void {
  const addTotal = (name: string, help: string, read: (counts: Counts) => CounterValue): void => {
    new Counter({
      name: metricPrefix + name,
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
  addTotal(
    'register_writes_total',
    'Writes to the register of this host',
    (metric) => metric.registerWrites,
  );
  addTotal(
    'messages_total',
    'Messages between hosts, including gossip',
    (metric) => metric.messages,
  );
  addTotal(
    'message_bytes_total',
    'Bytes of messages between hosts, without transport overhead',
    (metric) => metric.bytes,
  );
}

type CounterValue = number | Counts['messages'];

function addProcessMetrics(registry: Registry): void {
  const registryOption = { registers: [registry] };
  new Gauge({
    ...registryOption,
    name: 'process_resident_memory_bytes',
    help: 'Resident memory size in bytes.',
    collect() {
      this.set(process.memoryUsage.rss());
    },
  });
  new Counter({
    ...registryOption,
    name: 'process_cpu_seconds_total',
    help: 'Total user and system CPU time spent in seconds.',
    collect() {
      const { user, system } = process.cpuUsage();
      this.reset();
      this.inc((user + system) / 1e6);
    },
  });
  new Gauge({
    ...registryOption,
    name: 'process_start_time_seconds',
    help: 'Start time of the process since unix epoch in seconds.',
  }).set(performance.timeOrigin / 1000);
}

/** Registers the histograms of sync time and event-loop delay. Returns the function that stops filling them. */
function observeDelays(registry: Registry): () => void {
  const buckets = [0.001, 0.005, 0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
  const kinds = [
    ['disk_sync_duration_seconds', 'Duration of syncs of the state database', diskSyncTimes],
    ['event_loop_delay_seconds', 'Delay of the event loop, sampled once a second', loopDelays],
  ] as const;
  const stopFunctions = kinds.map(([name, help, timings]) => {
    const histogram = new Histogram({
      name: metricPrefix + name,
      help,
      buckets,
      registers: [registry],
    });
    return timings.watch((ms) => histogram.observe(ms / 1000));
  });
  return () => {
    for (const stop of stopFunctions) stop();
  };
}

/** Counts grants to and from this node. Returns the function that stops counting. */
function countGrants(registry: Registry, agent: MeasuredAgent, self: string): () => void {
  const grants = new Counter({
    name: `${metricPrefix}grants_total`,
    help: 'Prefixes that this host granted to or accepted from other hosts',
    labelNames: ['direction'],
    registers: [registry],
  });
  for (const direction of ['given', 'taken']) grants.inc({ direction }, 0);
  const countRecords: Parameters<typeof agent.on<'ownership'>>[1] = (records) => {
    for (const { writer, body } of records) {
      if (body.kind !== 'grant' || writer === body.owner) continue;
      if (writer === self) grants.inc({ direction: 'given' });
      if (body.owner === self) grants.inc({ direction: 'taken' });
    }
  };
  agent.on('ownership', countRecords);
  return () => agent.off('ownership', countRecords);
}

/**
 * Registers the histogram of ADD durations. Returns the function that adds the timings that plugins have recorded since
 * its last call.
 */
function countAdds(registry: Registry, agent: MeasuredAgent): () => Promise<void> {
  const durations = new Histogram({
    name: `${metricPrefix}add_duration_seconds`,
    help: 'Duration of CNI ADDs and Docker address requests; outcome none: the container got no address',
    labelNames: ['outcome'],
    buckets: addDurationBuckets,
    registers: [registry],
  });
  // Start both series at zero: Prometheus's increase() misses the first event of a series that begins with it.
  for (const outcome of ['given', 'none']) durations.zero({ outcome });
  const collectAdds = (): Promise<void> =>
    eachInTurns(agent.takeAdds(), ({ isGiven, ms }) =>
      durations.observe({ outcome: isGiven ? 'given' : 'none' }, ms / 1000),
    );
  detach(collectAdds());
  return collectAdds;
}

const podMetricName = 'hedgerow_pod_addresses';

/** Formats the per-pod metric in slices. prom-client would format all its samples in one turn of the event loop. */
async function podMetric(uses: readonly PodUse[]): Promise<string> {
  const lines = [
    `# HELP ${podMetricName} Addresses allocated to a pod on this host`,
    `# TYPE ${podMetricName} gauge`,
  ];
  await eachInTurns(uses, ({ pod: text, pool, addresses }) => {
    const slash = text.indexOf('/');
    const [namespace, pod] = [text.slice(0, Math.max(0, slash)), text.slice(slash + 1)];
    const labels = `namespace=${quoted(namespace)},pod=${quoted(pod)},pool=${quoted(pool)}`;
    lines.push(`${podMetricName}{${labels}} ${addresses}`);
  });
  return `${lines.join('\n')}\n`;
}

function quoted(value: string): string {
  return `"${value.replace(/[\\"\n]/g, (character) => (character === '\n' ? '\\n' : `\\${character}`))}"`;
}
