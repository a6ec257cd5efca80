// Tests cloned, moved and restored state directories with real replicas on loopback.
import { cpSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Ipam, type IpamOptions, must, openIpam } from '@hedgerow/node-agent';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { fastTuning } from '../support/embedded.ts';
import { applyFsGroup } from '../support/fsGroup.ts';
import { mountLossyDisk } from '../support/lossyDisk.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
const listening = new Map<string, readonly string[]>();
let home = '';
beforeEach(async () => {
  home = createHome(cleanup);
  // Use ext4, because the temporary directory may be on a file system that turns the check off.
  await mountLossyDisk(cleanup, home);
  listening.clear();
});
afterEach(() => cleanup.run());

async function open(name: string, more: Partial<IpamOptions> = {}): Promise<Ipam> {
  const ipam = must(
    await openIpam({
      stateDir: join(home, name),
      name,
      pools: ['vpn=10.218.0.0/24'],
      listen: ['/ip4/127.0.0.1/tcp/0'],
      peers: [...listening].flatMap(([other, addresses]) => (other === name ? [] : addresses)),
      tuning: { ...fastTuning, heartbeatMs: 1_000 },
      ...more,
    }),
  );
  cleanup.add(name, ipam.close);
  listening.set(name, ipam.agent.listening);
  return ipam;
}

async function cluster(size: 2 | 3): Promise<readonly [Ipam, Ipam, ...Ipam[]]> {
  const a = await open('a', { create: true });
  const add = async (name: string) => open(name, { join: must(await a.invite()) });
  const all: [Ipam, Ipam, ...Ipam[]] = [a, await add('b')];
  if (size === 2) return all;
  all.push(await add('c'));
  await until('all have guardians', () =>
    all.every(({ agent }) => agent.status().guardians.members.length === 3),
  );
  return all;
}

function copy(from: string, to: string): void {
  cpSync(join(home, from), join(home, to), { recursive: true });
}

function move(name: string): void {
  copy(name, 'moving');
  rmSync(join(home, name), { recursive: true });
  renameSync(join(home, 'moving'), join(home, name));
}

const markerOf = (name: string) =>
  readdirSync(join(home, name))
    .filter((file) => file.startsWith('marker.'))
    .join();
const allocated = (ipam: Ipam, name: string) => ipam.allocate(name, { waitMs: 30_000 }).then(must);
const serves = async (ipam: Ipam) => (await ipam.allocate('any', { waitMs: 4_000 })).ok;

function causes({ agent }: Ipam): readonly (string | undefined)[] {
  const { alarms, waiting, notices = [] } = agent.status();
  return [...alarms, ...waiting, ...notices].map(({ cause }) => cause);
}

describe.skipIf(requires({ root: true, binaries: ['mkfs.ext4'] }))('a cluster', () => {
  it.each([2, 3] as const)('stops a clone among %i replicas until it is adopted', async (size) => {
    const [a, first, c] = await cluster(size);
    copy('b', 'twin');
    // After this restart, neither agent knows the start of the other.
    await first.close();
    const b = await open('b');
    must(await b.agent.untilReady());
    // With `alone`, the copy passes for a disk image, which no marker reveals.
    const twin = await open('twin', { alone: true });
    await until('the clone knows', () => causes(twin).includes('disowned'));
    await b.close();
    const original = await open('b');
    const laptop = await allocated(original, 'laptop');

    await Promise.all([original.close(), twin.close(), c?.close()]);
    const restarted = await open('twin');
    expect(causes(restarted)).toContain('disowned');
    expect(restarted.agent.status().waiting).toEqual([]);
    expect([await serves(restarted), await serves(a)]).toEqual([false, false]);
    expect(await restarted.list()).toMatchObject({
      error: { code: 'not-ready', message: expect.stringMatching(/clone.*`adopt`.*`join`/) },
    });
    expect(restarted.agent.status().alarms[0]?.message).toContain('open an empty `stateDir`');
    await restarted.close();

    if (c) await open('c');
    const adopted = await open('twin', { adopt: true });
    expect(await allocated(adopted, 'laptop')).toEqual(laptop);
    expect(causes(adopted)).not.toContain('disowned');
  });

  it('confirms replicas whose state directories all moved at once, and needs only a quorum afterwards', async () => {
    const all = await cluster(3);
    const laptop = await allocated(all[0], 'laptop');
    await Promise.all(all.map((each) => each.close()));
    const names = ['a', 'b', 'c'];
    for (const name of names) move(name);
    const markers = names.map(markerOf);
    const moved = [await open('a'), await open('b'), await open('c')];
    await until('all are confirmed', () =>
      names.every((name) => !markers.includes(markerOf(name))),
    );
    await Promise.all(moved.map((each) => each.close()));
    await open('a');
    const b = await open('b');
    expect(await allocated(b, 'laptop')).toEqual(laptop);
    expect(await b.allocate('phone')).toMatchObject({ error: { code: 'unverified' } });
    must(await b.import('[]', { complete: true }));
    await allocated(b, 'phone');
  });

  it('forms no quorum from a replica restored from a backup and one that was off during an allocation', async () => {
    const [a, b, c] = await cluster(3);
    await c?.close();
    copy('b', 'backup');
    const laptop = await allocated(a, 'laptop');
    await Promise.all([a.close(), b.close()]);
    copy('backup', 'b');
    const lagging = await open('c');
    await (await open('b')).close();
    const restored = await open('b');
    expect(await Promise.all([lagging, restored].map(serves))).toEqual([false, false]);
    expect(causes(restored)).toContain('copied');
    expect(await restored.allocate('any', { waitMs: 1 })).toMatchObject({
      error: { code: 'not-ready', message: expect.stringMatching(/restored.*Start a or.*`alone`/) },
    });
    await open('a');
    await allocated(restored, 'phone');
    expect(await allocated(restored, 'laptop')).toEqual(laptop);
  });

  it('serves again when a replica with a moved state directory is opened with `alone` while a peer is off', async () => {
    const [a, b, c] = await cluster(3);
    await Promise.all([b.close(), c?.close()]);
    move('b');
    await (await open('b', { alone: true })).close();
    const moved = await open('b');
    expect(await allocated(moved, 'laptop')).toEqual(await allocated(a, 'laptop'));
  });

  it('still detects a copied state directory if `alone` was left in the options', async () => {
    const all = await cluster(2);
    // A replica stores that it votes only with the next entry, and is not ready alone before that.
    await allocated(all[1], 'laptop');
    await Promise.all(all.map((each) => each.close()));
    await (await open('b', { alone: true })).close();
    move('b');
    const moved = await open('b', { alone: true });
    expect(causes(moved)).toContain('copied');
    await moved.close();
    await (await open('b')).close();
    must(await (await open('b', { alone: true })).agent.untilReady());
  });

  it('keeps a clone stopped although `adopt` was left in the options', async () => {
    const [, b] = await cluster(2);
    must(await b.agent.untilReady());
    copy('b', 'twin');
    const twin = await open('twin', { adopt: true });
    await until('the clone knows', () => causes(twin).includes('disowned'));
    await Promise.all([b.close(), twin.close()]);
    expect(causes(await open('twin', { adopt: true }))).toContain('disowned');
  });

  it("needs no confirmation after a rename of a sole replica's state directory, or new permissions", async () => {
    await (await open('a', { create: true })).close();
    renameSync(join(home, 'a'), join(home, 'renamed'));
    applyFsGroup(join(home, 'renamed'));
    expect(await serves(await open('renamed'))).toBe(true);
  });

  it('lets a moved replica remove its lost peers by force', async () => {
    const [a, ...lost] = await cluster(3);
    const laptop = await allocated(a, 'laptop');
    await Promise.all([a, ...lost].map((each) => each.close()));
    move('a');
    const marker = markerOf('a');
    const survivor = await open('a');
    const ids = lost.map(({ id }) => id);
    must(await survivor.remove(ids, { force: true }));
    expect(await allocated(survivor, 'laptop')).toEqual(laptop);
    await until('it is confirmed', () => markerOf('a') !== marker);
  });
});
