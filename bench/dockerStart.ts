// Compares the start of containers on Hedgerow's network with Docker's own networks.
import { parseArgs } from 'node:util';
import {
  lifecycleCpuMs,
  prepareNames,
  prepareStart,
  startContainersUpTo,
  timeCompose,
  timeName,
  timeStart,
} from './dockerStart/measures.ts';
import { createSides, type Side, withSwarm } from './dockerStart/sides.ts';
import { formatPairs, measurePairs } from './pairs.ts';
import { logProgress, runSection } from './section.ts';
import { type Row, table } from './tables.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '7' },
    beside: { type: 'string', default: '30,300' },
  },
});
const runs = Number(values.runs);

await runSection(async (cleanup) => {
  const sides = await createSides(cleanup);
  const rows: Row[] = [];
  async function addRow(
    label: string,
    pairs: number,
    measure: (side: Side, run: number) => Promise<number>,
  ): Promise<void> {
    logProgress(label);
    rows.push([label, ...formatPairs(await measurePairs(pairs, sides, measure))]);
  }
  await Promise.all(sides.map(prepareStart));
  await addRow('`compose up`, 15 services', runs, timeCompose);
  await withSwarm(sides[1], async () => {
    await Promise.all(sides.map(prepareNames));
    await addRow('start, until another host resolves the name', runs, timeName);
    for (const { host } of sides) await host.sh('docker rm -f $(docker ps -q)');
  });
  for (const count of values.beside.split(',').map(Number)) {
    logProgress(`starting ${count} containers`);
    await Promise.all(sides.map((side) => startContainersUpTo(side, count)));
    await addRow(`\`docker start\` beside ${count} containers`, 3 * runs, timeStart);
    await addRow(`a container's CPU beside ${count}`, runs, lifecycleCpuMs);
  }
  const version = await sides[0].host.sh("docker version -f '{{.Server.Version}}'");
  return `Hosts that \`hedgerow up\` set up take turns with hosts that have only Docker ${version}: a bridge, or for names Swarm's overlay.
A ratio is the median over these pairs. A container's CPU is the whole host's, for \`run\`, \`stop\`, \`start\`, \`stop\` and \`rm\`.

${table(['ms', 'Hedgerow', "Docker's own", 'ratio'], rows)}`;
});
