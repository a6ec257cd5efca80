import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ok } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nodeFiles } from './nodeFiles.ts';
import {
  block,
  bootId,
  claimAddress,
  notes,
  openRunDirs,
  pool,
  poolDir,
  published,
  releaseAddress,
  runDir,
  setUp,
  start,
  takeEvents,
  tearDown,
  wiped,
  withdrawn,
} from './testRun.ts';

beforeEach(setUp);
afterEach(tearDown);

describe('a block in the run directory', () => {
  test('stays published with its claims across a restart', async () => {
    start().publish(block);
    expect(await takeEvents()).toEqual([published]);
    claimAddress('10.0.1.5');
    openRunDirs.pop()?.stop();
    const run = start();
    run.publish(block);
    run.poll();
    expect(await takeEvents()).toEqual([
      published,
      { type: 'usage', blocks: [{ ...block, used: 1, isOpen: true }] },
    ]);
  });

  test('that vanishes under a running agent is reported as wiped once, and again after a restart', async () => {
    const run = start();
    run.publish(block);
    await takeEvents();
    rmSync(join(runDir, bootId), { recursive: true });
    run.poll();
    run.poll();
    expect((await takeEvents()).filter((event) => Array.isArray(event))).toEqual([wiped]);
    run.stop();
    start().publish(block);
    expect(await takeEvents()).toEqual([wiped]);
  });

  test('that an earlier member left open can be closed, and is withdrawn once it is empty', async () => {
    start().publish(block);
    await takeEvents();
    claimAddress('10.0.1.5');
    openRunDirs.pop()?.stop();
    notes.entries.clear();
    const run = start({ wallMs: () => Date.now() + 3_600_000 });
    expect(run.discoverBlocks()).toEqual(ok([{ ...block, used: 1 }]));
    expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26'))).toBe(true);
    run.close(block);
    run.withdraw(block);
    expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26'))).toBe(false);
    expect(existsSync(join(poolDir, 'draining/10.0.1.0_26/10.0.1.5'))).toBe(true);
    expect(run.problems()).toMatchObject([heldUp('addresses still in use: 1')]);
    releaseAddress('10.0.1.5', 'draining');
    run.poll();
    expect(await takeEvents()).toContainEqual(withdrawn);
  });

  test("that exists at the agent's start has its usage reported, even before the reducer sets a goal for it", async () => {
    start().publish(block);
    await takeEvents();
    claimAddress('10.0.1.5');
    openRunDirs.pop()?.stop();
    const run = start();
    expect(run.discoverBlocks()).toEqual(ok([{ ...block, used: 1 }]));
    run.poll();
    expect(await takeEvents()).toEqual([
      { type: 'usage', blocks: [{ ...block, used: 1, isOpen: true }] },
    ]);
    releaseAddress('10.0.1.5', 'blocks');
    run.poll();
    expect(await takeEvents()).toEqual([
      { type: 'usage', blocks: [{ ...block, used: 0, isOpen: true }] },
    ]);
    expect(run.problems()).toEqual([]);
  });

  test('that a killed agent was closing is closed as soon as the next start finds it', () => {
    start().publish(block);
    openRunDirs.pop()?.stop();
    notes.entries.set('block default 10.0.1.0/26', `closed ${bootId}`);
    expect(start().discoverBlocks()).toEqual(ok([{ ...block, used: 0 }]));
    expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26'))).toBe(false);
  });

  test('is closed although the block journal cannot be written, and stays closed after a restart', async () => {
    const run = start();
    run.publish(block);
    claimAddress('10.0.1.5');
    notes.full = true;
    run.close(block);
    expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26'))).toBe(false);
    expect(run.problems()).toMatchObject([heldUp('disk full')]);
    run.stop();
    notes.full = false;
    start().publish(block);
    expect(existsSync(join(poolDir, 'draining/10.0.1.0_26/10.0.1.5'))).toBe(true);
  });

  test('is closed immediately, but not withdrawn, while the block journal cannot be written', async () => {
    const run = start();
    run.publish(block);
    await takeEvents();
    notes.full = true;
    run.withdraw(block);
    run.close(block);
    expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26'))).toBe(false);
    expect(await takeEvents()).not.toContainEqual(withdrawn);
    notes.full = false;
    run.poll();
    expect(await takeEvents()).toContainEqual(withdrawn);
  });

  test('of an unknown pool is found and can be closed, and its pool is hidden from plugins', async () => {
    start().publish(block);
    await takeEvents();
    claimAddress('10.0.1.5');
    openRunDirs.pop()?.stop();
    notes.entries.clear();
    const run = start({ pools: [{ ...pool, name: 'another' }] });
    expect(existsSync(join(poolDir, 'pool.json'))).toBe(false);
    expect(run.discoverBlocks()).toEqual(ok([{ ...block, used: 1 }]));
    run.close(block);
    expect(existsSync(join(poolDir, 'blocks/10.0.1.0_26'))).toBe(false);
    expect(run.addresses()).toMatchObject([{ address: '10.0.1.5', container: 'c1' }]);
  });

  test('that cannot be read stops the start, because it could stay open unnoticed', () => {
    start().publish(block);
    openRunDirs.pop()?.stop();
    const readdir = (path: string): ReturnType<typeof nodeFiles.readdir> =>
      path.endsWith('default/blocks') ? 'EIO' : nodeFiles.readdir(path);
    const found = start({ files: { ...nodeFiles, readdir } }).discoverBlocks();
    expect(found).toMatchObject({ ok: false, error: { code: 'run-directory' } });
    expect(found.ok ? '' : found.error.message).toContain('EIO');
  });

  test('of an earlier boot is published anew', async () => {
    start().publish(block);
    openRunDirs.pop()?.stop();
    await takeEvents();
    start({ bootId: 'fedcba98-7654-3210-fedc-ba9876543210' }).publish(block);
    expect(await takeEvents()).toEqual([published]);
  });

  test('is not published until the block journal can be written', async () => {
    const run = start();
    notes.full = true;
    run.publish(block);
    expect(run.problems()).toMatchObject([heldUp('disk full')]);
    run.poll();
    expect((await takeEvents()).filter((event) => Array.isArray(event))).toEqual([]);
    notes.full = false;
    run.poll();
    expect(run.problems()).toEqual([]);
    expect(await takeEvents()).toContainEqual(published);
  });

  test('is withdrawn once it is empty and past its cooldown', async () => {
    let now = Date.now();
    const run = start({ wallMs: () => now });
    run.publish(block);
    await takeEvents();
    claimAddress('10.0.1.5');
    run.close(block);
    run.withdraw(block);
    run.withdraw(block);
    expect(run.problems()).toMatchObject([heldUp('addresses still in use: 1')]);
    releaseAddress('10.0.1.5', 'draining');
    mkdirSync(join(poolDir, 'resting/10.0.1.5'));
    run.poll();
    expect(run.problems()).toMatchObject([{ cause: 'cooldown' }]);
    expect((await takeEvents()).filter((event) => Array.isArray(event))).toEqual([]);
    now += 31_000;
    run.poll();
    expect(await takeEvents()).toContainEqual(withdrawn);
    expect(nodeFiles.readdir(join(poolDir, 'draining'))).toEqual([]);
    run.publish(block);
    expect(await takeEvents()).toEqual([published]);
  });

  test('stays open if an address was allocated after the decision to withdraw it', async () => {
    const run = start();
    run.publish(block);
    await takeEvents();
    claimAddress('10.0.1.5');
    // The reducer's effect has further fields, such as its type.
    run.withdraw({ ...block, ...{ type: 'withdrawBlock' } });
    expect((await takeEvents()).slice(-2)).toEqual([
      { type: 'usage', blocks: [{ ...block, used: 1, isOpen: true }] },
      published,
    ]);
    expect(nodeFiles.readdir(join(poolDir, 'blocks'))).toHaveLength(1);
    releaseAddress('10.0.1.5', 'blocks');
    run.withdraw(block);
    expect(await takeEvents()).toContainEqual(withdrawn);
  });

  test('that was never published is withdrawn at once', async () => {
    start().withdraw(block);
    expect(await takeEvents()).toEqual([withdrawn]);
  });

  test('that is closed keeps its addresses, and stays closed after a restart while they are in use', async () => {
    const run = start();
    run.publish(block);
    claimAddress('10.0.1.5');
    run.close(block);
    run.poll();
    expect(await takeEvents()).toEqual([
      published,
      { type: 'usage', blocks: [{ ...block, used: 1 }] },
    ]);
    expect(nodeFiles.readdir(join(poolDir, 'blocks'))).toEqual([]);
    run.stop();
    const again = start();
    again.publish(block);
    expect(await takeEvents()).toEqual([]);
    expect(again.addresses()).toMatchObject([{ address: '10.0.1.5', container: 'c1' }]);
    expect(again.problems()).toMatchObject([heldUp('addresses still in use: 1')]);
  });
});

test('after a wipe, only blocks that are newly taken from the reserve open, unless the block journal lists them as open', async () => {
  const [empty, noted, fresh] = ['10.0.4.0/26', '10.0.5.0/26', '10.0.2.0/26'];
  const first = start();
  first.publish(block);
  first.publish({ pool: 'default', prefix: empty });
  first.publish({ pool: 'default', prefix: noted });
  for (const prefix of [empty, noted]) first.withdraw({ pool: 'default', prefix });
  await takeEvents();
  first.stop();
  rmSync(join(runDir, bootId), { recursive: true });
  const run = start();
  run.publish({ ...block, isNew: true });
  for (const prefix of [empty, fresh]) run.publish({ pool: 'default', prefix, isNew: true });
  // The register has this block as open, and the journal as empty. That entry may predate its containers, so the alarm comes first.
  run.publish({ pool: 'default', prefix: noted });
  const events = (await takeEvents()).filter((event) => Array.isArray(event));
  const doubtful = ['wiped', 'withdrawn'].map((what) => [what, noted]);
  expect(events).toEqual([wiped, ['published', empty], ['published', fresh], ...doubtful]);
});

function heldUp(detail: string): object {
  return { cause: 'block', args: { detail: expect.stringContaining(detail) } };
}
