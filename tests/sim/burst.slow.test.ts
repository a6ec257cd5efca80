// Many containers start at once on one node.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { burstSituations, intercept, smallPoolCluster } from './mutants/bursting.ts';
import { minute, nodeAt, wait } from './mutants/helpers.ts';

it.each(Object.entries(burstSituations))(
  'a burst of ADDs keeps the invariants: %s',
  (_, situation) => {
    expect(situation(testing)).toBeUndefined();
  },
);

/** The addresses of the small pool that containers can get. */
const usable = 60;

function start({ containers }: testing.SimNode, count: number): void {
  for (let started = 0; started < count; started += 1) containers.add();
}

it.each([1, 2, 3])('three nodes serve bursts of ADDs from one small pool (seed %i)', (seed) => {
  const cluster = smallPoolCluster(testing, seed);
  const nodes = cluster.nodes.slice(-3);
  for (const node of nodes) start(node, 19);
  wait(cluster, minute);
  expect(cluster.violation).toBeUndefined();
  expect(nodes.map(({ containers }) => containers.running.length)).toEqual([19, 19, 19]);
});

it.each([
  ['request', 0],
  ['grant', 0],
  ['ack', 0],
  ['grant', 7],
  ['ack', 7],
] as const)(
  'no address is lost in a batch grant if, at its first %s message, node %i crashes',
  (type, index) => {
    const cluster = smallPoolCluster(testing);
    const victim = nodeAt(cluster, index);
    let [isBatch, hasCrashed] = [false, false];
    intercept(cluster, (message) => {
      isBatch ||= message.type === 'request' && message.batch !== undefined;
      if (isBatch && !hasCrashed && message.type === type) {
        hasCrashed = true;
        cluster.after(3, () => victim.crash('during a batch', false));
        cluster.after(500, () => victim.start());
      }
      return true;
    });
    start(nodeAt(cluster, 7), 50);
    wait(cluster, 10 * minute);
    expect(hasCrashed).toBe(true);
    const { containers } = nodeAt(cluster, 7);
    start(nodeAt(cluster, 7), usable - containers.running.length);
    wait(cluster, minute);
    expect(cluster.violation).toBeUndefined();
    expect(containers.running).toHaveLength(usable);
  },
);

it.each([3, 5, 11])('bursts of ADDs leak nothing if one message in %i is lost', (period) => {
  const cluster = smallPoolCluster(testing, period);
  const healedMs = cluster.nowMs + 10_000;
  let [messages, batched] = [0, 0];
  intercept(cluster, (message) => {
    messages += 1;
    if (message.type === 'request' && message.batch !== undefined) batched += 1;
    return cluster.nowMs > healedMs || messages % period !== 0;
  });
  const nodes = cluster.nodes.slice(-2);
  const running = (): number => nodes.flatMap(({ containers }) => containers.running).length;
  for (const node of nodes) start(node, 25);
  wait(cluster, 10 * minute);
  expect(batched).toBeGreaterThan(0);
  start(nodeAt(cluster, 7), usable - running());
  wait(cluster, minute);
  expect(cluster.violation).toBeUndefined();
  expect(running()).toBe(usable);
});
