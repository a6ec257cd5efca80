// Situations for offline blocks. Each says what is wrong, or nothing.
import type { Cluster, ClusterOptions, SimNode } from '@hedgerow/core/testing';
import {
  cutLink,
  forget,
  loseCloneReports,
  minute,
  nodeAt,
  type Simulator,
  startCluster,
  wait,
} from './helpers.ts';

const holdDownMs = 60 * minute;
/** Without the option, a node would keep one block open. */
const tuning = {
  heartbeatMs: 10_000,
  reclaimMs: 10 * minute,
  forgetRestMs: holdDownMs,
  withdrawAfterMs: 10_000,
  lowFree: 1,
  highFree: 2,
};
const pools = [
  { name: 'default', prefix: '10.32.0.0/22', blockLength: 28, subnet: 'pool' as const },
];

type Overrides = Pick<ClusterOptions, 'runDir' | 'spare' | 'pinsBlocks'>;

/** Five nodes with two offline blocks each. */
function setUp(sim: Simulator, overrides: Overrides = {}): { cluster: Cluster; edge: SimNode } {
  const cluster = startCluster(sim, 7, 5, { offlineBlocks: 2, pools, tuning, ...overrides });
  return { cluster, edge: nodeAt(cluster, 2) };
}

function isolate(node: SimNode): void {
  for (const other of node.cluster.nodes) if (other !== node) cutLink(node.cluster, node, other);
}

/** Cuts the machine off and reboots it. Returns when its agent has run for 20 s. */
function reboot(
  node: SimNode,
  downMs: number,
  startOptions: Parameters<SimNode['start']>[0] = {},
): void {
  isolate(node);
  node.crash('reboot', true);
  node.containers.reboot();
  wait(node.cluster, downMs);
  node.start(startOptions);
  wait(node.cluster, 20_000);
}

function restart(node: SimNode): void {
  node.crash('crash', false);
  node.start();
  wait(node.cluster, 20_000);
}

/** L7 alone judges a node that is cut off after a reboot, before and after its `--forget-after` has passed. */
function rebootedUntilIsolated(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  reboot(edge, 1_000);
  wait(cluster, minute);
  cluster.tried.add('forgetAfter');
  edge.take({ type: 'isolated', afterMs: minute });
  wait(cluster, minute);
  return cluster.violation?.message;
}

/** How many of so many new containers get an address. */
function startContainers({ containers, cluster }: SimNode, count: number = 1): number {
  const before = containers.running.length;
  for (let each = 0; each < count; each += 1) containers.add();
  wait(cluster, 6_000);
  return containers.running.length - before;
}

const offlinePrefixes = ({ disk }: SimNode): string[] =>
  (disk.offline?.blocks ?? []).map(({ prefix }) => prefix);

/** What the checkers found, or else the first complaint whose condition holds. */
function firstProblem(
  cluster: Cluster,
  ...checks: (readonly [boolean, string])[]
): string | undefined {
  return cluster.violation?.message ?? checks.find(([isWrong]) => isWrong)?.[1];
}

/** Both blocks serve after a reboot, although the reserve was reclaimed, and the node rejoins with its containers. */
function rebootedAlone(sim: Simulator, overrides?: Overrides): string | undefined {
  const { cluster, edge } = setUp(sim, overrides);
  reboot(edge, 15 * minute);
  const offline = startContainers(edge, 40);
  cluster.links.mendAll();
  wait(cluster, 2 * minute);
  const later = cluster.nodes.map((node) => startContainers(node, 5));
  return firstProblem(
    cluster,
    [offline < 28 || offline > 32, `${offline} containers start in two blocks of 16`],
    [later.some((count) => count < 5), 'containers do not start after the node has reconnected'],
  );
}

/** Reboots and restarts do not extend the time, and neither does a stopped agent. */
function rebootedOften(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  const counts = [1, 2, 3, 4].map(() => {
    reboot(edge, 6 * minute);
    restart(edge);
    return startContainers(edge);
  });
  edge.crash('down', false);
  wait(cluster, 5 * minute);
  counts.push(startContainers(edge));
  reboot(edge, 1_000);
  counts.push(startContainers(edge));
  return firstProblem(cluster, [counts.join() !== '1,1,1,1,0,0', `containers started: ${counts}`]);
}

/** A clock that is behind opens nothing, however long it runs, until it is set. */
function clockBehind(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  edge.crash('reboot', true);
  edge.wallErrorMs = -10 * minute;
  reboot(edge, 1_000);
  wait(cluster, 12 * minute);
  const whileBehind = startContainers(edge);
  edge.wallErrorMs = 0;
  wait(cluster, 2_000);
  const afterClockSet = startContainers(edge);
  reboot(edge, 1_000);
  wait(cluster, 25 * minute);
  edge.wallErrorMs = -20 * minute;
  wait(cluster, 2_000);
  const counts = [whileBehind, afterClockSet, startContainers(edge)];
  return firstProblem(cluster, [counts.join() !== '0,1,0', `containers started: ${counts}`]);
}

/** A node whose number of offline blocks was lowered keeps them while it cannot store their list. */
function loweredUnstored(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  edge.offlineBlocks = 0;
  edge.writeErrors = 0.8;
  restart(edge);
  wait(cluster, 5 * minute);
  const open = edge.disk.register.estate.holdings.filter(({ use }) => use === 'committed');
  return firstProblem(cluster, [
    offlinePrefixes(edge).length > 0 || open.length > 1,
    'the blocks stay',
  ]);
}

/** A leaving node keeps its offline blocks while it cannot store their list, and does not use them after a reboot. */
function leftUnstored(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  edge.writeErrors = 1;
  edge.isLeaving = true;
  edge.neglect.keepsContainers = true;
  edge.take({ type: 'leave' });
  wait(cluster, 2 * minute);
  edge.writeErrors = 0;
  reboot(edge, 1_000);
  const count = startContainers(edge);
  cluster.links.mendAll();
  wait(cluster, 5 * minute);
  return firstProblem(
    cluster,
    [count > 0, 'a leaving node opens its offline blocks'],
    [edge.buriedBy !== 'left', 'a node with offline blocks cannot leave'],
  );
}

/** Containers wait on another node, and the pool has nothing left but offline blocks. */
function offlineInFullPool(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  const before = offlinePrefixes(edge).join();
  const withdrawing = new Set<string>();
  for (let round = 0; round < 30; round += 1) {
    startContainers(nodeAt(cluster, 0), 60);
    for (const { phase, prefix } of edge.state?.blocks.values() ?? [])
      if (phase !== 'open' && before.includes(prefix)) withdrawing.add(prefix);
  }
  const openedMs = [...(edge.state?.blocks.values() ?? [])].map(({ openedAtMs }) => openedAtMs);
  return firstProblem(
    cluster,
    [
      nodeAt(cluster, 0).containers.failures === 0,
      'the situation does not come about: space is left',
    ],
    [offlinePrefixes(edge).join() !== before, 'a node gave up an offline block'],
    [withdrawing.size > 0 || openedMs.some((ms) => ms > minute), 'an offline block was withdrawn'],
  );
}

/** A node that had a reason to doubt its blocks does not open them at the next boot, when the reason is no longer visible. */
function suspectedOnce(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  cluster.tried.add('suspect');
  reboot(edge, 1_000, { suspicion: 'the machine is another one' });
  const suspected = startContainers(edge);
  reboot(edge, 1_000);
  return firstProblem(cluster, [
    suspected + startContainers(edge) > 0,
    'a suspected copy allocates',
  ]);
}

/** A clone was disowned, so its original may have released the offline blocks. No override brings them back. */
function disownedWithOffline(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  cluster.tried.add('clone');
  const copy = cluster.place(edge.signer, edge.disk.copy());
  copy.start({ suspicion: 'the machine is another one' });
  wait(cluster, minute);
  reboot(copy, 1_000, { isAdopted: true, isAlone: true });
  return firstProblem(cluster, [startContainers(copy) > 0, 'a former clone opens offline blocks']);
}

/** A forgotten node returns within the time, and is cut off. It has learned of its seal in between. */
function forgottenAndAware(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  cluster.wronglyForgotten.add(edge.member);
  edge.neglect.isLeftOn = true;
  edge.crash('reboot', true);
  edge.containers.reboot();
  wait(cluster, minute);
  forget(cluster, edge, true);
  wait(cluster, minute);
  edge.start();
  const connected = startContainers(edge);
  wait(cluster, minute);
  reboot(edge, 1_000);
  return firstProblem(cluster, [
    connected + startContainers(edge) > 0,
    'a forgotten node allocates',
  ]);
}

/** A copy of a running machine reaches the guardians, which refuse its start. */
function copyWithOffline(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  cluster.tried.add('clone');
  loseCloneReports(edge);
  const copy = cluster.place(edge.signer, edge.disk.copy());
  copy.start();
  const counts = [startContainers(copy), startContainers(copy), startContainers(copy)];
  return firstProblem(cluster, [counts.some((count) => count > 0), 'a connected clone allocates']);
}

/** An older version, which has no offline blocks, has run in between. */
function downgraded(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  const offlineRecord = edge.disk.offline;
  restart(edge);
  // Guardians that missed the end of the former start refuse the new one for three heartbeats.
  wait(cluster, minute);
  if (!edge.state?.booted) return 'the situation does not come about: the later start is refused';
  edge.crash('crash', false);
  edge.disk.offline = offlineRecord;
  reboot(edge, 1_000);
  return firstProblem(cluster, [
    startContainers(edge) > 0,
    'marks count that a later start has not kept',
  ]);
}

/** The run directory is wiped under containers that started offline. */
function wipedOffline(sim: Simulator, overrides?: Overrides): string | undefined {
  const { cluster, edge } = setUp(sim, overrides);
  reboot(edge, 1_000);
  const before = startContainers(edge, 3);
  cluster.tried.add('wipeRun');
  edge.crash('crash', false);
  edge.run.wipe();
  edge.containers.isWiped = true;
  restart(edge);
  const counts = [before, startContainers(edge, 3)];
  return firstProblem(cluster, [counts.join() !== '3,0', `containers started: ${counts}`]);
}

/** A start closes all blocks, and the next one of the same boot is trusted: the offline blocks stay the same. */
function closedAndReopened(sim: Simulator, overrides?: Overrides): string | undefined {
  const { cluster, edge } = setUp(sim, overrides);
  const before = offlinePrefixes(edge);
  edge.crash('crash', false);
  for (const prefix of before) edge.run.aim('close', 'default', prefix);
  restart(edge);
  wait(cluster, minute);
  const isOpen = before.every(
    (each) => edge.state?.blocks.get(`default ${each}`)?.phase === 'open',
  );
  const isSame = offlinePrefixes(edge).join() === before.join();
  return firstProblem(cluster, [!isOpen || !isSame, 'closed offline blocks do not open again']);
}

/** A container on another node requests an address in an empty offline block. */
function offlineBlockRequested(sim: Simulator): string | undefined {
  const { cluster, edge } = setUp(sim);
  const [prefix] = offlinePrefixes(edge);
  if (prefix === undefined) return 'the situation does not come about: there is no offline block';
  const requested = prefix.replace(/(\d+)\/\d+$/, (_, last) => `${Number(last) + 5}/32`);
  const { member: from, disk } = nodeAt(cluster, 1);
  nodeAt(cluster, 1).take({ type: 'wanted', pool: 'default', requested });
  // An agent of 0.1.2 asks for the block without `isRequested`.
  const inCounter = disk.register.estate.in[edge.member] ?? 0;
  const wanted = { pool: 'default', block: prefix, length: Number(prefix.split('/')[1]) };
  edge.take({
    type: 'message',
    from,
    message: { type: 'request', ...wanted, needed: true, inCounter },
  });
  for (let ms = 0; ms < 10_000; ms += 10) {
    wait(cluster, 10);
    const block = [...(edge.state?.blocks.values() ?? [])].find((each) => each.prefix === prefix);
    if (block?.phase !== 'open') return 'an offline block closes for another node';
  }
  return firstProblem(cluster);
}

/** A node serves a static offline block beside its two others, and then learns that the block is no longer static. */
function staticEndsWhileOffline(sim: Simulator): string | undefined {
  const options = { offlineBlocks: 2, pools, tuning, pinsBlocks: true, tolerated: ['L1'] };
  const cluster = new sim.Cluster(7, 5, { checkers: sim.allCheckers, ...options });
  const edge = nodeAt(cluster, 2);
  // Pinned blocks would serve in any case. An admitted member that never connects keeps the pins from taking effect.
  const absent = nodeAt(cluster, 4);
  isolate(absent);
  wait(cluster, 1);
  edge.take({ type: 'membership', entries: cluster.replicas.admissions.proofOf(absent.member) });
  wait(cluster, 5 * minute);
  const setStatic = (area: string, sequence: number): void => {
    const change = cluster.replicas.change('default', { static: [area] }, sequence);
    edge.take({ type: 'membership', entries: [change] });
    wait(cluster, minute);
  };
  startContainers(edge);
  const [address = 0] = edge.containers.running[0]?.addresses ?? [];
  setStatic(cluster.space.prefixOf(address >> 8), 1);
  if (offlinePrefixes(edge).length !== 3) return 'the static offline block does not come about';
  reboot(edge, 1_000);
  setStatic('10.32.2.0/29', 2);
  return firstProblem(cluster, [startContainers(edge) === 0, 'the node stops allocating']);
}

export const offlineSituations = {
  rebootedAlone,
  rebootedOften,
  clockBehind,
  loweredUnstored,
  leftUnstored,
  offlineInFullPool,
  offlineBlockRequested,
  suspectedOnce,
  disownedWithOffline,
  forgottenAndAware,
  copyWithOffline,
  downgraded,
  wipedOffline,
  closedAndReopened,
  rebootedUntilIsolated,
  staticEndsWhileOffline,
};
