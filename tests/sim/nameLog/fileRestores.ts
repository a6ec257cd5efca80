// One seeded run in which some or all members are restored from file backups while callers keep allocating.
import { Violation } from './checker.ts';
import type { Machine } from './machine.ts';
import { poolsOf, World } from './world.ts';

/** Returns whether the log ended unverified. Throws a `Violation` for a duplicate, or for a needless suspension. */
export function simulateFileRestores(seed: number): boolean {
  const world = new World(seed, 1 + (seed % 5), poolsOf({ prefix: '10.0.0.0/22' }), {});
  const { random, machines } = world;
  const allocate = createCaller(world);
  const keepAllocating = (on: readonly Machine[], calls: number): void => {
    for (let count = 0; count < calls; count++) {
      allocate(world.pick(on));
      world.run(random.below(100));
    }
  };
  world.run(3000);
  keepAllocating(machines, 5);
  world.run(1000);
  const restored = machines.slice(random.below(machines.length));
  const backups = new Map(restored.map((machine) => [machine, new Map(machine.disk)]));
  // An original that misses the later allocations cannot vouch for a majority of copies.
  const lagging =
    machines.length >= 3 ? machines.filter((each) => !backups.has(each))[0] : undefined;
  lagging?.crash();
  world.run(3000);
  keepAllocating(machines, 10);
  world.run(1000);

  world.rates = { lose: 0.2, duplicate: 0.1, delay: 0.1, slowDisk: 0.1 };
  for (const [machine, backup] of backups) machine.restore(backup, 'files');
  lagging?.start();
  for (let round = 0; round < 8; round++) {
    keepAllocating(machines, 15);
    if (random.chance(0.3)) reboot(world.pick(machines));
  }
  world.rates = { lose: 0, duplicate: 0, delay: 0, slowDisk: 0 };
  world.run(10_000);
  keepAllocating(machines, 5);
  world.run(1000);
  const isUnverified = machines.some((machine) => machine.status()?.isUnverified);
  const isMajority = restored.length * 2 > machines.length;
  // Two of four can be a majority of the voters, because the leader removes an absent fourth.
  if (isMajority ? !isUnverified : isUnverified && restored.length === 1)
    throw new Violation(
      `seed ${seed}: ${restored.length} of ${machines.length} were restored, and unverified is ${isUnverified}`,
    );
  return isUnverified;
}

function reboot(machine: Machine): void {
  machine.crash();
  machine.start();
}

/** Returns a function that allocates for a new device. No device ever releases its address. */
function createCaller(world: World): (on: Machine) => void {
  const devices = new Map<string, string>();
  return (on) => {
    const name = `device${world.newId()}`;
    on.call({ type: 'allocate', requests: [{ name, pools: ['vpn'] }] }, 3000, (result) => {
      if (typeof result === 'string' || !result.ok) return;
      for (const { address } of result.value) {
        if (devices.has(address))
          throw new Violation(`${name} got ${address}, which ${devices.get(address)} uses`);
        devices.set(address, name);
      }
    });
  };
}
