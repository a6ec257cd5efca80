/** The events of a run with the option `ranges`: what programs call, and how operators replace their hosts. */
import { isRetired } from '../../replica/checkpoints.ts';
import type { Argument, FaultEvent, Machine } from '../contract/index.ts';
import { bury } from '../machine/index.ts';
import { allowGoBackAgain, isRemoved } from '../truth/index.ts';
import { nodeDeathEvent, tellForget } from './departures.ts';
import { guardedRollbackEvent } from './disks.ts';
import { nodeAt, rateOf } from './pick.ts';
import { canReinstall, startReplacement } from './reinstall.ts';

/** The names of the events for ranges. */
export type RangeEventName =
  | 'requestRange'
  | 'chooseRange'
  | 'returnRange'
  | 'killInCall'
  | 'restoreAfterCall'
  | 'replacePeer'
  | 'reinstallPeer';

const arg = (name: string, says: string, most = 1023): Argument => ({ name, says, least: 0, most });
const nodeArg = arg('node', 'the peer');

/** An event whose arguments are all equally likely. */
function defineEvent(
  name: RangeEventName,
  args: readonly Argument[],
  hourly: FaultEvent['hourly'],
  play: FaultEvent['play'],
): FaultEvent {
  const draw: FaultEvent['draw'] = (random) => args.map(({ most }) => random.below(most + 1));
  return { name, args, hourly, draw, play };
}

const requestRange = defineEvent(
  'requestRange',
  [nodeArg],
  (_, random) => random.scaled(30, 120),
  (cluster, [pick]) => {
    const { program, name } = nodeAt(cluster, pick);
    return program?.requestRange() ? `${name} requests a range in each pool` : undefined;
  },
);

const chooseRange = defineEvent(
  'chooseRange',
  [nodeArg, arg('block', 'which range, counted through all pools')],
  (_, random) => random.scaled(10, 60),
  (cluster, [pick, block = 0]) => {
    const { program, name } = nodeAt(cluster, pick);
    const { space } = cluster;
    const blocks = space.all.map((pool) => space.range(pool.name, pool.prefix));
    let rest = block % blocks.reduce((sum, { from, to }) => sum + to - from, 0);
    for (const { from, to } of blocks) {
      if (from + rest < to) {
        const cidr = space.prefixOf(from + rest);
        return program?.requestRange(cidr) ? `${name} requests ${cidr}` : undefined;
      }
      rest -= to - from;
    }
    return undefined;
  },
);

const returnRange = defineEvent(
  'returnRange',
  [nodeArg, arg('range', 'which of its ranges')],
  (_, random) => random.scaled(20, 100),
  (cluster, [pick, range = 0]) => {
    const { program, name, isUp } = nodeAt(cluster, pick);
    const cidr = program?.ranges[range % program.ranges.length];
    if (cidr === undefined || !isUp) return undefined;
    return `${name} ${program?.returnRange(cidr) ? 'returns' : 'fails to return'} ${cidr}`;
  },
);

/** The calls that `killInCall` interrupts, and `restoreAfterCall` undoes on disk. */
const calls: readonly FaultEvent[] = [requestRange, chooseRange, returnRange];

const callArgs = [
  nodeArg,
  arg('call', '0: requestRange; 1: chooseRange; 2: returnRange', calls.length - 1),
  arg('which', 'which range'),
];

const killInCall = defineEvent(
  'killInCall',
  [
    ...callArgs,
    arg('afterMs', 'how long the call runs', 200),
    arg('downMs', 'how long the peer is down', 20_000),
  ],
  rateOf('crash'),
  (cluster, [pick = 0, call = 0, which = 0, afterMs = 0, downMs = 0]) => {
    const node = nodeAt(cluster, pick);
    const description = calls[call % calls.length]?.play(cluster, [pick, which]);
    if (description === undefined) return undefined;
    cluster.after(afterMs, () => restart(node, downMs));
    return `${description}, and is killed after ${afterMs} ms`;
  },
);

const survivableRestore = guardedRollbackEvent('restore', allowGoBackAgain);

const restoreAfterCall = defineEvent(
  'restoreAfterCall',
  [...callArgs, arg('afterMs', 'when the backup is restored', 20_000)],
  rateOf('restore'),
  (cluster, [pick = 0, call = 0, which = 0, afterMs = 0]) => {
    const { disk, index } = nodeAt(cluster, pick);
    const writesAtBackup = disk.history.length;
    const description = calls[call % calls.length]?.play(cluster, [pick, which]);
    if (description === undefined) return undefined;
    cluster.after(afterMs, () => {
      const writes = disk.history.length - writesAtBackup;
      if (writes <= 0 || cluster.healedAtMs !== undefined) return;
      const restored = survivableRestore.play(cluster, [index, writes]);
      if (restored === undefined) return;
      cluster.injected('restore');
      cluster.say(() => `— ${restored}`);
    });
    return `${description}, right after a backup`;
  },
);

function restart(node: Machine, downMs: number): void {
  if (!node.isUp || node.isGone || node.cluster.healedAtMs !== undefined) return;
  node.crash('crash', true);
  node.cluster.after(downMs, () => node.start());
}

/** The operator calls `remove` this often for one destroyed host, with this many milliseconds in between. */
const removalCalls = 4;
const removalPauseMs = 20_000;
/** The replacement is down for this many milliseconds before and after a repeated call. */
const replacementRestartMs = 6_000;

const replacePeer = defineEvent(
  'replacePeer',
  [
    arg('node', 'the host that is destroyed'),
    arg('other', 'the peer that calls remove'),
    arg('joinMs', 'when the replacement joins under the same name', 60_000),
  ],
  rateOf('churn'),
  (cluster, [pick = 0, callerPick, joinMs = 0]) => {
    const [lost, caller] = [nodeAt(cluster, pick), nodeAt(cluster, callerPick)];
    const name = lost.program?.name;
    if (name === undefined || caller === lost || caller.isGone) return undefined;
    const isKnown = caller.replica?.members.has(lost.member) === true;
    if (!isKnown || cluster.nodesOf(lost.member).length > 1) return undefined;
    if (nodeDeathEvent.play(cluster, [pick]) === undefined) return undefined;
    // Its disk is erased, so no later event may restart it.
    lost.buriedBy = undefined;
    cluster.tried.add('die');
    let replacement: Machine | undefined;
    cluster.after(joinMs, () => {
      replacement = cluster.addNode();
      replacement.program?.rename(name);
      replacement.start();
    });
    for (let call = 1; call <= removalCalls; call += 1) {
      const callMs = call * removalPauseMs;
      cluster.after(callMs, () => remove(caller, lost.member, name));
      if (call < removalCalls) continue;
      cluster.after(callMs - replacementRestartMs, () => {
        if (replacement) restart(replacement, 2 * replacementRestartMs);
      });
    }
    return `${lost.name} is destroyed, and ${caller.name} will remove "${name}" repeatedly`;
  },
);

/** As the reference advises, the operator uses the name only until a checkpoint has retired the destroyed member. */
function remove(caller: Machine, lost: string, name: string): void {
  const { cluster, program, replica } = caller;
  if (replica === undefined || isRetired(replica, lost)) return;
  const removal = program?.planRemoval(name, { now: true });
  if (removal === undefined || cluster.healedAtMs !== undefined) return;
  const { member, now } = removal;
  cluster.injected('removePeer');
  cluster.tried.add('forget');
  cluster.say(() => `— ${caller.name} removes "${name}", which is ${member}`);
  tellForget(caller, member, now);
}

const reinstallPeer = defineEvent(
  'reinstallPeer',
  [
    arg('node', 'the host that loses its state directory'),
    arg('joinMs', 'when it starts a new peer', 60_000),
    arg('killMs', 'when that peer is killed once', 10_000),
  ],
  rateOf('churn'),
  (cluster, [pick = 0, joinMs = 0, killMs = 0]) => {
    const lost = nodeAt(cluster, pick);
    const { member: former, program } = lost;
    if (program?.own === undefined || isRemoved(cluster, former)) return undefined;
    if (cluster.nodesOf(former).length > 1 || cluster.liars.has(former)) return undefined;
    if (lost.isGone || !canReinstall(lost)) return undefined;
    const ranges = [...program.ranges, ...(program.replaces?.ranges ?? [])];
    bury(lost, 'die');
    lost.buriedBy = undefined;
    cluster.tried.add('die');
    cluster.after(joinMs, () => {
      const successor = startReplacement(lost, ranges);
      cluster.after(killMs, () => restart(successor, replacementRestartMs));
    });
    return `${lost.name} loses its state directory, while its host uses ${ranges.join(' ')}`;
  },
);

/** The ordinary calls of a program. */
export const rangeWorkloadEvents: readonly FaultEvent[] = calls;

/** All events that only peers have. */
export const rangeEvents: readonly FaultEvent[] = [
  ...calls,
  killInCall,
  restoreAfterCall,
  replacePeer,
  reinstallPeer,
];

/** The events that need containers, a run directory, or an option that `openRanges` lacks. */
const containerEventNames: ReadonlySet<string> = new Set([
  ...['add', 'del', 'addAgain', 'delAgain', 'retry', 'surge', 'seek', 'moveName', 'migrateVm'],
  ...['migrate', 'withhold', 'wipeRun', 'tidyRun', 'setOffline', 'leaveLive'],
]);

/** True for an event that does not apply to peers. */
export function needsContainers({ name }: FaultEvent): boolean {
  return containerEventNames.has(name);
}

/** These events as they apply to peers: with those for ranges, and with no effect of those for containers. */
export function eventsForPeers(events: readonly FaultEvent[]): readonly FaultEvent[] {
  const withoutEffect = { hourly: () => 0, play: () => undefined };
  return [
    ...events.map((each) => (needsContainers(each) ? { ...each, ...withoutEffect } : each)),
    ...rangeEvents.filter(({ name }) => !events.some((each) => each.name === name)),
  ];
}
