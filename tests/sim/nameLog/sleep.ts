// Checks that an idle log sleeps, and that a fault meanwhile delays neither calls nor the status for long.
import { Violation } from './checker.ts';
import type { Machine } from './machine.ts';
import type { World } from './world.ts';

/** Each fault lasts until `heal`. */
const sleepFaults: Readonly<Record<string, (world: World, victim: Machine) => void>> = {
  crashAtRest: (_, victim) => victim.crash(),
  partitionAtRest: (world, victim) => world.isolate(victim),
  pauseAtRest(world, victim) {
    victim.pausedUntilMs = world.nowMs + world.random.scaled(500, 20_000);
  },
};

/** The messages of 61 s, per running follower. A log that is awake sends about 400. */
export function idleMessages(world: World): number {
  const before = world.sent;
  world.run(61_000);
  return (world.sent - before) / Math.max(1, world.machines.length - 1);
}

/** Injects a fault into one member of a healthy, sleeping cluster. Returns its kind, if the cluster survives one. */
export function checkSleep(world: World): string | undefined {
  world.run(6000);
  const sent = idleMessages(world);
  if (sent > 8) throw new Violation(`an idle log sent ${sent} messages per member in 61 s`);
  if (world.machines.length < 3) return undefined;

  world.run(world.random.below(60_000));
  const victim = (world.random.chance(0.6) && world.leader()) || world.pick(world.machines);
  const [kind, inject] = world.pick(Object.entries(sleepFaults));
  inject(world, victim);
  world.run(world.random.scaled(1, 15_000));
  const caller = world.pick(world.machines.filter((each) => each !== victim));
  if (!world.ask(caller, { type: 'read' })?.ok)
    throw new Violation(`${caller.member} got no answer within 10 s after ${kind}`);
  if (world.cuts.size > 0 && !world.run(63_000, () => victim.status()?.state !== 'serving'))
    throw new Violation(`${victim.member} reports that it serves, although it is cut off`);
  heal(world, victim);
  return kind;
}

function heal(world: World, victim: Machine): void {
  world.cuts.clear();
  victim.start();
  world.run(Math.max(0, victim.pausedUntilMs - world.nowMs));
  if (!world.ask(victim, { type: 'read' })?.ok)
    throw new Violation(`${victim.member} got no answer within 10 s after its return`);
  world.run(3000);
}
