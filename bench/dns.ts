// Measures how soon a name resolves on another host, and what names cost an idle agent. Run as root with
//   npm run bench -- --only dns [--runs 10] [--idle 60] [--write]
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { resolveIn, turnNamesOn } from '../tests/network/namedCluster.ts';
import {
  createRoutedCluster,
  type Member,
  type Pod,
  restart,
  startPod,
} from '../tests/network/routedCluster.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { usageWithChildren } from '../tests/support/processUsage.ts';
import { until } from '../tests/support/until.ts';
import { circumstances, createSection, machine, median } from './page.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '10' },
    idle: { type: 'string', default: '60' },
    write: { type: 'boolean' },
  },
});
const idleMs = Number(values.idle) * 1000;
const cleanup = createCleanup();
const began = circumstances();

async function idleRow(label: string, { agent }: Member): Promise<string[]> {
  await sleep(idleMs / 2);
  const before = await until('usage', () => usageWithChildren(agent.pid));
  await sleep(idleMs);
  const after = await until('usage', () => usageWithChildren(agent.pid));
  return [
    label,
    (((after.cpuMs - before.cpuMs) * 60_000) / idleMs).toFixed(0),
    after.residentMb.toFixed(0),
  ];
}

async function timeLookup({ host }: Member, name: string, { addresses }: Pod): Promise<number> {
  const beganMs = performance.now();
  await until(
    `${name} resolves`,
    async () => String(await resolveIn(host, `${name}.lab`)) === String(addresses),
  );
  return performance.now() - beganMs;
}

try {
  const cluster = await createRoutedCluster(cleanup, 'vxlan');
  const [a, b, c] = cluster.members;
  for (const member of cluster.members) await restart(member, 'vxlan', '--forwarding', 'on');
  const off = await idleRow('names off', a);
  for (const member of cluster.members) await turnNamesOn(cleanup, cluster, member);
  const on = await idleRow('names on', a);
  const times = { new: [] as number[], moved: [] as number[] };
  for (let run = 0; run < Number(values.runs); run++) {
    const name = `db${run}`;
    const first = await startPod(cluster, b, {}, name);
    times.new.push(await timeLookup(a, name, first));
    await first.remove();
    times.moved.push(await timeLookup(a, name, await startPod(cluster, c, {}, name)));
  }
  const rows = Object.entries(times).map(([label, ms]) => [
    label,
    median(ms).toFixed(0),
    Math.max(...ms).toFixed(0),
  ]);
  const section = createSection('Names in DNS');
  section.print(`A container starts on one host and then moves to a second, ${values.runs} times (\`npm run bench -- --only dns\`). A time runs from the end of
the ADD until a third host resolves exactly the new addresses. The goal is 2,000 ms. The agents have the short timers of the tests.

Machine: ${machine('.')}; ${began}.

${table(['<container', 'median, ms', 'slowest, ms'], rows)}

${table(['<idle agent', 'CPU in ms per minute', 'resident MB'], [off, on])}`);
  if (values.write) section.write();
} finally {
  await cleanup.run();
}
