// What the tunnel's routes cost in a real kernel, in a network namespace of its own. Run as root with
//   npm run bench -- --only routes [--write]
import { spawnSync } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import type { Ownership } from '@hedgerow/core/internal/ownership';
import {
  applyState,
  clearKernel,
  createNextHopTracker,
  desiredState,
} from '../packages/node-agent/src/network/index.ts';
import { testInputs, testPools } from '../packages/node-agent/src/network/testKernel.ts';
import { createSection, describeDateAndLoad, describeMachine } from './page.ts';
import { table } from './tables.ts';

if (!process.argv.includes('--inside')) {
  const args = [
    '--net',
    process.execPath,
    ...process.execArgv,
    ...process.argv.slice(1),
    '--inside',
  ];
  process.exit(spawnSync('unshare', args, { stdio: 'inherit' }).status ?? 1);
}

const network = 'sha256:123456';
const pools = testPools('four=10.0.0.0/8', 'six=fd00::/48');
let processes = 0;
subscribe('child_process', () => processes++);

/** One round for this many connected members, each with one prefix per family. */
async function measureRound(size: number): Promise<string> {
  const hosts = Array.from({ length: size }, (_, at) => `198.18.${at >> 8}.${at & 255}`);
  const pieces = hosts.flatMap((owner, at) =>
    [`10.${at >> 8}.${at & 255}.0/24`, `fd00:0:0:${at + 1}::/64`].map(
      (prefix) => ({ prefix, owner }) as Ownership,
    ),
  );
  // The view lists the pieces of both families under one pool, which gives the same routes.
  const view = { pools: ['four'], pieces: () => pieces.values() };
  const members = new Map(hosts.map((host) => [host, { nodeAddresses: [host], dial: [] }]));
  const localHost = {
    own: new Set<string>(),
    networks: [],
    connected: new Map(hosts.map((host) => [host, [host]])),
  };
  const hops = createNextHopTracker();
  const inputs = testInputs({
    options: { routes: 'vxlan' },
    network,
    pools,
    view,
    members,
    holdings: undefined,
    tunnelAddresses: ['10.255.0.1'],
    chooseHop: (member, announcement) => hops.choose(member, announcement, localHost),
  });
  const [beganMs, before] = [performance.now(), processes];
  const { failures, refusedRoutes } = await applyState(desiredState(inputs));
  const failure = Object.values(failures)[0] ?? refusedRoutes[0]?.reason;
  if (failure !== undefined) throw new Error(failure);
  return `${(performance.now() - beganMs).toFixed(0)} ms, ${processes - before} processes`;
}

const rows: string[][] = [];
for (const size of [10, 100, 1000]) {
  rows.push([
    size.toLocaleString('en'),
    await measureRound(size),
    await measureRound(size + 1),
    await measureRound(size + 1),
  ]);
  await clearKernel(network, pools);
}
const section = createSection('Routes through the tunnel');
section.print(
  'One round of `routes: vxlan` in a real kernel, with two prefixes per member (`npm run bench -- --only routes`). Each cell is one run.\n',
);
section.print(`Machine: ${describeMachine('.')}; ${describeDateAndLoad()}.\n`);
// The first row warms up.
section.print(table(['members', 'first round', 'one member joins', 'no change'], rows.slice(1)));
if (process.argv.includes('--write')) section.write();
