// Disks that are restored or moved, and the forks that an undetected restore causes.
import { describe, expect, it } from 'vitest';
import { decodeMessage } from '../../../packages/core/src/nameLog/wire.ts';
import { cluster } from './cluster.ts';
import { simulateFileRestores } from './fileRestores.ts';
import { simulateForks } from './forks.ts';
import type { Machine } from './machine.ts';
import type { World } from './world.ts';

/** Restores `a` from when it was alone, and lets it make its history the longer one in isolation. */
function forked(others: number) {
  const { world, a, allocate, release } = cluster(1);
  allocate(a, 'desktop');
  const backup = new Map(a.disk);
  const b = world.join();
  while (world.machines.length <= others) world.join();
  world.run(5000);
  expect(allocate(b, 'laptop')).toBe('10.0.0.3');
  world.isolate(a);
  world.run(1000);
  a.restore(backup, 'device');
  for (let reads = 0; reads < 40; reads++) world.ask(a, { type: 'read' });
  const heal = (): void => {
    world.cuts.clear();
    world.run(8000);
  };
  return { world, a, b, allocate, release, heal };
}

describe('a member that was restored from a backup, and whose fork of the name log is the longer one', () => {
  it.each([1, 2])(
    'adopts the history of %i other members, and discards no name if it only served reads',
    (others) => {
      const { a, allocate, heal } = forked(others);
      heal();
      expect([allocate(a, 'phone'), allocate(a, 'laptop')]).toEqual(['10.0.0.4', '10.0.0.3']);
      expect(a.status()).toMatchObject({ hasJoined: true, rivals: [], discarded: undefined });
    },
  );

  it('keeps its discarded names, and reports them until the table is verified', () => {
    const { world, a, b, allocate, heal } = forked(2);
    allocate(a, 'phone');
    heal();
    a.crash();
    a.start();
    expect(allocate(b, 'tablet')).toBe('unverified');
    expect(a.status()?.discarded).toBe(1);
    world.ask(a, { type: 'resume' });
    expect(a.status()?.discarded).toBeUndefined();
    expect(a.log?.discarded).toMatchObject([{ name: 'phone', address: '10.0.0.3' }]);
  });

  it('reports a release that the fork has undone', () => {
    const { a, release, heal } = forked(2);
    release(a, 'desktop');
    heal();
    expect(a.status()).toMatchObject({ isUnverified: true, discarded: 0 });
  });

  it('stops serving while neither fork has a majority of the voters', () => {
    const { world, a, b, allocate, heal } = forked(2);
    world.machines[2]?.crash();
    heal();
    expect(allocate(a, 'phone')).toBe('no answer');
    expect([a.status()?.rivals, b.status()?.rivals]).toEqual([[b.member], [a.member]]);
    world.machines[2]?.start();
    expect(allocate(a, 'phone')).toBe('10.0.0.4');
  });
});

describe('a voter whose disk was rolled back', () => {
  it('forms no majority with a peer that remembers how far its log had reached', () => {
    const { world, a, b, c, allocate } = cluster(3);
    const backup = new Map(b.disk);
    allocate(a, 'x');
    world.run(1000);
    c.crash();
    allocate(a, 'y');
    a.crash();
    world.run(100);
    b.restore(backup, 'device');
    c.start();
    expect(allocate(c, 'z')).toBe('no answer');
    b.crash();
    b.start();
    expect(allocate(c, 'z')).toBe('no answer');
    a.start();
    expect(allocate(b, 'z')).toBe('10.0.0.4');
    expect(world.run(5000, () => b.status()?.hasJoined === true)).toBe(true);
  });

  it('leaves the table readable but unverified if a majority of voters were rolled back', () => {
    const { world, a, b, c, allocate } = cluster(3);
    const backups = [a, b].map((machine) => [machine, new Map(machine.disk)] as const);
    allocate(a, 'x');
    world.run(1000);
    for (const [machine, backup] of backups) machine.restore(backup, 'device');
    expect([allocate(c, 'y'), allocate(a, 'x')]).toEqual(['unverified', '10.0.0.2']);
  });
});

describe('a replica whose database was copied or moved', () => {
  it.each([1, 2, 3, 6])(
    'chooses no address after the databases of all %i members were moved, until a caller resumes',
    (members) => {
      const { world, a, allocate } = cluster(members);
      allocate(a, 'x');
      for (const machine of world.machines) machine.restore(machine.disk, 'files');
      expect([allocate(a, 'y'), allocate(a, 'x')]).toEqual(['unverified', '10.0.0.2']);
      expect(allocate(a, 'z', { address: '10.0.0.9' })).toBe('10.0.0.9');
      world.ask(a, { type: 'resume' });
      world.run(3000);
      expect(allocate(a, 'y')).toBe('10.0.0.3');
      expect(world.machines.filter(({ isCopied }) => isCopied)).toEqual([]);
    },
  );

  it('keeps its vote until it has suspended allocation (seed 1900272 of the main mix)', () => {
    const { world, a, b, c, allocate } = cluster(3);
    const backups = [b, c].map((machine) => [machine, new Map(machine.disk)] as const);
    a.crash();
    expect(allocate(b, 'x')).toBe('10.0.0.2');
    b.crash();
    c.crash();
    world.run(100);
    for (const [machine, backup] of backups) machine.restore(backup, 'files');
    // The copies cannot lead, and their calls do not reach the leader.
    const transmit = world.transmit.bind(world);
    world.transmit = (from, to, bytes) => {
      const isLost = ['prepare', 'forward'].includes(decodeMessage(bytes)?.type ?? '');
      if (!isLost || (from !== b && from !== c)) transmit(from, to, bytes);
    };
    a.start();
    world.join();
    world.join();
    world.run(10_000);
    b.crash();
    c.crash();
    world.run(5000);
    expect(allocate(a, 'y')).toBe('no answer');
    world.transmit = transmit;
    b.start();
    expect(allocate(a, 'y')).toBe('unverified');
  });

  it('makes a census suspend allocation, because its new voters may not need the copy', () => {
    const { world, a, b, allocate, remove } = cluster(2);
    const backup = new Map(b.disk);
    const [c, d] = [world.join(), world.join()];
    world.isolate(a, b);
    expect(allocate(a, 'x')).toBe('10.0.0.2');
    remove('gone', a);
    b.crash();
    world.run(100);
    b.restore(backup, 'files');
    world.cuts.clear();
    const transmit = world.transmit.bind(world);
    world.transmit = (from, to, bytes) => {
      const isLost = ['prepare', 'forward'].includes(decodeMessage(bytes)?.type ?? '');
      if (!isLost || from !== b) transmit(from, to, bytes);
    };
    expect(world.run(20_000, () => d.status()?.voters.length === 3)).toBe(true);
    b.crash();
    world.run(5000);
    expect(allocate(c, 'y')).toBe('unverified');
  });

  it('answers no call until the only peer that has its lost entries is back', () => {
    const { world, a, b, c, allocate } = cluster(3);
    const backup = new Map(b.disk);
    c.crash();
    allocate(a, 'x');
    a.crash();
    world.run(100);
    b.restore(backup, 'files');
    c.start();
    expect(allocate(c, 'y')).toBe('no answer');
    expect(b.status()?.unconfirmedBy).toEqual([a.member]);
    a.start();
    expect(allocate(c, 'y')).toBe('10.0.0.3');
  });

  it("does not count towards a leader's quorum before it is confirmed", () => {
    const { world, a, b, c } = cluster(3);
    c.crash();
    world.run(100);
    b.restore(b.disk, 'files');
    world.run(5000);
    expect(a.status()).toMatchObject({ state: 'no-quorum', missing: [c.member] });
  });

  it("keeps waiting for an absent peer's confirmation, which another copied replica cannot give instead", () => {
    const { world, a, b, c } = cluster(5);
    a.crash();
    world.run(100);
    for (const machine of [b, c]) machine.restore(machine.disk, 'files');
    world.run(5000);
    expect(b.status()?.unconfirmedBy).toEqual([a.member]);
  });

  it('recovers a vote that it has lost from a peer, although no peer recorded how far its log had reached', () => {
    const { world, a, b, c, allocate } = cluster(3);
    const backup = new Map(b.disk);
    c.crash();
    allocate(a, 'x');
    a.crash();
    world.run(100);
    const transmit = world.transmit.bind(world);
    world.transmit = (from, to, bytes) => {
      if (from !== a || decodeMessage(bytes)?.type === 'witness') transmit(from, to, bytes);
    };
    b.restore(backup, 'files');
    a.start();
    c.start();
    world.run(5000, () => !b.isCopied);
    a.crash();
    expect(allocate(c, 'y')).toBe('10.0.0.3');
  });
});

describe('a revision from a lost update is refused as ifRevision', () => {
  function update(world: World, on: Machine, value: string, ifRevision?: number) {
    return world.ask(on, { type: 'update', name: 'desktop', poolCount: 1, value, ifRevision });
  }
  const revisionOn = ({ log }: Machine) => log?.table.byName('vpn', 'desktop')?.revision;
  const refused = { error: { code: 'wrong-revision' } };

  it('after a lost majority', () => {
    const { world, a, b, c, allocate, remove } = cluster(3);
    allocate(c, 'desktop', { value: '"first"' });
    world.run(1000);
    c.crash();
    update(world, a, '"lost"');
    const lost = revisionOn(a);
    remove('forced', a, b);
    world.run(1000);
    c.start();
    update(world, c, '"new"');
    expect(update(world, c, '"stale"', lost)).toMatchObject(refused);
  });

  it('after a fork', () => {
    const { world, a, b, allocate, heal } = forked(2);
    allocate(b, 'phone', { value: '"first"' });
    update(world, a, '"first"');
    update(world, a, '"lost"');
    const lost = revisionOn(a);
    heal();
    update(world, b, '"new"');
    expect(update(world, b, '"stale"', lost)).toMatchObject(refused);
  });
});

it('no call gets a used address after random restores of files, and only a restored majority suspends allocation', () => {
  const outcomes = Array.from({ length: 30 }, (_, seed) => simulateFileRestores(seed));
  expect(new Set(outcomes)).toEqual(new Set([true, false]));
});

it('the members agree on one history again after random restores from backups have forked the name log', {
  timeout: 240_000,
}, () => {
  const discarded = Array.from({ length: 12 }, (_, seed) => simulateForks(seed));
  expect(discarded.filter((count) => count > 0).length).toBeGreaterThan(2);
});
