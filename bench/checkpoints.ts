// What a node holds, stores and downloads as a simulated cluster with checkpoints ages.
import { parseArgs } from 'node:util';
import type { Input } from '../packages/core/src/cluster/index.ts';
import { featureLevel } from '../packages/core/src/membership/levels.ts';
import type { Update } from '../packages/core/src/replica/index.ts';
import {
  allCheckers,
  type Checker,
  type Disk,
  type Machine,
} from '../packages/core/src/testing/index.ts';
import { createBaseSharer } from './churn/sharedBases.ts';
import {
  checkpointWireSize,
  cloneUpdate,
  stateSize,
  storedSize,
  updateWireSize,
} from './churn/sizes.ts';
import { countPieces, dayMs, Turnover } from './churn/turnover.ts';
import { logProgress } from './section.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '100' },
    days: { type: 'string', default: '120' },
    entries: { type: 'string', default: '1024' },
  },
});
const [nodes, days, entries] = [Number(values.nodes), Number(values.days), Number(values.entries)];
const replacementsPerDay = Math.round(nodes / 2);
const periodDays = Math.ceil(days / 12);
/** The last period is compared with the peak of these first days. */
const earlyDays = 30;

/** What the newest node has received so far: updates, and the bytes of checkpoints as the simulator encodes them. */
let received = { updates: [] as Update[], checkpointBytes: 0 };

function countDownload({ index, cluster }: Machine, input: Input): undefined {
  if (index !== cluster.nodes.length - 1) return;
  const payload = input.type === 'message' ? input.message : input;
  if (payload.type === 'checkpointPart') received.checkpointBytes += payload.bytes.length;
  if (payload.type === 'syncUpdate' || payload.type === 'gossip')
    received.updates.push(payload.update);
}

const downloadCounter: Checker = {
  invariant: 'none',
  says: 'counts downloads',
  stepped: countDownload,
};
/** Those that compare whole replicas would take most of the time. */
const checkedInvariants = new Set(['S1', 'S2', 'S3', 'S4', 'S8', 'S17', 'L11']);
const turnover = new Turnover({
  nodes,
  perDay: replacementsPerDay,
  cluster: {
    areReplicasShared: false,
    isGossipPaced: false,
    featureLevels: [featureLevel],
    checkpoints: { entries, everyMs: dayMs / 4 },
    checkers: () => [
      ...allCheckers().filter(({ invariant }) => checkedInvariants.has(invariant)),
      downloadCounter,
      createBaseSharer(),
    ],
  },
});
const { cluster } = turnover.crowd;
const founder = cluster.nodes[0] as Machine;

const columns = ['pieces', 'entries', 'heap', 'state', 'stored', 'download', 'tombstones'] as const;
type Sample = Record<(typeof columns)[number], number>;

function downloadSize(): number {
  const { checkpoint } = founder.disk;
  const scale = checkpoint ? checkpointWireSize(checkpoint) / checkpoint.length : 0;
  return received.updates.reduce(
    (sum, each) => sum + updateWireSize(each),
    received.checkpointBytes * scale,
  );
}

/** Replaces one node, and measures it and the founder. */
function sample(): Omit<Sample, 'heap'> {
  received = { updates: [], checkpointBytes: 0 };
  const joiner = turnover.replaceOne();
  const { replica, replaced } = turnover;
  if (joiner.disk.register.estate.holdings.length === 0)
    throw new Error(`${joiner.name} has no space`);
  return {
    pieces: countPieces(replica).pieces,
    entries: replica.size,
    state: stateSize(founder.state ?? {}),
    stored: storedSize(founder.disk),
    download: replaced % 3 === 0 ? downloadSize() : 0,
    tombstones: replica.checkpoint?.base.tombstones.bytes.length ?? 0,
  };
}

function heapUsed(): number {
  if (gc === undefined) throw new Error('run Node with --expose-gc');
  // Buffers and entries of weak maps are freed only by a later collection.
  for (let times = 0; times < 3; times += 1) gc();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/** The memory of a replica that is loaded from this disk. It shares no objects with the cluster. Several are loaded, against noise. */
function replicaHeapBytes(disk: Disk): number {
  const before = heapUsed();
  const replicas = Array.from({ length: 4 }, () => {
    const copy = disk.copy();
    copy.updates = disk.updates.map(cloneUpdate);
    return cluster.replicas.load(founder.signer, copy);
  });
  const size = (heapUsed() - before) / replicas.length;
  if (size <= 0) throw new Error('the heap shrank while replicas were loaded');
  return size;
}

const peakSample = (samples: readonly Partial<Sample>[]): Sample =>
  Object.fromEntries(
    columns.map((name) => [name, Math.max(...samples.map((each) => each[name] ?? 0))]),
  ) as Sample;

/** The peaks of some days. The heap is measured once, where the founder had the most entries. */
function simulatePeriod(from: number, to: number): Sample {
  const samples: Partial<Sample>[] = [];
  let fullest = { entries: 0, disk: founder.disk };
  for (let day = from; day <= to; day += 1) {
    for (let count = 0; count < replacementsPerDay; count += 1) {
      const next = sample();
      samples.push(next);
      if (next.entries > fullest.entries) fullest = { ...next, disk: founder.disk.copy() };
    }
    const seconds = (process.cpuUsage().user / 1e6).toFixed(0);
    logProgress(
      `day ${day}, ${seconds} CPU seconds: ${JSON.stringify(peakSample(samples.slice(-replacementsPerDay)))}`,
    );
  }
  return peakSample([...samples, { heap: replicaHeapBytes(fullest.disk) }]);
}

console.log(`Each day, ${replacementsPerDay} of ${nodes} nodes are replaced, alternately by \`leave\` and by death and \`forget\`. A day is compressed into an hour of virtual time, and so are
the hold-down and the 6 h between checkpoints. Heartbeats run every minute, and a checkpoint is due at ${entries} entries (default: 1024). The checkers of
${[...checkedInvariants].join(', ')} are on. The proposer and the founder compute each base; to save time, the other nodes get the proposer's result.

The founder, which is never replaced, is measured after each replacement, and a row shows the peaks of its days. Sizes are in kB. Encoded sizes use member ids of
their real length. "Replica" is the heap of the simulator's replica when loaded from the founder's disk. "State" is the rest of the reducer's state, serialized.
"Stored" is the checkpoint, later entries and all registers, without SQLite's overhead. "Download" is what a joining node receives of checkpoints and
entries before the next replacement, compressed as on the wire; every third one is measured. All sizes include the tombstones.

| days | generation | pieces | entries | replica | state | stored | download | tombstones |
| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |`);
const earlyPeaks: Sample[] = [];
let last = peakSample([{}]);
for (let from = 1; from <= days; from += periodDays) {
  const to = Math.min(days, from + periodDays - 1);
  last = simulatePeriod(from, to);
  if (to <= earlyDays) earlyPeaks.push(last);
  const cells = columns.map((name, at) => Math.round(last[name] / (at < 2 ? 1 : 1000)));
  const generation = turnover.replica.checkpoint?.generation ?? 0;
  console.log(`| ${[`${from} to ${to}`, generation, ...cells].join(' | ')} |`);
}
const ratios = columns
  .slice(0, -1)
  .map((name) => (last[name] / peakSample(earlyPeaks)[name]).toFixed(2));
if (days > earlyDays)
  console.log(`| last row ÷ peak of the first ${earlyDays} days | | ${ratios.join(' | ')} | |`);
console.log(`
The run took ${(process.cpuUsage().user / 60e6).toFixed(1)} CPU minutes.`);
