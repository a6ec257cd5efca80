// For every cause of quarantine: before the agent reports it, each block outside the decided estate is closed, and the alarm counts the
// addresses in use.
import { type Alarm, alarmsOf, type NodeState } from '@hedgerow/core/internal/cluster';
import { tellForget } from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';
import { type QuarantineCause, quarantineCauses } from './quarantine/causes.ts';
import { World } from './quarantine/world.ts';

/** Enough containers to fill more than one block. */
const many = 20;
type Lying = { readonly pool: string; readonly prefix: string };
type When = 'while its agent is down' | 'while it runs';

function toText({ code, message }: Alarm): string {
  return `${code}: ${message}`;
}

/** The world after the cause of the quarantine has occurred, and the agent has had time to notice. */
function befallen(
  way: QuarantineCause,
  when: When,
  options: { live: number; wiped?: boolean; killed?: number; full?: true },
) {
  const world = new World(way.size, way.victim, options.live);
  const { victim } = world;
  const isDown = when === 'while its agent is down';
  if (isDown) victim.crash('goes down', false);
  world.pass(10);
  if (!isDown && options.killed !== undefined) world.killBefore(options.killed);
  if (isDown) way.down?.(world);
  if (options.full) victim.writeErrors = 1;
  if (options.wiped) world.wipe();
  if (isDown && options.killed !== undefined) world.killBefore(options.killed);
  if (isDown) world.survive(() => victim.start());
  else way.running?.(world);
  world.pass(60);
  world.killBefore(Number.POSITIVE_INFINITY);
  return world;
}

function expectQuarantine(world: World, { alarm: code }: QuarantineCause, live: number): void {
  const { victim, cluster } = world;
  const state = victim.state;
  if (state === undefined) throw new Error('its agent does not run');
  expect(cluster.violation).toBe(undefined);
  expect(state.quarantined).toBe(true);
  const told = (): string =>
    alarmsOf(state).find((each) => each.code === code)?.message ?? 'no such alarm';
  expect(victim.run.add('probe', cluster.poolNames, cluster.nowMs)).toBe(undefined);
  if (live === 0) return expect(told()).not.toMatch(/still in use|no such alarm/);
  expect(told()).toContain(`${live} addresses are still in use here`);
  while (victim.containers.running.length > 1) victim.containers.del(0);
  world.pass(60);
  expect(told()).toContain('1 address is still in use here');
  expect(told()).toContain('in 1 block)');
  victim.containers.del(0);
  world.pass(60);
  expect(told()).not.toMatch(/still in use|no such alarm/);
  expect(victim.run.add('probe', cluster.poolNames, cluster.nowMs)).toBe(undefined);
}

const rows = quarantineCauses.flatMap((way) => {
  const whens: [When, unknown][] = [
    ['while its agent is down', way.down],
    ['while it runs', way.running],
  ];
  return whens
    .filter(([, how]) => how !== undefined)
    .map(([when]) => ({ way, when, name: way.name }));
});

describe.each(rows)('a member that is $name, $when', ({ way, when }) => {
  it('allocates nothing, and its alarm counts the addresses in use', () => {
    expectQuarantine(befallen(way, when, { live: many }), way, many);
  });

  // A leaving member without containers has already left.
  if (!way.needsLive) {
    it('allocates nothing if it has no containers, or its run directory was wiped', () => {
      expectQuarantine(befallen(way, when, { live: 0 }), way, 0);
      expectQuarantine(befallen(way, when, { live: many, wiped: true }), way, 0);
    });
  }

  it('allocates nothing while its database refuses every write', () => {
    expectQuarantine(befallen(way, when, { live: many, full: true }), way, many);
  });

  // After a kill, the next start reads what the clone wrote, and needs no quarantine.
  if (!way.endsWithRestart) {
    it('allocates nothing, at whichever write its agent is killed', () => {
      for (let killed = 1, kills = 1; kills > 0; killed += 1) {
        const world = befallen(way, when, { live: many, killed });
        kills = world.kills;
        expectQuarantine(world, way, many);
      }
    });
  }
});

it('a withdrawn block stays open in a register that a clone has written, because the clone may use it', () => {
  const way = quarantineCauses.find(({ name }) => name.startsWith('cloned')) as QuarantineCause;
  const world = befallen(way, 'while it runs', { live: many });
  const { victim, cluster } = world;
  const committed = (): readonly string[] =>
    cluster.registers.of(victim.member).flatMap(({ holdings }) => {
      return holdings.flatMap(({ use, prefix }) => (use === 'committed' ? [prefix] : []));
    });
  const before = committed();
  expect(before.length).toBeGreaterThan(1);
  for (const prefix of before) victim.take({ type: 'withdrawn', pool: 'default', prefix });
  world.pass(30);
  expect(committed()).toEqual(before);
});

it('a forgotten member that starts in isolation stops allocating after half of the hold-down', () => {
  const world = new World(5, 2, 1);
  const { victim } = world;
  victim.crash('goes down', false);
  world.pass(10);
  world.forget();
  world.cutOff();
  victim.start();
  world.pass(1_700);
  const given = (): number => {
    const before = victim.containers.running.length;
    victim.containers.add();
    world.pass(10);
    return victim.containers.running.length - before;
  };
  expect(given()).toBe(1);
  world.pass(100);
  expect(given()).toBe(0);
  // A restart does not reset that time.
  victim.crash('killed', false);
  victim.start();
  world.pass(10);
  expect(given()).toBe(0);
});

it('a node with a wiped run directory stays in contact with its guardians, so they refuse to forget it', () => {
  const world = new World(5, 2, many);
  const { victim, heir, cluster } = world;
  world.wipe();
  victim.pollSoon(1);
  world.pass(60);
  expect(victim.state?.quarantined).toBe(true);
  for (const [from, to] of [[heir, victim] as const, [victim, heir] as const]) {
    cluster.links.cut(from, to);
    cluster.links.disconnect(from, to);
  }
  world.pass(30);
  tellForget(heir, victim.member, true);
  world.pass(60);
  const outcomes = heir.forgotten.map(({ outcome, message }) => `${outcome}: ${message}`);
  expect(outcomes.join()).toMatch(/^refused: .* is still running/);
  expect(cluster.violation).toBe(undefined);
});

describe('a block in the run directory that the decided estate does not have', () => {
  /** When the victim's agent starts, its run directory has an open block of another member, with one container. */
  function strayed(size: number, killed = Number.POSITIVE_INFINITY) {
    const world = new World(size, size - 1, 0);
    const { victim, heir, run, cluster } = world;
    victim.crash('goes down', false);
    const { pool, prefix } = heir.disk.register.estate.holdings[0] as Lying;
    const stray = cluster.space.range(pool, prefix).from;
    run.agentStarted();
    for (const { prefix: own } of run.agentStarted()) run.aim('close', pool, own);
    run.aim('publish', pool, cluster.space.prefixOf(stray));
    const [live = 0] = run.add('stray', [pool]) ?? [];
    expect(live >> 8).toBe(stray);
    world.killBefore(killed);
    world.survive(() => victim.start());
    world.pass(60);
    world.killBefore(Number.POSITIVE_INFINITY);
    return { world, stray, pool };
  }

  it.each([2, 5])(
    'is closed, raises an alarm, and is removed when its containers end (%i members)',
    (size) => {
      for (let killed = 1, kills = 1; kills > 0; killed += 1) {
        const { world, stray, pool } = strayed(size, killed);
        const { victim, run, cluster } = world;
        kills = world.kills;
        const told = (): string =>
          alarmsOf(victim.state as NodeState)
            .map(toText)
            .join();
        expect(victim.state?.quarantined).toBe(false);
        expect(told()).toMatch(/^strays: .*1 address is still in use here.* \(in 1 block\)$/);
        for (let count = 0; count < many; count += 1) {
          const [address = 0] = run.add(`probe-${count}`, [pool]) ?? [];
          expect(address >> 8).not.toBe(stray);
          world.pass(1);
        }
        const lies = (): boolean =>
          run.agentStarted().some(({ prefix }) => prefix === cluster.space.prefixOf(stray));
        run.del('stray');
        victim.pollSoon(1);
        world.pass(60);
        expect(told()).toBe('');
        expect(lies()).toBe(false);
        expect(cluster.violation).toBe(undefined);
      }
    },
  );

  it('delays a leave until its containers have ended', () => {
    const { world } = strayed(5);
    const { victim, run } = world;
    victim.isLeaving = true;
    victim.take({ type: 'leave' });
    world.pass(120);
    expect(victim.isGone).toBe(false);
    expect(victim.disk.register.estate.sealed).toBe(undefined);
    run.del('stray');
    victim.pollSoon(1);
    world.pass(180);
    expect(victim.isGone).toBe(true);
    expect(victim.alarms.map(({ code }) => code)).toEqual(['strays']);
  });
});
