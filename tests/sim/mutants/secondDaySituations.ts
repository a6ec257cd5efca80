// Situations among peers of `openRanges` with a full pool or a reinstalled host. Each says what is wrong, or nothing.

import { Random } from '@hedgerow/core/internal/testing/chance';
import type { Cluster, SimNode, World } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

const pool = { name: 'default', prefix: '10.32.0.0/25', blockLength: 29, subnet: 'block' as const };
const blockCount = 16;
const tuning = { reclaimMs: 5 * minute, withdrawAfterMs: 10_000, lowFree: 1, highFree: 1 };

function setUp(sim: Simulator, seed: number, size: number): Cluster {
  return startCluster(sim, seed, size, { ranges: true, pools: [pool], tuning });
}

/** Lets time pass in small steps until the condition holds. False if it does not within `limitMs`. */
function waitUntil(cluster: World, limitMs: number, isMet: () => boolean, stepMs = 1): boolean {
  const untilMs = cluster.nowMs + limitMs;
  while (!isMet() && cluster.nowMs < untilMs && !cluster.violation) wait(cluster, stepMs);
  return isMet();
}

/** Requests a range, and returns the code of a refusal. */
function request({ cluster, program }: SimNode): string | undefined {
  const count = program?.ranges.length ?? 0;
  const isBegun = program?.requestRange() === true;
  if (waitUntil(cluster, 11_000, () => (program?.ranges.length ?? 0) > count, 50)) return undefined;
  return isBegun ? program?.lastRefusal : 'not-ready';
}

function countRanges({ nodes }: Cluster): number {
  return nodes.flatMap(({ program, isDead }) => (isDead ? [] : (program?.ranges ?? []))).length;
}

function fillPool(node: SimNode): void {
  while (request(node) === undefined);
}

/** A fourth host finds the pool full, and `discard` ends it. One of the three then stops. */
function outageAfterRefusal(
  sim: Simulator,
  discard: (newcomer: SimNode) => void,
): string | undefined {
  const cluster = setUp(sim, 7, 3);
  const first = nodeAt(cluster, 0);
  fillPool(first);
  const newcomer = cluster.addNode();
  newcomer.start();
  wait(cluster, 20_000);
  if (newcomer.program?.lastRefusal !== 'no-space') return 'the refusal does not come about';
  discard(newcomer);
  sim.bury(nodeAt(cluster, 2), 'die');
  first.program?.returnRange(first.program.ranges[0] ?? '');
  wait(cluster, 20_000);
  const refusal = request(nodeAt(cluster, 1));
  return cluster.violation?.message ?? (refusal && `with one of three off, a peer gets ${refusal}`);
}

/** The refused host dies, and the others have time to notice. */
function refusedNewcomer(sim: Simulator): string | undefined {
  return outageAfterRefusal(sim, (newcomer) => {
    sim.bury(newcomer, 'die');
    wait(newcomer.cluster, 20_000);
  });
}

/** The refused host stands down, and stops in the same moment as the other peer. */
function newcomerStandsDown(sim: Simulator): string | undefined {
  return outageAfterRefusal(sim, (newcomer) => {
    newcomer.take({ type: 'standDown' });
    wait(newcomer.cluster, 2_000);
    sim.bury(newcomer, 'die');
  });
}

/** Starts a new peer on the host of `lost`, which keeps using its ranges. */
function reinstall(sim: Simulator, lost: SimNode, needsForce = false): SimNode {
  const { cluster, member: former } = lost;
  const ranges = [...(lost.program?.ranges ?? []), ...(lost.program?.replaces?.ranges ?? [])];
  sim.bury(lost, 'die');
  wait(cluster, 20_000);
  cluster.tried.add(needsForce ? 'forgetUnsafe' : 'forget');
  const successor = cluster.addNode();
  const take = (step: string): void => {
    if (step === 'end-known-pins') successor.take({ type: 'endKnownPins', former });
    else if (step === 'remove' && needsForce) sim.tellGiveUp(successor, [former]);
    else sim.tellForget(successor, former, step === 'end-pins');
  };
  const remove = (step: string): void => cluster.after(0, () => successor.isUp && take(step));
  if (successor.program) successor.program.replaces = { former, ranges, remove };
  successor.start();
  return successor;
}

/**
 * A host in a full pool is reinstalled three times, while the others ask for ranges. Each new peer, or another one, is killed
 * soon after a block has opened in its register or reached it.
 */
function reinstalledInFullPool(sim: Simulator, seed = 7): string | undefined {
  const cluster = setUp(sim, seed, 5);
  const random = new Random(seed, 1);
  const others = cluster.nodes.slice(0, 4);
  let host = nodeAt(cluster, 4);
  for (let more = 0; more < 2; more += 1) request(host);
  fillPool(nodeAt(cluster, 0));
  const ranges = host.program?.ranges.toSorted().join();
  const ask = (): void => {
    others[random.below(others.length)]?.program?.requestRange();
    cluster.after(4_000, ask);
  };
  ask();
  for (const use of ['committed', 'resting', 'committed']) {
    const former = host.member;
    host = reinstall(sim, host);
    const hasBlock = (): boolean =>
      cluster.registers
        .of(host.member)
        .some((each) => each.holdings.some((one) => one.use === use));
    waitUntil(cluster, 5 * minute, hasBlock);
    wait(cluster, seed === 7 ? 0 : random.below(30));
    const victim = seed % 3 === 0 ? (others[random.below(others.length)] ?? host) : host;
    victim.crash('crash', true);
    wait(cluster, 6_000);
    if (host.program?.replaces) host.program.replaces.resumesAtMs = cluster.nowMs + 20_000;
    victim.start();
    const isPinned = (): boolean =>
      host.replica?.pins.inForce().some(({ member }) => member === former) !== false;
    waitUntil(cluster, 5 * minute, () => !isPinned(), 100);
    wait(cluster, 20_000);
    if (cluster.violation) return cluster.violation.message;
    if (host.program?.own?.toSorted().join() !== ranges) return `${host.name} lacks a range`;
    if (isPinned()) return `${former} still pins its ranges`;
  }
  return undefined;
}

/**
 * One of two peers gets a range while the other is down, and its host is reinstalled twice. That range stays unused beyond the
 * hold-down, until an operator frees it.
 */
function reinstalledInPair(sim: Simulator): string | undefined {
  const options = { ranges: true, pools: [pool], tuning: { ...tuning, forgetRestMs: 5 * minute } };
  const cluster = startCluster(sim, 7, 2, options);
  const [other, lost] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  wait(cluster, 5_000);
  other.crash('crash', true);
  request(lost);
  const unknown = lost.program?.ranges.at(-1);
  cluster.after(1, () => other.start());
  const first = reinstall(sim, lost, true);
  wait(cluster, 10 * minute);
  const host = reinstall(sim, first, true);
  wait(cluster, 10 * minute);
  if (host.program?.replaces?.ranges.join() !== unknown)
    return cluster.violation?.message ?? 'the doubt does not come about';
  sim.tellForget(other, first.member, true);
  wait(cluster, 5_000);
  host.program?.requestRange(unknown);
  wait(cluster, 5_000);
  const isFreed = host.program?.ranges.some((each) => each === unknown);
  return cluster.violation?.message ?? (isFreed ? undefined : `${unknown} stays unused`);
}

/** A reinstalled host is destroyed before it has ended its former peer's pins, and an operator frees its ranges. */
function replacementDestroyed(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 7, 5);
  const [operator, lost] = [nodeAt(cluster, 0), nodeAt(cluster, 4)];
  const host = reinstall(sim, lost);
  waitUntil(cluster, 5 * minute, () => host.disk.offline?.pinned !== undefined);
  sim.bury(host, 'die');
  wait(cluster, 5 * minute);
  const pinners = operator.replica?.pins.inForce().map(({ member }) => member);
  if (!pinners?.includes(lost.member)) return 'the unfinished replacement does not come about';
  sim.tellForget(operator, host.member, true);
  wait(cluster, minute);
  return cluster.violation?.message;
}

/**
 * Guardians reclaim the reserve of a peer that is off. Meanwhile one of the peers is reverted to a snapshot. The others must
 * get all free blocks, and no `no-space` before the last.
 */
function reclaimedAcrossSnapshot(sim: Simulator, seed = 7): string | undefined {
  const cluster = setUp(sim, seed, 4 + (seed % 3));
  const random = new Random(seed, 1);
  const estateOf = ({ member }: SimNode) => cluster.registers.of(member)[0];
  const reserveSize = (node: SimNode): number =>
    estateOf(node)?.holdings.filter(({ use }) => use === 'reserve').length ?? 0;
  const writesAtBackup = new Map(cluster.nodes.map((node) => [node, node.disk.history.length]));
  for (const node of cluster.nodes) if (random.chance(0.5)) request(node);
  const [off, ...running] = cluster.nodes.toSorted((a, b) => reserveSize(b) - reserveSize(a));
  if (off === undefined) return 'the cluster is empty';
  off.crash('crash', true);
  wait(cluster, tuning.reclaimMs - 2 * minute);
  const heirId = (): string | undefined => estateOf(off)?.outbox[0]?.to;
  if (!waitUntil(cluster, 10 * minute, () => heirId() !== undefined, 2))
    return 'the reclaim does not come about';
  const heir = running.find(({ member }) => member === heirId()) ?? off;
  wait(cluster, random.below(random.chance(0.7) ? 40 : 70_000));
  const reverted = [heir, heir, off, running[random.below(running.length)] ?? off][seed % 4] ?? off;
  if (reverted.isUp) reverted.crash('restore', false);
  const writes = reverted.disk.history.length - (writesAtBackup.get(reverted) ?? 0);
  reverted.disk.rollBack(writes);
  reverted.memory.forget();
  for (const node of new Set([reverted, off])) {
    wait(cluster, random.below(8_000));
    node.start();
  }
  const startedAtMs = cluster.nowMs;
  while (countRanges(cluster) < blockCount && !cluster.violation) {
    // Guardians take a start from a snapshot for a clone until they have missed three heartbeats of the earlier one.
    if (cluster.nowMs - startedAtMs > 7 * minute) return 'the reclaimed space stays unusable';
    const asker = cluster.nodes[random.below(cluster.nodes.length)] ?? off;
    if (request(asker) === 'no-space') return `${asker.name} gets no-space while blocks are free`;
  }
  return cluster.violation?.message;
}

/** The peer with the last free blocks reaches a requester, but too few of its guardians to grant them. */
function donorWithoutQuorum(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 7, 5);
  const [asker, donor] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  request(donor);
  fillPool(asker);
  donor.program?.returnRange(donor.program.ranges[0] ?? '');
  wait(cluster, minute);
  for (const other of cluster.nodes.slice(2)) cutLink(cluster, donor, other);
  wait(cluster, 10_000);
  const refusal = request(asker);
  return refusal === 'no-space' ? 'a peer gets no-space while a block is free' : undefined;
}

export const secondDaySituations = {
  refusedNewcomer,
  newcomerStandsDown,
  reinstalledInFullPool,
  reinstalledInPair,
  replacementDestroyed,
  reclaimedAcrossSnapshot,
  donorWithoutQuorum,
};
