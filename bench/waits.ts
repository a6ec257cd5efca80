// How long a program waits for the calls of `openRanges`, beside clients of etcd. TMPDIR selects the disk. Run with
//   npm run bench -- --only waits [--runs 9] [--write]
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { etcdBin } from '../tests/kubernetes/lab/tools.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { freePort } from '../tests/support/freePort.ts';
import { type Remote, startRemote } from '../tests/support/remote.ts';
import { mustRun } from '../tests/support/run.ts';
import { createHome } from '../tests/support/testNode.ts';
import { startEtcd } from './ipam/etcd.ts';
import {
  createSection,
  describeDateAndLoad,
  describeMachine,
  logProgress,
  median,
} from './page.ts';
import { table } from './tables.ts';
import type { EtcdHost } from './waits/etcdHost.ts';
import type { PeerHost } from './waits/peerHost.ts';
import type { HostFunctions } from './waits/subject.ts';

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '9' }, write: { type: 'boolean', default: false } },
});
const runs = Number(values.runs);
if (!Number.isInteger(runs) || runs < 1)
  throw new Error(`--runs must be a whole number from 1, not "${values.runs}".`);

/** The pause before each call, so that it shares no work with the previous one. */
const pauseMs = 500;
const cleanup = createCleanup();
const home = createHome(cleanup);

/** Five hosts with one range each. One of them makes the calls, and another watches. */
interface Subject {
  readonly caller: Remote<HostFunctions>;
  readonly watcher: Remote<HostFunctions>;
  /** Lets the caller join again after it has left. */
  rejoin(): Promise<void>;
}

function startHost<Host extends HostFunctions>(file: string, name: string): Remote<Host> {
  const command = [process.execPath, join(import.meta.dirname, 'waits', file)];
  const host = startRemote<Host>(command, join(home, `${name}.log`));
  cleanup.add(name, host.kill);
  return host;
}

async function startPeers(): Promise<Subject> {
  async function open(host: Remote<PeerHost>, name: string, invitation?: string): Promise<void> {
    const stateDir = mkdtempSync(join(home, name));
    const listen = [`/ip4/127.0.0.1/tcp/${await freePort()}`];
    const pools = ['pods=10.244.0.0/16,block=24'];
    await host.call('open', { name, stateDir, listen, pools }, invitation);
  }
  const start = (name: string) => startHost<PeerHost>('peerHost.ts', name);
  const [watcher, caller] = [start('watcher'), start('caller')];
  await open(watcher, 'watcher');
  const invitation = await watcher.call('invite');
  for (const name of ['a', 'b', 'c']) await open(start(name), name, invitation);
  const rejoin = () => open(caller, 'caller', invitation);
  await rejoin();
  return { caller, watcher, rejoin };
}

async function startEtcdClients(program: string): Promise<Subject> {
  const urls = (await startEtcd(cleanup, home, program)).map(({ url }) => url);
  async function start(at: number): Promise<Remote<EtcdHost>> {
    const host = startHost<EtcdHost>('etcdHost.ts', `client${at}`);
    await host.call('open', String(urls[at % urls.length]));
    return host;
  }
  const [watcher, caller] = [await start(0), await start(1)];
  for (const at of [2, 3, 4]) await start(at);
  return { caller, watcher, rejoin: () => caller.call('open', String(urls[1])) };
}

/** Returns the median milliseconds of each wait, by its name. A first run only compiles the code. */
async function measure({ caller, watcher, rejoin }: Subject): Promise<Map<string, number>> {
  const samples = new Map<string, number[]>();
  async function time(name: string, changes: 0 | 1, call: () => Promise<void>): Promise<void> {
    await sleep(pauseMs);
    const seen = watcher.call('untilChanges', (await watcher.call('countChanges')) + changes);
    const startMs = performance.now();
    await Promise.all([call(), seen]);
    samples.set(name, [...(samples.get(name) ?? []), performance.now() - startMs]);
  }
  for (let run = 0; run <= runs; run++) {
    await time('a new range, until it is watched', 1, () => caller.call('request'));
    await time('a returned range, until it is watched', 1, () => caller.call('returnRange'));
    await caller.call('close');
    await time('a restart', 0, () => caller.call('reopen'));
    await caller.call('close');
    await time('a restart with a new value, until it is watched', 1, () =>
      caller.call('reopen', `key ${run}`),
    );
    await time('`leave()`', 0, () => caller.call('leave'));
    await caller.call('close');
    if (run < runs) await rejoin();
  }
  return new Map([...samples].map(([name, all]) => [name, median(all.slice(1))]));
}

const program = join(await etcdBin(), 'etcd');
const [version] = /[\d.]+/.exec((await mustRun(program, ['--version'])).stdout) ?? [];
const conditions = describeDateAndLoad();
const section = createSection('The waits of a peer beside etcd');
try {
  logProgress('five clients of etcd');
  const etcd = await measure(await startEtcdClients(program));
  logProgress('five peers');
  const hedgerow = await measure(await startPeers());
  const rows = [...hedgerow].map(([name, ms]) => [
    name,
    ...[ms, etcd.get(name) ?? Number.NaN].map((each) => each.toFixed(1)),
  ]);
  section.print(`\`npm run bench -- --only waits\` runs five hosts that each have a /24 and watch all ranges. A host is a process with a peer of \`openRanges\`, or with a gRPC
client of one of three servers of etcd ${version}. One host makes each call after a pause of ${pauseMs} ms, and another reports when its watch shows the change.
The figures are medians of ${runs} runs, after one that is not counted. Both use their default settings, loopback and the same disk, and etcd's traffic is not encrypted.

A restart keeps the process. A peer opens its database, connects to all others, and has its guardians confirm its ranges. A client of etcd only connects, watches
and lists. It leaves by deleting its key, while a peer hands over its free space and waits until no other peer needs it as a guardian.

Machine: ${describeMachine(home)}; ${conditions}.

${table(['<wait in ms', 'Hedgerow', 'etcd'], rows)}`);
} finally {
  await cleanup.run();
}
if (values.write) section.write();
