// What happens to the simulated cluster. Each fault returns whether it struck.
import type { Checker } from './checker.ts';
import type { Machine } from './machine.ts';
import type { World } from './world.ts';

/** What the faults of one run share. */
export interface FaultContext {
  readonly world: World;
  readonly checker: Checker;
  /** The last member that was destroyed, wiped, restored or revoked, until the voters have replaced it. */
  casualty?: string | undefined;
}

type Fault = (context: FaultContext, victim: Machine) => boolean;

export const faults: Readonly<Record<string, Fault>> = {
  crash({ world }, victim) {
    restart(world, victim);
    return true;
  },
  powerCut({ world }) {
    for (const machine of world.machines) restart(world, machine);
    return true;
  },
  pause({ world }, victim) {
    victim.pausedUntilMs = world.nowMs + world.random.scaled(500, 8000);
    return true;
  },
  diskFull({ world }, victim) {
    victim.diskFullUntilMs = world.nowMs + world.random.scaled(500, 8000);
    return true;
  },
  partition({ world }, victim) {
    world.cuts.clear();
    world.isolate(victim, ...world.machines.filter(() => world.random.chance(0.2)));
    return true;
  },
  oneWayCut({ world }, victim) {
    world.cuts.add(`${victim.member} ${world.pick(world.machines).member}`);
    return true;
  },
  join({ world }) {
    if (world.machines.length >= 7) return false;
    world.join();
    return true;
  },
  leave({ world, casualty }, victim) {
    const staying = world.machines.filter((each) => !each.isLeaving && each !== victim);
    if (victim.member === casualty || staying.every(({ member }) => member === casualty))
      return false;
    victim.leave();
    return true;
  },
  forget(context, victim) {
    if (!reserveVoterLoss(context, victim)) return false;
    const { world } = context;
    world.destroy(victim);
    world.after(world.random.scaled(100, 8000), () => world.announce(victim.member, 'gone'));
    return true;
  },
  revoke(context, victim) {
    if (!reserveVoterLoss(context, victim)) return false;
    const { world } = context;
    world.announce(victim.member, 'gone');
    world.after(8000, () => world.destroy(victim));
    return true;
  },
  /** A lost volume takes the key with it. A new member joins, before or after the old one is forgotten. */
  wipe(context, victim) {
    if (!reserveVoterLoss(context, victim)) return false;
    const { world } = context;
    world.destroy(victim);
    world.after(world.random.scaled(100, 8000), () => world.join());
    world.after(world.random.scaled(100, 8000), () => world.announce(victim.member, 'gone'));
    return true;
  },
  emptyDatabase(context, victim) {
    if (!reserveVoterLoss(context, victim)) return false;
    victim.wipe();
    return true;
  },
  restore(context, victim) {
    const { world } = context;
    const backup = new Map(victim.disk);
    if (!reserveVoterLoss(context, victim, 17_000)) return false;
    world.after(world.random.scaled(20, 8000), () => victim.restore(backup, 'files'));
    return true;
  },
  moveDisks({ world, checker }, victim) {
    checker.hasMovedDisks = true;
    for (const machine of world.random.chance(0.5) ? world.machines : [victim])
      machine.restore(machine.disk, 'files');
    world.after(5000, () => {
      if (!checker.isLossPossible) victim.call({ type: 'resume' }, 2000, () => {});
    });
    return true;
  },
  forceForget({ world, checker, casualty }) {
    const survivor = world.pick(world.machines);
    if (checker.isLossPossible || casualty || survivor.isLeaving) return false;
    const lost = world.machines.filter((each) => each !== survivor && world.random.chance(0.8));
    for (const machine of lost) world.destroy(machine);
    for (const { member } of lost) world.announce(member, 'forced');
    checker.isLossPossible = lost.length > 0;
    return checker.isLossPossible;
  },
};

function restart(world: World, machine: Machine): void {
  machine.crash();
  world.after(world.random.scaled(10, 8000), () => {
    if (world.machines.includes(machine)) machine.start();
  });
}

/** The log promises to survive the permanent loss of one voter at a time, if it has at least two. */
function reserveVoterLoss(context: FaultContext, victim: Machine, forMs = 9000): boolean {
  const { world, checker } = context;
  if (checker.isLossPossible || context.casualty || !hasSettledVoters(world)) return false;
  context.casualty = victim.member;
  const check = (): void => {
    if (hasSettledVoters(world)) context.casualty = undefined;
    else world.after(500, check);
  };
  world.after(forMs, check);
  return true;
}

function hasSettledVoters({ machines }: World): boolean {
  const exists = (voter: string): boolean => machines.some(({ member }) => member === voter);
  return machines.every((machine) => {
    const status = machine.status();
    if (machine.isLeaving || machine.isCopied || !status?.hasJoined) return false;
    return status.index > 2 && status.voters.length > 1 && status.voters.every(exists);
  });
}
