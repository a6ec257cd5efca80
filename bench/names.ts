// How long a sticky name takes to get its address on another node. Run with
//   npm run bench -- --only names [--write]
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { createCleanup } from '../tests/support/cleanup.ts';
import { addressOf } from '../tests/support/cni.ts';
import { callPod } from '../tests/support/namedPods.ts';
import { createHome, createNode, type TestNode } from '../tests/support/testNode.ts';
import { medianAndMost, start } from './agents.ts';
import { createSection, machine } from './page.ts';

const moves = 20;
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
    // The release falls anywhere between two of the agent's polls.
    await sleep(Math.random() * 1000);
    const add = () => callPod(at(move + 1), 'ADD', pod, ipam);
    const early = leadMs === undefined ? undefined : add();
    await sleep(leadMs ?? 0);
    const startMs = performance.now();
    await callPod(at(move), 'DEL', pod, ipam);
    if (addressOf(await (early ?? add())) !== address) throw new Error('the address changed');
    times.push(performance.now() - startMs);
  }
  return times;
}

try {
  const home = createHome(cleanup);
  const first = await createNode(cleanup, home, 'n0');
  const token = await first.init('default=10.0.0.0/24,block=32,sticky=1h');
  await start(first);
  const nodes = [first];
  for (const name of ['n1', 'n2']) {
    const node = await createNode(cleanup, home, name);
    await node.join(token);
    await start(node);
    nodes.push(node);
  }
  const section = createSection('An address follows its name');
  section.print(`A sticky name moves ${moves} times around three agents on loopback, with the default cooldown (\`npm run bench -- --only names\`). The time runs from
the start of the DEL on one node to the end of the ADD on the next. ${machine(tmpdir())}
`);
  section.print('| the ADD starts | milliseconds, median / most |\n| --- | ---: |');
  section.print(`| after the DEL | ${medianAndMost(await measure(nodes, 'db-0'))} |`);
  section.print(`| 0.5 s before the DEL | ${medianAndMost(await measure(nodes, 'db-1', 500))} |`);
  if (process.argv.includes('--write')) section.write();
} finally {
  await cleanup.run();
}
