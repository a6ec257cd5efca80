// Scripted runs of the name log, for what random runs rarely reach or do not check.
import { maxFrameBytes } from '@hedgerow/core/internal/codec';
import { maxRequestsPerBatch } from '@hedgerow/core/internal/nameLog';
import { describe, expect, it } from 'vitest';
import { cluster } from './cluster.ts';
import type { Machine } from './machine.ts';
import { poolsOf, World } from './world.ts';

describe('addresses in the name log', () => {
  it('are reused only when no unused one is left, the oldest first, also after a restart', () => {
    const { a, allocate, release } = cluster(1, poolsOf({ range: ['10.0.0.2-10.0.0.4'] }));
    allocate(a, 'x');
    allocate(a, 'y');
    release(a, 'y');
    release(a, 'x');
    expect(allocate(a, 'p')).toBe('10.0.0.4');
    a.crash();
    a.start();
    expect(['q', 'r', 's'].map((name) => allocate(a, name))).toEqual([
      '10.0.0.3',
      '10.0.0.2',
      'full',
    ]);
  });

  it('follow the settings of their pool', () => {
    const { a, allocate } = cluster(
      1,
      poolsOf(
        { exclude: ['10.0.0.2/31'], static: ['10.0.0.4'] },
        { name: 'off', prefix: '10.1.0.0/28', disabled: true },
        { name: 'blocks', prefix: '10.2.0.0/28', blockLength: 30, subnet: 'block' },
      ),
    );
    expect(allocate(a, 'x')).toBe('10.0.0.5');
    expect(allocate(a, 'x', { address: '10.0.0.4' })).toBe('has-other');
    expect(allocate(a, 'y', { address: '10.0.0.5' })).toBe('taken');
    expect(allocate(a, 'y', { address: '10.9.0.5' })).toBe('outside');
    expect(allocate(a, 'y', { address: 'nonsense' })).toBe('bad-request');
    expect(allocate(a, 'y', { address: '10.0.0.4' })).toBe('10.0.0.4');
    expect(allocate(a, 'x', { pools: ['off'] })).toBe('disabled');
    expect(allocate(a, 'x', { pools: ['off', 'blocks'] })).toBe('10.2.0.2');
    expect(allocate(a, 'y', { pools: ['blocks'] })).toBe('10.2.0.6');
  });

  it('are allocated in none of the requested pools if one is at its name limit', () => {
    const pools = poolsOf({}, { name: 'six', prefix: 'fd00::/64', blockLength: 120 });
    const { world, a, allocate, release } = cluster(1, pools, { names: 1 });
    const requests = ['six', 'vpn'].map((pool) => ({ name: 'y', pools: [pool] }));
    allocate(a, 'x');
    expect(world.ask(a, { type: 'allocate', requests })).toMatchObject({
      error: { code: 'limit' },
    });
    expect(a.log?.table.count('six')).toBe(0);
    release(a, 'x');
    expect(world.ask(a, { type: 'allocate', requests })).toMatchObject({
      value: [{ pool: 'six' }, { pool: 'vpn' }],
    });
  });

  it('with the longest names fit in frames, and a snapshot leaves no old rows on disk', () => {
    const { world, a, c, allocate } = cluster(5, poolsOf({ prefix: '10.0.0.0/16' }), {
      tailRows: 8,
    });
    let longest = 0;
    world.observe = (_, { sends }) => {
      longest = Math.max(longest, ...sends.map(({ bytes }) => bytes.length));
    };
    allocate(c, 'x');
    c.crash();
    for (const machine of world.machines) {
      const requests = Array.from({ length: maxRequestsPerBatch }, (_, at) => ({
        name: `${machine.member} ${at}`.padEnd(256, '\u0001'),
        pools: ['vpn'],
      }));
      machine.call({ type: 'allocate', requests }, 1000, () => {});
    }
    world.run(1000);
    c.start();
    world.run(2000);
    expect(c.log?.table.count('vpn')).toBe(4 * maxRequestsPerBatch + 1);
    expect(c.disk.size).toBe(a.disk.size);
    expect(longest).toBeLessThan(maxFrameBytes);
  });
});

describe('the cluster', () => {
  it('creates the table only when all founders answer', () => {
    const world = new World(1, 3);
    const [a, , c] = world.machines as [Machine, Machine, Machine];
    c.crash();
    expect(world.ask(a, { type: 'read' })).toBeUndefined();
    expect(a.status()).toMatchObject({ state: 'census', missing: [c.member] });
    c.start();
    expect(world.ask(a, { type: 'read' })?.ok).toBe(true);
  });

  it('keeps its names while every member is replaced', () => {
    const { world, a, b, c, allocate } = cluster(3);
    allocate(a, 'x', { address: '10.0.0.9' });
    for (const old of [a, b, c]) {
      const joined = world.join();
      old.leave();
      expect(world.run(10_000, () => !world.machines.includes(old))).toBe(true);
      expect(allocate(joined, 'x')).toBe('10.0.0.9');
    }
  });

  it('lets one of five voters leave while two are off, and makes those two voters again when they return', () => {
    const { world, a, b, allocate } = cluster(5);
    const off = world.machines.slice(3);
    for (const machine of off) machine.crash();
    world.run(3000);
    a.leave();
    expect(world.run(45_000, () => !world.machines.includes(a))).toBe(true);
    expect(allocate(b, 'x')).toBe('10.0.0.2');
    for (const machine of off) machine.start();
    expect(world.run(10_000, () => b.status()?.voters.length === 4)).toBe(true);
  });

  it('takes the votes of ephemeral members, even of the leader, once three others can vote', () => {
    const { world, a, b, allocate } = cluster(4);
    world.nonVoters.add(a.member).add(b.member);
    const third = world.join();
    world.run(30_000);
    const lasting = world.machines.slice(2).map(({ member }) => member);
    expect(third.status()?.voters.toSorted()).toEqual(lasting.toSorted());
    expect(a.status()?.hasJoined).toBe(true);
    world.destroy(a);
    world.destroy(b);
    expect(allocate(third, 'x')).toBe('10.0.0.2');
  });

  it('lets one of three voters leave while another is off, and makes that one a voter again when it returns', () => {
    const { world, a, b, allocate } = cluster(3);
    const off = world.machines.slice(2);
    for (const machine of off) machine.crash();
    world.run(3000);
    a.leave();
    expect(world.run(10_000, () => !world.machines.includes(a))).toBe(true);
    expect(allocate(b, 'x')).toBe('10.0.0.2');
    for (const machine of off) machine.start();
    expect(world.run(10_000, () => b.status()?.voters.length === 2)).toBe(true);
  });

  it('lets its only member leave only once a new member has copied the names', () => {
    const { world, a, allocate } = cluster(1);
    allocate(a, 'x', { address: '10.0.0.9' });
    a.leave();
    const hasLeft = () => !world.machines.includes(a);
    expect(world.run(5000, hasLeft)).toBe(false);
    const joined = world.join();
    expect(world.run(5000, hasLeft)).toBe(true);
    expect(allocate(joined, 'x')).toBe('10.0.0.9');
  });

  it('relays the calls of a member that cannot reach the leader', () => {
    const { world, a, c, allocate } = cluster(3);
    world.cuts.add(`${a.member} ${c.member}`).add(`${c.member} ${a.member}`);
    expect(allocate(c, 'x')).toBe('10.0.0.2');
    expect(world.leader()?.member).toBe(a.member);
  });

  it('replaces an absent voter with a member that was not a voter', () => {
    const { world, a, b } = cluster(6);
    b.crash();
    world.run(35_000);
    expect(a.status()?.voters).toEqual(['n1', 'n3', 'n4', 'n5', 'n6']);
  });

  it('replaces a voter that has just lost its volume with the new member, instead of adding a fourth voter', () => {
    const { world, a, b, c } = cluster(3);
    world.destroy(c);
    const successor = world.join();
    for (const machine of world.machines) machine.learn(world.membership.length);
    world.run(15_000, () => successor.status()?.hasJoined === true);
    expect(successor.status()?.voters).toEqual([a.member, b.member, successor.member]);
  });

  it('removes an absent fourth voter, so that it survives a second failure, and makes it a voter again when it returns', () => {
    const { world, a, b, c, allocate } = cluster(4);
    b.crash();
    world.run(5000);
    c.crash();
    expect(allocate(a, 'x')).toBe('10.0.0.2');
    b.start();
    c.start();
    expect(world.run(10_000, () => a.status()?.voters.length === 4)).toBe(true);
  });

  it('of two stops when one member dies, and loses no name when that member is force-forgotten', () => {
    const { a, b, allocate, remove } = cluster(2);
    allocate(a, 'x');
    a.crash();
    expect(allocate(b, 'y')).toBe('no answer');
    remove('forced', a);
    expect([allocate(b, 'y'), allocate(b, 'x')]).toEqual(['10.0.0.3', '10.0.0.2']);
  });

  it('allocates only explicitly requested addresses after a census that may have lost names', () => {
    const { world, a, b, c, allocate, remove } = cluster(3);
    world.isolate(c);
    expect(allocate(a, 'x')).toBe('10.0.0.2');
    remove('forced', a, b);
    expect(allocate(c, 'y')).toBe('unverified');
    expect(allocate(c, 'x', { address: '10.0.0.2' })).toBe('10.0.0.2');
    world.ask(c, { type: 'resume' });
    expect(allocate(c, 'y')).toBe('10.0.0.3');
  });

  it('chooses no address if the lost voter may have added another, which is lost too', () => {
    const { world, a, b, allocate, remove } = cluster(2);
    const added = world.join();
    const hasVoted = (): boolean => b.disk.get('head')?.includes(`"voters":[`) === true;
    expect(world.run(10_000, hasVoted)).toBe(true);
    // The vote of b arrives, but b never learns of the decision.
    for (const { member } of [a, added]) world.cuts.add(`${member} ${b.member}`);
    expect(allocate(a, 'x')).toBe('10.0.0.2');
    expect(b.status()?.voters).toEqual([a.member, b.member]);
    remove('gone', a, added);
    expect(allocate(b, 'y')).toBe('unverified');
  });

  it('waits for an operator if a majority departs without a force-forget', () => {
    const { world, a, b, c, allocate, remove } = cluster(3);
    remove('gone', a, b);
    expect(allocate(c, 'x')).toBe('no answer');
    expect(c.status()?.state).toBe('lost');
    expect(world.ask(c, { type: 'recover' })?.ok).toBe(true);
    expect(allocate(c, 'x')).toBe('unverified');
  });

  it('does not count a voter with a wiped disk towards a majority', () => {
    const { world, a, b, c, allocate } = cluster(3);
    c.crash();
    allocate(a, 'x');
    a.crash();
    b.wipe();
    world.run(100);
    c.start();
    expect(allocate(c, 'y')).toBe('no answer');
    a.start();
    expect(allocate(b, 'y')).toBe('10.0.0.3');
  });

  it('repairs a restored disk while the others run', () => {
    const { a, allocate } = cluster(3);
    const backup = new Map(a.disk);
    allocate(a, 'x');
    a.crash();
    a.disk = backup;
    a.start();
    expect(allocate(a, 'y')).toBe('10.0.0.3');
  });

  it('stops automatic allocation when it finds that a restored disk has forked the history', () => {
    const { world, a, b, c, allocate } = cluster(3);
    const backup = new Map(b.disk);
    c.crash();
    expect(allocate(a, 'x')).toBe('10.0.0.2');
    world.run(1000);
    a.crash();
    b.crash();
    b.disk = backup;
    b.start();
    c.start();
    expect(allocate(c, 'y')).toBe('10.0.0.2');
    a.start();
    world.run(3000);
    expect(allocate(c, 'z')).toBe('unverified');
    expect(a.log?.table.list('vpn')).toEqual(c.log?.table.list('vpn'));
  });
});

it('a member on a slow link becomes a voter although the log is never idle', () => {
  const { world, a } = cluster(3);
  const keepBusy = (): void => {
    a.call({ type: 'read' }, 10_000, () => world.after(1, keepBusy));
  };
  keepBusy();
  const distant = world.join();
  const transmit = world.transmit.bind(world);
  world.transmit = (from, to, bytes) =>
    world.after(from === distant ? 600 : 1, () => transmit(from, to, bytes));
  expect(world.run(15_000, () => distant.status()?.hasJoined === true)).toBe(true);
});

it('a new member does not report that it has joined while it replays old entries that list five voters', () => {
  const { world, a, allocate, remove } = cluster(5, poolsOf({}), { chunkRows: 8 });
  for (const name of 'abcdefgh') allocate(a, name);
  remove('gone', ...world.machines.slice(3));
  world.run(5000);
  const joiner = world.join();
  expect(world.run(15_000, () => joiner.status()?.hasJoined === true)).toBe(true);
  expect(joiner.status()?.voters).toContain(joiner.member);
});
