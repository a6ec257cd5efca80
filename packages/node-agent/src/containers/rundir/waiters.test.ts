import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { prefixOf } from '@hedgerow/core/address';
import {
  exclusionsHash,
  openPlace,
  publishBlock,
  publishPool,
  type RunPlace,
  wakeupTicketsPath,
} from '@hedgerow/core/internal/claims';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { nodeFiles as files } from './nodeFiles.ts';
import { WaitingAdds } from './waiters.ts';

const pool = { name: 'p', prefix: '10.0.0.0/24', blockLength: 30, subnet: 'pool' } as const;
const plain = { name: 'p', pool: 'p' };
let place: RunPlace;
let waiters: WaitingAdds;
let told: unknown[];
let nowMs: number;

beforeEach(() => {
  const root = mkdtempSync(join(tmpdir(), 'hg-waiters-'));
  place = { root, boot: join(root, 'boot') };
  openPlace(files, place);
  publishPool(files, place, pool, 0);
  files.mkdir(wakeupTicketsPath(place));
  [told, nowMs] = [[], 0];
  const onRequest = (request: unknown): void => void told.push(request);
  waiters = new WaitingAdds({
    files,
    place,
    nowMs: () => nowMs,
    reportUsage: () => undefined,
    onRequest,
  });
});
afterEach(() => {
  waiters.stop();
  rmSync(place.root, { recursive: true });
});

const pathOf = (sinceMs: number, request = 'p'): string =>
  `${wakeupTicketsPath(place)}/${request}@${sinceMs}-ab`;

/** Creates tickets. Returns a function that lists how often each was woken. */
function wait(times: readonly number[], request = 'p'): () => readonly number[] {
  for (const sinceMs of times) writeFileSync(pathOf(sinceMs, request), '');
  return () => times.map((sinceMs) => statSync(pathOf(sinceMs, request)).size);
}

function open(block: string): void {
  publishBlock(files, place, 'p', prefixOf(block));
  waiters.onBlockChange();
}

test('the agent counts waiting ADDs, and wakes one for each free address, oldest first', () => {
  const woken = wait([100, 9, 8, 7, 6, 50]);
  waiters.check([plain]);
  expect([told, woken()]).toEqual([[{ pool: 'p', count: 6 }], [0, 0, 0, 0, 0, 0]]);
  open('10.0.0.4/30');
  expect(woken()).toEqual([0, 1, 1, 1, 1, 0]);
  // Those four have not run yet.
  waiters.check([plain]);
  expect(woken()).toEqual([0, 1, 1, 1, 1, 0]);
});

test('the agent repeats a request for a block only while waiting ADDs lack addresses', () => {
  wait([1, 2]);
  waiters.check([plain]);
  waiters.check();
  open('10.0.0.4/30');
  waiters.check();
  expect(told).toEqual([
    { pool: 'p', count: 2 },
    { pool: 'p', count: 2 },
  ]);
});

test('the agent wakes no waiting ADD that cannot use the new block', () => {
  const [choosy, certain] = [wait([1], 'p:1'), wait([1], 'p:2')];
  waiters.check([
    { name: 'p:1', pool: 'p', excluded: ['10.0.0.0/29'] },
    { name: 'p:2', pool: 'p', requested: '10.0.0.13/32' },
  ]);
  open('10.0.0.4/30');
  expect([choosy(), certain()]).toEqual([[0], [0]]);
  open('10.0.0.12/30');
  expect([choosy(), certain()]).toEqual([[1], [1]]);
});

test('a killed plugin does not take the turn of a live one', () => {
  execFileSync('mkfifo', [pathOf(1)]);
  const woken = wait([2, 3, 4, 5]);
  waiters.check([plain]);
  open('10.0.0.4/30');
  expect(woken()).toEqual([1, 1, 1, 1]);
  expect(files.lstat(pathOf(1))).toBe('ENOENT');
});

test('the files that register waiting ADDs expire, including half-written ones', () => {
  wait([1]);
  writeFileSync(`${pathOf(2)}.new`, '');
  waiters.check([plain]);
  nowMs += 5_000;
  waiters.check();
  expect([told.length, readdirSync(wakeupTicketsPath(place))]).toEqual([1, []]);
});

test('a survey that finds the pool full wakes, once, the ADDs that were waiting before it', () => {
  const woken = wait([10, 30]);
  waiters.check([plain]);
  const notes = { p: { shortage: { kind: 'full', checkedMs: 20, wish: exclusionsHash([]) } } };
  waiters.setPoolStatus(notes);
  waiters.setPoolStatus(notes);
  expect(woken()).toEqual([1, 0]);
});
