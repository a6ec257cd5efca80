// Members that vanish, and the free ranges that must stay within reach. Each situation says what is wrong, or nothing.
import type { Cluster, ClusterOptions, SimNode } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

type Kind = 'peers' | 'hosts';

/** The default timers, so that no reclaim helps. */
function setUp(
  sim: Simulator,
  kind: Kind,
  size: number,
  prefix: string,
  tuning: ClusterOptions['tuning'] = {},
): Cluster {
  const pools = [{ name: 'default', prefix, blockLength: 28, subnet: 'block' as const }];
  return startCluster(sim, 3, size, { ranges: kind === 'peers', pools, tuning });
}

function countRanges({ program, state }: SimNode): number {
  const open = [...(state?.blocks.values() ?? [])].filter(({ phase }) => phase === 'open');
  return (program?.ranges ?? open).length;
}

/** How many blocks a member has in reserve, by its register. */
function countSpare({ cluster, member }: SimNode): number {
  return (cluster.registers.of(member)[0]?.holdings ?? [])
    .filter(({ use }) => use === 'reserve')
    .reduce((sum, { prefix }) => sum + 2 ** (28 - Number(prefix.split('/')[1])), 0);
}

/** Starts a new member, and lets at most 10 s pass until it has a range. */
function join(cluster: Cluster): SimNode {
  return start(cluster.addNode());
}

function start(worker: SimNode): SimNode {
  const { cluster } = worker;
  worker.start();
  for (let ms = 0; ms < 10_000 && countRanges(worker) === 0; ms += 100) wait(cluster, 100);
  return worker;
}

/** Workers join one at a time and die. None may wait, or carry a spare block away. */
function passWorkers(sim: Simulator, cluster: Cluster, count: number): string | undefined {
  for (let dead = 0; dead < count; dead += 1) {
    const worker = join(cluster);
    if (countRanges(worker) !== 1) return `${worker.name} has no range, after ${dead} have died`;
    wait(cluster, 1_000);
    if (countSpare(worker) > 0) return `${worker.name} has ${countSpare(worker)} spare blocks`;
    sim.bury(worker, 'die');
    wait(cluster, 6_000);
  }
  return cluster.violation?.message;
}

/** Three members stay, and workers take every other block of the pool. */
function vanishingWorkers(sim: Simulator, kind: Kind = 'peers', blocks = 16): string | undefined {
  return passWorkers(sim, setUp(sim, kind, 3, `10.32.0.0/${28 - Math.log2(blocks)}`), blocks - 3);
}

/** The member with most of the pool is off. A peer requests every free range, and the checker times each request. */
function ownerIsOff(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 'peers', 4, '10.32.0.0/24');
  const [owner, asker] = cluster.nodes.toSorted((a, b) => countSpare(b) - countSpare(a));
  if (owner === undefined || asker === undefined) return 'the situation does not come about';
  sim.bury(owner, 'die');
  cluster.heal();
  wait(cluster, 2 * minute);
  for (let taken = 4; taken < 16; taken += 1) {
    asker.program?.requestRange();
    wait(cluster, 11_000);
  }
  const count = countRanges(asker);
  return cluster.violation?.message ?? (count === 13 ? undefined : `the peer has ${count} ranges`);
}

/** Hosts join until the pool is full, although its founder is off. No container waits. */
function founderIsOff(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 'hosts', 4, '10.32.0.0/25');
  const founder = nodeAt(cluster, 0);
  if (countSpare(founder) === 0) return 'the situation does not come about';
  sim.bury(founder, 'die');
  wait(cluster, 10_000);
  for (let taken = 4; taken < 8; taken += 1) {
    const host = join(cluster);
    if (countRanges(host) !== 1) return `${host.name} has no range, with ${taken} taken`;
  }
  return cluster.violation?.message;
}

/** Every donor answers a request for space after two seconds. The newcomer must not ask another meanwhile. */
function slowDonors(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 'peers', 3, '10.32.0.0/24');
  for (const donor of cluster.nodes) {
    const deliver = donor.take.bind(donor);
    donor.take = (input) => {
      const isRequest = input.type === 'message' && input.message.type === 'request';
      if (isRequest) cluster.after(2_000, () => deliver(input));
      else deliver(input);
    };
  }
  const worker = join(cluster);
  wait(cluster, 10_000);
  const blocks = (worker.state?.blocks.size ?? 0) + countSpare(worker);
  return blocks === 1 ? cluster.violation?.message : `${worker.name} has got ${blocks} blocks`;
}

/** A host loses power, and seems connected to the others, which choose it as a guardian when the next one joins. */
function silentCandidate(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 'hosts', 4, '10.32.0.0/24');
  const silent = nodeAt(cluster, 3);
  const deliver = silent.take.bind(silent);
  silent.take = (input) => input.type === 'message' || deliver(input);
  for (const count of [1, 2]) {
    const host = cluster.addNode();
    cutLink(cluster, host, silent);
    if (countRanges(start(host)) !== 1) return `newcomer ${count} has no range after 10 s`;
    wait(cluster, 1_000);
  }
  return undefined;
}

/** One guardian ignores the polls of pins, so each newcomer must ask another, among ever more dead members. */
function pollAmongDead(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 'peers', 4, '10.32.0.0/22');
  const deaf = nodeAt(cluster, 0);
  const deliver = deaf.take.bind(deaf);
  deaf.take = (input) =>
    (input.type === 'message' && input.message.type === 'pins') || deliver(input);
  return passWorkers(sim, cluster, 30);
}

/** A member is killed just as a newcomer asks it to be one of its first guardians. */
function firstGuardianKilled(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 'hosts', 3, '10.32.0.0/24');
  const [victim, host] = [join(cluster), cluster.addNode()];
  wait(cluster, minute);
  const deliver = victim.take.bind(victim);
  victim.take = (input) => {
    const isAsked =
      input.type === 'message' && input.message.type === 'register' && input.from === host.member;
    if (!isAsked) deliver(input);
    else cluster.after(0, () => victim.isUp && sim.bury(victim, 'die'));
  };
  start(host);
  if (victim.isUp) return 'the situation does not come about';
  return countRanges(host) === 1 ? undefined : `${host.name} has no range after 10 s`;
}

/** More members die than remain, one after the other. The reserve of each must return. */
function deadMajority(sim: Simulator): string | undefined {
  const tuning = { heartbeatMs: 10_000, reclaimMs: 5 * minute };
  const cluster = startCluster(sim, 3, 3, { tuning });
  const workers = Array.from({ length: 4 }, () => {
    const worker = join(cluster);
    wait(cluster, 5_000);
    sim.bury(worker, 'die');
    wait(cluster, 10_000);
    return worker;
  });
  if (workers.some((each) => countSpare(each) === 0)) return 'the situation does not come about';
  wait(cluster, 3 * tuning.reclaimMs);
  const keeper = workers.find((each) => countSpare(each) > 0);
  return keeper ? `${keeper.name} keeps its reserve` : cluster.violation?.message;
}

export const reachSituations = {
  vanishingPeers: (sim: Simulator) => vanishingWorkers(sim),
  vanishingHosts: (sim: Simulator) => vanishingWorkers(sim, 'hosts'),
  manyDeadPeers: (sim: Simulator) => vanishingWorkers(sim, 'peers', 64),
  ownerIsOff,
  founderIsOff,
  slowDonors,
  silentCandidate,
  pollAmongDead,
  firstGuardianKilled,
  deadMajority,
};
