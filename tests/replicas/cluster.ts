// Replicas with default timers, each in its own network namespace. Every running replica takes random calls.

import { join } from 'node:path';
import { Random } from '@hedgerow/core/internal/testing/chance';
import type { Cleanup } from '../support/cleanup.ts';
import { mountLossyDisk } from '../support/lossyDisk.ts';
import { createLan, type Host } from '../support/namespaces.ts';
import { type Remote, startRemote } from '../support/remote.ts';
import { createSlowDisk, type SlowDisk } from '../support/slowDisk.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import type { Program } from './program.ts';
import { programFile } from './project.ts';
import { callAtRandom, pool, type Recording } from './workload.ts';

export interface Replica {
  readonly name: string;
  readonly host: Host;
  readonly slowDisk: SlowDisk;
  /** Returns the latest process. */
  remote(): Remote<Program>;
  /** Starts a process with the same options as at the first start. */
  start(): Promise<void>;
  /** Kills the process, waits until its calls are recorded, and discards its unsynced writes. */
  kill(): Promise<void>;
}

export interface Cluster {
  /** The folder with the state directories and logs. */
  readonly home: string;
  readonly replicas: Set<Replica>;
  readonly recording: Recording;
  readonly timeline: readonly string[];
  note(text: string): void;
  /** Starts a replica on a new host. Without a sponsor, it founds the cluster. */
  add(sponsor?: Replica): Promise<Replica>;
  /** Waits until each of the replicas has answered new allocations and lists. */
  untilServing(replicas: Iterable<Replica>): Promise<void>;
}

/** Creates a cluster that has no replicas yet. */
export async function createCluster(
  cleanup: Cleanup,
  project: string,
  seed: number,
): Promise<Cluster> {
  const home = createHome(cleanup);
  const lan = await createLan(cleanup);
  const random = new Random(seed, 1);
  const replicas = new Set<Replica>();
  const recording: Recording = { completed: [], unconfirmed: [], problems: [] };
  const timeline: string[] = [];
  const note = (text: string) => timeline.push(`${performance.now().toFixed(0)} ms: ${text}`);
  let hosts = 0;

  async function add(sponsor?: Replica): Promise<Replica> {
    const name = `r${++hosts}`;
    note(`add ${name}`);
    const host = await lan.addHost(name, `192.0.2.${hosts}`);
    const options = {
      name,
      stateDir: join(home, name),
      listen: [`/ip4/${host.address}/tcp/7400`],
      pools: [pool],
      ...(sponsor && { join: await sponsor.remote().call('invite') }),
    };
    let create = sponsor === undefined;
    const disk = await mountLossyDisk(cleanup, options.stateDir);
    const slowDisk = await createSlowDisk(home);
    const command = [
      ...host.enter,
      ...slowDisk.enter,
      process.execPath,
      join(project, programFile),
    ];
    let remote: Remote<Program>;
    let calls: Promise<void>;
    const replica: Replica = {
      name,
      host,
      slowDisk,
      remote: () => remote,
      async start() {
        remote = startRemote(command, join(home, `${name}.log`));
        await remote.call('open', { ...options, create });
        create = false;
        calls = callAtRandom(name, remote, recording, random);
      },
      async kill() {
        await remote.kill();
        await calls;
        await disk.cutPower();
      },
    };
    cleanup.add(name, replica.kill);
    await replica.start();
    replicas.add(replica);
    return replica;
  }

  const untilServing = (serving: Iterable<Replica>) => untilAnswers(recording, serving);
  return { home, replicas, recording, timeline, note, add, untilServing };
}

async function untilAnswers(recording: Recording, serving: Iterable<Replica>): Promise<void> {
  const since = performance.now();
  for (const { name } of serving) {
    const count = (method: string): number =>
      recording.completed.filter(
        (call) => call.replica === name && call.method === method && call.start > since,
      ).length;
    await until(`${name} serves calls`, () => count('allocate') >= 5 && count('list') >= 2);
  }
}
