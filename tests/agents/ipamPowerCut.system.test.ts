// Replicas that lose power: their connections stay open, and their disks lose unsynced writes.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type Ipam, type IpamOptions, must, openIpam } from '@hedgerow/node-agent';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { mountLossyDisk } from '../support/lossyDisk.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
let home = '';
beforeEach(() => {
  home = createHome(cleanup);
});
afterEach(() => cleanup.run());

const timeout = 400_000;
const founding = { create: true, pools: ['vpn=10.218.0.0/24'] };

function optionsOf(name: string, more: Partial<IpamOptions>): IpamOptions {
  return {
    stateDir: `${home}/${name}`,
    name,
    listen: ['/ip4/127.0.0.1/tcp/0'],
    tuning: { heartbeatMs: 3_000 },
    ...more,
  };
}

async function open(name: string, more: Partial<IpamOptions>): Promise<Ipam> {
  const ipam = must(await openIpam(optionsOf(name, more)));
  cleanup.add(name, ipam.close);
  return ipam;
}

/** Opens a replica of the built library in a process of its own, which then runs `script`. */
function spawnReplica(options: IpamOptions, script: string): ChildProcess {
  const program = `
    import { must, openIpam } from '@hedgerow/node-agent';
    const ipam = must(await openIpam(${JSON.stringify(options)}));
    ${script}`;
  const child = spawn(process.execPath, ['-e', program], {
    cwd: import.meta.dirname,
    stdio: 'inherit',
  });
  cleanup.add(`the process of ${options.name}`, () => void child.kill('SIGKILL'));
  return child;
}

it('a hung replica can be removed, and replaced under the same name', { timeout }, async () => {
  const a = await open('a', founding);
  const join = must(await a.invite());
  const b = await open('b', { join });
  const child = spawnReplica(optionsOf('c', { join }), "must(await ipam.allocate('laptop'));");
  const laptop = await until('c has allocated', async () => must(await a.lookup('laptop'))[0]);

  child.kill('SIGSTOP');
  must(await b.remove('c'));
  const c = await open('c', { join, stateDir: `${home}/new` });
  expect(must(await c.lookup('laptop'))).toEqual([laptop]);
  expect(await b.remove('c')).toMatchObject({ error: { code: 'ambiguous' } });
  must(await b.remove(c.id));
  expect(b.agent.status().sharedNames?.voters.toSorted()).toEqual([a.id, b.id].sort());
});

it('a replica that dies right after it opens can be removed without force', {
  timeout,
}, async () => {
  const a = await open('a', founding);
  const join = must(await a.invite());
  const b = await open('b', { join });

  // The new replica's vote and its guardians race, so one round would often miss the fault.
  for (const name of ['c', 'd', 'e', 'f']) {
    const child = spawnReplica(optionsOf(name, { join }), "process.kill(process.pid, 'SIGKILL');");
    expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
    must(await b.remove(name));
  }
  expect(b.agent.status().sharedNames?.voters.toSorted()).toEqual([a.id, b.id].sort());
});

it.each([
  ['a', 'b'],
  ['b', 'a'],
] as const)(
  'replica %s can be removed without force if it stops right after the third one has opened',
  { timeout },
  async (lost, survivor) => {
    const a = await open('a', founding);
    const join = must(await a.invite());
    const replicas = { a, b: await open('b', { join }) };
    const c = await open('c', { join });

    await replicas[lost].close();
    must(await c.remove(lost));
    const voters = [replicas[survivor].id, c.id];
    expect(c.agent.status().sharedNames?.voters.toSorted()).toEqual(voters.sort());
  },
);

it.skipIf(requires({ root: true, binaries: ['mkfs.ext4'] }))(
  'a replica keeps its keys and every confirmed change through a power cut',
  { timeout },
  async () => {
    const disk = await mountLossyDisk(cleanup, `${home}/disk`);
    const stateDir = `${home}/disk/new/state`;
    const script = `
    must(await ipam.allocate('phone'));
    must(await ipam.allocate('laptop', { requested: ['10.218.0.77'] }));
    must(await ipam.release('phone'));
    process.kill(process.pid, 'SIGKILL');`;
    const child = spawnReplica(optionsOf('a', { ...founding, stateDir }), script);
    expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
    await disk.cutPower();

    const a = await open('a', { stateDir });
    expect(must(await a.list()).allocations).toMatchObject([
      { name: 'laptop', address: '10.218.0.77' },
    ]);
    expect(await a.invite()).toMatchObject({ ok: true });
  },
);
