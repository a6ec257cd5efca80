/** What the next agent does after one was killed before any one of its writes to files or notes. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { RunDirectory } from './runDirectory.ts';
import {
  block,
  claimAddress,
  notes,
  openRunDirs,
  poolDir,
  published,
  runDir,
  runUntilCrash,
  setUp,
  start,
  takeEvents,
  tearDown,
  wiped,
  withdrawn,
} from './testRun.ts';

beforeEach(setUp);
afterEach(tearDown);

test('an agent that is killed at any write while it closes all blocks finishes closing them after a restart', () => {
  const closeAll = (run: RunDirectory): void => {
    for (const each of must(run.discoverBlocks())) run.close(each);
  };
  for (let changes = 0, isDone = false; !isDone; changes++) {
    start().publish(block);
    claimAddress('10.0.1.5');
    openRunDirs.pop()?.stop();
    isDone = runUntilCrash(changes, closeAll);
    closeAll(start());
    expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26'))).toBe(false);
    expect(existsSync(join(poolDir, 'draining/10.0.1.0_26/10.0.1.5'))).toBe(true);
    tearDown();
    setUp();
  }
});

describe('after the agent is killed at any write', () => {
  test('an interrupted publication of a block is not mistaken for a wipe', async () => {
    let survived = false;
    for (let changes = 0; !survived; changes++) {
      rmSync(runDir, { recursive: true, force: true });
      notes.entries.clear();
      survived = runUntilCrash(changes, (run) => run.publish(block));
      await takeEvents();
      start().publish(block);
      expect(await takeEvents()).toEqual([published]);
      openRunDirs.pop()?.stop();
    }
  });

  test('an interrupted withdrawal of a block is completed', async () => {
    let survived = false;
    for (let changes = 0; !survived; changes++) {
      rmSync(runDir, { recursive: true, force: true });
      notes.entries.clear();
      start().publish(block);
      openRunDirs.pop()?.stop();
      survived = runUntilCrash(changes, (run) => run.withdraw(block));
      await takeEvents();
      const run = start();
      run.withdraw(block);
      expect(await takeEvents()).toEqual([withdrawn]);
      run.publish(block);
      expect(await takeEvents()).toEqual([published]);
      run.stop();
    }
  });
});

describe('after the agent is killed at any write and its database is rolled back', () => {
  const copy = (): ReadonlyMap<string, string> => new Map(notes.entries);

  test.each(['publish', 'withdraw'] as const)(
    'an interrupted %s of a block is not mistaken for a wipe',
    async (goal) => {
      let isOver = false;
      for (let changes = 0; !isOver; changes++) {
        rmSync(runDir, { recursive: true, force: true });
        notes.entries.clear();
        const states = [copy()];
        if (goal === 'withdraw') {
          start().publish(block);
          openRunDirs.pop()?.stop();
          states.push(copy());
        }
        isOver = runUntilCrash(changes, (run) => run[goal](block));
        for (const state of states) {
          await takeEvents();
          notes.entries.clear();
          for (const [name, text] of state) notes.entries.set(name, text);
          const run = start();
          run.publish(block);
          const all = await takeEvents();
          expect(all).not.toContainEqual(wiped);
          if (all[0] !== undefined) expect([published, withdrawn]).toContainEqual(all[0]);
          run.stop();
        }
      }
    },
  );
});
