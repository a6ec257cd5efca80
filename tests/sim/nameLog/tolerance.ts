// Checks that a change of voters does not lower the number of failures that the log survives.
import { Violation } from './checker.ts';
import type { World } from './world.ts';

/**
 * In a healthy cluster of three or four, a replica loses its volume and returns as a new member. No operator removes its
 * former self. From the moment that it votes, the cluster must survive another failure.
 */
export function checkLostVolume(world: World): void {
  if (world.machines.length < 3 || world.machines.length > 4) return;
  world.destroy(world.pick(world.machines));
  world.run(world.random.scaled(20, 5000));
  const successor = world.join();
  if (!world.run(15_000, () => successor.status()?.hasJoined === true))
    throw new Violation(`${successor.member} got no vote after a lost volume`);
  const voters = successor.status()?.voters ?? [];
  const running = world.machines.filter(({ member }) => voters.includes(member));
  if ((running.length - 1) * 2 <= voters.length)
    throw new Violation(`the voters ${voters.join(', ')} survive no further failure`);
  // Let every machine learn of the new member.
  world.run(2000);
}
