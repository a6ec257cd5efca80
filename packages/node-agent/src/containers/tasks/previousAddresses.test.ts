// Previous addresses beside a running agent: across reboots, and within their limit.
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { contains, prefixOf } from '@hedgerow/core/address';
import { afterEach, expect, it, vi } from 'vitest';
import type { AgentOptions } from '../../contract/agent.ts';
import { startAgent } from '../../entries/startAgent.ts';
import { type Agent, initCluster } from '../../member/index.ts';
import { allocate } from '../allocator/allocate.ts';
import { release } from '../allocator/allocations.ts';
import { type AllocatorContext, nodeHost } from '../allocator/context.ts';

let home = '';
let agent: Agent | undefined;
let ground: AllocatorContext;
let options: Partial<AgentOptions> = {};
let [boots, ids] = [0, 0];

afterEach(async () => {
  await agent?.stop();
  agent = undefined;
  rmSync(home, { recursive: true });
});

async function found(pool: string, more: Partial<AgentOptions> = {}): Promise<void> {
  options = more;
  home = mkdtempSync(join(tmpdir(), 'hg-previous-'));
  must(initCluster({ stateDir: join(home, 'state'), cluster: 'one', pools: [`default=${pool}`] }));
  await boot();
}

/** Starts the agent with an empty run directory and a new boot id, or else restarts it. */
async function boot(isNew = true): Promise<void> {
  await agent?.stop();
  const [stateDir, runDir] = [join(home, 'state'), join(home, 'run')];
  if (isNew) rmSync(runDir, { recursive: true, force: true });
  const bootId = `b007000${isNew ? ++boots : boots}`;
  ground = { host: { ...nodeHost, bootId: () => bootId }, root: runDir, network: 'pods' };
  agent = must(
    await startAgent({ ...options, stateDir, runDir, bootId, listen: ['/ip4/127.0.0.1/tcp/0'] }),
  );
  must(await agent.untilReady());
}

async function start(previousName?: string): Promise<string> {
  const attachment = { container: `c${++ids}`, interface: 'eth0' };
  const request = { attachment, pools: ['default'], waitMs: 30_000 };
  const given = await allocate(ground, { ...request, ...(previousName && { previousName }) });
  return must(given)[0]?.address ?? '';
}

async function startAll(names: readonly (string | undefined)[]): Promise<string[]> {
  const addresses: string[] = [];
  for (const name of names) addresses.push(await start(name));
  return addresses;
}

const stop = (address: string): unknown => must(release(ground, { address }));
const numbered = (stem: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${stem}${at}`);

it('containers get their previous addresses after reboots, in any order, even if the shutdown stopped them', async () => {
  await found('10.244.0.0/16,block=29');
  const names = numbered('web', 20);
  const before = await startAll(names);
  for (const address of before.slice(10)) stop(address);
  await boot();
  await boot();
  expect((await startAll(names.toReversed())).toReversed()).toEqual(before);
});

it("after a reboot, the agent opens more blocks for new containers rather than give them others' previous addresses", async () => {
  await found('10.244.0.0/16,block=27');
  const unknown = Array.from({ length: 40 }, () => undefined);
  const before = await startAll(unknown);
  await boot(false);
  for (const address of before.slice(20)) stop(address);
  await boot();
  const after = await startAll(unknown);
  expect(after.filter((address) => before.includes(address))).toEqual([]);
});

it('after a power cut, new containers do not get the addresses of those that started just before it', async () => {
  await found('10.244.0.0/16');
  const recorded = await start();
  const log = () => readFileSync(join(home, 'state/hedgerow.db-wal'), 'latin1');
  await expect
    .poll(() => log().includes(`previous default ${recorded}`), { timeout: 30_000 })
    .toBe(true);
  const disk = join(home, 'disk');
  cpSync(join(home, 'state'), disk, { recursive: true });
  const unrecorded = await startAll(numbered('site', 10));
  await agent?.stop();
  // Overwrite the files in place and drop the later marker, or the state directory would count as a restore.
  for (const file of readdirSync(join(home, 'state')).filter((name) => name.startsWith('marker.')))
    rmSync(join(home, 'state', file));
  for (const file of readdirSync(disk).filter((name) => name.startsWith('hedgerow.db')))
    writeFileSync(join(home, 'state', file), readFileSync(join(disk, file)));
  await boot();
  const after = await startAll(numbered('other', 40));
  expect(after.filter((address) => [recorded, ...unrecorded].includes(address))).toEqual([]);
});

it('new containers get addresses from before the reboot only when no others are free', async () => {
  await found('10.244.0.0/29,block=29');
  const before = await startAll(['a', 'b']);
  await boot();
  const others = await startAll(['c', 'd', 'e']);
  for (const address of others) stop(address);
  expect((await startAll(['f', 'g', 'h'])).sort()).toEqual(others.sort());
  expect((await startAll(['i', 'j'])).sort()).toEqual(before);
});

it("the agent chooses the blocks with containers' previous addresses as offline blocks", async () => {
  await found('10.244.0.0/16,block=29', { autoOfflineBlocks: true });
  const names = numbered('job', 20);
  const before: string[] = [];
  for (const name of names) {
    before.push(await start(name));
    stop(before.at(-1) ?? '');
  }
  const isOffline = (address: string): boolean | undefined =>
    agent
      ?.status()
      .offline?.blocks.some(({ prefix }) => contains(prefixOf(prefix), prefixOf(`${address}/32`)));
  await vi.waitFor(() => expect(before.filter(isOffline)).toEqual(before), { timeout: 90_000 });
}, 120_000);

it('the agent remembers previous addresses for a quarter of the pool, and drops short jobs before a stopped service', async () => {
  await found('10.244.0.0/26,block=26');
  const service = await start('service');
  // A stopping agent brings its record up to date.
  await boot(false);
  stop(service);
  for (const name of numbered('job', 30)) stop(await start(name));
  const links = join(home, 'run', ground.host.bootId(), 'pools/default/previous');
  await vi.waitFor(() => expect(readdirSync(links)).toHaveLength(2 * 16), { timeout: 90_000 });
  expect(await start('service')).toBe(service);
}, 120_000);
