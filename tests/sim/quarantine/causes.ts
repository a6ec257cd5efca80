// Every way into quarantine, brought about while the agent is down (`down`: it starts afterwards) or runs.
import type { Alarm } from '@hedgerow/core/internal/cluster';
import type { SimNode } from '@hedgerow/core/testing';
import type { World } from './world.ts';

/** How it comes about. */
export interface QuarantineCause {
  readonly name: string;
  readonly alarm: Alarm['code'];
  readonly size: number;
  /** The index of the affected node. */
  readonly victim: number;
  /** A start that follows on the kill is in order: it reads what the other one wrote. */
  readonly endsWithRestart?: true;
  /** Only where containers live: without one the node just leaves. */
  readonly needsLive?: true;
  readonly down?: (world: World) => void;
  readonly running?: (world: World) => void;
}

const withGuardians = { size: 5, victim: 2 } as const;

/** Each with the alarm that must come of it. */
export const quarantineCauses: readonly QuarantineCause[] = [
  {
    name: 'forgotten',
    alarm: 'forgotten',
    ...withGuardians,
    down: (world) => world.forget(),
    running(world) {
      world.cutOff();
      world.forget();
      world.mend();
    },
  },
  {
    name: 'forgotten according to its own replica, and cut off from all members',
    alarm: 'forgotten',
    ...withGuardians,
    down(world) {
      world.forget();
      world.victim.disk.updates.push(...world.heir.disk.updates);
      world.victim.memory.forget();
      world.cutOff();
    },
  },
  {
    name: 'force-forgotten',
    alarm: 'forgotten',
    size: 2,
    victim: 1,
    down: (world) => world.forget(true),
    running(world) {
      world.cutOff();
      world.forget(true);
      world.mend();
    },
  },
  {
    name: 'force-forgotten, with a guardian that is lost too',
    alarm: 'forgotten',
    size: 3,
    victim: 2,
    down(world) {
      const { cluster } = world;
      const lost = cluster.nodes[1] as SimNode;
      lost.crash('its machine burnt', false);
      lost.isGone = true;
      world.pass(30);
      world.forget(true, [lost.member]);
    },
  },
  {
    name: 'rolled back, as the `hello` of a peer proves',
    alarm: 'rolled-back',
    size: 2,
    victim: 0,
    down: rollBack,
    running(world) {
      world.victim.crash('rolled back', false);
      rollBack(world);
      world.cutOff();
      world.survive(() => world.victim.start());
      world.pass(10);
      world.mend();
    },
  },
  {
    name: 'on another machine',
    alarm: 'clone',
    ...withGuardians,
    down: changeMachineId,
  },
  {
    name: 'on another machine, while it was leaving',
    alarm: 'clone',
    ...withGuardians,
    needsLive: true,
    down(world) {
      leaveHalfWay(world);
      changeMachineId(world);
    },
  },
  {
    name: 'cloned: another start is in its register',
    alarm: 'clone',
    ...withGuardians,
    endsWithRestart: true,
    running(world) {
      const { cluster, victim } = world;
      world.cutOff();
      const copy = cluster.place(victim.signer, victim.disk.copy());
      copy.start();
      world.pass(30);
      if (copy.state?.booted !== true) throw new Error('the copy did not start');
      copy.crash('switched off', false);
      copy.isGone = true;
      world.mend();
      world.pass(5);
      world.stir();
    },
  },
  { name: 'frozen', alarm: 'frozen', ...withGuardians, down: freeze, running: freeze },
  {
    name: 'forgotten while it was leaving',
    alarm: 'forgotten',
    ...withGuardians,
    needsLive: true,
    down(world) {
      leaveHalfWay(world);
      world.forget();
    },
    running(world) {
      startLeaving(world);
      world.cutOff();
      world.forget();
      world.mend();
    },
  },
];

/** Its agent runs for a while, is told to leave, and is killed before it has. */
function leaveHalfWay(world: World): void {
  world.victim.start();
  world.pass(20);
  startLeaving(world);
  world.pass(5);
  world.victim.crash('in the middle of leaving', false);
  world.pass(10);
}

/** From the next start on the machine looks like another one. */
function changeMachineId({ victim: { disk } }: World): void {
  const startInput = disk.startInput.bind(disk);
  const suspicion = 'the machine id was x and is y';
  disk.startInput = (bootNonce) => ({ ...startInput(bootNonce), suspicion });
}

/** Back to its first state. */
function rollBack({ cluster, victim }: World): void {
  victim.disk.rollBack(1_000);
  victim.memory.forget();
  cluster.registers.stored(victim, victim.disk.register, true);
}

function startLeaving(world: World): void {
  const { victim } = world;
  victim.isLeaving = true;
  world.survive(() => victim.take({ type: 'leave' }));
}

/** Two values under one ballot, signed by the victim, are shown to all its guardians. */
function freeze(world: World): void {
  const { cluster, victim } = world;
  const owner = victim.member;
  const { sign } = cluster.replicas.rules(victim.signer);
  for (const { epoch, members } of cluster.registers.setsOf(owner)) {
    const ballot = { counter: 1_000, proposer: owner, bootNonce: 'm' };
    const signed = (digest: string): Uint8Array =>
      sign({ kind: 'proposal', owner, epoch, ballot, digest });
    const proof = { ballot, digests: ['a', 'b'], signatures: [signed('a'), signed('b')] } as const;
    const ask = { type: 'freeze', owner, epoch, proof } as const;
    for (const node of cluster.nodes) {
      if (!members.some(({ member }) => member === node.member)) continue;
      node.take({ type: 'message', from: owner, message: { type: 'register', ask } });
    }
  }
  world.pass(5);
  if (victim.isUp) world.stir();
}
