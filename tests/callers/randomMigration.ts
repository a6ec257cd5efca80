// One random migration of real agents. The seed decides the cluster, the order, the kills and the undos; the timing of the
// processes is the machine's. It throws when an address is live twice, Hedgerow allocates one that an old allocator still may,
// a command fails, or something stays fenced.

import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@hedgerow/core';
import { contains, parseAddress, prefixOf } from '@hedgerow/core/address';
import { Random } from '@hedgerow/core/internal/testing/chance';
import { createCleanup } from '../support/cleanup.ts';
import { formCluster, startReady } from '../support/processCluster.ts';
import { shuffled } from '../support/shuffled.ts';
import { until } from '../support/until.ts';
import { createOldCluster, type Machine, networkText, type OldCluster } from './oldCluster.ts';

const conf = '/etc/cni/net.d/old.conflist';
/** Small ranges and no cooldown, so that an address that wrongly counts as free is soon allocated. */
const pool = 'default=10.244.0.0/25,block=29,rest=0s';
const sharedRange = '10.244.0.0/26';
const maxContainers = 4;

interface Container {
  readonly machine: Machine;
  readonly id: string;
}

/** What happened in a run. */
export interface MigrationStats {
  readonly source: 'host-local' | 'whereabouts';
  readonly nodes: number;
  started: number;
  kills: number;
  undos: number;
  /** Imports that an agent asked for after one had finished. */
  repeats: number;
}

interface Run extends OldCluster {
  readonly random: Random;
  readonly tally: MigrationStats;
  /** By address: from the end of its ADD to the start of its DEL. */
  readonly live: Map<string, Container>;
  readonly log: string[];
}

/** Even seeds migrate from host-local, odd ones from whereabouts. */
export async function migrateRandomly(seed: number, maxNodes = 5): Promise<MigrationStats> {
  const cleanup = createCleanup();
  const random = new Random(seed);
  const source = seed % 2 === 0 ? 'host-local' : 'whereabouts';
  const nodes = 2 + random.below(maxNodes - 1);
  const log: string[] = [];
  try {
    const tally: MigrationStats = { source, nodes, started: 0, kills: 0, undos: 0, repeats: 0 };
    const run = {
      ...(await createOldCluster(cleanup, nodes)),
      random,
      tally,
      live: new Map(),
      log,
    };
    await prepare(run);
    await withChurn(run, (isOver) => migrateAll(run, isOver));
    await finish(run);
    return tally;
  } catch (error) {
    const label = `seed ${seed}, ${nodes} nodes from ${source}`;
    throw new Error(`${label}: ${(error as Error).message}\n${log.join('\n')}`, { cause: error });
  } finally {
    await cleanup.run();
  }
}

/** Containers run under the old allocator, and then all machines become members. */
async function prepare(run: Run): Promise<void> {
  const { machines, random, tally } = run;
  // With ptp the new file allows the whole pool, so only the fence keeps a node out of the others' subnets.
  const main = random.chance(0.8) ? { type: 'ptp' } : { type: 'macvlan', master: 'eth0' };
  for (const [at, machine] of shuffled(machines, random).entries()) {
    const plugin =
      tally.source === 'host-local'
        ? { ...main, ipam: { type: 'host-local', subnet: `10.244.0.${at * 16}/28` } }
        : { type: 'macvlan', master: 'eth0', ipam: { type: 'whereabouts', range: sharedRange } };
    writeFileSync(machine.host.outside(conf), networkText('old', plugin));
  }
  for (const machine of shuffled([...machines, ...machines], random)) await start(run, machine);
  await formCluster(machines, [pool], startReady, 'at once');
}

async function start(run: Run, machine: Machine): Promise<boolean> {
  const id = `c${run.log.push(`${machine.name}: ADD`)}`;
  const address = await machine.add(conf, id);
  run.log.push(`${machine.name}: ${id} got ${address ?? `no address: ${machine.lastFailure()}`}`);
  if (address === undefined) return false;
  const other = run.live.get(address);
  if (other !== undefined)
    throw new Error(
      `${address} is live twice: ${id} on ${machine.name}, ${other.id} on ${other.machine.name}`,
    );
  const oldAllocatorHost = run.machines.find((each) => mayAllocate(each, address));
  if (
    oldAllocatorHost !== undefined &&
    readOrEmpty(machine.host.outside(`/run/${id}.json`)).includes('hedgerow')
  )
    throw new Error(
      `${id} got ${address} from Hedgerow, and ${oldAllocatorHost.name} may still allocate it`,
    );
  run.live.set(address, { machine, id });
  run.tally.started += 1;
  return true;
}

/** True while the machine's file names an old allocator whose range contains the address. */
function mayAllocate({ host }: Machine, address: string): boolean {
  const { type, subnet, range } = JSON.parse(readOrEmpty(host.outside(conf))).plugins[0].ipam;
  return (
    type !== 'hedgerow-ipam' && contains(prefixOf(subnet ?? range), must(parseAddress(address)))
  );
}

async function stop(run: Run, address: string, { machine, id }: Container): Promise<void> {
  run.live.delete(address);
  run.log.push(`${machine.name}: ${id} ends`);
  await machine.remove(conf, id);
  // whereabouts' reconciler removes the entries of pods that ended without a DEL to it.
  const entry = join(run.store, address.replace(/.*\./, ''));
  if (readOrEmpty(entry).startsWith(`${id} `)) rmSync(entry, { force: true });
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** Starts and ends containers on every machine for as long as `work` takes. */
async function withChurn(run: Run, work: (isOver: () => boolean) => Promise<void>): Promise<void> {
  let isOver = false;
  const churn = async (machine: Machine, random: Random): Promise<void> => {
    while (!isOver) {
      const own = [...run.live].filter(([, each]) => each.machine === machine);
      const toStop = own[random.below(maxContainers)];
      await (toStop === undefined ? start(run, machine) : stop(run, ...toStop));
      await sleep(random.below(400));
    }
  };
  const loops = run.machines.map((each) => churn(each, new Random(run.random.below(2 ** 31))));
  const all = [work(() => isOver), ...loops].map((each) =>
    each.finally(() => {
      isOver = true;
    }),
  );
  const failed = (await Promise.allSettled(all)).filter((each) => each.status === 'rejected');
  if (failed.length > 0) throw new Error(failed.map(({ reason }) => reason.message).join('\n'));
}

/** Takes the next step of a random machine until all have imported, so interrupted imports of several machines overlap. */
async function migrateAll(run: Run, hasFailed: () => boolean): Promise<void> {
  const { random, machines } = run;
  const todo = machines.map((machine) => ({ machine, steps: drawSteps(random) }));
  while (todo.length > 0) {
    if (hasFailed()) return;
    const at = random.below(todo.length);
    const { machine, steps } = todo[at] as (typeof todo)[number];
    const step = steps.shift();
    if (step === undefined) todo.splice(at, 1);
    else await (step.isKilled ? runAndKill : runToCompletion)(run, machine, step.isUndo);
    const isImported = step !== undefined && steps.length === 0;
    if (isImported && todo.some((other) => other.steps.length > 0)) await fill(run, machine);
  }
  const [first] = machines as [Machine];
  await until('the operator has heard of every import', async () => {
    // An agent that sees an address without an allocation, such as that of a very slow old ADD, asks for another import.
    for (const machine of machines) {
      if ((await machine.migration())?.members[0]?.stage !== 'importing') continue;
      run.tally.repeats += 1;
      await runToCompletion(run, machine, false);
    }
    const members = (await first.migration())?.members;
    if (members?.every(({ stage }) => stage === 'imported')) return true;
    throw new Error(JSON.stringify(members));
  });
  await mustRunScript(run, first, 'hedgerow migration end default');
}

/** Starts containers on an imported machine until it has no address left or exceeds its old subnet, then ends them. */
async function fill(run: Run, machine: Machine): Promise<void> {
  const before = new Set(run.live.keys());
  for (let count = 0; count < 14 && (await start(run, machine));) count += 1;
  for (const [address, container] of run.live)
    if (container.machine === machine && !before.has(address)) await stop(run, address, container);
}

/** Up to three interrupted or reverted attempts, then an import that runs to its end. */
function drawSteps(random: Random): { isUndo: boolean; isKilled: boolean }[] {
  const attempts = Array.from({ length: random.below(4) }, (_, at) => ({
    isUndo: at > 0 && random.chance(0.5),
    isKilled: random.chance(0.6),
  }));
  return [...attempts, { isUndo: false, isKilled: false }];
}

function prepareImportCommand(run: Run, { host }: Machine, isUndo: boolean): string {
  const { source } = run.tally;
  writeFileSync(host.outside('/run/ippools.json'), run.ipPools(sharedRange));
  const data = source === 'whereabouts' ? '--ippools /run/ippools.json' : '';
  return `exec hedgerow import ${source} --conf ${conf} ${data} --yes ${isUndo ? '--undo' : ''}`;
}

async function mustRunScript(run: Run, machine: Machine, script: string): Promise<void> {
  const { code, stdout, stderr } = await machine.type(script);
  run.log.push(`${machine.name}: ${script}\n${stdout}${stderr}`);
  if (code !== 0) throw new Error(`"${script}" failed on ${machine.name}: ${stderr}`);
}

/** Only a pod that started after the IPPools were saved may stop an import. The operator then saves them again. */
async function runToCompletion(run: Run, machine: Machine, isUndo: boolean): Promise<void> {
  run.tally.undos += Number(isUndo);
  for (;;) {
    try {
      return await mustRunScript(run, machine, prepareImportCommand(run, machine, isUndo));
    } catch (error) {
      if (!(error as Error).message.includes('ippools.json does not list it')) throw error;
    }
  }
}

/** Kills the command shortly after one of its effects shows, so that every stage is hit on a machine of any speed. */
async function runAndKill(run: Run, machine: Machine, isUndo: boolean): Promise<void> {
  const { host } = machine;
  const boot = `/run/hedgerow/${readOrEmpty('/proc/sys/kernel/random/boot_id').trim()}`;
  const listDirectory = (path: string): string =>
    existsSync(host.outside(path)) ? readdirSync(host.outside(path)).join() : '';
  const effects = {
    start: () => performance.now(),
    fence: () => readOrEmpty(host.outside(`${boot}/pools/default/pool.json`)),
    copy: () => listDirectory('/etc/cni/net.d'),
    switch: () => readOrEmpty(host.outside(conf)),
    claim: () => listDirectory(`${boot}/attachments/old`),
  };
  const [name, observe] = shuffled(Object.entries(effects), run.random)[0] as [
    string,
    () => unknown,
  ];
  const delayMs = run.random.below(name === 'start' ? 2_500 : 30);
  const before = observe();
  const { ended, kill } = machine.begin(prepareImportCommand(run, machine, isUndo));
  let hasEnded = false;
  void ended.then(() => {
    hasEnded = true;
  });
  while (!hasEnded && observe() === before) await sleep(2);
  await sleep(delayMs);
  run.tally.kills += Number(!hasEnded);
  const outcome = hasEnded ? 'ran to its end' : `killed ${delayMs} ms after "${name}"`;
  run.log.push(`${machine.name}: ${isUndo ? 'undo' : 'import'} ${outcome}`);
  kill();
  await ended;
}

/** Every machine allocates again beside the old containers. Once those have ended, nothing is fenced. */
async function finish(run: Run): Promise<void> {
  const earlier = [...run.live];
  await Promise.all(
    run.machines.map(async (machine) => {
      for (let [started, failed] = [0, 0]; started < 3;) {
        if (await start(run, machine)) started += 1;
        else if (++failed > 10) {
          await mustRunScript(run, machine, 'hedgerow status; hedgerow map');
          throw new Error(`${machine.name} allocates nothing after the end`);
        }
      }
    }),
  );
  await Promise.all(earlier.map((each) => stop(run, ...each)));
  for (const machine of run.machines) {
    await until(`nothing is fenced on ${machine.name}`, async () => {
      const { state, fenced } = (await machine.migration()) ?? {};
      if (state === 'ended' && fenced?.length === 0) return true;
      await sleep(250);
      throw new Error(`the migration is ${state}, and ${fenced} is fenced`);
    });
  }
}
