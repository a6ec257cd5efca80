import type { Message } from '@hedgerow/core/internal/cluster';
import { expect, it } from 'vitest';
import { PendingMessages } from './onDemand.ts';

const message = (counter: number): Message => ({ type: 'ack', counter });

it('messages wait in order for their on-demand connection, and expire', () => {
  let nowMs = 0;
  const calls = new PendingMessages(() => nowMs);
  expect(calls.enqueue('a', message(1))).toBe(true);
  expect(calls.enqueue('a', message(2))).toBe(true);
  expect(calls.take('b')).toEqual([]);
  expect(calls.take('a')).toEqual([message(1), message(2)]);
  expect(calls.take('a')).toEqual([]);
  calls.enqueue('a', message(3));
  nowMs = 20_000;
  expect(calls.take('a')).toEqual([]);
});

it('messages that wait for on-demand connections are limited for each member and in total, until they expire', () => {
  let nowMs = 0;
  const calls = new PendingMessages(() => nowMs);
  const held = Array.from({ length: 40 }, (_, at) => calls.enqueue('a', message(at)));
  expect(held.filter(Boolean)).toHaveLength(32);
  const members = Array.from({ length: 300 }, (_, at) => calls.enqueue(`m${at}`, message(at)));
  expect(members.filter(Boolean)).toHaveLength(255);
  nowMs = 20_000;
  expect(calls.enqueue('another', message(1))).toBe(true);
});
