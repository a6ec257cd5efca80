// Situations in which programs choose the pinned blocks, as with `openRanges`. Each says what is wrong, or nothing.
import type { Input } from '@hedgerow/core/cluster';
import {
  findChoosableBlock,
  type Piece,
  unchoosableBlocks,
  usableChosenBlocks,
} from '@hedgerow/core/internal/offline';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { Random } from '@hedgerow/core/testing/chance';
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

/** A program that requests ranges on a node, and keeps the list of them through the node's crashes. */
class RangeClient {
  readonly node: SimNode;
  ranges: readonly Piece[] = [];

  constructor(node: SimNode) {
    this.node = node;
    const deliver = node.take.bind(node);
    const choice = () => ({ offlineBlocks: 16, pinsBlocks: true, chosenBlocks: this.ranges });
    node.take = (input: Input) =>
      deliver(input.type === 'start' ? { ...input, ...choice() } : input);
    this.reboot();
  }

  reboot(): void {
    this.node.crash('reboot', true);
    this.node.start();
    wait(this.node.cluster, 20_000);
  }

  canUse({ prefix }: Piece): boolean {
    const { state, replica } = this.node;
    return Boolean(
      state &&
        replica &&
        usableChosenBlocks(state, { replica }).some((each) => each.prefix === prefix),
    );
  }

  /** Opens a block that could become a range. */
  prepare(): Piece | undefined {
    const { node } = this;
    for (let tries = 0; tries < 20 && node.state; tries += 1) {
      const block = findChoosableBlock(node.state, pool);
      if (block !== undefined) return block;
      node.take({ type: 'wanted', pool: pool.name, excluded: unchoosableBlocks(node.state, pool) });
      wait(node.cluster, 500);
    }
    return undefined;
  }

  request(): boolean {
    const block = this.prepare();
    if (block === undefined) return false;
    this.node.take({ type: 'chosen', blocks: [...this.ranges, block] });
    wait(this.node.cluster, 5_000);
    const isUsable = this.canUse(block);
    this.keep(isUsable ? [...this.ranges, block] : this.ranges);
    return isUsable;
  }

  keep(ranges: readonly Piece[]): void {
    this.ranges = ranges;
    this.node.take({ type: 'chosen', blocks: ranges });
  }
}

function setUp(sim: Simulator, seed: number, size = 5) {
  const cluster = startCluster(sim, seed, size, { featureLevels: [5], pools: [pool], tuning });
  const programs = cluster.nodes.map((node) => new RangeClient(node));
  wait(cluster, minute);
  return { cluster, programs, last: programs[4] as RangeClient };
}

function cutOff(cluster: Cluster, group: readonly SimNode[]): void {
  for (const other of cluster.nodes.filter((node) => !group.includes(node)))
    for (const node of group) cutLink(cluster, node, other);
}

function findProblem(cluster: Cluster, programs: readonly RangeClient[]): string | undefined {
  const prefixes = programs.flatMap(({ ranges }) => ranges.map(({ prefix }) => prefix));
  if (new Set(prefixes).size < prefixes.length) return `two programs share a range: ${prefixes}`;
  const loser = programs.find(
    (each) => each.node.isUp && !each.ranges.every((range) => each.canUse(range)),
  );
  return loser ? `${loser.node.name} cannot use one of its ranges` : cluster.violation?.message;
}

/** A node requests a range while it is cut off, and is forgotten without `--now`. The others then use up the pool. */
function chosenWhileCutOff(sim: Simulator): string | undefined {
  const { cluster, programs, last } = setUp(sim, 7);
  if (!last.request() || !last.prepare()) return 'a connected node got no range';
  cutOff(cluster, [last.node]);
  last.request();
  sim.bury(last.node, 'die');
  wait(cluster, minute);
  cluster.tried.add('forget');
  sim.tellForget(nodeAt(cluster, 0), last.node.member, false);
  wait(cluster, 5 * minute);
  for (let round = 0; round < 5; round += 1)
    for (const program of programs.slice(0, 4)) program.request();
  const count = programs.flatMap(({ ranges }) => ranges).length;
  return (
    findProblem(cluster, programs) ??
    (count === 16 ? undefined : `only ${count} blocks became ranges`)
  );
}

/** A node gets a range while another is off, and then boots alone. */
function chosenWhileOneIsOff(sim: Simulator): string | undefined {
  const { cluster, programs, last } = setUp(sim, 7);
  sim.bury(nodeAt(cluster, 0), 'die');
  wait(cluster, minute);
  if (!last.request()) return 'a node got no range while one of five was off';
  cutOff(cluster, [last.node]);
  last.reboot();
  return findProblem(cluster, programs);
}

/** A node leaves while another is off, long before the reclaim delay. The other one then returns. */
function leaveWhileOneIsOff(sim: Simulator, seed = 7): string | undefined {
  const { cluster, programs, last } = setUp(sim, seed);
  if (!programs.every((program) => program.request())) return 'a connected node got no range';
  cutOff(cluster, [last.node]);
  const leaver = programs[seed % 4] as RangeClient;
  leaver.keep([]);
  leaver.node.take({ type: 'leave' });
  wait(cluster, minute);
  if (leaver.node.state?.hasLeft === false) return 'a node did not leave while one of five was off';
  if (leaver.node.isUp) sim.bury(leaver.node, 'die');
  const staying = programs.filter((program) => program !== leaver);
  if (!staying.every((program) => program === last || program.request()))
    return 'a node got no range after the leave';
  cluster.links.mendAll();
  wait(cluster, minute);
  return last.request() ? findProblem(cluster, staying) : 'the node that was off got no range';
}

/** A node leaves while another is off, and the others reboot and lose links meanwhile. The leave must finish afterwards. */
function leaveUnderFaults(sim: Simulator, seed = 7): string | undefined {
  const { cluster, programs, last } = setUp(sim, seed, 5 + (seed % 5));
  if (!programs.every((program) => program.request())) return 'a connected node got no range';
  const random = new Random(seed, 1);
  const pick = <T>(list: readonly T[]) => list[Math.floor(random.next() * list.length)] as T;
  const [leaver, ...staying] = programs as [RangeClient, ...RangeClient[]];
  cutOff(cluster, [last.node]);
  leaver.keep([]);
  leaver.node.take({ type: 'leave' });
  const faults = [
    () => pick(staying).reboot(),
    () => cutOff(cluster, [pick(cluster.nodes)]),
    () => cluster.links.mendAll(),
  ];
  for (let step = 0; step < 6; step += 1) {
    wait(cluster, random.next() * 1_000);
    pick(faults)();
  }
  cluster.links.mendAll();
  wait(cluster, 5 * minute);
  if (leaver.node.state?.hasLeft === false) return 'the leave did not finish';
  return last.request() ? findProblem(cluster, staying) : 'the node that was off got no range';
}

/** Programs request and return ranges at random, through reboots, partitions and the reclaim of silent nodes' reserve. */
function chosenUnderFaults(sim: Simulator, seed = 7): string | undefined {
  const { cluster, programs } = setUp(sim, seed);
  const random = new Random(seed, 1);
  const pick = <T>(list: readonly T[]) => list[Math.floor(random.next() * list.length)] as T;
  const request = (program: RangeClient) => program.request();
  const actions: ((program: RangeClient) => unknown)[] = [
    ...Array(6).fill(request),
    (program) => program.keep(program.ranges.slice(1)),
    (program) => program.reboot(),
    ({ node }) => cutOff(cluster, [node, pick(cluster.nodes)]),
    () => cluster.links.mendAll(),
    () => cluster.links.mendAll(),
    () => wait(cluster, 3 * minute),
  ];
  if (!programs.every(request)) return 'a connected node got no range';
  for (let step = 0; step < 60; step += 1) {
    pick(actions)(pick(programs));
    const fault = findProblem(cluster, programs);
    if (fault !== undefined) return `step ${step}: ${fault}`;
  }
  return undefined;
}

export const chosenBlocks = {
  chosenWhileCutOff,
  chosenWhileOneIsOff,
  chosenUnderFaults,
  leaveWhileOneIsOff,
  leaveUnderFaults,
};
