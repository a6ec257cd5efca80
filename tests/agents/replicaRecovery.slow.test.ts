// Tests that the documented calls recover replicas whose volumes were lost or moved.
import { cpSync, readFileSync, renameSync } from 'node:fs';
import { type Ipam, must } from '@hedgerow/node-agent';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import * as deciding from '../../packages/node-agent/src/library/replicas/decide.ts';
import * as starting from '../../packages/node-agent/src/library/runningMember.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createSite, untilMembersAre } from '../support/listedReplicas.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
let site: Awaited<ReturnType<typeof createSite>>;
beforeEach(async () => {
  site = await createSite(cleanup);
});
afterEach(() => {
  vi.restoreAllMocks();
  return cleanup.run();
});

const nameOf = ({ agent }: Ipam) => agent.status().name;
const closeAll = (all: readonly Ipam[]) => Promise.all(all.map((each) => each.close()));
const refused = (code: string, text: string) => ({
  error: { code, message: expect.stringContaining(text) },
});
const invited = (at: number) => ({
  replicas: undefined,
  secret: undefined,
  name: `replica${at}`,
  listen: [`/ip4/127.0.0.1/tcp/${site.entries[at]?.split(':')[1]}`],
});

async function settle(all: readonly [Ipam, ...Ipam[]]) {
  await until('all have guardians', () =>
    all.every(({ agent }) => agent.status().guardians.members.length === 3),
  );
  return until('the cluster serves', async () => must(await all[0].allocate('laptop')));
}

function move(at: number): void {
  const volume = site.volume(at);
  renameSync(volume, `${volume}.old`);
  cpSync(`${volume}.old`, volume, { recursive: true });
}

/** Runs `action` on the next replica that opens, as soon as its agent has started. */
function afterNextStart(action: (running: starting.RunningMember) => Promise<unknown>): void {
  const { runMember } = starting;
  vi.spyOn(starting, 'runMember').mockImplementationOnce(async (options, role) => {
    const started = await runMember(options, role);
    await action(must(started));
    return started;
  });
}

it('remove() force-removes a lost majority by name, although successors with those names were admitted', async () => {
  const [a, ...lost] = await site.openThree();
  const laptop = await settle([a, ...lost]);
  const names = lost.map(nameOf);
  const join = must(await a.invite());
  await closeAll(lost);
  site.wipe(1);
  site.wipe(2);
  // The survivor gives this answer until it notices the loss.
  vi.spyOn(deciding, 'chooseFoundOrJoin').mockReturnValue({
    type: 'join',
    invitation: join,
    isFounding: false,
  });
  const [b, c] = [site.begin(1), site.begin(2)];
  await until('both successors are connected', () => {
    const named = a.agent.members().filter(({ name }) => name !== '');
    return named.length === 5 && named.filter(({ connected }) => connected).length === 3;
  });
  must(await a.remove(names, { force: true }));
  await b.says('remove() with `force`');
  await untilMembersAre(a, must(await b.result), must(await c.result));
  expect(must(await a.lookup('laptop'))).toEqual(laptop);
});

it('remove() refuses a name that two unreachable replicas share', async () => {
  const [a, b, c] = await Promise.all([
    site.open(0),
    site.open(1, { name: 'twin' }),
    site.open(2, { name: 'twin' }),
  ]);
  await closeAll([b, c]);
  await until('both are unreachable', () =>
    a.agent.status().peers.every((each) => !each.connected),
  );
  expect(await a.remove('twin', { force: true })).toMatchObject(refused('ambiguous', b.id));
});

it.each([{ moved: [0, 1] }, { moved: [1] }])(
  'replicas advise `alone`, which restores service, if volumes $moved were moved and the third is lost',
  async ({ moved }) => {
    const all = await site.openThree();
    const laptop = await settle(all);
    await closeAll(all);
    moved.forEach(move);
    site.wipe(2);
    const waiting = await Promise.all([site.open(0), site.open(1)]);
    await until('they are connected', () =>
      waiting.every(({ agent }) => agent.status().peers.some(({ connected }) => connected)),
    );
    for (const each of waiting)
      expect(await each.remove(all[2].id, { force: true })).toMatchObject(
        refused('cannot-remove', '`alone: true`'),
      );
    const c = site.begin(2);
    await c.says('`alone: true`');
    for (const at of moved) {
      await waiting[at]?.close();
      waiting[at] = await site.open(at, { alone: true });
    }
    const joined = must(await c.result);
    await untilMembersAre(...waiting, joined);
    expect(must(await joined.lookup('laptop'))).toEqual(laptop);
    must(await joined.allocate('phone'));
  },
);

it('a listed replica joins as a new member if it is removed while it opens, or reopened after a removal', async () => {
  const a = await site.open(0, { replicas: site.entries.slice(0, 1) });
  afterNextStart(async ({ agent }) => {
    must(await agent.untilReady());
    must(agent.leave());
  });
  const replicas = site.entries.slice(0, 2);
  const b = await site.open(1, { replicas });
  await untilMembersAre(a, b);
  must(await b.remove(b.id));
  expect(await b.allocate('laptop')).toMatchObject(refused('left', 'open it again'));
  await b.close();
  const dropped = site.begin(1, { replicas: site.entries.slice(0, 1) });
  expect(await dropped.result).toMatchObject(refused('left', 'Add its entry'));
  await untilMembersAre(a, await site.open(1, { replicas }));
});

it('a replica that never joined is not remembered as a former holder of its list entry', async () => {
  const [one, two] = [1, 2].map((size) => ({ replicas: site.entries.slice(0, size) }));
  const holders = () => JSON.parse(readFileSync(`${site.volume(0)}/replicas.json`, 'utf8')).holders;
  await (await site.open(0, one)).close();
  const a = await site.open(0, two);
  vi.spyOn(deciding, 'chooseFoundOrJoin').mockReturnValue({ type: 'wait', why: 'No quorum.' });
  const b = site.begin(1, two);
  await until('both are noted', () => holders().length === 2);
  await Promise.all([b.stop(), a.close()]);
  await site.open(0, one);
  await until('only the member is noted', () => holders().join() === a.id);
});

it('remove() with force removes the old identities of invited replicas that lost their volumes', async () => {
  const first = await site.open(0, { ...invited(0), create: true });
  const invite = async (at: number, by: Ipam) =>
    site.open(at, { ...invited(at), join: must(await by.invite()) });
  const all: [Ipam, Ipam, Ipam] = [first, await invite(1, first), await invite(2, first)];
  const laptop = await settle(all);
  for (const at of [1, 2] as const) {
    await all[at].close();
    site.wipe(at);
    all[at] = await invite(at, first);
  }
  await first.close();
  all[0] = await site.open(0, invited(0));
  await until('all are connected', () =>
    all.every(({ agent }) => agent.members().filter(({ connected }) => connected).length === 3),
  );
  must(await all[0].remove(['replica1', 'replica2'], { force: true }));
  await untilMembersAre(...all);
  await until('all are ready', () => all.every(({ agent }) => agent.status().state === 'ready'));
  await until('all registers have a quorum', () =>
    all.map(({ agent }) => agent.status().guardians).every((each) => each.reachable >= each.quorum),
  );
  expect(must(await all[0].lookup('laptop'))).toEqual(laptop);
  must(await all[0].allocate('phone'));
});
