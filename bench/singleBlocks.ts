// How the cost of a /16 of single-address blocks grows with the addresses that one node holds. Run with
//   npm run bench -- --only singles [--write]
import { mkdtempSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createCleanup } from '../tests/support/cleanup.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import { thisBuild } from '../tests/support/testNode.ts';
import { createCaller, mustSucceed, subnet } from './cni/caller.ts';
import { foundCluster } from './cni/cluster.ts';
import { count, figure } from './cni/results.ts';
import { circumstances, createSection, machine, progress } from './page.ts';
import { table } from './tables.ts';

const [usual, atOnce, idleSeconds] = [100, 20, 5];
const cleanup = createCleanup();

try {
  const base = mkdtempSync('/dev/shm/hedgerow-');
  cleanup.add(base, () => rmSync(base, { recursive: true }));
  const where = `${machine(base)}; ${circumstances()}`;
  const caller = await createCaller(cleanup, base);
  const pool = `default=${subnet},block=32`;
  const { founder, grow } = await foundCluster(cleanup, caller, thisBuild, pool);
  const agents = [founder, ...(await grow(3))];
  const ipam = { type: 'hedgerow-ipam', runDir: founder.place.runDir };
  const programs = [caller.program(caller.install(thisBuild.hedgerowIpam), ipam)];
  const job = { kind: 'burst', verb: 'ADD', count: atOnce, limitMs: 30_000, programs } as const;
  const cpuMs = (): number => agents.reduce((sum, { pid }) => sum + usageOf(pid).cpuMs, 0);
  let [held, addMs, busyMs] = [0, 0, 0];
  const fillTo = async (goal: number): Promise<readonly number[]> => {
    progress(`allocating up to ${goal}`);
    const beforeMs = cpuMs();
    for (; held < goal; held += atOnce) {
      const calls = mustSucceed('a burst', await caller.run({ ...job, prefix: `c${held}-` }));
      addMs += Math.max(...calls.map(({ ms }) => ms));
    }
    // The agent opens its spare blocks again.
    await sleep(2000);
    const afterMs = cpuMs();
    busyMs += afterMs - beforeMs;
    await sleep(idleSeconds * 1000);
    const idlePercent = (cpuMs() - afterMs) / idleSeconds / 10;
    return [addMs / 1000, busyMs / 1000, idlePercent, usageOf(founder.pid).residentMb];
  };
  const [few, many] = [await fillTo(usual), await fillTo(10 * usual)];
  const rows = [
    [count(usual), ...few.map(figure)],
    [count(10 * usual), ...many.map(figure)],
    ['ratio', ...many.map((value, at) => figure(value / (few[at] ?? Number.NaN)))],
  ];
  const section = createSection('A large pool of single-address blocks');
  section.print(`One of three agents serves ADDs from a /16 with \`block=32\`, ${atOnce} at a time (\`npm run bench -- --only singles\`). The CPU figures cover all three
agents, and the memory is that of the allocating one. A ratio of 10 is linear growth.

Machine: ${where}.

${table(['addresses', 'all ADDs, s', 'CPU for them, s', 'idle CPU, % of a core', 'resident MB'], rows)}`);
  if (process.argv.includes('--write')) section.write();
} finally {
  await cleanup.run();
}
