// Ephemeral workers of `openRanges` join, die and are removed.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { RangesOptions } from '@hedgerow/node-agent';
import { createCleanup } from '../tests/support/cleanup.ts';
import { type Remote, startRemote } from '../tests/support/remote.ts';
import { createHome } from '../tests/support/testNode.ts';
import type { WorkerHost } from './ranges/workerHost.ts';
import { logProgress } from './section.ts';
import { table } from './tables.ts';

const batchSize = 10;
const { values } = parseArgs({
  options: {
    count: { type: 'string', default: '1000' },
  },
});
const count = Number(values.count);
if (!(count >= 2 * batchSize) || count % batchSize !== 0)
  throw new Error(`--count must be a multiple of ${batchSize}, from ${2 * batchSize} up.`);

type Host = Remote<WorkerHost>;

/** The CPU milliseconds of one batch, per worker. */
interface Sample {
  readonly workerMs: number;
  readonly lastingMs: number;
  readonly removalMs: number;
  readonly longestWaitMs: number;
}

const cleanup = createCleanup();
const home = createHome(cleanup);
const sum = (all: readonly number[]): number => all.reduce((total, each) => total + each, 0);
const cpuOf = async (hosts: readonly Host[]): Promise<number> =>
  sum(await Promise.all(hosts.map((host) => host.call('cpuMs'))));

function startHost(name: string): Host {
  const command = [process.execPath, join(import.meta.dirname, 'ranges/workerHost.ts')];
  const host = startRemote<WorkerHost>(command, join(home, `${name}.log`));
  cleanup.add('a peer', host.kill);
  return host;
}

function optionsOf(name: string): RangesOptions {
  const pools = ['pods=10.244.0.0/16,block=24'];
  return { name, stateDir: join(home, name), listen: ['/ip4/127.0.0.1/tcp/0'], pools };
}

/** Starts ten workers, kills them once each has a range, and removes them. A refusal or a duplicate range ends the run. */
async function runBatch(lasting: readonly Host[], sponsor: Host, first: number): Promise<Sample> {
  const names = Array.from({ length: batchSize }, (_, at) => `w${first + at}`);
  const workers = names.map((name) => ({ name, host: startHost(name) }));
  const hosts = workers.map(({ host }) => host);
  // Each batch gets a new invitation, because one admits at most 1,024 members.
  const invitation = await sponsor.call('invite');
  const importMs = await cpuOf(hosts);
  const beforeMs = await cpuOf(lasting);
  const joins = await Promise.all(
    workers.map(({ name, host }) =>
      host.call('open', { ...optionsOf(name), join: invitation, ephemeral: true }),
    ),
  );
  const joinedMs = await cpuOf(lasting);
  if (new Set(joins.map(({ cidr }) => cidr)).size < batchSize)
    throw new Error('Two workers have the same range.');
  await Promise.all(hosts.map((host) => host.kill()));
  for (const { id } of joins) await sponsor.call('remove', id);
  for (const name of names) rmSync(join(home, name), { recursive: true });
  return {
    workerMs: (sum(joins.map(({ cpuMs }) => cpuMs)) - importMs) / batchSize,
    lastingMs: (joinedMs - beforeMs) / batchSize,
    removalMs: ((await cpuOf(lasting)) - joinedMs) / batchSize,
    longestWaitMs: Math.max(...joins.map(({ waitMs }) => waitMs)),
  };
}

async function measure(): Promise<readonly Sample[]> {
  const founder = startHost('a');
  await founder.call('open', { ...optionsOf('a'), create: true });
  const lasting = [founder];
  for (const name of ['b', 'c']) {
    const host = startHost(name);
    await host.call('open', { ...optionsOf(name), join: await founder.call('invite') });
    lasting.push(host);
  }
  const samples: Sample[] = [];
  for (let done = 0; done < count; done += batchSize) {
    const sample = await runBatch(lasting, founder, done);
    samples.push(sample);
    const figures = Object.entries(sample).map(([name, ms]) => `${name} ${ms.toFixed(0)}`);
    const generation = await founder.call('generation');
    logProgress(`${done + batchSize} workers, checkpoint ${generation}: ${figures.join(', ')}`);
  }
  return samples;
}

function report(samples: readonly Sample[]): void {
  const compared = Math.min(100 / batchSize, samples.length >> 1);
  const row = (label: string, pick: (sample: Sample) => number): readonly string[] => {
    const mean = (part: readonly Sample[]): number => sum(part.map(pick)) / compared;
    const [first, last] = [mean(samples.slice(0, compared)), mean(samples.slice(-compared))];
    return [label, first.toFixed(0), last.toFixed(0), (last / first).toFixed(2)];
  };
  const rows = [
    row('a join', ({ workerMs, lastingMs }) => workerMs + lastingMs),
    row('of that, in the worker', ({ workerMs }) => workerMs),
    row('of that, in the lasting peers', ({ lastingMs }) => lastingMs),
    row('a removal', ({ removalMs }) => removalMs),
  ];
  const longestWaitMs = Math.max(...samples.map((each) => each.longestWaitMs));
  console.log(`${count} ephemeral workers of \`openRanges\` pass through a /16 of /24s, beside three lasting peers. Each is a process.
Ten join at once, are killed when each has its range, and are removed. A join counts from the call of \`openRanges\`, without the import of the library.
All settings are the defaults.

${table(['CPU ms', `first ${compared * batchSize}`, `last ${compared * batchSize}`, 'ratio'], rows)}

No worker was refused. The longest join took ${(longestWaitMs / 1000).toFixed(1)} s.`);
}

try {
  report(await measure());
} finally {
  await cleanup.run();
}
