// Situations among peers of `openRanges`. Each says what is wrong, or nothing.

import { Random } from '@hedgerow/core/internal/testing/chance';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

/** 16 blocks, so that the programs use them up. */
const pool = { name: 'default', prefix: '10.32.0.0/25', blockLength: 29, subnet: 'block' as const };
const tuning = {
  heartbeatMs: 10_000,
  reclaimMs: 2 * minute,
  forgetRestMs: 2 * minute,
  withdrawAfterMs: 10_000,
  lowFree: 1,
  highFree: 1,
};

/** Requests a range, and waits for the outcome. */
function request({ cluster, program }: SimNode): boolean {
  const count = program?.ranges.length ?? 0;
  program?.requestRange();
  wait(cluster, 11_000);
  return (program?.ranges.length ?? 0) > count;
}

export function reboot(node: SimNode): void {
  node.crash('reboot', true);
  // Let the others notice. They would otherwise suspect a clone, and delay the start.
  wait(node.cluster, 6_000);
  node.start();
  wait(node.cluster, 20_000);
}

export function leave(node: SimNode): void {
  node.program?.returnAll();
  node.isLeaving = true;
  node.take({ type: 'leave' });
}

/** Peers that each have their first range. */
export function setUp(sim: Simulator, seed: number, size = 5) {
  const cluster = startCluster(sim, seed, size, { ranges: true, pools: [pool], tuning });
  return { cluster, peers: cluster.nodes, last: nodeAt(cluster, 4) };
}

export function cutOff(cluster: Cluster, group: readonly SimNode[]): void {
  for (const other of cluster.nodes.filter((node) => !group.includes(node)))
    for (const node of group) cutLink(cluster, node, other);
}

/** The checkers find overlaps and lost ranges. This also finds a running peer that cannot use one of its ranges. */
export function findProblem({ violation, nodes }: Cluster): string | undefined {
  const loser = nodes.find(({ isUp, member, program }) => {
    const listed = program?.list().filter((each) => each.member === member) ?? [];
    return isUp && !program?.ranges.every((range) => listed.some(({ prefix }) => prefix === range));
  });
  return violation?.message ?? (loser && `${loser.name} cannot use one of its ranges`);
}

/** A node requests a range while it is cut off, and is forgotten without `--now`. The others then use up the pool. */
function chosenWhileCutOff(sim: Simulator): string | undefined {
  const { cluster, peers, last } = setUp(sim, 7);
  // Open a block, so that the next request needs no write to the register.
  last.take({ type: 'rangeWanted', pool: pool.name, excluded: last.program?.ranges ?? [] });
  wait(cluster, 1_000);
  cutOff(cluster, [last]);
  request(last);
  sim.bury(last, 'die');
  wait(cluster, minute);
  cluster.tried.add('forget');
  sim.tellForget(nodeAt(cluster, 0), last.member, false);
  wait(cluster, 5 * minute);
  for (let round = 0; round < 5; round += 1) for (const peer of peers.slice(0, 4)) request(peer);
  const ranges = peers.flatMap(({ program }) => program?.ranges ?? []);
  if (new Set(ranges).size < ranges.length) return `two programs share a range: ${ranges}`;
  return (
    findProblem(cluster) ??
    (ranges.length === 16 ? undefined : `only ${ranges.length} blocks became ranges`)
  );
}

/** A node gets a range while another is off, and then boots alone. */
function chosenWhileOneIsOff(sim: Simulator): string | undefined {
  const { cluster, last } = setUp(sim, 7);
  sim.bury(nodeAt(cluster, 0), 'die');
  wait(cluster, minute);
  if (!request(last)) return 'a node got no range while one of five was off';
  cutOff(cluster, [last]);
  reboot(last);
  return findProblem(cluster);
}

/** A node leaves while another is off, long before the reclaim delay. The other one then returns. */
function leaveWhileOneIsOff(sim: Simulator, seed = 7): string | undefined {
  const { cluster, peers, last } = setUp(sim, seed);
  if (!peers.every(request)) return 'a connected node got no range';
  cutOff(cluster, [last]);
  const leaver = peers[seed % 4] as SimNode;
  leave(leaver);
  wait(cluster, minute);
  if (leaver.state?.hasLeft === false) return 'a node did not leave while one of five was off';
  if (leaver.isUp) sim.bury(leaver, 'die');
  const staying = peers.filter((peer) => peer !== leaver);
  if (!staying.every((peer) => peer === last || request(peer)))
    return 'a node got no range after the leave';
  cluster.links.mendAll();
  wait(cluster, minute);
  return request(last) ? findProblem(cluster) : 'the node that was off got no range';
}

/** A node leaves while another is off, and the others reboot and lose links meanwhile. The leave must finish afterwards. */
function leaveUnderFaults(sim: Simulator, seed = 7): string | undefined {
  const { cluster, peers, last } = setUp(sim, seed, 5 + (seed % 5));
  const random = new Random(seed, 1);
  const pick = <T>(list: readonly T[]) => list[Math.floor(random.next() * list.length)] as T;
  const [leaver, ...staying] = peers as [SimNode, ...SimNode[]];
  cutOff(cluster, [last]);
  leave(leaver);
  const faults = [
    () => reboot(pick(staying)),
    () => cutOff(cluster, [pick(cluster.nodes)]),
    () => cluster.links.mendAll(),
  ];
  for (let step = 0; step < 6; step += 1) {
    wait(cluster, random.next() * 1_000);
    pick(faults)();
  }
  cluster.links.mendAll();
  wait(cluster, 5 * minute);
  if (leaver.state?.hasLeft === false) return 'the leave did not finish';
  return request(last) ? findProblem(cluster) : 'the node that was off got no range';
}

/** Programs request and return ranges at random, through reboots, partitions and the reclaim of silent nodes' reserve. */
function chosenUnderFaults(sim: Simulator, seed = 7): string | undefined {
  const { cluster, peers } = setUp(sim, seed);
  const random = new Random(seed, 1);
  const pick = <T>(list: readonly T[]) => list[Math.floor(random.next() * list.length)] as T;
  const actions: ((peer: SimNode) => unknown)[] = [
    ...Array(6).fill(request),
    ({ program }) => program?.returnRange(program.ranges[0] ?? ''),
    reboot,
    (node) => cutOff(cluster, [node, pick(cluster.nodes)]),
    () => cluster.links.mendAll(),
    () => cluster.links.mendAll(),
    () => wait(cluster, 3 * minute),
  ];
  if (!peers.every(request)) return 'a connected node got no range';
  for (let step = 0; step < 60; step += 1) {
    pick(actions)(pick(peers));
    const fault = findProblem(cluster);
    if (fault !== undefined) return `step ${step}: ${fault}`;
  }
  return undefined;
}

/** A peer that is cut off returns its range, and at once requests it again. No guardian can confirm the new pin. */
function requestedAfterReturn(sim: Simulator): string | undefined {
  const { cluster, last } = setUp(sim, 7);
  const [range = ''] = last.program?.ranges ?? [];
  cutOff(cluster, [last]);
  wait(cluster, 1_000);
  if (!last.program?.returnRange(range)) return 'the return does not come about';
  last.program.requestRange(range);
  wait(cluster, 5_000);
  return findProblem(cluster);
}

/** A peer returns its range, and another takes it. The first is then restored from a snapshot that still lists it. */
function restoredAfterReturn(sim: Simulator): string | undefined {
  const { cluster, last } = setUp(sim, 7);
  const [range = ''] = last.program?.ranges ?? [];
  const writesAtBackup = last.disk.history.length;
  last.program?.returnRange(range);
  wait(cluster, minute);
  const { program: taker } = nodeAt(cluster, 0);
  taker?.requestRange(range);
  wait(cluster, minute);
  if (!taker?.ranges.includes(range)) return 'the transfer of the range does not come about';
  last.crash('restore', false);
  last.disk.rollBack(last.disk.history.length - writesAtBackup);
  last.memory.forget();
  wait(cluster, 6_000);
  last.start();
  wait(cluster, 2 * minute);
  return (
    findProblem(cluster) ?? (last.program?.own?.length === 0 ? undefined : 'own() is not empty')
  );
}

/** A peer's program stops while its host keeps using the range. Another peer removes it without options, and uses up the pool. */
function removedWhileStopped(sim: Simulator): string | undefined {
  const { cluster, last } = setUp(sim, 7);
  const caller = nodeAt(cluster, 0);
  const [range = ''] = last.program?.ranges ?? [];
  const remove = (options?: { now: boolean }): void => {
    const removal = caller.program?.planRemoval(last.name, options);
    if (removal !== undefined) sim.tellForget(caller, removal.member, removal.now);
    // This is longer than the hold-down.
    wait(cluster, 5 * minute);
    while (request(caller));
  };
  sim.bury(last, 'die');
  wait(cluster, minute);
  cluster.tried.add('forget');
  remove();
  if (!caller.replica?.registers.isGone(last.member)) return 'the removal does not come about';
  if (caller.program?.ranges.includes(range)) return `a plain removal gave away ${range}`;
  remove({ now: true });
  return caller.program?.ranges.includes(range)
    ? findProblem(cluster)
    : `\`now\` did not free ${range}`;
}

/** One of three peers gets a range. It is then force-forgotten with the second, and the hold-down ends on the third. */
function loseTwoOfThree(sim: Simulator, isHeirDown: boolean): Cluster {
  const { cluster, peers } = setUp(sim, 7, 3);
  const [heir, ...lost] = peers as [SimNode, SimNode, SimNode];
  if (isHeirDown) heir.crash('down', false);
  wait(cluster, 6_000);
  request(lost[0]);
  for (const peer of lost) sim.bury(peer, 'dieBeyond');
  if (isHeirDown) heir.start();
  wait(cluster, 2 * minute);
  cluster.tried.add('forgetUnsafe');
  sim.tellGiveUp(
    heir,
    lost.map(({ member }) => member),
  );
  wait(cluster, 5 * minute);
  return cluster;
}

/** The heir was down, so the range's statement is lost. That is a stated limit. Seed 1700257 first showed it. */
function statementLostInCensus(sim: Simulator): string | undefined {
  const { violation, excused } = loseTwoOfThree(sim, true);
  if (violation !== undefined) return violation.message;
  return excused.has('S24: a range that only removed members stored')
    ? undefined
    : 'the situation does not come about: the heir has the statement';
}

/** The heir has the statement, so no limit applies. */
function statementKeptInCensus(sim: Simulator): string | undefined {
  const cluster = loseTwoOfThree(sim, false);
  if (nodeAt(cluster, 0).forgotten[0]?.outcome !== 'done') return 'the census does not come about';
  return cluster.violation?.message;
}

/** Peers make addresses static, and some of their calls succeed. Those addresses must be static everywhere in the end. */
function checkStaticCalls(
  sim: Simulator,
  play: (cluster: Cluster, makeStatic: (peer: number, signMs?: number) => void) => void,
  leastSuccesses: number,
): string | undefined {
  const { cluster } = setUp(sim, 7);
  const calls: { address: string; call: { readonly outcome: string | undefined } | undefined }[] =
    [];
  play(cluster, (peer, signMs) => {
    const address = `10.32.0.${100 + calls.length}`;
    const call = nodeAt(cluster, peer).program?.setPool(pool.name, `static+=${address}`, signMs);
    calls.push({ address, call });
  });
  cluster.links.mendAll();
  wait(cluster, minute);
  const succeeded = calls
    .filter(({ call }) => call?.outcome === 'ok')
    .map(({ address }) => address);
  for (const { name, state } of cluster.nodes) {
    const lost = succeeded.find((each) => !state?.pools.get(pool.name)?.static?.includes(each));
    if (lost !== undefined) return `setPool made ${lost} static, but it is not on ${name}`;
  }
  return succeeded.length < leastSuccesses ? `only ${succeeded.length} calls succeeded` : undefined;
}

/** Two peers edit one list at almost the same moment, again and again. The later one takes longer to sign, and misses gossip at first. */
function poolSetAtOnce(sim: Simulator): string | undefined {
  const delaysMs = [0, 10, 30, 100, 150, 170, 200, 220, 230, 240];
  return checkStaticCalls(
    sim,
    (cluster, makeStatic) => {
      for (const delayMs of delaysMs) {
        for (const node of cluster.nodes)
          if (node.index !== 3) cluster.links.cut(node, nodeAt(cluster, 3));
        makeStatic(0, 200);
        wait(cluster, delayMs);
        makeStatic(3, 500);
        wait(cluster, 300);
        cluster.links.mendAll();
        wait(cluster, minute);
      }
    },
    delaysMs.length + 1,
  );
}

/** Both sides of a partition edit one list. The smaller side tries again at the moment when the partition ends. */
function poolSetInPartition(sim: Simulator): string | undefined {
  return checkStaticCalls(
    sim,
    (cluster, makeStatic) => {
      cutOff(cluster, cluster.nodes.slice(3));
      for (const peer of [0, 4]) makeStatic(peer);
      wait(cluster, 20_000);
      cluster.links.mendAll();
      makeStatic(3);
    },
    1,
  );
}

/** The founder admits peers that have not started yet, and publishes that, as it does when it answers a join. */
function admit(cluster: Cluster, count: number): readonly SimNode[] {
  const founder = nodeAt(cluster, 0);
  return Array.from({ length: count }, () => {
    const joiner = cluster.addNode(founder);
    const entries = cluster.replicas.admissions.proofOf(joiner.member);
    founder.take({ type: 'membership', entries });
    return joiner;
  });
}

/** Peers are admitted together, and start one by one. Each must have all its guardians with its first range, and keep those. */
function crowdJoins(sim: Simulator, seed = 7, size = 12): string | undefined {
  const large = { ...pool, prefix: '10.32.0.0/22' };
  const cluster = startCluster(sim, seed, 1, { ranges: true, pools: [large], tuning });
  const random = new Random(seed, 1);
  const joiners = admit(cluster, size - 1);
  const spreadMs = Math.min(8_000, size * 700);
  for (const joiner of joiners) cluster.after(random.next() * spreadMs, () => joiner.start());
  const guardiansOf = ({ replica, member }: SimNode) => replica?.registers.latest(member);
  const count = size < 9 ? 4 : 6;
  const untilMs = cluster.nowMs + 30_000;
  while (cluster.nowMs < untilMs) {
    wait(cluster, 10);
    const early = joiners.find(
      (each) => each.program?.ranges.length && guardiansOf(each)?.members.length !== count,
    );
    if (early) return `${early.name} has opened without ${count} guardians`;
  }
  const late = joiners.find(({ program }) => program?.ranges.length === 0);
  if (late) return `${late.name} has no range`;
  const restless = cluster.nodes.find((each) => guardiansOf(each)?.epoch !== 2);
  return restless ? `${restless.name} has changed its guardians again` : findProblem(cluster);
}

/** The same with too few newcomers to count as a crowd. In some seeds, the guardians come first by chance. */
function fewJoin(sim: Simulator): string | undefined {
  return [7, 8, 9].map((seed) => crowdJoins(sim, seed, 4)).find(Boolean);
}

/** Three peers start, of nine that are admitted. They must not wait long for the others. */
function crowdStaysAway(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 1, { ranges: true, pools: [pool], tuning });
  const started = admit(cluster, 8).slice(0, 2);
  for (const joiner of started) joiner.start();
  wait(cluster, 15_000);
  const late = started.find(
    ({ program, replica, member }) =>
      program?.ranges.length === 0 || replica?.registers.latest(member)?.members.length !== 3,
  );
  return late ? `${late.name} lacks a range or its three guardians` : findProblem(cluster);
}

export const rangeSituations = {
  crowdJoins,
  crowdStaysAway,
  fewJoin,
  removedWhileStopped,
  statementLostInCensus,
  statementKeptInCensus,
  poolSetAtOnce,
  poolSetInPartition,
  restoredAfterReturn,
  requestedAfterReturn,
  chosenWhileCutOff,
  chosenWhileOneIsOff,
  chosenUnderFaults,
  leaveWhileOneIsOff,
  leaveUnderFaults,
};
