// How much of an agent's start, and of a burst in a small pool, is Hedgerow's own code: the rest is a floor for tuning that code.
//   npm run bench -- --only floor [--nodes 20] [--write]
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { createHome, createNode, type TestNode, thisBuild } from '../tests/support/testNode.ts';
import { type StartedAgent, startAndMeasure } from './agents.ts';
import { createCaller, mustSucceed } from './cni/caller.ts';
import { startFounder } from './cni/cluster.ts';
import { createSection, describeDateAndLoad, describeMachine } from './page.ts';

const { values } = parseArgs({
  options: { nodes: { type: 'string', default: '20' }, write: { type: 'boolean', default: false } },
});
const bundle = 'hedgerow.bundle.js';
const map = new SourceMap(
  JSON.parse(readFileSync(new URL(`../dist/lib/${bundle}.map`, import.meta.url), 'utf8')),
);
const ownCodeLabel = "Hedgerow's own code, with SQLite";
const dependenciesLabel = 'libp2p and other dependencies';
const runtimeLabel = 'Node: loading, cryptography, system calls, garbage collection';

function classifyFrame({
  callFrame: { url, lineNumber, columnNumber },
}: Profiler.ProfileNode): string {
  if (!url.endsWith(bundle)) return runtimeLabel;
  const entry = map.findEntry(lineNumber, columnNumber);
  return 'originalSource' in entry && entry.originalSource.includes('node_modules')
    ? dependenciesLabel
    : ownCodeLabel;
}

/** A span of the monotonic clock, which profiles use too. Microseconds. */
type Span = readonly [fromUs: number, toUs: number];

function nowUs(): number {
  return Number(process.hrtime.bigint() / 1000n);
}

/** Returns the running function of each busy sample in a span. */
function busySamples(profile: Profiler.Profile, [fromUs, toUs]: Span): Profiler.ProfileNode[] {
  const { nodes, samples = [], timeDeltas = [] } = profile;
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const busy: Profiler.ProfileNode[] = [];
  let atUs = profile.startTime;
  for (const [at, id] of samples.entries()) {
    atUs += timeDeltas[at] ?? 0;
    const node = byId.get(id);
    if (node === undefined || node.callFrame.functionName === '(idle)') continue;
    if (atUs >= fromUs && atUs <= toUs) busy.push(node);
  }
  return busy;
}

/** The share of the busy samples that each part has, over all profiles in a directory. */
function readProfileShares(folder: string, span: Span = [0, Infinity]): (part: string) => string {
  const parts = readdirSync(folder)
    .flatMap((name) => busySamples(JSON.parse(readFileSync(join(folder, name), 'utf8')), span))
    .map(classifyFrame);
  return (part) =>
    `${((100 * parts.filter((each) => each === part).length) / parts.length).toFixed(0)} %`;
}

/** Makes the programs that `work` starts write a profile into `folder` when they exit. */
async function withProfiling<T>(
  folder: string,
  intervalUs: number,
  work: () => Promise<T>,
): Promise<T> {
  process.env['NODE_OPTIONS'] =
    `--cpu-prof --cpu-prof-interval=${intervalUs} --cpu-prof-dir=${folder}`;
  const result = await work();
  delete process.env['NODE_OPTIONS'];
  return result;
}

function startProfiled(node: TestNode, folder: string, intervalUs: number): Promise<StartedAgent> {
  return withProfiling(folder, intervalUs, () => startAndMeasure(node));
}

/** Profiles the bursts of `smallPool.ts`, and returns their span. */
async function profileBursts(folder: string): Promise<Span> {
  const base = mkdtempSync('/dev/shm/hedgerow-');
  cleanup.add(base, () => rmSync(base, { recursive: true }));
  const caller = await createCaller(cleanup, base);
  const pools = [0, 1, 2].map((at) => `p${at}=10.244.${at}.0/26,block=32`);
  const agents = await withProfiling(folder, 5_000, async () => {
    const { founder, grow } = await startFounder(cleanup, caller, thisBuild, ...pools);
    return [founder, ...(await grow(12))];
  });
  const plugin = caller.install(thisBuild.hedgerowIpam);
  const fromUs = nowUs();
  for (const [at, { place }] of agents.slice(-pools.length).entries()) {
    const ipam = { type: 'hedgerow-ipam', runDir: place.runDir, pools: [`p${at}`] };
    const job = { kind: 'burst', verb: 'ADD', prefix: 'b', count: 50, limitMs: 40_000 } as const;
    mustSucceed('a burst', await caller.run({ ...job, programs: [caller.program(plugin, ipam)] }));
    await sleep(1_500);
  }
  const toUs = nowUs();
  for (const agent of agents) await agent.stop();
  return [fromUs, toUs];
}

const cleanup = createCleanup();
const section = createSection('Where the CPU of a start goes');
try {
  const conditions = describeDateAndLoad();
  const home = createHome(cleanup);
  const [singleNodeDir, clusterDir] = [join(home, 'alone'), join(home, 'together')];
  const founder = await createNode(cleanup, home, 'n0');
  const token = await founder.init('default=10.0.0.0/8');
  await (await startAndMeasure(founder)).agent.stop();
  for (let run = 0; run < 9; run += 1)
    await (await startProfiled(founder, singleNodeDir, 2_000)).agent.stop();
  const all = [await startProfiled(founder, clusterDir, 10_000)];
  while (all.length < Number(values.nodes)) {
    const node = await createNode(cleanup, home, `n${all.length}`);
    await node.join(token);
    all.push(await startProfiled(node, clusterDir, 10_000));
  }
  for (const { agent } of all) await agent.stop();
  const burstsDir = join(home, 'bursts');
  const span = await profileBursts(burstsDir);
  const columns = [
    readProfileShares(singleNodeDir),
    readProfileShares(clusterDir),
    readProfileShares(burstsDir, span),
  ];
  section.print(`\`npm run bench -- --only floor\` samples the main thread of agents, from their start until they are ready and have been stopped.
The last column covers only the three [bursts in a small pool](#a-burst-in-a-small-pool), on all 12 agents.
A sample counts for the function that is running; idle samples are left out. The last two rows are the floor for tuning Hedgerow's code:
only fewer messages, signatures or dependencies lower them. Samples measure elapsed time, so waiting for the disk or a core counts too.

Machine: ${describeMachine(home)};
${conditions}.

| | one node | a cluster of ${values.nodes} | a burst in a small pool |
| --- | ---: | ---: | ---: |`);
  for (const part of [ownCodeLabel, dependenciesLabel, runtimeLabel])
    section.print(`| ${part} | ${columns.map((share) => share(part)).join(' | ')} |`);
} finally {
  await cleanup.run();
}
if (values.write) section.write();
