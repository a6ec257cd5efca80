// Three replicas of `openIpam` on a metered link and with a slow disk.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { createLan, type Host } from '../tests/support/namespaces.ts';
import { type Remote, startRemote } from '../tests/support/remote.ts';
import { mustRun } from '../tests/support/run.ts';
import { createSlowDisk, type SlowDisk } from '../tests/support/slowDisk.ts';
import { createHome } from '../tests/support/testNode.ts';
import { until } from '../tests/support/until.ts';
import type { Host as Program } from './ipam/host.ts';
import { median } from './section.ts';
import { table } from './tables.ts';

interface Replica {
  readonly host: Host;
  readonly disk: SlowDisk;
  readonly remote: Remote<Program>;
}

const { values } = parseArgs({
  options: { idle: { type: 'string', default: '120' } },
});
const idleSeconds = Number(values.idle);
if (!(idleSeconds > 0)) throw new Error(`--idle needs a number of seconds, not "${values.idle}".`);
const syncDelayMs = 800;
const calls = 15;
const cleanup = createCleanup();

async function startReplicas(): Promise<readonly Replica[]> {
  const home = createHome(cleanup);
  const lan = await createLan(cleanup);
  const replicas: Replica[] = [];
  for (const number of [1, 2, 3]) {
    const name = `h${number}`;
    const host = await lan.addHost(name, `192.0.2.${number}`);
    const disk = await createSlowDisk(home);
    const program = [process.execPath, join(import.meta.dirname, 'ipam/host.ts')];
    const remote = startRemote<Program>(
      [...host.enter, ...disk.enter, ...program],
      join(home, `${name}.log`),
    );
    cleanup.add(name, remote.kill);
    const token = await replicas[0]?.remote.call('invite');
    await remote.call('load');
    await remote.call('open', {
      name,
      stateDir: join(home, name),
      listen: [`/ip4/${host.address}/tcp/4710`],
      pools: ['vpn=10.8.0.0/20'],
      ...(token ? { join: token } : { create: true }),
    });
    replicas.push({ host, disk, remote });
  }
  return replicas;
}

/** The bytes in both directions, without Ethernet's headers. */
async function trafficBytes({ host }: Replica): Promise<number> {
  const { stdout } = await mustRun('ip', ['-n', host.name, '-s', '-j', 'link', 'show', 'eth0']);
  const { rx, tx } = JSON.parse(stdout)[0].stats64;
  return rx.bytes + tx.bytes - 14 * (rx.packets + tx.packets);
}

async function idleMbPerMonth(replica: Replica): Promise<number> {
  const before = await trafficBytes(replica);
  await sleep(idleSeconds * 1000);
  return (((await trafficBytes(replica)) - before) / idleSeconds / 1e6) * 30 * 86_400;
}

function leaderAndFollower(replicas: readonly Replica[]): Promise<readonly [Replica, Replica]> {
  return until('a replica leads', async () => {
    const leaderFlags = await Promise.all(replicas.map(({ remote }) => remote.call('isLeader')));
    const [leader, follower] = [true, false].map((role) => replicas[leaderFlags.indexOf(role)]);
    return leader && follower && ([leader, follower] as const);
  });
}

async function callMs({ remote }: Replica): Promise<number> {
  const startMs = performance.now();
  await remote.call('allocateEventually');
  return performance.now() - startMs;
}

async function slowLeaderMs(replicas: readonly Replica[]): Promise<number> {
  const [leader, follower] = await leaderAndFollower(replicas);
  leader.disk.setDelay(syncDelayMs);
  const times: number[] = [];
  while (times.length < calls) times.push(await callMs(follower));
  leader.disk.setDelay(0);
  return median(times);
}

async function takeoverMs(replicas: readonly Replica[]): Promise<number> {
  await sleep(5000);
  const [leader, follower] = await leaderAndFollower(replicas);
  await mustRun('ip', ['-n', leader.host.name, 'link', 'set', 'eth0', 'down']);
  return callMs(follower);
}

/** Returns one figure for each of `labels`. */
async function measure(): Promise<readonly number[]> {
  const replicas = await startReplicas();
  for (const replica of replicas) await callMs(replica);
  await sleep(30_000);
  const idle = await Promise.all((await leaderAndFollower(replicas)).map(idleMbPerMonth));
  return [...idle, await slowLeaderMs(replicas), await takeoverMs(replicas)];
}

const labels = [
  'idle traffic of the leader, MB a month',
  'idle traffic of a follower, MB a month',
  `a call while the leader's sync takes ${syncDelayMs} ms, ms`,
  'takeover from an idle leader, ms',
];

try {
  const figures = await measure();
  const rows = labels.map((label, at) => [label, figures[at]?.toFixed(0) ?? '']);
  console.log(`Traffic is counted for ${idleSeconds} s, in both directions and with IP headers, from 30 s after the last call, and scaled to 30 days.
A preloaded library then delays the leader's syncs, and the row has the median of ${calls} allocations on a follower.
The takeover is the time of a call that starts when the leader's link goes down.

${table(['work', 'three replicas'], rows)}`);
} finally {
  await cleanup.run();
}
