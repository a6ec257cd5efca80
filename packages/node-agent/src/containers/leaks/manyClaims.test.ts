import { onlyInterface } from '@hedgerow/core/internal/claims';
import { expect, test } from 'vitest';
import { CountedFiles } from '../../support/testTurns.ts';
import { stepsPerTurn } from '../../support/turns.ts';
import { createClaimLister } from './claimList.ts';
import { createCollector, minCheckGapMs } from './collector.ts';
import { readObservation } from './observations.ts';
import { TestMachine } from './testMachine.ts';

const pathOf = (at: number): string => `/run/netns/c${at}`;

/** Every second container has lost its namespace. */
function halfGone(count: number): TestMachine {
  const machine = new TestMachine();
  machine.isSeenByAdd = true;
  machine.fill(count);
  for (let at = 0; at < count; at += 2) machine.names.delete(pathOf(at));
  return machine;
}

/** Both looks, with the number of times that they read a claim in memory. */
async function costOfRelease(count: number) {
  const machine = halfGone(count);
  const counted = new CountedFiles(machine.files);
  const list = createClaimLister(counted.files, machine.place);
  let reads = 0;
  const get = (target: object, key: string | symbol): unknown => {
    reads += 1;
    return Reflect.get(target, key);
  };
  const collector = createCollector({
    ...machine,
    files: counted.files,
    claims: async () => (await list()).map((each) => new Proxy<typeof each>(each, { get })),
    nowMs: () => machine.nowMs,
  });
  const cost = await counted.measure(async () => {
    await collector.check(false);
    machine.advanceClock(minCheckGapMs);
    await collector.check(false);
  });
  expect(machine.held()).toHaveLength(count / 2);
  return { ...cost, reads };
}

test("the leak collector's work is linear in the number of claims, and runs in bounded slices", async () => {
  const [few, many] = [await costOfRelease(50), await costOfRelease(500)];
  expect(many.reads).toBeLessThan(11 * few.reads);
  expect(many.operations).toBeLessThan(12 * few.operations);
  expect(many.maxInOneTurn).toBeLessThan(20 * stepsPerTurn);
});

test("containers that restart between the leak collector's slices keep their addresses", async () => {
  const machine = halfGone(300);
  const collector = machine.collector();
  await collector.check(false);
  machine.advanceClock(minCheckGapMs);
  const living = new Set<string>();
  let turn = 0;
  await new CountedFiles(machine.files).measure(
    () => collector.release(),
    () => {
      // From the end, so that the collector has judged the old claim and has yet to free it.
      const at = 298 - 2 * turn++;
      machine.del(`c${at}`);
      machine.open(pathOf(at));
      living.add(machine.add(`c${at}`, pathOf(at)));
    },
  );
  expect(turn).toBeGreaterThan(20);
  expect(machine.held()).toEqual(expect.arrayContaining([...living]));
  expect(machine.held()).toHaveLength(150 + turn);
});

test('a single check of the leak collector releases nothing, however long it takes', async () => {
  const machine = halfGone(100);
  const collector = machine.collector();
  await new CountedFiles(machine.files).measure(
    () => collector.check(false),
    () => machine.advanceClock(minCheckGapMs),
  );
  expect(machine.held()).toHaveLength(100);
});

test('a library allocation is kept while its namespace lives on under another name', async () => {
  const machine = new TestMachine();
  machine.names.set(pathOf(1), machine.open(pathOf(0)));
  for (const at of [0, 1])
    machine.addFor({ network: 'pods', containerId: `c${at}`, ifname: onlyInterface }, pathOf(at));
  const collector = machine.collector();
  await collector.release();
  machine.names.delete(pathOf(0));
  await collector.release();
  machine.advanceClock(minCheckGapMs);
  expect(await collector.check(false)).toMatchObject([{ container: 'c0', state: 'kept' }]);
});

test("the namespace that the leak collector recorded for a claim can be read by the claim's id", async () => {
  const machine = new TestMachine();
  machine.fill(3);
  const { files, place } = machine;
  await machine.collector().release();
  for (const { claim, netns } of await createClaimLister(files, place)())
    expect(readObservation(files, place, claim)).toMatchObject({ inode: machine.names.get(netns) });
  expect(readObservation(files, place, 'f'.repeat(20))).toBeUndefined();
});
