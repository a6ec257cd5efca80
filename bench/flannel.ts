// Compares the CPU cost of container traffic with that of flannel's design. Needs a C compiler. Run as root with
//   npm run bench -- --only flannel [--runs 400] [--write]
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { releaseBuild } from '../tests/support/releases.ts';
import { mustRun } from '../tests/support/run.ts';
import { createHome, thisBuild } from '../tests/support/testNode.ts';
import { type ContainerPair, connectWithFlannel, connectWithHedgerow } from './flannel/hosts.ts';
import {
  createSection,
  describeDateAndLoad,
  describeMachine,
  logProgress,
  median,
} from './page.ts';
import { measurePairs } from './pairs.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '400' }, write: { type: 'boolean' } },
});
const runs = Number(values.runs);
const cleanup = createCleanup();
const program = `${createHome(cleanup)}/exchange`;

/** The bytes of a request and of its reply, and how many exchanges one run has. */
const loads = { bulk: [65_536, 0, 300], requests: [100, 100, 500] } as const;

/** Returns the cells for one load: both sides' microseconds, and the median and quartiles of the speed ratio. */
async function compare(
  paths: readonly [ContainerPair, ContainerPair],
  load: readonly number[],
): Promise<string[]> {
  const pairs = await measurePairs(runs, paths, async ([client, server]) => {
    const args = [client.path, server.path, server.addresses[0], ...load].map(String);
    return Number((await mustRun(program, args)).stdout) / 1000;
  });
  const ratios = pairs.map(({ ours, peer }) => peer / ours).sort((a, b) => a - b);
  const quartile = (number: number): string => ratios[(number * runs) >> 2]?.toFixed(2) ?? '';
  return [
    median(pairs.map(({ ours }) => ours)).toFixed(1),
    median(pairs.map(({ peer }) => peer)).toFixed(1),
    quartile(2),
    `${quartile(1)} to ${quartile(3)}`,
  ];
}

try {
  const conditions = describeDateAndLoad();
  const source = fileURLToPath(new URL('flannel/exchange.c', import.meta.url));
  await mustRun('cc', ['-O2', '-o', program, source]);
  logProgress('setting up the hosts');
  const flannel = await connectWithFlannel(cleanup);
  const subjects = {
    Hedgerow: await connectWithHedgerow(cleanup, thisBuild),
    'with an isolated pool': await connectWithHedgerow(cleanup, thisBuild, [
      'back=10.72.0.0/16,isolated=true',
    ]),
    'Hedgerow 0.5.0': await connectWithHedgerow(cleanup, await releaseBuild('91b56d35')),
  };
  const rows: string[][] = [];
  for (const [name, path] of Object.entries(subjects))
    for (const [kind, load] of Object.entries(loads)) {
      logProgress(`${name}, ${kind}`);
      rows.push([`${name}, ${kind}`, ...(await compare([path, flannel], load))]);
    }
  const section = createSection("Container traffic beside flannel's design");
  section.print(`Two containers on two hosts exchange data over one TCP connection (\`npm run bench -- --only flannel\`): 64 KiB in one direction for bulk, and 100 bytes each way for a request.
Each pair of hosts is two network namespaces on one virtual cable, with a bridge and the iptables rules of Docker 26. Hedgerow's agents write the rules of \`--routes vxlan --forwarding on --dns on\`,
as after \`up\`. The other pair has the devices, routes and rules of flannel's VXLAN backend, set up by hand.

One thread holds both ends, so its CPU time covers both kernels, but neither drivers nor scheduling. The sides take turns in ${runs} pairs of runs, of a few hundred exchanges each.
Speed is flannel's CPU time divided by Hedgerow's within a pair. The goal is a median of at least 0.95.
About half of the remaining cost is in the input and postrouting hooks. They stay, because only they see a packet after destination NAT.
With an isolated pool, the host also looks up a route for the source of each packet from the bridge, so that no container can forge it.

Machine: ${describeMachine('.')}; ${conditions}.

${table(['<exchange', 'Hedgerow, µs', "flannel's design, µs", 'speed', 'quartiles'], rows)}`);
  if (values.write) section.write();
} finally {
  await cleanup.run();
}
