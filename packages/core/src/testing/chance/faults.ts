/**
 * Every fault by name, with its unit and the highest rate it may have. Nothing goes wrong in a simulated cluster that
 * is not in this table.
 *
 * The unit `share` is a fraction of messages, writes or crashes. The unit `hourly` counts occurrences per node and
 * hour.
 */
import type { Chance, FaultName, FaultShape, Faults } from '../contract/index.ts';

const probabilityFault = (max: number, description: string): FaultShape => ({
  unit: 'share',
  most: max,
  says: description,
});
const hourlyRateFault = (max: number, description: string): FaultShape => ({
  unit: 'hourly',
  most: max,
  says: description,
});
const markSpecial = (shape: FaultShape): FaultShape => ({ ...shape, special: true });

/** The table of faults. */
export const faultTable: Readonly<Record<FaultName, FaultShape>> = {
  lose: probabilityFault(0.5, 'a message is lost'),
  duplicate: probabilityFault(0.3, 'a message arrives twice'),
  reorder: probabilityFault(0.5, 'a message overtakes earlier ones'),
  delay: probabilityFault(0.2, 'a message is up to a minute late'),
  delayHours: probabilityFault(0.02, 'a message is up to three hours late'),
  staleReplay: probabilityFault(0.05, 'a copy of a message arrives again minutes or hours later'),
  flood: hourlyRateFault(20, 'a hundred copies of a recent message arrive at once'),
  partition: hourlyRateFault(4, 'two groups of nodes cannot reach each other for a while'),
  oneWay: hourlyRateFault(4, 'messages between two nodes are lost in one direction'),
  disconnect: hourlyRateFault(20, 'a connection drops and is restored'),
  crash: hourlyRateFault(
    20,
    'the agent is killed between two steps; half of the kills also lose unflushed entries of other members',
  ),
  crashBeforePersist: hourlyRateFault(
    20,
    'the agent is killed during a write, which is not stored',
  ),
  crashAfterPersist: hourlyRateFault(
    20,
    'the agent is killed after a write is stored, before it sends anything',
  ),
  crashAfterSend: hourlyRateFault(
    20,
    'the agent is killed part-way through the effects of a write',
  ),
  reboot: hourlyRateFault(6, 'the machine reboots and loses its containers'),
  down: hourlyRateFault(6, 'the agent is down for minutes while containers start and stop'),
  slow: hourlyRateFault(6, 'a node takes up to a second per step for a while'),
  pause: hourlyRateFault(6, 'a node is suspended between two steps for up to ten minutes'),
  join: hourlyRateFault(2, 'a new member joins'),
  writeError: probabilityFault(0.3, 'a database write fails'),
  diskFull: hourlyRateFault(6, 'all database writes fail for a while'),
  clockSkew: hourlyRateFault(6, "a node's clock runs up to twice as fast or half as fast"),
  clockJump: hourlyRateFault(6, "a node's clock jumps ahead by up to a day"),
  clockFreeze: hourlyRateFault(6, "a node's clock stops for a while"),
  forge: hourlyRateFault(
    60,
    'a member sends records with forged signatures, or grants space that it does not own',
  ),
  oversize: hourlyRateFault(20, 'a member sends records with values out of bounds'),
  replayRecord: hourlyRateFault(60, "a member replays another member's old grant as its own"),
  greedy: hourlyRateFault(20, 'a member requests space a hundred times in a row'),
  lie: hourlyRateFault(60, 'a member sends false counters, hints, hashes and refusals'),
  equivocate: markSpecial(
    hourlyRateFault(6, 'a member grants the same addresses to two recipients'),
  ),
  lostWrite: markSpecial(hourlyRateFault(2, 'the disk loses its last confirmed writes')),
  rollback: markSpecial(hourlyRateFault(2, 'a node restarts with a rolled-back database')),
  wipe: markSpecial(hourlyRateFault(2, 'a node restarts with its key and an empty database')),
  clone: markSpecial(hourlyRateFault(2, 'a clone of a node runs beside it')),
  initTwice: hourlyRateFault(6, 'a node of another cluster contacts this one'),
  wipeRun: hourlyRateFault(1, 'the run directory is removed while containers run'),
  tornWrite: hourlyRateFault(
    6,
    'power fails during a write: the next start discards the write, or the database is damaged and the node is lost',
  ),
  surge: hourlyRateFault(
    4,
    'a node starts up to several hundred containers at once, and stops them minutes later',
  ),
  die: hourlyRateFault(2, 'a machine fails permanently, and every register keeps its quorum'),
  forget: hourlyRateFault(20, 'an operator forgets a dead member'),
  restore: hourlyRateFault(
    2,
    'a node with guardians restarts with a rolled-back database; at most one in each set of four guardians does',
  ),
  lostTail: hourlyRateFault(2, 'like `restore`, but the disk loses only its last confirmed writes'),
  leave: markSpecial(
    hourlyRateFault(10, "an operator stops a node's containers and makes it leave"),
  ),
  wrongForget: markSpecial(
    hourlyRateFault(60, 'an operator forgets a member that is unreachable but still runs'),
  ),
  tidyRun: markSpecial(
    hourlyRateFault(2, 'all links in the run directory are removed while containers run'),
  ),
  stop: markSpecial(hourlyRateFault(20, 'an agent stops cleanly and starts again')),
  alone: markSpecial(hourlyRateFault(10, 'an agent starts with `--alone`')),
  suspect: markSpecial(
    hourlyRateFault(
      4,
      'a machine gets another id, and withholds its votes until an operator confirms its disk',
    ),
  ),
  leaveLive: markSpecial(
    hourlyRateFault(10, 'an operator makes a node leave while its containers run'),
  ),
  linger: markSpecial(
    hourlyRateFault(
      30,
      'a node that was forgotten, has left or is quarantined keeps running: its agent restarts, with or without its run directory, and containers start',
    ),
  ),
  revive: markSpecial(
    hourlyRateFault(10, 'a machine that was presumed dead, forgotten or not, is powered on again'),
  ),
  dieBeyond: markSpecial(
    hourlyRateFault(4, 'a machine fails permanently, even if registers lose their quorum'),
  ),
  forgetUnsafe: markSpecial(
    hourlyRateFault(20, 'an operator force-forgets members whose registers have no quorum'),
  ),
  slander: markSpecial(
    hourlyRateFault(
      60,
      'a member forges control messages: `hello`, heartbeats, register and census messages',
    ),
  ),
  revoke: markSpecial(
    hourlyRateFault(
      10,
      'an authority revokes a member whose containers run; the machine is powered off later',
    ),
  ),
  restrict: markSpecial(
    hourlyRateFault(
      20,
      "an authority changes a pool's ranges or static area, or disables or enables it",
    ),
  ),
  exclude: markSpecial(
    hourlyRateFault(20, "an authority changes a pool's exclusions through one node"),
  ),
  addPool: markSpecial(
    hourlyRateFault(
      20,
      'an authority requests a new pool through one node; it may overlap other requested pools',
    ),
  ),
  rule: markSpecial(hourlyRateFault(20, 'an authority resolves a dispute through one node')),
  stranger: markSpecial(hourlyRateFault(60, 'a non-member sends every kind of message')),
  seek: markSpecial(
    hourlyRateFault(60, 'a container requests a specific address, in a block of any node'),
  ),
  refuseDials: markSpecial(
    hourlyRateFault(10, 'a node refuses new connections for a while; existing ones continue'),
  ),
  connectionLimit: markSpecial(
    hourlyRateFault(
      10,
      'a node has a low connection limit for a while, above which it accepts only its permanent peers',
    ),
  ),
  churn: markSpecial(
    hourlyRateFault(
      6,
      'a machine fails permanently and a new member joins; every register keeps its quorum',
    ),
  ),
  flap: markSpecial(hourlyRateFault(4, 'a node loses all its links several times in a row')),
  migrate: markSpecial(
    hourlyRateFault(
      600,
      'the first pool migrates from another allocator: its containers start and stop, nodes import and undo, an operator begins and ends the migration',
    ),
  ),
  rebootCutOff: markSpecial(
    hourlyRateFault(
      10,
      'a machine is cut off from all others and reboots, sometimes with a wrong wall clock',
    ),
  ),
  moveName: markSpecial(
    hourlyRateFault(120, 'a container with a sticky name starts on another node'),
  ),
  migrateVm: markSpecial(
    hourlyRateFault(120, 'a second pod of a VM starts on another node, and one of the two ends'),
  ),
  falseProposal: markSpecial(
    hourlyRateFault(10, 'a member proposes a checkpoint with one false row'),
  ),
  voteTwice: markSpecial(
    hourlyRateFault(10, 'a member proposes two checkpoints, and votes for both'),
  ),
  falseCheckpoint: markSpecial(
    hourlyRateFault(20, 'a member offers a node a false checkpoint, signed with keys of its own'),
  ),
  setOffline: markSpecial(
    hourlyRateFault(10, 'an agent restarts with another number of offline blocks'),
  ),
  withhold: markSpecial(
    hourlyRateFault(20, 'a node finds other machines on addresses that it owns'),
  ),
  growPool: markSpecial(
    hourlyRateFault(
      40,
      'an authority requests a wider prefix for a pool through one node; it may overlap other requests',
    ),
  ),
  outage: markSpecial(hourlyRateFault(2, 'power fails on many machines, and only some return')),
};

/** The names of all faults. */
export const faultNames: readonly FaultName[] = Object.keys(faultTable) as FaultName[];

/** True for the name of a fault. */
export function isFault(name: string): name is FaultName {
  return Object.hasOwn(faultTable, name);
}

/** True for faults that a register without guardians does not survive, or that violate an invariant on purpose. */
export function isSpecial(name: string): boolean {
  const shape = faultTable[name as FaultName] as FaultShape | undefined;
  return shape?.special === true;
}

/** Validates fault rates. Throws on an unknown name or a rate out of bounds. `highest` overrides the bounds in the table. */
export function checkFaults(
  faults: Faults,
  highest: (shape: FaultShape) => number = ({ most: max }) => max,
): Faults {
  for (const [name, rate] of Object.entries(faults)) {
    const shape = faultTable[name as FaultName] as FaultShape | undefined;
    if (shape === undefined) throw new Error(`no fault is named ${name}: ${faultNames.join(', ')}`);
    const max = highest(shape);
    if (!(rate >= 0 && rate <= max)) {
      throw new Error(
        `the rate of ${name} is ${rate}, but must be between 0 and ${max} (${shape.unit})`,
      );
    }
  }
  return faults;
}

/** Disk faults that a node can recover from only through its guardians. */
export const diskFaults: readonly FaultName[] = ['lostWrite', 'rollback', 'wipe', 'clone'];

/**
 * Draws a random mix of faults, as in swarm testing (Groce et al., ISSTA 2012). Most runs have few faults, at rates that span three
 * orders of magnitude, so that each combination can take effect. Special faults are drawn only if `also` names them. They are drawn
 * last, so they do not change the other rates.
 */
export function mixFaults(random: Chance, also: readonly FaultName[] = []): Faults {
  const density = random.next();
  const faults: Partial<Record<FaultName, number>> = {};
  for (const name of [...faultNames.filter((each) => !isSpecial(each)), ...also]) {
    if (!random.chance(density)) continue;
    const { most: max } = faultTable[name];
    faults[name] = random.scaled(max / 300, max);
  }
  return faults;
}
