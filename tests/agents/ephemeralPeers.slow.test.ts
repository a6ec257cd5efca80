// Peers of `openRanges` that join with `ephemeral`: the first use, the mark for life, and pools without their votes.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { joinCluster, must, type Ranges } from '@hedgerow/node-agent';
import { afterEach, expect, it, vi } from 'vitest';
import type { Parts } from '../../packages/node-agent/src/member/runtime/parts.ts';
import { freePort } from '../support/freePort.ts';
import { own, pods, refused, stop, useRangePeers, withInternals } from '../support/rangePeers.ts';
import { until } from '../support/until.ts';
import { readBlocks } from '../tidy/fencedBlocks.ts';

const { add, dirOf, found, open, tryOpen } = useRangePeers();
const ephemeral = { ephemeral: true };
afterEach(() => vi.restoreAllMocks());

const marked = (peer: Ranges) =>
  must(peer.peers())
    .flatMap((each) => (each.ephemeral ? each.name : []))
    .sort();
const refusedWith = (code: string, text: string) => ({
  error: { code, message: expect.stringContaining(text) },
});

function schemaOf(name: string) {
  using database = new DatabaseSync(join(dirOf(name), 'hedgerow.db'));
  return database.prepare('PRAGMA user_version').get()?.['user_version'];
}

it('ten workers join at once through two sponsors, beside a member that starts late', async () => {
  const [a, { node }] = await withInternals(() => found(pods));
  const b = await add('b', a);
  must(await joinCluster({ stateDir: dirOf('late'), token: must(a.agent.createToken()) }));
  await until('b knows the late member', () => b.agent.members().length === 3);
  const versionOf = vi.spyOn((node as Parts).transport, 'versionOf');
  const names = Array.from({ length: 10 }, (_, at) => `w${at}`);
  const joining = Promise.all(names.map((name, at) => add(name, at % 2 ? a : b, ephemeral)));
  await until('a has looked for the late member', () => versionOf.mock.calls.length > 1);
  await open('late');
  const workers = await joining;
  expect(new Set(workers.flatMap(own)).size).toBe(10);
  await until('a lists the workers', () => marked(a).length === 10);
  expect(marked(a)).toEqual(names);
});

it('only a valid token raises the level, and a refusal does not use it', async () => {
  const [a, { node }] = await withInternals(() => found(pods));
  const { env, transport } = node as Parts;
  const b = await add('b', a);
  const spent = must(a.agent.createToken({ uses: 1 }));
  must(await joinCluster({ stateDir: dirOf('c'), token: spent }));
  await open('c');
  const joinWith = (token: string) => joinCluster({ stateDir: dirOf('w'), token, ...ephemeral });
  expect(await joinWith(spent)).toMatchObject(refused('token-used'));

  const token = must(a.agent.createToken({ uses: 1 }));
  const oldB = vi.spyOn(transport, 'versionOf').mockImplementation((id) => (id === b.id ? 17 : 18));
  expect(await joinWith(token)).toMatchObject(refusedWith('too-old', 'Upgrade b,'));
  expect(env.replica.levels.wanted).toBe(8);
  expect(existsSync(dirOf('w'))).toBe(false);

  oldB.mockRestore();
  must(await joinWith(token));
  expect(schemaOf('w')).toBe(15);
});

it('the mark lasts for life, and a replacement chooses anew', async () => {
  const founding = { create: true, pools: [pods], ...ephemeral };
  expect(await tryOpen('a', founding)).toMatchObject(refusedWith('bad-option', 'A founder'));
  const a = await found(pods);
  await add('b', a).then((b) => b.close());
  expect(await tryOpen('b', ephemeral)).toMatchObject(refusedWith('bad-option', 'call leave()'));
  await open('b', { ephemeral: false });

  const first = await add('w', a, ephemeral);
  const ranges = own(first);
  await first.close();
  expect(await tryOpen('w', { ephemeral: false })).toMatchObject(
    refusedWith('bad-option', 'joined as an ephemeral member'),
  );
  const again = await open('w');
  expect([again.agent.status().ephemeral, own(again), marked(a)]).toEqual([true, ranges, ['w']]);

  await stop(again, a);
  const second = await add('w2', a, { replaces: again.id, ...ephemeral });
  expect([second.agent.status().ephemeral, own(second)]).toEqual([true, ranges]);
});

it('pools change without the votes of workers, but not without a lasting member', async () => {
  const a = await found(pods);
  const [v, w] = [await add('v', a, ephemeral), await add('w', a, ephemeral)];
  const [b, c] = [await add('b', a), await add('c', a)];
  const dead = await add('x', a, ephemeral);
  for (const each of [v, w, dead]) await stop(each, a);
  must(await a.setPool('pods=10.244.0.0/16,quota=50'));

  const [worker] = await Promise.all([open('v'), open('w'), open('x')]);
  must(await worker.setPool('pods=10.244.0.0/16,quota=60'));
  for (const each of [c, b, a]) {
    await until('the peer has left', async () => must(await each.leave()) ?? true);
    await each.close();
  }
  await until('only workers remain', () => must(worker.peers()).length === 3);
  const noVoter = refusedWith('not-ready', 'Join one without `ephemeral`');
  for (const spec of ['pods=10.244.0.0/16,quota=70', 'pods=10.244.0.0/15', 'more=10.9.0.0/16'])
    expect(await worker.setPool(spec)).toMatchObject(noVoter);
  await add('d', worker);
  await until('the worker knows d', () => must(worker.peers()).length === 4);
  must(await worker.setPool('pods=10.244.0.0/16,quota=70'));
});

it('a listed peer refuses the option, and an unlisted one joins with it', async () => {
  const [entry, unlisted] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const list = { pools: [pods], replicas: [entry], secret: 's'.repeat(32) };
  const asListed = { ...list, listen: [entry] };
  expect(await tryOpen('a', { ...asListed, ...ephemeral })).toMatchObject(
    refusedWith('bad-option', `lists this peer as ${entry}`),
  );
  const a = await open('a', asListed);
  const asWorker = { ...list, listen: [unlisted], ...ephemeral };
  await (await open('w', asWorker)).close();
  expect(marked(a)).toEqual(['w']);
  expect(await tryOpen('w', { ...asWorker, replicas: [entry, unlisted] })).toMatchObject(
    refusedWith('bad-option', `lists this peer as ${unlisted}`),
  );
  await open('w', asWorker);
});

it("one warning counts the dead workers, until the guide's controller has removed them", async () => {
  const a = await found(pods);
  await add('b', a);
  await add('c', a);
  const names = ['dead1', 'dead2', 'rebooting', 'alive'];
  const workers = await Promise.all(names.map((name) => add(name, a, ephemeral)));
  const token = must(a.agent.createToken());
  must(await joinCluster({ stateDir: dirOf('never'), token, ...ephemeral }));
  for (const worker of workers.slice(0, 3)) await stop(worker, a);
  const warnings = () => a.agent.status().notices?.filter(({ code }) => code === 'ephemeral');
  expect(warnings()).toMatchObject([
    { args: { count: 4 }, remedy: expect.stringContaining('remove(') },
  ]);

  const block = readBlocks('docs/how-to/library.md').find(({ lines }) =>
    lines.join().includes('removeLostWorkers'),
  );
  writeFileSync(dirOf('controller.mjs'), block?.lines.join('\n') ?? '');
  const { removeLostWorkers } = await import(dirOf('controller.mjs'));
  const remaining = () =>
    a.agent.members().flatMap(({ name, ephemeral, isGone }) => (ephemeral && !isGone ? name : []));
  await until(
    'a worker is removed without `now`',
    async () => must(await a.remove('dead1')) ?? true,
  );
  const heldBy = () => must(a.pools())[0]?.removedPeers.map(({ name }) => name);
  await until('it keeps its range', () => heldBy()?.join() === 'dead1');
  await until('the controller has removed the lost workers', async () => {
    await removeLostWorkers(a, async () => ['rebooting', 'alive']);
    return remaining().length === 2 && heldBy()?.length === 0;
  });
  expect(remaining().sort()).toEqual(['alive', 'rebooting']);
  await until('their ranges are free', () => must(a.pools())[0]?.used === 5);
  await open('rebooting');
  await until('the warning has ended', () => warnings()?.length === 0);
});

it('a worker that was killed before it announced itself is removed, with or without force', async () => {
  const a = await found(pods);
  const b = await add('b', a);
  for (const [at, options] of [{}, { now: true }, { force: true }].entries()) {
    const token = must(a.agent.createToken());
    const { member } = must(await joinCluster({ stateDir: dirOf(`w${at}`), token, ...ephemeral }));
    must(await a.remove(member, options));
    must(await a.remove(member, options));
    await until('b drops the worker', () => b.agent.members().length === 2);
  }
});
