// What the program of a peer waits for, and what a power cut leaves of its ranges. Each situation says what is wrong, or nothing.

import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { minute, nodeAt, type Simulator, wait } from './helpers.ts';
import { cutOff, findProblem, leave, reboot, setUp } from './rangeSituations.ts';

type Input = Parameters<SimNode['take']>[0];

/** Drops the inputs that match, until the returned function is called. */
function dropInputs(nodes: readonly SimNode[], isDropped: (input: Input) => boolean): () => void {
  let isActive = true;
  for (const node of nodes) {
    const deliver = node.take.bind(node);
    node.take = (input) => {
      if (!isActive || !isDropped(input)) deliver(input);
    };
  }
  return () => {
    isActive = false;
  };
}

/** Runs a call for three seconds, during which no timer of any reducer fires. */
function withoutTimers(cluster: Cluster, call: () => unknown): void {
  const resume = dropInputs(cluster.nodes, ({ type }) => type === 'tick');
  call();
  wait(cluster, 3_000);
  resume();
}

function rest(cluster: Cluster): void {
  for (const node of cluster.nodes) node.take({ type: 'tick' });
  wait(cluster, minute);
}

/** True if every peer lists exactly this many ranges of the owner. */
function doAllList({ nodes }: Cluster, owner: SimNode, count: number): boolean {
  const countOn = ({ program }: SimNode) =>
    program?.list().filter(({ member }) => member === owner.member).length;
  return nodes.every((node) => countOn(node) === count);
}

/** A peer gets a range, returns it, restarts after it has missed a change, and leaves. */
function callsWithoutTimers(sim: Simulator, size = 5): string | undefined {
  const { cluster } = setUp(sim, 7, size);
  const [other, peer] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  const stopGossip = dropInputs(cluster.nodes, ({ type }) => type === 'gossip');
  withoutTimers(cluster, () => peer.program?.requestRange());
  stopGossip();
  if (peer.program?.ranges.length !== 2) return 'a request waits for a timer';
  if (!doAllList(cluster, peer, 2)) return 'the others list a new range only after a timer';
  rest(cluster);
  withoutTimers(cluster, () => peer.program?.returnRange(peer.program.ranges[1] ?? ''));
  if (!doAllList(cluster, peer, 1)) return 'the others drop a returned range only after a timer';
  rest(cluster);
  peer.crash('restart', false);
  wait(cluster, 6_000);
  other.program?.requestRange();
  wait(cluster, 6_000);
  withoutTimers(cluster, () => peer.start());
  if (peer.program?.own?.length !== 1) return 'a restart waits for a timer';
  rest(cluster);
  withoutTimers(cluster, () => leave(peer));
  return peer.state?.hasLeft === false ? 'a leave waits for a timer' : findProblem(cluster);
}

/** A watcher misses a statement and gets the next one, twice in a row. No poll tells it of the gap. */
function statementAfterGap(sim: Simulator): string | undefined {
  const { cluster, peers, last } = setUp(sim, 7);
  const watcher = nodeAt(cluster, 0);
  for (let count = 0; count < 4; count += 1) last.program?.requestRange();
  wait(cluster, minute);
  if (last.program?.ranges.length !== 5) return 'the requests do not come about';
  dropInputs(peers, ({ type }) => type === 'tick');
  const returnOne = (): void => {
    last.program?.returnRange(last.program.ranges[0] ?? '');
    wait(cluster, 200);
  };
  for (const left of [3, 1]) {
    const resume = dropInputs([watcher], ({ type }) => type === 'message');
    returnOne();
    resume();
    if (doAllList(cluster, last, left + 1)) return 'the watcher misses no statement';
    returnOne();
    if (!doAllList(cluster, last, left)) return `the watcher does not learn that ${left} are left`;
  }
  return undefined;
}

/** Cuts the power, and boots the peer while it reaches no other. It must have every range that its program was told. */
function bootAlone(cluster: Cluster, peer: SimNode): string | undefined {
  peer.crash('power cut', true);
  cutOff(cluster, [peer]);
  reboot(peer);
  const problem = findProblem(cluster);
  cluster.links.mendAll();
  wait(cluster, 20_000);
  return problem ?? findProblem(cluster);
}

/** Lets time pass until the condition holds, for at most ten seconds. */
function waitUntil(cluster: Cluster, holds: () => boolean): boolean {
  for (let waitedMs = 0; waitedMs < 10_000 && !holds(); waitedMs += 1) wait(cluster, 1);
  return holds();
}

/** The power fails after each write of a request, and right after a start has completed an interrupted one. */
function powerCutsInRequest(sim: Simulator): string | undefined {
  const { cluster, last } = setUp(sim, 7);
  const { disk, program, member } = last;
  const countMarked = () => disk.offline?.blocks.length ?? 0;
  const countStated = () => last.replica?.pins.of(member)?.blocks.length ?? 0;
  const countPinned = () => disk.offline?.pinned?.length ?? 0;
  const countUsed = () => program?.ranges.length ?? 0;
  for (const count of [countMarked, countStated, countPinned, countUsed]) {
    const before = countUsed();
    program?.requestRange();
    if (!waitUntil(cluster, () => count() > before)) return 'a request does not come about';
    const problem = bootAlone(cluster, last);
    if (problem !== undefined) return `${count.name}: ${problem}`;
  }
  const before = countUsed();
  program?.requestRange();
  waitUntil(cluster, () => countStated() > before);
  last.crash('power cut', true);
  wait(cluster, 6_000);
  last.start();
  if (!waitUntil(cluster, () => countUsed() > before)) return 'the start gains no range';
  return bootAlone(cluster, last);
}

export const rangeWaits = {
  callsWithoutTimers,
  pairWithoutTimers: (sim: Simulator) => callsWithoutTimers(sim, 2),
  statementAfterGap,
  powerCutsInRequest,
};
