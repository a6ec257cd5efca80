// How long a program waits for the calls of `openRanges`, beside clients of etcd.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Cleanup } from '../tests/support/cleanup.ts';
import { freePort } from '../tests/support/freePort.ts';
import { type Remote, startRemote } from '../tests/support/remote.ts';
import { createHome } from '../tests/support/testNode.ts';
import { findEtcd, startEtcd } from './ipam/etcd.ts';
import { logProgress, median, runSection } from './section.ts';
import { tableOfColumns } from './tables.ts';
import type { EtcdHost } from './waits/etcdHost.ts';
import type { PeerHost } from './waits/peerHost.ts';
import type { HostFunctions } from './waits/subject.ts';

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '9' } },
});
const runs = Number(values.runs);
if (!Number.isInteger(runs) || runs < 1)
  throw new Error(`--runs must be a whole number from 1, not "${values.runs}".`);

/** The pause before each call, so that it shares no work with the previous one. */
const pauseMs = 500;

/** Five hosts with one range each. One of them makes the calls, and another watches. */
interface Subject {
  readonly caller: Remote<HostFunctions>;
  readonly watcher: Remote<HostFunctions>;
  /** Lets the caller join again after it has left. */
  rejoin(): Promise<void>;
}

function startHost<Host extends HostFunctions>(
  cleanup: Cleanup,
  file: string,
  name: string,
): Remote<Host> {
  const command = [process.execPath, join(import.meta.dirname, 'waits', file)];
  const host = startRemote<Host>(command, join(createHome(cleanup), `${name}.log`));
  cleanup.add(name, host.kill);
  return host;
}

async function startPeers(cleanup: Cleanup): Promise<Subject> {
  async function open(host: Remote<PeerHost>, name: string, invitation?: string): Promise<void> {
    const stateDir = createHome(cleanup);
    const listen = [`/ip4/127.0.0.1/tcp/${await freePort()}`];
    const pools = ['pods=10.244.0.0/16,block=24'];
    await host.call('open', { name, stateDir, listen, pools }, invitation);
  }
  const start = (name: string) => startHost<PeerHost>(cleanup, 'peerHost.ts', name);
  const [watcher, caller] = [start('watcher'), start('caller')];
  await open(watcher, 'watcher');
  const invitation = await watcher.call('invite');
  for (const name of ['a', 'b', 'c']) await open(start(name), name, invitation);
  const rejoin = () => open(caller, 'caller', invitation);
  await rejoin();
  return { caller, watcher, rejoin };
}

async function startEtcdClients(cleanup: Cleanup): Promise<Subject> {
  const { program } = await findEtcd();
  const urls = (await startEtcd(cleanup, createHome(cleanup), program)).map(({ url }) => url);
  async function start(at: number): Promise<Remote<EtcdHost>> {
    const host = startHost<EtcdHost>(cleanup, 'etcdHost.ts', `client${at}`);
    await host.call('open', String(urls[at % urls.length]));
    return host;
  }
  const [watcher, caller] = [await start(0), await start(1)];
  for (const at of [2, 3, 4]) await start(at);
  return { caller, watcher, rejoin: () => caller.call('open', String(urls[1])) };
}

/** Returns the median milliseconds of each wait, by its name. A first run only compiles the code. */
async function measure({ caller, watcher, rejoin }: Subject): Promise<Record<string, number>> {
  const samples = new Map<string, number[]>();
  async function time(name: string, changes: 0 | 1, call: () => Promise<void>): Promise<void> {
    await sleep(pauseMs);
    const seen = watcher.call('untilChanges', (await watcher.call('countChanges')) + changes);
    const startMs = performance.now();
    await Promise.all([call(), seen]);
    samples.set(name, [...(samples.get(name) ?? []), performance.now() - startMs]);
  }
  for (let run = 0; run <= runs; run++) {
    await time('a new range', 1, () => caller.call('request'));
    await time('a returned range', 1, () => caller.call('returnRange'));
    await caller.call('close');
    await time('a restart', 0, () => caller.call('reopen'));
    await caller.call('close');
    await time('a restart with a new value', 1, () => caller.call('reopen', `key ${run}`));
    await time('`leave()`', 0, () => caller.call('leave'));
    await caller.call('close');
    if (run < runs) await rejoin();
  }
  return Object.fromEntries([...samples].map(([name, all]) => [name, median(all.slice(1))]));
}

await runSection(async (cleanup) => {
  logProgress('five clients of etcd');
  const etcd = await measure(await startEtcdClients(cleanup));
  await cleanup.run();
  logProgress('five peers');
  const columns = new Map([
    ['Hedgerow', await measure(await startPeers(cleanup))],
    ['etcd', etcd],
  ]);
  return `One of five processes makes a call, and a change counts until another sees it. A restarting peer opens its database, and has its guardians confirm its ranges.
A leaving peer hands over its space and duties. A client of etcd only reconnects, or deletes its key.

${tableOfColumns('ms', columns)}`;
});
