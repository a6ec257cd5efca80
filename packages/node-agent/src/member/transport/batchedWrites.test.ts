import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { batchWrites } from './batchedWrites.ts';

function batched() {
  const write = vi.fn((_: Uint8Array) => true);
  const muxer = { status: 'open', send: write };
  const connection = { writableNeedsDrain: false, abort: vi.fn() };
  batchWrites(muxer as never, connection as never);
  const send = (...sizes: number[]) => sizes.map((size) => muxer.send(new Uint8Array(size)));
  const written = () => write.mock.calls.map(([bytes]) => bytes.length);
  return { muxer, connection, write, send, written };
}

it('the frames of one turn leave in order, joined up to the size of a packet', async () => {
  const { send, written } = batched();
  send(10, 20, 5000, 600, 500, 400, 1);
  await nextTurn();
  expect(written()).toEqual([30, 5000, 1100, 401]);
});

it('a closing multiplexer writes its frames without batching', () => {
  const { muxer, send, written } = batched();
  send(10);
  muxer.status = 'closing';
  send(12);
  expect(written()).toEqual([10, 12]);
});

it("a batched send still signals backpressure when the connection's buffer is full", () => {
  const { connection, write, send } = batched();
  connection.writableNeedsDrain = true;
  write.mockReturnValue(false);
  expect(send(10)).toEqual([false]);
});

it('a failed write ends the connection', async () => {
  const { connection, write, send } = batched();
  write.mockImplementation(() => {
    throw new Error('closed');
  });
  send(10);
  await nextTurn();
  expect(connection.abort).toHaveBeenCalledOnce();
});
