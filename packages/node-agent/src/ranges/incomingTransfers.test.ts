import type { Message } from '@hedgerow/core/internal/cluster';
import { afterEach, expect, test, vi } from 'vitest';
import { IncomingTransfers, transferTimeoutMs } from './incomingTransfers.ts';

const pool = 'pods';
const block = '10.244.7.0/24';
const request = (fields = {}) => ({ type: 'request', pool, ...fields }) as Message;
const refusal = (fields = {}) => ({ type: 'refusal', pool, ...fields }) as Message;
const grant = (counter: number, prefix: string) =>
  ({ type: 'grant', counter, record: { body: { pool, prefix } } }) as Message;

afterEach(() => vi.restoreAllMocks());

test('a transfer lasts until each request is answered, and the last grant is acknowledged', () => {
  const transfers = new IncomingTransfers();
  transfers.sent('a', request());
  transfers.sent('a', request({ block }));
  transfers.received('a', grant(1, block));
  transfers.sent('a', { type: 'ack', counter: 1 });
  expect(transfers.areComplete).toBe(false);
  transfers.received('a', grant(2, '10.244.128.0/17'));
  transfers.sent('a', { type: 'ack', counter: 1 });
  expect(transfers.areComplete).toBe(false);
  transfers.sent('a', { type: 'ack', counter: 2 });
  expect(transfers.areComplete).toBe(true);
});

test('a refusal ends only the request that it answers', () => {
  const transfers = new IncomingTransfers();
  transfers.sent('a', request({ block }));
  transfers.received('a', refusal());
  transfers.received('b', refusal({ block }));
  expect(transfers.areComplete).toBe(false);
  transfers.received('a', refusal({ block }));
  expect(transfers.areComplete).toBe(true);
});

test('a donor that has disconnected, or has not answered in time, is not awaited', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  const transfers = new IncomingTransfers();
  transfers.sent('a', request());
  transfers.disconnected('a');
  expect(transfers.areComplete).toBe(true);
  transfers.sent('b', request());
  expect(transfers.areComplete).toBe(false);
  now.mockReturnValue(transferTimeoutMs);
  expect(transfers.areComplete).toBe(true);
});
