// How the cost of durable allocations grows with their number. Run with
//   npm run bench -- --only durable [--write]
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { must } from '@hedgerow/node-agent';
import { createCleanup } from '../tests/support/cleanup.ts';
import { foundAndStart, joinAndStart, quickOptions, start } from '../tests/support/embedded.ts';
import { createHome } from '../tests/support/testNode.ts';
import { until } from '../tests/support/until.ts';
import { createSection, describeMachine } from './page.ts';

const callers = 50;
const cleanup = createCleanup();

async function cpuMs(work: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

try {
  const home = createHome(cleanup);
  const runRoot = mkdtempSync('/dev/shm/hedgerow-');
  cleanup.add(runRoot, () => rmSync(runRoot, { recursive: true }));
  const optionsOf = (name: string) => ({
    ...quickOptions(home, name),
    runDir: `${runRoot}/${name}`,
    tuning: {},
  });
  let agent = await foundAndStart(cleanup, optionsOf('n0'), 'vpn=10.8.0.0/16,routes=none');
  await agent.untilReady();
  for (const name of ['n1', 'n2'])
    await (await joinAndStart(cleanup, optionsOf(name), must(agent.createToken()))).untilReady();
  const add = async (name: string) =>
    must(await agent.allocateDurable({ name, pools: ['vpn'], waitMs: 120_000 }));
  let [count, totalMs] = [0, 0];
  const fill = async (targetCount: number): Promise<void> => {
    while (count < targetCount) await add(String(count++));
  };
  const section = createSection('Durable allocations');
  section.print(
    `${callers} concurrent callers allocate on one of three agents (\`npm run bench -- --only durable\`). The figures are the CPU time of all three. ${describeMachine(tmpdir())}\n`,
  );
  section.print(
    '| addresses | all allocations, s | one more by a single caller, ms | a reboot, s |\n| ---: | ---: | ---: | ---: |',
  );
  for (const targetCount of [1_000, 10_000]) {
    totalMs += await cpuMs(() =>
      Promise.all(Array.from({ length: callers }, () => fill(targetCount))),
    );
    const singleAllocationMs = (await cpuMs(() => fill(targetCount + 100))) / 100;
    await agent.stop();
    rmSync(`${runRoot}/n0`, { recursive: true });
    const bootMs = await cpuMs(async () => {
      agent = await start(cleanup, { ...optionsOf('n0'), bootId: randomUUID() });
      await agent.untilReady();
      await until(
        'all claims are back',
        async () => (await agent.listAddresses()).length === count,
      );
    });
    section.print(
      `| ${targetCount.toLocaleString('en')} | ${(totalMs / 1000).toFixed(1)} | ${singleAllocationMs.toFixed(0)} | ${(bootMs / 1000).toFixed(1)} |`,
    );
  }
  if (process.argv.includes('--write')) section.write();
} finally {
  await cleanup.run();
}
