/** What the agent reports when parts of the run directory or the database are lost while containers may be live. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { RunDirectory } from './runDirectory.ts';
import {
  block,
  bootId,
  claimAddress,
  create,
  events,
  notes,
  openRunDirs,
  poolDir,
  published,
  releaseAddress,
  runDir,
  setUp,
  spyOnFiles,
  start,
  takeEvents,
  tearDown,
  wiped,
  withdrawn,
} from './testRun.ts';

beforeEach(setUp);
afterEach(tearDown);

describe('a wipe of only the symbolic links in the run directory', () => {
  const path = (area: string): string => join(poolDir, area, '10.0.1.0_26');

  /** `find -type l -delete`: all of them, or what is not spared. */
  function removeLinks(spared: readonly string[] = []): void {
    for (const entry of readdirSync(runDir, { recursive: true, withFileTypes: true })) {
      const each = join(entry.parentPath, entry.name);
      if (entry.isSymbolicLink() && !spared.some((name) => each.includes(name))) rmSync(each);
    }
  }

  test('closes the block at the next poll, and is reported again after a restart', async () => {
    const run = start();
    run.publish(block);
    await takeEvents();
    claimAddress('10.0.1.5');
    removeLinks();
    run.poll();
    run.poll();
    const lost = { type: 'wiped', ...block, lost: 'entries', request: 0 };
    await new Promise((resolve) => setImmediate(resolve));
    expect(events.splice(0).filter(({ type }) => type === 'wiped')).toEqual([lost]);
    expect(existsSync(path('draining'))).toBe(true);
    run.stop();
    start().publish(block);
    expect(await takeEvents()).toEqual([wiped]);
    expect(existsSync(path('draining'))).toBe(true);
  });

  test.each(['publish', 'close', 'withdraw'] as const)(
    'while the agent is down is detected by the next %s, and the block is not mistaken for empty',
    async (goal) => {
      start().publish(block);
      await takeEvents();
      claimAddress('10.0.1.5');
      openRunDirs.pop()?.stop();
      removeLinks();
      const run = start({ wallMs: () => Date.now() + 3_600_000 });
      rmSync(join(path('blocks'), '10.0.1.5'), { recursive: true, force: true });
      run[goal](block);
      run.withdraw(block);
      run.poll();
      const all = await takeEvents();
      expect(all).toContainEqual(wiped);
      expect(all).not.toContainEqual(withdrawn);
      expect(existsSync(path('draining'))).toBe(true);
    },
  );

  test('at any step of a withdrawal prevents the block from being reported as withdrawn', async () => {
    let wipes = 0;
    for (const between of [0, 2, 4, 6]) {
      for (let step = 0, isOver = false; !isOver; step++) {
        rmSync(runDir, { recursive: true, force: true });
        notes.entries.clear();
        start().publish(block);
        claimAddress('10.0.1.5');
        openRunDirs.pop()?.stop();
        await takeEvents();
        const mark = join(poolDir, 'marks/10.0.1.0_26');
        let at = 0;
        let wasThere = false;
        const files = spyOnFiles((file) => {
          if (!/\/(draining|marks|prepared)\b/.test(file)) return;
          // The sweep removes the empty directories of addresses.
          if (at === step)
            for (const area of ['blocks', 'draining']) releaseAddress('10.0.1.5', area);
          if (at === step + between) {
            wasThere = readdirSync(join(poolDir, 'marks')).length > 0;
            rmSync(mark, { force: true });
          }
          at += 1;
        });
        const run = start({ files });
        run.withdraw(block);
        const all = await takeEvents();
        isOver = at <= step;
        if (wasThere) expect(all).not.toContainEqual(withdrawn);
        if (all.some((event) => String(event) === String(wiped))) wipes += 1;
        run.stop();
      }
    }
    expect(wipes).toBeGreaterThan(10);
  });
});

describe('when the database, but not the run directory, is rolled back', () => {
  /** Runs `before` and `since`, and restarts with the database as it was between the two. */
  async function goBack(before: () => void, since: () => void): Promise<RunDirectory> {
    before();
    const kept = new Map(notes.entries);
    since();
    for (const run of openRunDirs.splice(0)) run.stop();
    await takeEvents();
    notes.entries.clear();
    for (const [name, text] of kept) notes.entries.set(name, text);
    return start({ wallMs: () => Date.now() + 3_600_000 });
  }

  test('to before a withdrawal, the block is published again and no wipe is reported', async () => {
    const run = await goBack(
      () => start().publish(block),
      () => openRunDirs[0]?.withdraw(block),
    );
    run.publish(block);
    expect(await takeEvents()).toEqual([published]);
    expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26'))).toBe(true);
  });

  test('to the withdrawal of a block that has since reopened, the block stays open', async () => {
    const run = await goBack(
      () => {
        start().publish(block);
        openRunDirs[0]?.withdraw(block);
      },
      () => {
        openRunDirs[0]?.publish(block);
        claimAddress('10.0.1.5');
      },
    );
    run.publish(block);
    expect(await takeEvents()).toContainEqual(published);
    expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26/10.0.1.5'))).toBe(true);
  });

  test('to before a closed block was first published, the block is withdrawn once it is empty', async () => {
    const run = await goBack(
      () => undefined,
      () => {
        start().publish(block);
        claimAddress('10.0.1.5');
        openRunDirs[0]?.close(block);
      },
    );
    run.publish(block);
    expect(await takeEvents()).not.toContainEqual(published);
    releaseAddress('10.0.1.5', 'draining');
    run.poll();
    expect(await takeEvents()).toContainEqual(withdrawn);
  });

  test('and a block was wiped meanwhile, the wipe is still detected', async () => {
    const run = await goBack(
      () => undefined,
      () => start().publish(block),
    );
    rmSync(join(poolDir, 'blocks/10.0.1.0_26'), { recursive: true });
    run.publish(block);
    expect(await takeEvents()).toEqual([wiped]);
  });

  test('and the whole run directory was wiped before or after, no block opens', async () => {
    const other = { pool: 'default', prefix: '10.0.2.0/26' };
    for (const isWipedFirst of [true, false]) {
      rmSync(runDir, { recursive: true, force: true });
      notes.entries.clear();
      const run = await goBack(
        () => start().publish(block),
        () => {
          openRunDirs[0]?.publish(other);
          if (!isWipedFirst) return;
          rmSync(join(runDir, bootId), { recursive: true });
          openRunDirs[0]?.poll();
          openRunDirs[0]?.publish({ pool: 'default', prefix: '10.0.3.0/26' });
        },
      );
      run.stop();
      if (!isWipedFirst) rmSync(join(runDir, bootId), { recursive: true });
      const again = start();
      again.publish(block);
      again.publish(other);
      expect(await takeEvents()).toEqual([wiped, ['wiped', '10.0.2.0/26']]);
      again.stop();
    }
  });

  test('and one start cannot write the block journal, later starts still publish the block', async () => {
    const withdraw = (): void => openRunDirs[0]?.withdraw(block);
    await goBack(() => start().publish(block), withdraw);
    openRunDirs.pop()?.stop();
    notes.entries.clear();
    notes.full = true;
    start().stop();
    notes.full = false;
    const run = start();
    run.publish(block);
    expect(await takeEvents()).toEqual([published]);
    run.stop();
    start().publish(block);
    expect(await takeEvents()).toEqual([published]);
  });
});

test('the agent refuses a run directory with an older layout, because containers may have addresses in it', () => {
  start().stop();
  const path = join(poolDir, 'pool.json');
  writeFileSync(path, readFileSync(path, 'utf8').replace(/"layout":\d+/, '"layout":1'));
  expect(create()).toMatchObject({
    ok: false,
    error: {
      code: 'run-directory',
      message: expect.stringMatching(/older version .*containers started since boot.* reboot it/),
    },
  });
});
