// How much of an agent's start is Hedgerow's own code: the rest is a floor for tuning that code.
//   npm run bench -- --only floor [--nodes 20] [--write]
import { readdirSync, readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { createHome, createNode, type TestNode } from '../tests/support/testNode.ts';
import { type Started, start } from './agents.ts';
import { circumstances, createSection, machine } from './page.ts';

const { values } = parseArgs({
  options: { nodes: { type: 'string', default: '20' }, write: { type: 'boolean', default: false } },
});
const bundle = 'hedgerow.bundle.js';
const map = new SourceMap(
  JSON.parse(readFileSync(new URL(`../dist/lib/${bundle}.map`, import.meta.url), 'utf8')),
);
const own = "Hedgerow's own code, with SQLite";
const dependencies = 'libp2p and other dependencies';
const runtime = 'Node: loading, cryptography, system calls, garbage collection';

function partOf({ callFrame: { url, lineNumber, columnNumber } }: Profiler.ProfileNode): string {
  if (!url.endsWith(bundle)) return runtime;
  const entry = map.findEntry(lineNumber, columnNumber);
  return 'originalSource' in entry && entry.originalSource.includes('node_modules')
    ? dependencies
    : own;
}

/** The share of the busy samples that each part has, over all profiles in a directory. */
function sharesIn(folder: string): (part: string) => string {
  const nodes = readdirSync(folder)
    .flatMap(
      (name): Profiler.ProfileNode[] => JSON.parse(readFileSync(join(folder, name), 'utf8')).nodes,
    )
    .filter(({ callFrame }) => callFrame.functionName !== '(idle)');
  const hits = (some: readonly Profiler.ProfileNode[]): number =>
    some.reduce((sum, { hitCount = 0 }) => sum + hitCount, 0);
  return (part) =>
    `${((100 * hits(nodes.filter((each) => partOf(each) === part))) / hits(nodes)).toFixed(0)} %`;
}

async function profiled(node: TestNode, folder: string, intervalUs: number): Promise<Started> {
  process.env['NODE_OPTIONS'] =
    `--cpu-prof --cpu-prof-interval=${intervalUs} --cpu-prof-dir=${folder}`;
  const started = await start(node);
  delete process.env['NODE_OPTIONS'];
  return started;
}

const cleanup = createCleanup();
const section = createSection('Where the CPU of a start goes');
try {
  const conditions = circumstances();
  const home = createHome(cleanup);
  const [alone, together] = [join(home, 'alone'), join(home, 'together')];
  const founder = await createNode(cleanup, home, 'n0');
  const token = await founder.init('default=10.0.0.0/8');
  await (await start(founder)).agent.stop();
  for (let run = 0; run < 9; run += 1) await (await profiled(founder, alone, 2_000)).agent.stop();
  const all = [await profiled(founder, together, 10_000)];
  while (all.length < Number(values.nodes)) {
    const node = await createNode(cleanup, home, `n${all.length}`);
    await node.join(token);
    all.push(await profiled(node, together, 10_000));
  }
  for (const { agent } of all) await agent.stop();
  const columns = [sharesIn(alone), sharesIn(together)];
  section.print(`\`npm run bench -- --only floor\` samples the main thread of agents, from their start until they are ready and have been stopped.
A sample counts for the function that is running; idle samples are left out. The last two rows are the floor for tuning Hedgerow's code:
only fewer messages, signatures or dependencies lower them. Samples measure elapsed time, so waiting for the disk or a core counts too.

Machine: ${machine(home)};
${conditions}.

| | one node | a cluster of ${values.nodes} |
| --- | ---: | ---: |`);
  for (const part of [own, dependencies, runtime])
    section.print(`| ${part} | ${columns.map((share) => share(part)).join(' | ')} |`);
} finally {
  await cleanup.run();
}
if (values.write) section.write();
