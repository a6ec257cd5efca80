// Tests the life of a cluster whose replicas have the options `replicas` and `secret`.
import { existsSync } from 'node:fs';
import { type Ipam, must } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createSite, secret, untilMembersAre } from '../support/listedReplicas.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

const refused = (code: string) => ({ ok: false, error: { code } });
const closeAll = (all: readonly Ipam[]) => Promise.all(all.map((each) => each.close()));
const allocate = (on: Ipam, name: string) =>
  until(`${name} has an address`, async () => must(await on.allocate(name)));

it('a cluster with a replica list survives the loss of each volume in turn, and a stop of all replicas', async () => {
  const { open, openThree, wipe } = await createSite(cleanup);
  const all = await openThree();
  const laptop = await allocate(all[0], 'laptop');
  for (const at of [0, 1, 2] as const) {
    await all[at].close();
    wipe(at);
    all[at] = await open(at);
    expect(all[at].agent.status().sharedNames?.voters).toHaveLength(3);
    await allocate(all[at], `device${at}`);
  }
  await untilMembersAre(...all);
  must(await all[1].setPool('more=10.219.0.0/24'));
  await closeAll(all);
  const [a] = await Promise.all([open(0), open(2)]);
  await allocate(a, 'phone');
  expect(must(await a.lookup('laptop'))).toEqual(laptop);
  expect(must(await a.list({ pools: ['vpn'] })).allocations).toHaveLength(5);
  expect(a.agent.status().alarms).toEqual([]);
});

it("the cluster removes a replica's old identity even after all replicas that knew it have lost their volumes", async () => {
  const { open, openThree, wipe, entries } = await createSite(cleanup);
  const all = await openThree();
  const laptop = await allocate(all[0], 'laptop');
  async function restartEach(replicas: readonly string[], whileDown = (_: number) => {}) {
    for (const at of [0, 1, 2] as const) {
      await all[at].close();
      whileDown(at);
      all[at] = await open(at, { replicas });
      await allocate(all[at], 'laptop');
    }
  }
  // No member is removed while the fourth entry is silent.
  await restartEach(entries.slice(0, 4));
  await restartEach(entries.slice(0, 4), wipe);
  await restartEach(entries.slice(0, 3));
  await untilMembersAre(...all);
  expect(must(await all[0].lookup('laptop'))).toEqual(laptop);
});

it('empty replicas found no cluster while a listed one is down, and a lost majority recovers only by force', async () => {
  const { begin, open, openThree, wipe, volume } = await createSite(cleanup);
  const all = await openThree();
  const laptop = await allocate(all[0], 'laptop');
  await until('all have guardians', () =>
    all.every(({ agent }) => agent.status().guardians.members.length === 3),
  );
  const [lostB = '', lostC = ''] = all.slice(1).map(({ agent }) => agent.status().name);
  await closeAll(all);
  wipe(1);
  wipe(2);
  const [b, c] = [begin(1), begin(2)];
  await b.says('is not running');
  const a = await open(0);
  await Promise.all([b.says('has no quorum'), c.says('has no quorum')]);
  expect(existsSync(`${volume(1)}/key`)).toBe(false);

  expect(await a.export({ allowStale: true })).toMatchObject({ ok: true });
  expect(await a.remove(all[1].id, { force: true })).toMatchObject(refused('cannot-remove'));
  must(await a.remove([lostB, lostC], { force: true }));
  expect(await a.allocate('phone')).toMatchObject(refused('unverified'));
  const joined = must(await b.result);
  await untilMembersAre(a, joined, must(await c.result));
  must(await a.import(must(await a.export()), { complete: true }));
  expect((await allocate(joined, 'phone'))[0].address).not.toBe(laptop[0].address);
});

it('a cluster follows its replica list from one to three to five replicas and back, and reuses old volumes', async () => {
  const { open, entries } = await createSite(cleanup);
  const all: Ipam[] = [];
  /** Like a StatefulSet: new replicas start first, and the others then restart from the last to the first. */
  async function edit(size: number) {
    const replicas = entries.slice(0, size);
    const old = [...all.keys()];
    for (let at = all.length; at < size; at++) all.push(await open(at, { replicas }));
    for (const at of old.reverse()) {
      await all[at]?.close();
      all[at] = await open(at, { replicas });
    }
    const dropped = all.splice(size);
    await untilMembersAre(...all);
    await closeAll(dropped);
    await allocate(all[0] as Ipam, `device${old.length}-${size}`);
  }
  for (const size of [1, 3, 5]) await edit(size);
  // These two stop before the list changes, so they never learn of their removal.
  await closeAll(all.splice(3));
  for (const size of [3, 1, 5]) await edit(size);
  expect(must(await (all[4] as Ipam).list()).allocations).toHaveLength(6);
});

it('a cluster of invited replicas switches to a replica list, keeps an unlisted member, and changes its secret', async () => {
  const { begin, open, entries, wipe } = await createSite(cleanup);
  const plain = (at: number) => ({
    replicas: undefined,
    secret: undefined,
    listen: [`/ip4/127.0.0.1/tcp/${entries[at]?.split(':')[1]}`],
  });
  const first = await open(0, { ...plain(0), create: true });
  const join = must(await first.invite());
  const invited = (at: number) => open(at, { ...plain(at), join });
  const all: [Ipam, Ipam, Ipam] = [first, await invited(1), await invited(2)];
  const unlisted = await invited(3);
  const laptop = await allocate(first, 'laptop');
  for (const each of [secret, `new ${secret}`]) {
    for (const at of [0, 1, 2] as const) {
      await all[at].close();
      all[at] = await open(at, { secret: each });
      expect(await allocate(all[at], 'laptop')).toEqual(laptop);
    }
  }
  await all[0].close();
  wipe(0);
  const outdated = begin(0);
  await outdated.says('another `secret`');
  await outdated.stop();
  all[0] = await open(0, { secret: `new ${secret}` });
  await untilMembersAre(...all, unlisted);
  expect(must(await all[0].lookup('laptop'))).toEqual(laptop);
});
