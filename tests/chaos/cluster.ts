// The machines of a run, how they join, and the run's timeline.

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cleanup } from '../support/cleanup.ts';
import { createLan } from '../support/namespaces.ts';
import { createHome } from '../support/testNode.ts';
import { Ledger } from './ledger.ts';
import { createMachine, type Machine, type Site } from './machine.ts';
import { pools } from './pools.ts';

const size = 5;
const poolProperties = 'cooldown=1s,low-free=1,high-free=4';

export interface Cluster extends Site {
  readonly machines: Set<Machine>;
  /** The member ids of the machines that are permanently off. */
  readonly lost: Set<string>;
  readonly authorityKey: string;
  readonly timeline: readonly string[];
  /** How long a check waits for its condition. */
  patienceMs: number;
  note(event: string): void;
}

/** A cluster without machines. */
export async function createCluster(cleanup: Cleanup): Promise<Cluster> {
  const home = createHome(cleanup);
  const timeline: string[] = [];
  return {
    cleanup,
    home,
    lan: await createLan(cleanup),
    ledger: new Ledger(),
    failure: new AbortController(),
    machines: new Set(),
    lost: new Set(),
    authorityKey: join(home, 'authority.key'),
    timeline,
    patienceMs: 240_000,
    note: (event) => void timeline.push(`${new Date().toISOString()} ${event}`),
  };
}

/** Adds machines until five run. The first one founds the cluster, and the others join at once. */
export async function addMachines(cluster: Cluster): Promise<void> {
  const { machines, lost } = cluster;
  if (machines.size === 0) await addMachine(cluster, await createMachine(cluster, 1));
  const newMachines: Machine[] = [];
  for (let count = machines.size; count < size; count++)
    newMachines.push(await createMachine(cluster, lost.size + count + 1));
  await awaitAll(
    cluster,
    newMachines.map((machine) => addMachine(cluster, machine)),
  );
}

/** Every member is an operator, so that any of them may be lost. */
async function addMachine(cluster: Cluster, machine: Machine): Promise<void> {
  const { node } = machine;
  const key = `--authority-key=${cluster.authorityKey}`;
  const [sponsor] = cluster.machines;
  cluster.machines.add(machine);
  if (sponsor === undefined) {
    await node.init(...pools.map(({ name, spec }) => `${name}=${spec},${poolProperties}`), key);
  } else {
    const { member } = await node.json<{ member: string }>('key');
    const args = ['token', 'create', '--role', 'operator', '--for', member, key];
    await node.join((await sponsor.node.json<{ token: string }>(...args)).token);
  }
  await machine.powerOn();
  machine.id = (await machine.agent.untilReady(cluster.patienceMs)).member;
  cluster.note(`${machine.name} has joined as ${machine.id}`);
}

/** Waits for all tasks, so that none outlives the run, and then throws the run's first failure. */
export async function awaitAll(
  { failure }: Pick<Cluster, 'failure'>,
  tasks: readonly Promise<unknown>[],
): Promise<void> {
  await Promise.all(tasks.map((task) => task.catch((error) => failure.abort(error))));
  failure.signal.throwIfAborted();
}

/** Repeats `attempt` until it returns no problem. Unlike `until`, it ends at an exception, and at a failure in the background. */
export async function untilNoProblems(
  cluster: Cluster,
  failure: string,
  attempt: () => Promise<readonly string[]>,
): Promise<void> {
  const deadline = performance.now() + cluster.patienceMs;
  for (;;) {
    const problems = await attempt();
    cluster.failure.signal.throwIfAborted();
    if (problems.length === 0) return;
    if (performance.now() > deadline) throw new Error(`${failure}: ${problems.join('; ')}`);
    await sleep(1_000);
  }
}
