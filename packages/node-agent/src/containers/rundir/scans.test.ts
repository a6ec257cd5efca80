import { covers, prefixOf } from '@hedgerow/core/address';
import {
  drainBlock,
  listAttachments,
  setAside,
  undrainBlock,
} from '@hedgerow/core/internal/claims';
import { expect, test } from 'vitest';
import { CountedFiles } from '../../support/testTurns.ts';
import { stepsPerTurn } from '../../support/turns.ts';
import { createClaimLister } from '../leaks/index.ts';
import { TestMachine } from '../leaks/testMachine.ts';
import { createRunDirAddresses } from './runAddresses.ts';
import { createUpkeep } from './upkeep.ts';

const mostPerTurn = 20 * stepsPerTurn;

function filled(count: number) {
  const machine = new TestMachine();
  const blocks = machine.fill(count);
  const counted = new CountedFiles(machine.files);
  const { place, namespaces } = machine;
  const { files } = counted;
  const claims = createClaimLister(files, place);
  const nowMs = (): number => machine.nowMs;
  let isDrained = false;
  return {
    machine,
    counted,
    run: createRunDirAddresses(files, place, namespaces, claims),
    start: (collectsLeaks = true) =>
      createUpkeep({ files, place, namespaces, nowMs, wallMs: nowMs, collectsLeaks }),
    /** Closes all blocks, or reopens them. */
    moveBlocks(): void {
      isDrained = !isDrained;
      for (const block of blocks)
        (isDrained ? drainBlock : undrainBlock)(machine.files, place, 'default', block);
    },
  };
}

test('no scan of the run directory runs more than one slice in a turn of the event loop', async () => {
  const { counted, run, start } = filled(600);
  for (const scan of [run.listAddresses, run.podUse, () => start().collect(false)]) {
    const { operations, maxInOneTurn } = await counted.measure(scan);
    expect(operations).toBeGreaterThan(mostPerTurn);
    expect(maxInOneTurn).toBeLessThan(mostPerTurn);
  }
});

test('a listing has each address once and in order, while blocks close and reopen', async () => {
  const { counted, run, moveBlocks } = filled(300);
  const expected = run.addresses();
  const numbers = expected.map(({ address }) => prefixOf(`${address}/32`).value);
  expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => Number(a - b)));
  expect(expected).toHaveLength(300);
  await counted.measure(
    async () => expect(await run.listAddresses()).toEqual(expected),
    moveBlocks,
  );
});

test('a listing of one block reads no other', async () => {
  const { counted, run } = filled(300);
  const block = prefixOf('10.1.0.32/28');
  const { operations } = await counted.measure(async () =>
    expect(run.addresses((_, prefix) => covers(block, prefix))).toHaveLength(16),
  );
  expect(operations).toBeLessThan(100);
});

test('a start restores the claims of an interrupted leak collection before it checks for leaks, while blocks close and reopen', async () => {
  const { machine, counted, run, start, moveBlocks } = filled(300);
  const listed = listAttachments(machine.files, machine.place);
  for (const { claim, record } of typeof listed === 'string'
    ? []
    : listed.flatMap((each) => each.claims))
    if (record !== undefined) setAside(machine.files, machine.place, claim, record);
  expect(run.addresses()).toEqual([]);
  machine.directories.clear();
  await counted.measure(async () => {
    const { leaks } = await start().collect(true);
    expect(leaks.filter(({ address }) => address !== undefined)).toHaveLength(300);
  }, moveBlocks);
});

test('a cooldown that begins during a long sweep is not ended by it', async () => {
  const { machine, counted, start } = filled(100);
  machine.publishPool(30_000);
  const upkeep = start(false);
  await upkeep.collect(true);
  let isDeleted = false;
  const sweeping = counted.measure(
    () => upkeep.runPeriodic(),
    () => {
      if (isDeleted) return;
      isDeleted = true;
      machine.advanceClock(60_000);
      machine.del('c0');
    },
  );
  await sweeping;
  expect(machine.files.tree().filter((name) => name.includes('/resting/10.'))).not.toEqual([]);
});

test.each([
  [100, [true, true, true, true]],
  [1_300, [false, true, false, true]],
])(
  'with %i addresses, the run directory is swept in these consecutive minutes: %j',
  async (count, expected) => {
    const { counted, start } = filled(count);
    const upkeep = start(false);
    await upkeep.collect(true);
    for (const sweeps of expected)
      expect((await counted.measure(upkeep.runPeriodic)).operations > 0).toBe(sweeps);
  },
);

test('the first sweep of the run directory ends when the agent stops', async () => {
  const { counted, start } = filled(300);
  const upkeep = start();
  upkeep.stop();
  expect((await counted.measure(upkeep.runPeriodic)).operations).toBe(0);
});
