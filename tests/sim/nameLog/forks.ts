// One seeded run in which disks are rolled back without notice, so that the history forks. Calls are then not
// linearizable, so the run checks how the members settle the fork.
import type { NameBinding, NameLogOutput } from '@hedgerow/core/internal/nameLog';
import { Violation } from './checker.ts';
import type { Machine } from './machine.ts';
import { poolsOf, World } from './world.ts';

const formatBindings = (bindings: readonly NameBinding[] = []): string[] =>
  bindings.map(({ name, address }) => `${name}=${address}`).sort();
const tableOf = ({ log }: Machine): string[] => formatBindings(log?.table.list('vpn'));

/** Returns the number of discarded names. Throws a `Violation` if the members do not settle the fork as promised. */
export function simulateForks(seed: number): number {
  const sizes = { tailRows: seed % 3 ? 24 : 2000, chunkRows: 8 };
  const world = new World(seed, 1, poolsOf({ prefix: '10.0.0.0/22' }), sizes);
  const { random } = world;
  world.observe = checkDiscardsSaved;
  const backups: [Machine, Map<string, string>][] = [];
  do {
    allocateNames(world, world.machines);
    for (const machine of world.machines) backups.push([machine, new Map(machine.disk)]);
    world.join();
  } while (world.machines.length < 2 + (seed % 4));
  world.run(4000);
  allocateNames(world, world.machines);
  world.run(1000);

  const restored = new Map(
    backups.filter((_, index) => random.chance(index === 0 ? 0.7 : 0.25)).reverse(),
  );
  const healthy = world.machines.filter((machine) => !restored.has(machine));
  const confirmed = healthy.flatMap(tableOf);
  world.isolate(...restored.keys());
  if (random.chance(0.5)) world.isolate(world.pick(world.machines));
  world.run(100);
  for (const [machine, backup] of restored) machine.restore(backup, 'device');
  allocateNames(world, [...restored.keys()], 100);
  allocateNames(world, world.machines);

  world.rates = { lose: 0.1, duplicate: 0.1, delay: 0.05, slowDisk: 0.05 };
  while (world.cuts.size > 0) {
    repair(world, world.pick([...world.cuts]));
    world.run(random.below(700));
    if (random.chance(0.3)) reboot(world.pick(world.machines));
  }
  world.rates = { lose: 0, duplicate: 0, delay: 0, slowDisk: 0 };
  world.run(18_000);
  return checkSettled(world, healthy.length > restored.size ? confirmed : []);
}

/** Repairs one direction of a link. Once both work, the connection opens, and each end that needs it wakes, as an agent does. */
function repair(world: World, link: string): void {
  world.cuts.delete(link);
  const ends = link.split(' ');
  if (world.cuts.has(ends.toReversed().join(' '))) return;
  for (const machine of world.machines.filter(({ member }) => ends.includes(member)))
    if (machine.status()?.needed.some((member) => ends.includes(member))) machine.log?.wake();
}

function reboot(machine: Machine): void {
  machine.crash();
  machine.start();
}

/** Allocates new names for three seconds. No name is ever released. */
function allocateNames(world: World, machines: readonly Machine[], maxCalls = 10): void {
  const calls = machines.length === 0 ? 0 : 1 + world.random.below(maxCalls);
  for (let count = 0; count < calls; count++) {
    const requests = [{ name: `device${world.newId()}`, pools: ['vpn'] }];
    world.pick(machines).call({ type: 'allocate', requests }, 2000, () => {});
    world.run(3000 / calls);
  }
}

/** A running replica must keep each name that leaves its table. */
function checkDiscardsSaved({ log, member }: Machine, { changes }: NameLogOutput): void {
  for (const released of formatBindings(changes.filter(({ type }) => type === 'released')))
    if (!formatBindings(log?.discarded).includes(released))
      throw new Violation(`${member} erased ${released}`);
}

function checkSettled(world: World, namesOfMajority: readonly string[]): number {
  const discarded = world.machines.flatMap(({ log }) => log?.discarded ?? []).length;
  for (const machine of world.machines) {
    const isServing = world.ask(machine, { type: 'read' })?.ok;
    const status = machine.status();
    if (!isServing || !status?.hasJoined || status.rivals.length > 0 || status.invalidEntry)
      throw new Violation(`${machine.member} is stuck: ${JSON.stringify(status)}`);
    if (discarded > 0 && !status.isUnverified)
      throw new Violation(`${machine.member} allocates although names were discarded`);
    const table = new Set(tableOf(machine));
    const lost = namesOfMajority.find((name) => !table.has(name));
    if (lost) throw new Violation(`${machine.member} lacks ${lost}, which a healthy majority had`);
  }
  if (new Set(world.machines.map((machine) => tableOf(machine).join())).size > 1)
    throw new Violation('the tables differ');
  return discarded;
}
