import { must } from '@hedgerow/core';
import { prefixOf } from '@hedgerow/core/address';
import {
  areaPath,
  type PoolRequest,
  readAgent,
  wakeupTicketsPath,
} from '@hedgerow/core/internal/claims';
import { expect, test } from 'vitest';
import type { Port } from '../port.ts';
import { createTestNode } from '../testPort.ts';
import { createSpaceWaiter, type WaitState } from './waiter.ts';

const pool = { name: 'default', prefix: prefixOf('10.244.0.0/16'), blockLength: 30 };
const request = { pool, excluded: [] } as unknown as PoolRequest;
const none = { resting: 0, leftMs: 0 };

function stage(hasTickets: boolean) {
  const { files, place, clock } = createTestNode();
  const { bootId = '' } = must(readAgent({ files }, place)) ?? {};
  const sleeps: number[] = [];
  const sleepMs = (ms: number): void => {
    sleeps.push(ms);
    clock.passedMs += ms;
  };
  if (hasTickets) files.mkdir(wakeupTicketsPath(place));
  const port: Partial<Port> = {
    files,
    sleepMs,
    nowMs: () => clock.passedMs,
    wallMs: () => clock.passedMs,
    bootId: () => bootId,
    uptimeSeconds: () => clock.passedMs / 1000,
    randomId: () => 'ab',
    openTicket: (path) => (files.writeText(path, '') ? undefined : { sleepMs, close: () => {} }),
  };
  const waiting: WaitState = { port: port as Port, place, agent: undefined };
  const tickets = () => files.readdir(wakeupTicketsPath(place));
  return { files, place, clock, sleeps, waiting, tickets };
}

test.each([
  ['alone', 0, true, [5_000]],
  ['in a burst', 40, true, Array(6).fill(5_000)],
  ['in a burst, with a waitMs of the network', 40, false, [5_000]],
])(
  'a waiting ADD does not poll if the agent will wake it, when it waits %s',
  (_, others, mayExtend, all) => {
    const { files, place, sleeps, waiting } = stage(true);
    for (let at = 0; at < others; at++)
      files.writeText(`${wakeupTicketsPath(place)}/default@1-${at}`, '');
    const agent = must(readAgent({ files }, place));
    const wait = createSpaceWaiter({ ...waiting, agent, mayExtend }, 5_000);
    while (wait(request, none));
    expect(sleeps).toEqual(all);
  },
);

test.each([
  ['any address extends its wait', request, 30_000],
  ['a fixed address does not extend its wait', { ...request, requested: pool.prefix }, 5_000],
])('while new blocks go to other ADDs, an ADD that waits for %s', (_, wanted, totalMs) => {
  const { files, place, sleeps, waiting } = stage(true);
  const wait = createSpaceWaiter({ ...waiting, mayExtend: true }, 5_000);
  wait(wanted, none);
  files.touch(areaPath(place, pool.name, 'blocks'));
  while (wait(wanted, none));
  expect(sleeps.reduce((sum, ms) => sum + ms)).toBe(totalMs);
});

test('without a running agent, a waiting ADD polls once a second, and finally leaves the wait queue', () => {
  const { sleeps, waiting, tickets } = stage(true);
  const wait = createSpaceWaiter(waiting, 2_500);
  while (wait(request, none)) expect(tickets()).toEqual(['default@1000000-ab']);
  waiting.budget?.requester.end();
  expect([sleeps, tickets()]).toEqual([[1_000, 1_000, 500], []]);
});

test('a waiting ADD recreates its expired queue ticket, and keeps its place in the queue', () => {
  const { files, place, waiting, tickets } = stage(true);
  const wait = createSpaceWaiter(waiting, 5_000);
  wait(request, none);
  files.unlink(`${wakeupTicketsPath(place)}/default@1000000-ab`);
  wait(request, none);
  expect(tickets()).toEqual(['default@1000000-ab']);
});

test('an ADD polls at short intervals if it cannot get a ticket', () => {
  const { sleeps, waiting } = stage(false);
  const wait = createSpaceWaiter(waiting, 1_000);
  while (wait(request, none));
  expect([sleeps[0], Math.max(...sleeps)]).toEqual([2, 50]);
});

test('an ADD that was suspended past its deadline searches for an address once more', () => {
  const { clock, waiting } = stage(true);
  const wait = createSpaceWaiter(waiting, 5_000);
  wait(request, none);
  clock.passedMs += 10_000;
  expect([wait(request, none), wait(request, none)]).toEqual([true, false]);
});

test.each([
  [true, 30],
  [false, 5],
])(
  'an ADD polls once a second while its sticky address moves to this node (wait may be extended: %s)',
  (mayExtend, seconds) => {
    const { files, place, sleeps, waiting } = stage(true);
    const agent = must(readAgent({ files }, place));
    const wait = createSpaceWaiter({ ...waiting, agent, mayExtend }, 5_000);
    while (wait({ ...request, requested: pool.prefix, isMoving: true }, none));
    expect(sleeps).toEqual(Array(seconds).fill(1_000));
  },
);
