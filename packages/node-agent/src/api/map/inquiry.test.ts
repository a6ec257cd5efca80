import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { NodeTold, UseTold } from '../../contract/status.ts';
import { Inquiry } from './inquiry.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const pools = [{ pool: 'default', used: 1, free: 2, blocks: [] }];
const answer: NodeTold = { version: '1', upMs: 1, clockAheadMs: 0, pools };

/** Members that answer as long as they are in `well`, and how often each was asked. */
function start(...members: string[]) {
  const heard = new Set(members);
  const well = new Set(members);
  const asked = new Map<string, number>();
  const askNode = async (member: string): Promise<NodeTold | undefined> => {
    asked.set(member, (asked.get(member) ?? 0) + 1);
    return well.has(member) ? answer : undefined;
  };
  return { heard, well, asked, inquiry: new Inquiry({ askNode }, () => [...heard]) };
}

test('nobody is asked unless somebody looks, and then each now and then, for all who look', async () => {
  const { asked, inquiry } = start('birch', 'cedar');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(asked.size).toBe(0);
  const told: UseTold[] = [];
  const ends = [inquiry.follow((each) => told.push(each)), inquiry.follow(() => {})];
  await vi.advanceTimersByTimeAsync(59_000);
  expect([...asked]).toEqual([
    ['birch', 6],
    ['cedar', 6],
  ]);
  expect(told[0]).toEqual({ member: 'birch', ageMs: 0, pools });
  expect(told).toHaveLength(12);
  for (const end of ends) end();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(told).toHaveLength(12);
  expect(asked.get('birch')).toBe(6);
});

test('of many members two are asked in a second, each in its turn', async () => {
  const { asked, inquiry } = start(...Array.from({ length: 100 }, (_, at) => `m${at}`));
  const end = inquiry.follow(() => {});
  await vi.advanceTimersByTimeAsync(99_900);
  expect(new Set(asked.values())).toEqual(new Set([2]));
  end();
});

test('who comes later is told what is known, with its age', async () => {
  const { inquiry } = start('birch');
  const end = inquiry.follow(() => {});
  await vi.advanceTimersByTimeAsync(4000);
  const told: UseTold[] = [];
  inquiry.follow((each) => told.push(each))();
  expect(told).toEqual([{ member: 'birch', ageMs: 4000, pools }]);
  end();
});

test('what a member said goes with it: at once when it is not heard, after two answers that do not come', async () => {
  const { heard, well, inquiry } = start('birch', 'cedar');
  const told: UseTold[] = [];
  const end = inquiry.follow((each) => told.push(each));
  await vi.advanceTimersByTimeAsync(1000);
  told.length = 0;
  heard.delete('birch');
  well.delete('cedar');
  await vi.advanceTimersByTimeAsync(500);
  expect(told).toEqual([{ member: 'birch', ageMs: 0, pools: [] }]);
  await vi.advanceTimersByTimeAsync(12_000);
  expect(told).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(told.slice(1)).toEqual([{ member: 'cedar', ageMs: 0, pools: [] }]);
  end();
});
