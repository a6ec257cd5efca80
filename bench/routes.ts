// What the tunnel's routes cost in a real kernel, in a network namespace of its own. Run as root with
//   npm run bench -- --only routes [--write]
import { spawnSync } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import type { Ownership } from '@hedgerow/core/ownership';
import {
  createNextHops,
  createRoutes,
  desiredRoutes,
  removeTunnel,
  syncDevice,
  syncPeers,
  throughTunnel,
  writeFilter,
} from '../packages/node-agent/src/host/routes/index.ts';
import { circumstances, createSection, machine } from './page.ts';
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
const settings = {
  network,
  self: 'self',
  port: 4710,
  family: 4,
  hosts: [],
  addresses: ['10.255.0.1'],
} as const;
let processes = 0;
subscribe('child_process', () => processes++);

/** One round for this many connected members, each with one prefix per family. */
async function round(size: number): Promise<string> {
  const hosts = Array.from({ length: size }, (_, at) => `198.18.${at >> 8}.${at & 255}`);
  const pieces = hosts.flatMap((owner, at) =>
    [`10.${at >> 8}.${at & 255}.0/24`, `fd00:${at + 1}::/64`].map(
      (prefix) => ({ prefix, owner }) as Ownership,
    ),
  );
  const view = { pools: ['all'], pieces: () => pieces.values() };
  const members = new Map(hosts.map((host) => [host, { nodeAddresses: [host] }]));
  const here = {
    own: new Set<string>(),
    networks: [],
    connected: new Map(hosts.map((host) => [host, [host]])),
  };
  const hops = createNextHops();
  const tunnel = { family: 4, route: throughTunnel(network) } as const;
  const fail = (reason?: string): void => {
    if (reason !== undefined) throw new Error(reason);
  };
  const [beganMs, before] = [performance.now(), processes];
  await createRoutes({
    desired: () =>
      desiredRoutes(
        view,
        members,
        'self',
        (member, told) => hops.choose(member, told, here),
        () => true,
        tunnel,
      ),
    steps: [
      () => syncDevice(settings, () => writeFilter(network, 4710, hosts).then(fail)),
      (routes) => syncPeers(network, routes),
    ],
    onProblems: ([first]) => fail(first?.reason),
  }).stop();
  return `${(performance.now() - beganMs).toFixed(0)} ms, ${processes - before} processes`;
}

const rows: string[][] = [];
for (const size of [10, 100, 1000]) {
  rows.push([
    size.toLocaleString('en'),
    await round(size),
    await round(size + 1),
    await round(size + 1),
  ]);
  await removeTunnel(network);
}
const section = createSection('Routes through the tunnel');
section.print(
  'One round of `routes: vxlan` in a real kernel, with two prefixes per member (`npm run bench -- --only routes`). Each cell is one run.\n',
);
section.print(`Machine: ${machine('.')}; ${circumstances()}.\n`);
// The first row warms up.
section.print(table(['members', 'first round', 'one member joins', 'no change'], rows.slice(1)));
if (process.argv.includes('--write')) section.write();
