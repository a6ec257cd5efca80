// How long a sticky name takes to get its address on another node. Run with
//   npm run bench -- --only names [--write]
import { spawn } from 'node:child_process';
import { availableParallelism, tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { createCleanup } from '../tests/support/cleanup.ts';
import { addressOf, type CniAnswer } from '../tests/support/cni.ts';
import { freePort } from '../tests/support/freePort.ts';
import { callPod } from '../tests/support/namedPods.ts';
import { createNodes, formCluster } from '../tests/support/processCluster.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import type { TestNode } from '../tests/support/testNode.ts';
import { formatMedianAndMax, type StartedAgent, startAndMeasure } from './agents.ts';
import { createSection, describeMachine, median } from './page.ts';

const moves = 20;
const drainedPodCount = 20;
const ipam = { pools: ['default'] };
const cleanup = createCleanup();

/** Milliseconds from the start of each DEL to the end of the ADD on the next node. `leadMs`: how long before the DEL that ADD starts. */
async function measure(
  nodes: readonly TestNode[],
  pod: string,
  leadMs?: number,
): Promise<number[]> {
  const at = (move: number): TestNode => nodes[move % nodes.length] as TestNode;
  const address = addressOf(await callPod(at(0), 'ADD', pod, ipam));
  const times: number[] = [];
  for (let move = 0; move < moves; move += 1) {
    await sleep(200);
    const add = () => callPod(at(move + 1), 'ADD', pod, ipam);
    const earlyAdd = leadMs === undefined ? undefined : add();
    // The release falls anywhere between two repetitions of the request.
    if (leadMs !== undefined) await sleep(leadMs + Math.random() * 200);
    const startMs = performance.now();
    await callPod(at(move), 'DEL', pod, ipam);
    if (addressOf(await (earlyAdd ?? add())) !== address) throw new Error('the address changed');
    times.push(performance.now() - startMs);
  }
  return times;
}

/** Milliseconds of ADDs that wait for a block of the node's reserve, because their network excludes all open blocks. */
async function timeNewBlocks({ node, agent }: StartedAgent): Promise<number[]> {
  const times: number[] = [];
  for (let at = 0; at < moves; at += 1) {
    const { holdings = [] } =
      (await agent.status()).pools.find(({ name }) => name === 'plain') ?? {};
    const exclude = holdings.filter(({ use }) => use === 'committed').map(({ prefix }) => prefix);
    await sleep(200);
    const startMs = performance.now();
    addressOf(await callPod(node, 'ADD', `plain-${at}`, { pools: ['plain'], exclude }));
    times.push(performance.now() - startMs);
  }
  return times;
}

const metricsAddresses = new Map<TestNode, string>();

async function startWithMetrics(node: TestNode): Promise<StartedAgent> {
  const at = `127.0.0.1:${await freePort()}`;
  metricsAddresses.set(node, at);
  return { ...(await startAndMeasure({ ...node, start: () => node.start('--http', at) })), node };
}

const pods = Array.from({ length: drainedPodCount }, (_, at) => `web-${at}`);
const dualStack = { pools: ['default', 'six'] };
const addressesOf = ({ answer }: CniAnswer): string => JSON.stringify(answer?.ips);

/** Moves all pods at once, with the default wait. `previousAddresses`: their addresses. Returns the cells of a row. */
async function drain(
  from: StartedAgent,
  to: StartedAgent,
  previousAddresses: readonly string[],
  blockMs: number,
): Promise<string> {
  const cpuMs = (): number => usageOf(from.agent.pid).cpuMs + usageOf(to.agent.pid).cpuMs;
  const writes = async (): Promise<number> => {
    const text = await (await fetch(`http://${metricsAddresses.get(from.node)}/metrics`)).text();
    return Number(/^hedgerow_register_writes_total\S* (\d+)/m.exec(text)?.[1]);
  };
  await sleep(2_000);
  const [writesBefore, cpuBefore, startMs] = [await writes(), cpuMs(), performance.now()];
  const newAddresses = await Promise.all(
    pods.map(async (pod) => {
      await callPod(from.node, 'DEL', pod, dualStack);
      return addressesOf(await callPod(to.node, 'ADD', pod, dualStack));
    }),
  );
  const ms = performance.now() - startMs;
  const failed = newAddresses.filter((each, at) => each !== previousAddresses[at]).length;
  const perAddress = (ms / (2 * drainedPodCount) / blockMs).toFixed(1);
  return [
    failed,
    ms.toFixed(0),
    perAddress,
    cpuMs() - cpuBefore,
    (await writes()) - writesBefore,
  ].join(' | ');
}

function occupyCpus(): void {
  for (let count = 0; count < 4 * availableParallelism(); count += 1) {
    const loop = spawn('sh', ['-c', 'while kill -0 $PPID; do :; done'], { stdio: 'ignore' });
    cleanup.add('a busy loop', () => void loop.kill());
  }
}

try {
  const nodes = await createNodes(cleanup, ['n0', 'n1', 'n2']);
  const pools = [
    'default=10.0.0.0/24,block=32,sticky=1h',
    'six=fd00:6::/120,block=128,sticky=1h',
    'plain=10.1.0.0/16',
  ];
  const [first, second, third] = (await formCluster(nodes, pools, startWithMetrics)).started;
  const [after, before] = [await measure(nodes, 'db-0'), await measure(nodes, 'db-1', 300)];
  const blocks = await timeNewBlocks(first);
  const blockMs = median(blocks);
  const section = createSection('An address follows its name');
  const row = (work: string, times: readonly number[]): void =>
    section.print(
      `| ${work} | ${formatMedianAndMax(times)} | ${(median(times) / blockMs).toFixed(1)} |`,
    );
  section.print(`A sticky name moves ${moves} times around three agents on loopback, with the default cooldown (\`npm run bench -- --only names\`). The time runs from
the start of the DEL on one node to the end of the ADD on the next. ${describeMachine(tmpdir())}
`);
  section.print(
    '| work | milliseconds, median / most | ratio to a new block |\n| --- | ---: | ---: |',
  );
  row('an ADD waits for a new block', blocks);
  row('a move whose ADD starts after the DEL', after);
  row('a move whose ADD waits for the DEL', before);

  const previousAddresses: string[] = [];
  for (const pod of pods) {
    const added = await callPod(first.node, 'ADD', pod, dualStack);
    addressOf(added);
    previousAddresses.push(addressesOf(added));
  }
  section.print(`
Then ${drainedPodCount} dual-stack names move at once between two nodes. An ADD also counts as failed if it gets other addresses.

| other load | failed ADDs | milliseconds for all | per address, ratio to a new block | CPU of both agents, ms | donor's register writes |
| --- | ---: | ---: | ---: | ---: | ---: |`);
  section.print(`| none | ${await drain(first, second, previousAddresses, blockMs)} |`);
  occupyCpus();
  section.print(
    `| four busy loops per CPU | ${await drain(second, third, previousAddresses, blockMs)} |`,
  );
  if (process.argv.includes('--write')) section.write();
} finally {
  await cleanup.run();
}
