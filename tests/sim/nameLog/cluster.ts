// The set-up of scripted runs.
import type { NameRequest } from '@hedgerow/core/internal/nameLog';
import { expect } from 'vitest';
import type { Machine } from './machine.ts';
import { poolsOf, World } from './world.ts';

/** A running cluster, whose leader is `a`. `allocate` returns the address, the refusal's code, or `no answer`. */
export function cluster(
  founders: number,
  pools = poolsOf({}),
  sizes: Partial<World['sizes']> = {},
) {
  const world = new World(1, founders, pools, sizes);
  world.run(2000);
  const [a, b, c] = world.machines as [Machine, Machine, Machine];
  expect(world.leader()?.member).toBe(a.member);
  const allocate = (machine: Machine, name: string, overrides: Partial<NameRequest> = {}) => {
    const answer = world.ask(machine, {
      type: 'allocate',
      requests: [{ name, pools: ['vpn'], ...overrides }],
    });
    if (answer === undefined) return 'no answer';
    return answer.ok ? answer.value[0]?.address : answer.error.code;
  };
  const release = (machine: Machine, name: string) =>
    world.ask(machine, { type: 'release', pools: ['vpn'], name });
  const remove = (departure: 'gone' | 'forced', ...machines: readonly Machine[]) => {
    for (const machine of machines) {
      world.destroy(machine);
      world.announce(machine.member, departure);
    }
  };
  return { world, a, b, c, allocate, release, remove };
}
