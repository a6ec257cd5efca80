// Sixty pods at once on three hosts, with hedgerow-ipam and with host-local in turn:
//   npm run bench -- --only pods [--rounds 5] [--write]
// Each host is a set of namespaces with a containerd and an agent of its own. There is no kubelet: its call that starts a pod
// is made here.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { parseArgs } from 'node:util';
import { type Cri, createCri } from '../tests/callers/cri.ts';
import { installPlugins, layRootfs, pluginDir, type Setting } from '../tests/callers/setting.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { createLan, type Lan } from '../tests/support/namespaces.ts';
import { createPrivateHost } from '../tests/support/privateHost.ts';
import { createNode, type TestNode } from '../tests/support/testNode.ts';
import { circumstances, createSection, machine, median, progress } from './page.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    write: { type: 'boolean', default: false },
  },
});
const rounds = Number(values.rounds);
const [hostCount, podsEach] = [3, 20];

/** By what an ADD of it is called below. */
const allocators = ['hedgerow-ipam', 'host-local'] as const;
type Allocator = (typeof allocators)[number];

/** What main plugins call in place of the allocator: it notes how long that took. */
const stopwatch = `#!/bin/bash
since=$EPOCHREALTIME
"\${0%/*}/\${0##*/timed-}"
code=$?
[ "$CNI_COMMAND" != ADD ] || echo "$since $EPOCHREALTIME" >>/run/times
exit $code
`;

interface PodHost {
  readonly setting: Setting;
  readonly cri: Cri;
}

/** Seconds until all pods run, and milliseconds of each ADD. */
interface Round {
  readonly seconds: number;
  readonly adds: readonly number[];
}

/** The network of deploy/kubernetes, as the standard plugins of Debian know it. */
function network(allocator: Allocator, at: number): string {
  const routes = [{ dst: '0.0.0.0/0' }];
  const ranges = [[{ subnet: `10.245.${at}.0/24` }]];
  const own = allocator === 'host-local' ? { ranges } : { pools: ['default'] };
  const ipam = { type: `timed-${allocator}`, ...own, routes };
  const ports = { type: 'portmap', capabilities: { portMappings: true } };
  const plugins = [{ type: 'ptp', ipMasq: true, ipam }, ports];
  return JSON.stringify({ cniVersion: '1.0.0', name: allocator, plugins });
}

/** Makes a cluster of the first, which all others join. */
async function enter(node: TestNode): Promise<void> {
  if (token === '') token = await node.init('default=10.244.0.0/16');
  else await node.join(token);
}

async function createPodHost(lan: Lan, at: number): Promise<PodHost> {
  const name = `n${at}`;
  const on = await lan.addHost(name, `192.0.2.${at}`);
  const runDir = join(home, name, 'run');
  mkdirSync(runDir, { recursive: true, mode: 0o755 });
  const host = await createPrivateHost(cleanup, runDir, { on, name });
  const node = await createNode(cleanup, home, name, host.enter, `/ip4/${on.address}/tcp/4710`);
  await enter(node);
  const agent = node.start('--routes', 'host-gw');
  await agent.untilReady();
  await installPlugins(host);
  const handlers: Record<string, string> = {};
  for (const allocator of allocators) {
    handlers[allocator] = `/etc/cni/${allocator}`;
    await host.write(`/etc/cni/${allocator}/10-pods.conflist`, network(allocator, at));
    await host.write(`${pluginDir}/timed-${allocator}`, stopwatch, '755');
  }
  const setting = { host, node, agent, rootfs: await layRootfs(host) };
  return {
    setting,
    cri: await createCri(setting, cleanup, '/etc/cni/net.d/10-pods.conflist', handlers),
  };
}

/** Starts all, and ends them again. */
async function play(
  hosts: readonly PodHost[],
  allocator: Allocator,
  each = podsEach,
): Promise<Round> {
  const names = Array.from({ length: each }, (_, at) => `${allocator}-${at}`);
  const all = hosts.flatMap(({ cri }) => names.map((name) => ({ cri, name })));
  const sinceMs = performance.now();
  await Promise.all(all.map(({ cri, name }) => cri.start(name, allocator)));
  const seconds = (performance.now() - sinceMs) / 1000;
  await Promise.all(all.map(({ cri, name }) => cri.remove(name)));
  const adds: number[] = [];
  for (const { setting } of hosts) {
    const { stdout } = await setting.host.must('sh', ['-c', 'cat /run/times && rm /run/times']);
    for (const line of stdout.trim().split('\n')) {
      const [since = 0, until = 0] = line.split(' ').map(Number);
      adds.push((until - since) * 1000);
    }
  }
  return { seconds, adds };
}

function versions(): string {
  const packages = ['containerd', 'containernetworking-plugins'];
  const said = execFileSync('dpkg-query', ['-W', ...packages], { encoding: 'utf8' });
  return said.trim().replaceAll('\t', ' ').replace('\n', ', host-local of ');
}

function row(what: string, of: (round: Round) => readonly number[]): string {
  const [ours, theirs] = allocators.map((each) => median(played[each].flatMap(of))) as [
    number,
    number,
  ];
  return `| ${what} | ${ours.toFixed(1)} | ${theirs.toFixed(1)} | ${(ours / theirs).toFixed(2)} |`;
}

const section = createSection('Sixty pods on three nodes');
const cleanup = createCleanup();
const home = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'hedgerow-pods-'));
let token = '';
const played: Record<Allocator, Round[]> = { 'hedgerow-ipam': [], 'host-local': [] };
try {
  const when = circumstances();
  const lan = await createLan(cleanup);
  const hosts: PodHost[] = [];
  for (let at = 1; at <= hostCount; at += 1) hosts.push(await createPodHost(lan, at));
  // Caches are filled by then.
  for (const allocator of allocators) await play(hosts, allocator, 1);
  for (let round = 1; round <= rounds; round += 1) {
    progress(`round ${round} of ${rounds}`);
    for (const allocator of round % 2 === 0 ? allocators : allocators.toReversed())
      played[allocator].push(await play(hosts, allocator));
  }
  section.print(`Three hosts start ${podsEach} pods each at once, ${rounds} times with each allocator in turn; the figures are medians. A host is a set of namespaces with its own
containerd and agent. There is no kubelet: the benchmark calls \`RunPodSandbox\`, and a pod is only its sandbox. The network is that of
\`deploy/kubernetes\`: \`ptp\` with masquerading, then \`portmap\`. A wrapper script times each ADD. That time includes waiting for a CPU behind the other
pods, so only its ratio says anything about the plugins.

Machine: ${machine(home)};
${versions()}; ${when}.

| | hedgerow-ipam | host-local | ratio |
| --- | ---: | ---: | ---: |
${row('seconds until all 60 run', ({ seconds }) => [seconds])}
${row('wrapped ADD under that load, ms', ({ adds }) => adds)}`);
} finally {
  await cleanup.run();
  rmSync(home, { recursive: true, force: true });
}
if (values.write) section.write();
