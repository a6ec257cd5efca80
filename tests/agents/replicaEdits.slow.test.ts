// Tests the edits of `replicas` that move a replica, or drop stopped ones.
import { existsSync } from 'node:fs';
import { type Ipam, type IpamOptions, must } from '@hedgerow/node-agent';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import * as deciding from '../../packages/node-agent/src/library/replicas/decide.ts';
import * as bugs from '../../packages/node-agent/src/support/bugs.ts';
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
const guardiansOf = ({ agent }: Ipam) => agent.status().guardians.members;
const alarmOf = ({ agent }: Ipam) =>
  agent.status().alarms.find(({ cause }) => cause === 'archived');
const closeAll = (all: readonly Ipam[]) => Promise.all(all.map((each) => each.close()));
const allocate = (on: Ipam, name: string) =>
  until(`${name} has an address`, async () => must(await on.allocate(name)));

/** Opens a removed replica. On a busy machine it learns of its removal only afterwards, and needs a second start. */
async function joinAnew(at: number, former: Ipam, more?: Partial<IpamOptions>): Promise<Ipam> {
  const opened = await site.open(at, more);
  if (opened.id !== former.id) return opened;
  await until('it learns of its removal', () =>
    opened.agent.status().alarms.some(({ code }) => code === 'forgotten'),
  );
  await opened.close();
  return site.open(at, more);
}

it('a replica takes the name of its edited entry in `replicas`, but not the name of a stopped replica', async () => {
  await (await site.open(0, { replicas: site.entries.slice(0, 1) })).close();
  const replicas = site.entries.slice(1, 3);
  const both = [await site.open(0, { replicas }), await site.open(1, { replicas })];
  expect(both.map(nameOf)).toEqual(replicas);
  await closeAll(both);
  expect(nameOf(await site.open(1, { replicas: replicas.slice(0, 1) }))).toBe(replicas[1]);
});

it('the task that applies the replica list continues after an exception', async () => {
  const reported = vi.spyOn(bugs, 'reportBug').mockReturnValue();
  const rounds = vi.spyOn(deciding, 'unanimousMembers').mockImplementationOnce(() => {
    throw new Error('broken on purpose');
  });
  await site.open(0, { replicas: site.entries.slice(0, 1) });
  await until('another round has run', () => rounds.mock.calls.length > 1);
  expect(reported).toHaveBeenCalledOnce();
});

it('a cluster shrinks from five replicas to three in one edit, although a replica loses its guardians', async () => {
  const five = await Promise.all(
    site.entries.map((_, at) => site.open(at, { replicas: site.entries })),
  );
  await until('all are guarded by others', () =>
    five.every((each) => !guardiansOf(each).includes(each.id)),
  );
  const last = five.find((each) => nameOf(each) === site.entries[4]) as Ipam;
  await allocate(last, 'laptop');
  const dropped = five.filter(({ id }) => guardiansOf(last).includes(id)).slice(-2);
  const kept = five.filter((each) => !dropped.includes(each));
  const replicas = kept.map(nameOf);
  await closeAll(dropped);
  const three: Ipam[] = [];
  for (const each of kept) {
    await each.close();
    const reopened = await site.open(five.indexOf(each), { replicas });
    await until('it is ready', () => reopened.agent.status().state === 'ready');
    three.push(reopened);
  }
  await untilMembersAre(...three);
  await until('nothing waits', () =>
    three.every(({ agent }) => agent.status().waiting.length === 0),
  );

  // A name that the cluster has released since is no reason for an alarm.
  must(await (three[0] as Ipam).release('laptop'));
  const at = five.indexOf(dropped[0] as Ipam);
  const back = await joinAnew(at, dropped[0] as Ipam, { replicas: site.entries });
  await until(
    'it has compared its names',
    () => !existsSync(`${site.volume(at)}/archived-names.json`),
  );
  expect(alarmOf(back)).toBeUndefined();
}, 180_000);

it('a force-removed replica that rejoins has an alarm for its discarded names until a complete import', async () => {
  const warned = vi.spyOn(process, 'emitWarning').mockReturnValue();
  const [a, ...others] = await site.openThree();
  await until('all have guardians', () =>
    [a, ...others].every((each) => guardiansOf(each).length === 3),
  );
  await allocate(a, 'laptop');
  await closeAll(others);
  await until('it is alone', () => a.agent.status().peers.every((each) => !each.connected));
  must(await a.remove(others.map(nameOf), { force: true }));
  expect(warned.mock.calls.join()).toContain('erase their volumes');
  must(await a.import(must(await a.export({ allowStale: true })), { complete: true }));
  await a.close();
  const old = await Promise.all([site.open(1), site.open(2)]);
  await allocate(old[0], 'phone');
  await closeAll(old);

  await allocate(await site.open(0), 'tablet');
  const joined = await joinAnew(1, old[0]);
  await until('it has the alarm', () => alarmOf(joined));
  await joined.close();
  const b = await site.open(1);
  await until('the alarm has outlasted the restart', () => alarmOf(b));
  expect(alarmOf(b)?.message).toMatch(/1 name .* Call export\(/);
  expect(must(await b.export({ discarded: true }))).toContain('phone');
  must(await b.import(must(await b.export()), { complete: true }));
  expect(alarmOf(b)).toBeUndefined();
  expect(existsSync(`${site.volume(1)}/archived-names.json`)).toBe(false);
}, 180_000);
