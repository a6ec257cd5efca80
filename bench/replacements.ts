// The database of a joining node while the members of a small cluster are replaced again and again. Run with
//   npm run bench -- --only replacements [--count 320] [--entries 256] [--write]
import { copyFileSync, existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { parseArgs } from 'node:util';
import { must } from '@hedgerow/core';
import { CheckpointCluster, generationOf } from '../tests/support/checkpointCluster.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { createSection, logProgress, median } from './page.ts';

const { values } = parseArgs({
  options: {
    count: { type: 'string', default: '320' },
    entries: { type: 'string', default: '256' },
    write: { type: 'boolean', default: false },
  },
});
const [count, checkpointEntries] = [Number(values.count), Number(values.entries)];
const rows = 8;

interface Sample {
  readonly generation: number;
  readonly kilobytes: number;
}

/** The size that the file has once SQLite has merged its write-ahead log into it, without the reserved room. */
function databaseKb(home: string, stateDir: string): number {
  const copy = mkdtempSync(join(home, 'copy-'));
  for (const name of ['hedgerow.db', 'hedgerow.db-wal'])
    if (existsSync(join(stateDir, name))) copyFileSync(join(stateDir, name), join(copy, name));
  const database = new DatabaseSync(join(copy, 'hedgerow.db'));
  database.exec('VACUUM; PRAGMA wal_checkpoint(TRUNCATE)');
  database.close();
  const { size } = statSync(join(copy, 'hedgerow.db'));
  rmSync(copy, { recursive: true });
  return Math.round(size / 1000);
}

/** Replaces the oldest member other than the founder, and measures the new one. */
async function replace(cluster: CheckpointCluster, at: number, token: string): Promise<Sample> {
  const [old, name] = [`n${at}`, `n${at + 4}`];
  const { member } = cluster.agent(old);
  if (at % 2 === 0) {
    must(cluster.agent(old).release({ attachment: 'pod' }));
    await cluster.leave(old);
  } else {
    await cluster.stop(old);
    await cluster.forget(member);
  }
  rmSync(join(cluster.home, old), { recursive: true });
  const agent = await cluster.join(name, token);
  must(await agent.allocate({ pool: 'default', attachment: 'pod', waitMs: 300_000 }));
  await cluster.untilGuarded();
  await cluster.untilAgreed();
  const { stateDir } = await cluster.optionsOf(name);
  return { generation: generationOf(agent), kilobytes: databaseKb(cluster.home, stateDir) };
}

const peakKb = (samples: readonly Sample[]): number =>
  Math.max(...samples.map(({ kilobytes }) => kilobytes));

const cleanup = createCleanup();
try {
  const tuning = { heartbeatMs: 300, reclaimMs: 30_000, checkpointEntries, checkpointMs: 1000 };
  const cluster = await new CheckpointCluster(cleanup, tuning).form('n0', 'n1', 'n2', 'n3');
  const token = must(cluster.agent('alder').createToken());
  const founder = (await cluster.optionsOf('alder')).stateDir;
  const samples: Sample[] = [];
  const lines: string[] = [];
  for (let row = 1; row <= rows; row++) {
    const from = samples.length;
    while (samples.length < (count * row) / rows) {
      samples.push(await replace(cluster, samples.length, token));
      logProgress(`${samples.length} of ${count}: ${JSON.stringify(samples.at(-1))}`);
    }
    const rowSamples = samples.slice(from);
    const sizes = `${median(rowSamples.map(({ kilobytes }) => kilobytes))} / ${peakKb(rowSamples)}`;
    const cells = [`${from + 1} to ${samples.length}`, rowSamples.at(-1)?.generation, sizes];
    lines.push(`| ${[...cells, databaseKb(cluster.home, founder)].join(' | ')} |`);
  }
  const [first, second] = [peakKb(samples.slice(0, count / 2)), peakKb(samples.slice(count / 2))];
  const section = createSection('Five agents that are replaced');
  section.print(`Five real agents run in one process, each with its own database and TCP port on loopback (\`npm run bench -- --only replacements\`). The founder stays. The oldest of
the others is replaced ${count} times, alternately by \`leave\` and by stopping it and running \`forget --now\`. Timers are short: a heartbeat every ${tuning.heartbeatMs} ms, and a checkpoint
at ${checkpointEntries} entries, at most one per second. A joining node's database is measured once the node has an address, guardians and the same view as the others. Sizes are
those of the file with its write-ahead log merged.
`);
  section.print(
    "| replacements | generation at the end | a joining node's database, kB | the founder's at the end, kB |\n| --- | ---: | ---: | ---: |",
  );
  for (const line of lines) section.print(line);
  section.print(
    `\nThe largest database of a joining node in the second half is ${(second / first).toFixed(2)} times the largest in the first (${second} and ${first} kB).`,
  );
  if (values.write) section.write();
} finally {
  await cleanup.run();
}
