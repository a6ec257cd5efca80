// Compares the start of containers on Hedgerow's network with Docker's own networks. Run as root with
//   npm run bench -- --only start [--runs 9] [--beside 30,300] [--write]
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { createBaselineSide } from './dockerStart/floor.ts';
import {
  lifecycleCpuMs,
  prepareNames,
  prepareStart,
  startContainersUpTo,
  timeCompose,
  timeName,
  timeStart,
} from './dockerStart/measures.ts';
import { createSides, withSwarm } from './dockerStart/sides.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
import { measurePairs, type Pair, spreadsOf } from './pairs.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '9' },
    beside: { type: 'string', default: '30,300' },
    write: { type: 'boolean' },
  },
});
const runs = Number(values.runs);
const cleanup = createCleanup();
const rows: (readonly string[])[] = [];

function addRow(label: string, goal: number | 'none', pairs: readonly Pair[]): void {
  const { ours, peer, ratio } = spreadsOf(pairs);
  const [middle, lowest, highest] = ratio;
  const verdict =
    goal === 'none' ? goal : `${goal.toFixed(2)}: ${Number(middle) <= goal ? 'met' : '**missed**'}`;
  const row = [
    label,
    String(pairs.length),
    ours[0],
    peer[0],
    middle,
    `${lowest} to ${highest}`,
    verdict,
  ];
  rows.push(row);
  logProgress(row.join(' | '));
}

// Without its hosts, the measurement fails, which ends the run.
let interrupted: Promise<void> | undefined;
process.once('SIGINT', () => {
  interrupted = cleanup.run();
});

try {
  const conditions = describeDateAndLoad();
  const sides = await createSides(cleanup);
  logProgress('the hosts are up');
  const baseline = await createBaselineSide(cleanup, sides[1]);
  const baselineSides = [baseline, sides[1]] as const;
  await Promise.all([...sides, baseline].map(prepareStart));
  const composeRuns = Math.ceil(runs / 2);
  addRow('`compose up` of 15 services', 1.1, await measurePairs(composeRuns, sides, timeCompose));
  addRow(
    '`compose up` again after `down`',
    1.1,
    await measurePairs(composeRuns, sides, timeCompose),
  );
  addRow(
    'floor: `compose up`',
    'none',
    await measurePairs(composeRuns, baselineSides, timeCompose),
  );
  await Promise.all(baselineSides.map((side) => startContainersUpTo(side, 1)));
  addRow(
    'floor: `docker start`',
    'none',
    await measurePairs(2 * runs + 1, baselineSides, timeStart),
  );
  await Promise.all(baselineSides.map((side) => startContainersUpTo(side, 30)));
  addRow(
    "floor: the host's CPU beside 30",
    'none',
    await measurePairs(runs, baselineSides, lifecycleCpuMs),
  );
  for (const { host } of baselineSides) await host.sh('docker rm -f $(docker ps -q)');
  await withSwarm(sides[1], async () => {
    await Promise.all(sides.map(prepareNames));
    addRow(
      'from the start until another host has the name',
      1,
      await measurePairs(runs, sides, timeName),
    );
    for (const { host } of sides) await host.sh('docker rm -f $(docker ps -q)');
  });
  for (const count of values.beside.split(',').map(Number)) {
    await Promise.all(sides.map((side) => startContainersUpTo(side, count)));
    addRow(
      `\`docker start\` beside ${count} containers`,
      1.05,
      await measurePairs(2 * runs + 1, sides, timeStart),
    );
    addRow(
      `the host's CPU for a container's life beside ${count}`,
      1.15,
      await measurePairs(runs, sides, lifecycleCpuMs),
    );
  }
  const version = await sides[0].host.sh("docker version -f '{{.Server.Version}}'");
  const section = createSection('Starting Docker containers');
  section.print(`Two systemd hosts are set up by the package and \`hedgerow up\`, and two have only Docker ${version} (\`npm run bench -- --only start --runs ${runs} --beside ${values.beside}\`).
The containers are on the network \`hedgerow\`, or on a user-defined bridge. Names are compared with Swarm's overlay, by a query every 20 ms.
All hosts are namespaces on one machine, which may have other work. So the sides take turns in alternating order, and a ratio is the median of those within a pair.
CPU time is that of the host's cgroup, for \`run\`, \`stop\`, \`start\`, \`stop\` and \`rm\`, and the following 1.2 s.
In the floor rows, a host without Hedgerow takes its place. Its IPAM driver answers at once, stores nothing and serves no names.
Docker before 29 names no container in its request, so the start of a container that has run before waits while the driver lists all containers.

Machine: ${describeMachine('.')}; ${conditions}.

${table(['<measure', 'pairs', 'Hedgerow, ms', 'Docker, ms', 'ratio', 'range', '<goal, at most'], rows)}`);
  if (values.write) section.write();
} finally {
  await interrupted;
  await cleanup.run();
}
