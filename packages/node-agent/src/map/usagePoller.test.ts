import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { NodeTold, ReportedUsage } from '../contract/status.ts';
import { UsagePoller } from './usagePoller.ts';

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
  return { heard, well, asked, inquiry: new UsagePoller({ askNode }, () => [...heard]) };
}

test('the map polls members only while it has viewers, and shares each reply among them', async () => {
  const { asked, inquiry } = start('birch', 'cedar');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(asked.size).toBe(0);
  const told: ReportedUsage[] = [];
  const ends = [inquiry.subscribe((each) => told.push(each)), inquiry.subscribe(() => {})];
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

test('the map polls two members a second, in rotation', async () => {
  const { asked, inquiry } = start(...Array.from({ length: 100 }, (_, at) => `m${at}`));
  const end = inquiry.subscribe(() => {});
  await vi.advanceTimersByTimeAsync(99_900);
  expect(new Set(asked.values())).toEqual(new Set([2]));
  end();
});

test('a new viewer of the map gets the cached usage reports, with their age', async () => {
  const { inquiry } = start('birch');
  const end = inquiry.subscribe(() => {});
  await vi.advanceTimersByTimeAsync(4000);
  const told: ReportedUsage[] = [];
  inquiry.subscribe((each) => told.push(each))();
  expect(told).toEqual([{ member: 'birch', ageMs: 4000, pools }]);
  end();
});

test("the map drops a member's usage report when the member is unreachable, or misses two polls", async () => {
  const { heard, well, inquiry } = start('birch', 'cedar');
  const told: ReportedUsage[] = [];
  const end = inquiry.subscribe((each) => told.push(each));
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
