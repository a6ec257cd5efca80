/**
 * The arguments of each event. Scripts and reports use their names, fast-check and random runs draw them in order, and
 * shrinking moves each towards its minimum.
 */
import type { Argument, Chance, EventName } from '../contract/index.ts';

/** An argument with its distribution. */
export interface DrawnArgument extends Argument {
  /** Draws a random value. Undefined for a trailing argument that only scripts set. */
  readonly draw: ((random: Chance) => number) | undefined;
}

/** Defines an argument of an event. By default, all its values are equally likely. */
function arg(
  name: string,
  min: number,
  max: number,
  description: string,
  draw = (random: Chance): number => min + random.below(max - min + 1),
): DrawnArgument {
  return { name, says: description, least: min, most: max, draw };
}

/** Defines an argument for which all orders of magnitude are equally likely. */
function logScaledArg(name: string, min: number, max: number, description: string): DrawnArgument {
  return arg(name, min, max, description, (random) => Math.round(random.scaled(min, max)));
}

const minute = 60_000;
const hour = 60 * minute;

/** A placeholder that keeps the later arguments in their positions. */
const placeholderArg = (max: number): DrawnArgument => arg('', 0, max, '');

const nodeArg = arg('node', 0, 1023, 'the node');
const byzantineNodeArg = arg('node', 0, 1023, 'the Byzantine member');
const otherNodeArg = arg('other', 0, 1023, 'the other node');
const containerArg = arg('container', 0, 1023, 'one of its containers');
const variantArg = arg('kind', 0, 1023, 'which variant');
const skipHoldDownArg = arg('now', 0, 1, '1: skip the hold-down');
const downtimeArg = (max = 2 * minute, min = 10): DrawnArgument =>
  logScaledArg('downMs', min, max, 'how long it is down');
const durationArg = (min: number, max: number): DrawnArgument =>
  logScaledArg('lastsMs', min, max, 'how long');
const lostWritesArg = (max: number): DrawnArgument => arg('writes', 1, max, 'how many are lost');

const fewLostWritesArg = (max: number): DrawnArgument =>
  logScaledArg('writes', 1, max, 'how many are lost');
/** The argument for a number of containers. It is usually 1, and with probability `probability` it is drawn up to `max`. */
const containerCountArg = (max: number, probability: number): DrawnArgument =>
  arg('count', 1, max, 'how many', (random) =>
    random.chance(probability) ? 1 + random.below(max) : 1,
  );
const losesUnflushedArg = arg('losesUnflushed', 0, 1, '1: unflushed entries are lost too');
const crashArgs = [nodeArg, placeholderArg(2), downtimeArg(), losesUnflushedArg];
const writeCrashArgs = [
  nodeArg,
  arg('write', 0, 15, '0 to 2: writes to let pass; 12 to 15: wait for a rare write'),
  downtimeArg(),
  arg('fate', 0, 3, '1: loses unflushed entries; 2: is killed again at its next start; 3: both'),
];
const forgeryArgs = [byzantineNodeArg, otherNodeArg, variantArg];
const extraPrefixBitsArg = arg(
  'longer',
  0,
  8,
  '0: four blocks around the address; 8: only the address',
);

/** The arguments of each event, by its name. */
export const argumentsByEvent: Readonly<Record<EventName, readonly DrawnArgument[]>> = {
  add: [nodeArg, containerCountArg(60, 0.1)],
  del: [nodeArg, containerArg, containerCountArg(100, 0.15)],
  addAgain: [nodeArg, containerArg],
  delAgain: [nodeArg, containerArg],
  retry: [nodeArg, containerArg],
  crash: crashArgs,
  crashBeforePersist: writeCrashArgs,
  crashAfterPersist: writeCrashArgs,
  crashAfterSend: writeCrashArgs,
  tornWrite: [...writeCrashArgs, arg('spares', 0, 7, '0: the database is damaged')],
  reboot: crashArgs,
  down: [nodeArg, downtimeArg(hour, minute)],
  diskFull: [nodeArg, durationArg(1_000, 20 * minute)],
  partition: [
    arg('groups', 0, 2 ** 32 - 1, 'selects the sides if `apart` is absent'),
    durationArg(1_000, hour),
    arg('noticeMs', 0, 29_999, 'when connections between the sides break'),
    { ...arg('apart', 0, 0, 'the nodes on one side, as in `[0, 2]`'), draw: undefined },
  ],
  oneWay: [
    nodeArg,
    arg('other', 0, 1023, 'the node that stops receiving from it'),
    durationArg(1_000, hour),
  ],
  disconnect: [nodeArg, otherNodeArg, durationArg(10, minute)],
  flood: [arg('message', 0, 1023, 'which of the recent messages')],
  join: [
    arg('node', 0, 1023, 'the first node that it contacts'),
    arg('lost', 0, 3, 'how many join requests are lost'),
    logScaledArg('lateMs', 1, minute, 'how late the answer is'),
  ],
  slow: [
    nodeArg,
    logScaledArg('slowMs', 10, 1_000, 'how long each step takes'),
    durationArg(1_000, 5 * minute),
  ],
  pause: [nodeArg, durationArg(100, 10 * minute)],
  clockSkew: [
    nodeArg,
    arg('permille', 500, 1_999, 'speed of its clock; 1000 is normal'),
    arg('lastsMs', 0, hour - 1, 'how long'),
  ],
  clockFreeze: [nodeArg, durationArg(1_000, 10 * minute)],
  clockJump: [nodeArg, logScaledArg('aheadMs', 100, 24 * hour, 'how far its clock jumps ahead')],
  forge: forgeryArgs,
  oversize: forgeryArgs,
  replayRecord: forgeryArgs,
  greedy: [arg('node', 0, 1023, 'the requester'), otherNodeArg, placeholderArg(1023)],
  lie: forgeryArgs,
  equivocate: forgeryArgs,
  slander: forgeryArgs,
  falseProposal: [byzantineNodeArg, placeholderArg(1023), variantArg],
  voteTwice: [
    byzantineNodeArg,
    placeholderArg(1023),
    arg('sides', 0, 1023, 'one bit per node: which base it gets'),
  ],
  falseCheckpoint: forgeryArgs,
  stranger: [nodeArg],
  initTwice: [arg('node', 0, 1023, 'the node; from 32 on with other messages')],
  announce: [nodeArg, arg('host', 0, 249, 'last byte of its new address')],
  wipeRun: [nodeArg],
  tidyRun: [nodeArg],
  rollback: [nodeArg, lostWritesArg(100)],
  lostWrite: [nodeArg, lostWritesArg(3)],
  restore: [nodeArg, lostWritesArg(100)],
  lostTail: [nodeArg, lostWritesArg(3)],
  wipe: [nodeArg],
  clone: [nodeArg],
  surge: [nodeArg, arg('count', 65, 464, 'how many'), durationArg(10_000, 20 * minute)],
  die: [nodeArg],
  dieBeyond: [nodeArg],
  leave: [nodeArg],
  leaveLive: [nodeArg],
  forget: [
    arg('node', 0, 1023, 'the node that receives the command'),
    arg('other', 0, 1023, 'which dead machine'),
    skipHoldDownArg,
  ],
  wrongForget: [
    arg('node', 0, 1023, 'the node that receives the command'),
    otherNodeArg,
    skipHoldDownArg,
  ],
  forgetUnsafe: [
    arg('which', 0, 1023, 'even: all dead members; odd: some of them'),
    skipHoldDownArg,
  ],
  stop: [nodeArg, downtimeArg()],
  outage: [
    arg('dying', 0, 2 ** 16 - 1, 'a bit for each machine that never returns'),
    arg('rebooting', 0, 2 ** 16 - 1, 'a bit for each machine that reboots', (random) =>
      random.chance(0.5) ? 2 ** 16 - 1 : random.below(2 ** 16),
    ),
  ],
  alone: [nodeArg, downtimeArg()],
  suspect: [nodeArg, downtimeArg()],
  linger: [
    nodeArg,
    downtimeArg(),
    arg('keeps', 0, 3, '0: its run directory is wiped'),
    arg('count', 0, 3, 'how many containers are started there'),
  ],
  revive: [
    arg('which', 0, 1023, 'which of the machines that are off'),
    { ...placeholderArg(2 * minute), draw: downtimeArg().draw },
    placeholderArg(3),
    arg('count', 0, 3, 'how many containers are started there'),
  ],
  exclude: [
    arg('node', 0, 1023, 'the node that receives the command'),
    arg('pool', 0, 1023, 'which pool'),
    arg('near', 0, 1023, 'whose addresses are excluded'),
    extraPrefixBitsArg,
    arg('alsoNear', 0, 1023, 'a second such node'),
    extraPrefixBitsArg,
  ],
  restrict: [
    arg('node', 0, 1023, 'the node that receives the command'),
    arg('pool', 0, 1023, 'which pool'),
    arg(
      'kind',
      0,
      7,
      '0 to 2: a range; 3, 4: a static area; 5: disable; 6, 7: lift all. An even kind enables a disabled pool instead',
    ),
    arg('near', 0, 1023, 'near whose addresses it begins'),
    arg('size', 0, 255, 'its number of addresses, less one'),
  ],
  addPool: [
    arg('node', 0, 1023, 'the node that receives the command'),
    arg('name', 0, 3, 'which of four names it has'),
    arg('part', 0, 7, 'which part of the spare addresses it is'),
    arg('longer', 0, 3, '0: all of them; 3: an eighth'),
  ],
  growPool: [
    arg('node', 0, 1023, 'the node that receives the command'),
    arg('pool', 0, 1023, 'which of the pools in the spare addresses'),
    arg('wider', 0, 1, '0: twice as large; 1: four times'),
  ],
  seek: [
    arg('node', 0, 1023, 'where the container starts'),
    arg('owner', 0, 1023, 'whose block its address lies in'),
    arg('holding', 0, 1023, 'which of them'),
  ],
  rebootCutOff: [
    nodeArg,
    downtimeArg(hour),
    durationArg(10_000, hour),
    arg('clock', 0, 7, '6: the wall clock is unset; 7: it is a day ahead; otherwise it is right'),
  ],
  withhold: [
    nodeArg,
    arg('holding', 0, 1023, 'one of its holdings'),
    arg('longer', 0, 8, 'how much longer the prefix is than that of four blocks'),
    arg('adds', 0, 1, '1: earlier machines stay'),
  ],
  moveName: [
    nodeArg,
    arg('name', 0, 5, 'which name'),
    arg('overlapMs', 0, 20_000, 'how long its previous container keeps running', (random) =>
      random.chance(0.5) ? 0 : Math.round(random.scaled(10, 20_000)),
    ),
  ],
  migrateVm: [
    nodeArg,
    arg('vm', 0, 2, 'which VM'),
    logScaledArg('lastsMs', 10, 30_000, 'how long the migration takes'),
    arg('fails', 0, 1, '1: the second pod ends, instead of the first', (random) =>
      Number(random.chance(0.3)),
    ),
  ],
  setOffline: [nodeArg, arg('blocks', 0, 3, 'how many of each pool'), downtimeArg()],
  refuseDials: [nodeArg, durationArg(1_000, hour)],
  connectionLimit: [nodeArg, durationArg(1_000, hour), arg('most', 0, 15, 'the connection limit')],
  churn: [nodeArg],
  flap: [
    nodeArg,
    logScaledArg('downMs', 10_000, 5 * minute, 'how long each outage lasts'),
    arg('times', 2, 8, 'how many outages'),
  ],
  migrate: [
    nodeArg,
    arg(
      'deed',
      0,
      9,
      '0 to 2: import; 3, 4: old containers start; 5: stop; 6: undo; 7: begin; 8, 9: end',
    ),
    arg(
      'pick',
      0,
      1023,
      'which containers; in the first action, odd: all machines share one range',
    ),
  ],
  rule: [
    arg('node', 0, 1023, 'the node that receives the command'),
    arg('against', 0, 1, 'which of the two recipients yields'),
  ],
  revoke: [
    nodeArg,
    arg('other', 0, 1023, 'the node that receives the command'),
    { ...durationArg(100, 5 * minute), says: 'when it is switched off' },
  ],
};

/** Overrides of `argumentsByEvent` for the variants in `survivableFaultEvents`. */
export const survivableFaultArguments: Readonly<Record<string, readonly DrawnArgument[]>> = {
  rollback: [nodeArg, fewLostWritesArg(400)],
  restore: [nodeArg, fewLostWritesArg(100)],
  lostTail: [nodeArg, fewLostWritesArg(3)],
  wipe: [nodeArg, { ...durationArg(10_000, 15 * minute), says: 'when it is switched off' }],
  clone: [nodeArg, durationArg(1_000, 10 * minute)],
};
