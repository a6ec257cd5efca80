import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  block,
  claimAddress,
  notes,
  poolDir,
  setUp,
  start,
  takeEvents,
  tearDown,
} from './testRun.ts';

beforeEach(setUp);
afterEach(tearDown);

test('a block that was closed opens again with the addresses that it has, also after a restart', async () => {
  const run = start();
  run.publish(block);
  claimAddress('10.0.1.5');
  run.close(block);
  expect(existsSync(join(poolDir, 'draining/10.0.1.0_26/10.0.1.5'))).toBe(true);
  run.reopen(block);
  expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26/10.0.1.5'))).toBe(true);
  run.close(block);
  run.stop();
  const next = start();
  next.publish(block);
  expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26'))).toBe(false);
  notes.full = true;
  next.reopen(block);
  expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26'))).toBe(false);
  notes.full = false;
  next.poll();
  expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26/10.0.1.5'))).toBe(true);
  expect((await takeEvents()).at(-1)).toEqual({
    type: 'usage',
    blocks: [{ ...block, used: 1, isOpen: true }],
  });
  next.withdraw(block);
  next.reopen(block);
  expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26/10.0.1.5'))).toBe(true);
});

const isOpen = (): boolean => existsSync(join(poolDir, 'blocks/10.0.1.0_26'));

test.each(['close', 'withdraw'] as const)(
  'a deferred opening of a block is cancelled by a later %s',
  (goal) => {
    const run = start();
    const open = run.defer('publish', block);
    run[goal](block);
    open();
    expect(isOpen()).toBe(false);
  },
);

test("only the latest deferred opening of a block runs, and it keeps the earlier one's isNew flag", () => {
  const run = start();
  run.publish(block);
  run.withdraw(block);
  const first = run.defer('publish', { ...block, isNew: true });
  const second = run.defer('reopen', block);
  first();
  expect(isOpen()).toBe(false);
  second();
  expect(isOpen()).toBe(true);
});
