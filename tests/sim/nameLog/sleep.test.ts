import { describe, expect, it } from 'vitest';
import { decodeMessage, encodeMessage } from '../../../packages/core/src/nameLog/wire.ts';
import { cluster } from './cluster.ts';
import type { Machine } from './machine.ts';
import { idleMessages } from './sleep.ts';
import type { World } from './world.ts';

function resting(size: number) {
  const parts = cluster(size);
  parts.world.run(4000);
  return parts;
}

const losesLeader = (world: World, machine: Machine, forMs: number) =>
  world.run(forMs, () => machine.status()?.leader === undefined);

describe('an idle name log', () => {
  it('sends a heartbeat every minute, and keeps its leader', () => {
    const { world, b } = resting(3);
    expect(idleMessages(world)).toBe(2);
    expect(losesLeader(world, b, 300_000)).toBe(false);
  });

  it('answers a call without waiting for a heartbeat, and becomes idle again', () => {
    const { world, b, allocate } = resting(3);
    const startMs = world.nowMs;
    expect(allocate(b, 'x')).toBe('10.0.0.2');
    expect(world.nowMs - startMs).toBeLessThan(100);
    world.run(3000);
    expect(idleMessages(world)).toBe(2);
  });

  it('replaces a dead leader within 5 s of a call, and becomes idle again', () => {
    const { world, a, b, allocate } = resting(3);
    world.destroy(a);
    const startMs = world.nowMs;
    expect(allocate(b, 'x')).toBe('10.0.0.2');
    expect(world.nowMs - startMs).toBeLessThan(5000);
    world.run(3000);
    expect(idleMessages(world)).toBe(3);
  });

  it.each(['a', 'b'] as const)(
    'lets the member %s notice within 63 s that it is cut off and has no leader',
    (name) => {
      const { world, [name]: machine } = resting(3);
      world.isolate(machine);
      expect(losesLeader(world, machine, 63_000)).toBe(true);
    },
  );

  it.each(['a', 'b'] as const)('notices at once that %s has lost its connections', (name) => {
    const { world, [name]: machine } = resting(3);
    world.isolate(machine);
    machine.log?.wake();
    expect(losesLeader(world, machine, 2200)).toBe(true);
  });

  it('keeps its leader when only a follower wakes', () => {
    const { world, b } = resting(3);
    b.log?.wake();
    expect(losesLeader(world, b, 30_000)).toBe(false);
  });

  it('keeps sending frequent heartbeats to a member that ignores the offer to idle, as release 0.3.0 does', () => {
    const { world, c } = cluster(3);
    const receive = c.receive.bind(c);
    c.receive = (from, store, bytes) =>
      receive(from, store, encodeMessage({ ...decodeMessage(bytes), isIdle: undefined } as never));
    expect(losesLeader(world, c, 30_000)).toBe(false);
  });

  it('keeps a leaving voter, and so its majority, if another voter has died unnoticed', () => {
    const { world, a, b, c, allocate } = resting(3);
    world.destroy(c);
    world.run(3000);
    b.leave();
    world.run(5000);
    expect(allocate(a, 'x')).toBe('10.0.0.2');
  });

  it('replaces a dead one of five voters with a member that was not a voter', () => {
    const { world, a, c } = resting(6);
    expect(a.status()?.voters).toContain(c.member);
    world.destroy(c);
    expect(world.run(95_000, () => !a.status()?.voters.includes(c.member))).toBe(true);
  });
});
