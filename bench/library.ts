// What importing `@hedgerow/node-agent` costs a program, beside release 0.1.2. Both builds are measured in turns.
//   npm run bench -- --only library [--runs 7] [--write]
import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { createHome } from '../tests/support/testNode.ts';
import { createSection, describeMachine, median } from './page.ts';
import { buildOfVersion } from './releases.ts';

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '7' }, write: { type: 'boolean', default: false } },
});
const labels = ['empty program', 'after the import', 'after the first allocation'].flatMap(
  (stage) => [`${stage}, CPU in ms`, `${stage}, resident MB`],
);

/** Prints one figure for each label. */
const program = `
const figures = [];
const measure = ({ user, system } = process.cpuUsage()) => figures.push((user + system) / 1000, process.memoryUsage.rss() / 2 ** 20);
measure();
const { createAgent, initCluster, must } = await import('@hedgerow/node-agent');
measure();
const [stateDir, runDir] = ['/state', '/run'].map((name) => process.argv[1] + name);
must(initCluster({ stateDir, cluster: 'bench', pools: ['default=10.244.0.0/16'] }));
const agent = must(await createAgent({ stateDir, runDir, listen: ['/ip4/127.0.0.1/tcp/0'] }));
must(await agent.allocate({ pool: 'default', attachment: 'one' }));
measure();
await agent.stop();
console.log(JSON.stringify(figures));`;

function measure(tree: string, home: string): readonly number[] {
  const args = ['--input-type=module', '-e', program, mkdtempSync(join(home, 'node-'))];
  const cwd = join(tree, 'packages', 'node-agent');
  return JSON.parse(execFileSync(process.execPath, args, { cwd, encoding: 'utf8' }));
}

const section = createSection('The library');
const cleanup = createCleanup();
try {
  const home = createHome(cleanup);
  const { tree } = await buildOfVersion('0.1.2');
  const runs = Array.from({ length: Number(values.runs) }, () => ({
    old: measure(tree, home),
    today: measure(join(import.meta.dirname, '..'), home),
  }));
  const rows = labels.map((label, at) => {
    const before = median(runs.map(({ old }) => old[at] ?? Number.NaN));
    const now = median(runs.map(({ today }) => today[at] ?? Number.NaN));
    return `| ${label} | ${now.toFixed(0)} | ${before.toFixed(0)} | ${(now / before).toFixed(2)} |`;
  });
  section.print(`\`npm run bench -- --only library\` runs a program that imports \`@hedgerow/node-agent\`, founds a cluster and allocates an address,
with this build and 0.1.2 in turns. Each figure covers the whole process, and is the median of ${values.runs} runs.

Machine: ${describeMachine(home)}.

| | this build | 0.1.2 | ratio |
| --- | ---: | ---: | ---: |
${rows.join('\n')}`);
} finally {
  await cleanup.run();
}
if (values.write) section.write();
