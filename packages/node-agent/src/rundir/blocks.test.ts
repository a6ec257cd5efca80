import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ok } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nodeFiles } from './nodeFiles.ts';
import {
  block,
  bootId,
  free,
  notes,
  open,
  pods,
  pool,
  published,
  runDir,
  setUp,
  start,
  take,
  tearDown,
  told,
  wiped,
  withdrawn,
} from './testRun.ts';

beforeEach(setUp);
afterEach(tearDown);

describe('a block', () => {
  test('is published once, and again after a restart it is simply there', async () => {
    start().publish(block);
    expect(await told()).toEqual([published]);
    take('10.0.1.5');
    open.pop()?.stop();
    const run = start();
    run.publish(block);
    run.poll();
    expect(await told()).toEqual([
      published,
      { type: 'usage', blocks: [{ ...block, used: 1, isOpen: true }] },
    ]);
  });

  test('that vanished under a running node is wiped, once and also after a restart', async () => {
    const run = start();
    run.publish(block);
    await told();
    rmSync(join(runDir, bootId), { recursive: true });
    run.poll();
    run.poll();
    expect((await told()).filter((event) => Array.isArray(event))).toEqual([wiped]);
    run.stop();
    start().publish(block);
    expect(await told()).toEqual([wiped]);
  });

  test('that another member left open takes no new addresses, and goes when it is empty', async () => {
    start().publish(block);
    await told();
    take('10.0.1.5');
    open.pop()?.stop();
    notes.kept.clear();
    const run = start({ wallMs: () => Date.now() + 3_600_000 });
    expect(run.found()).toEqual(ok([{ ...block, used: 1 }]));
    expect(existsSync(join(pods, 'blocks/10.0.1.0_26'))).toBe(true);
    run.close(block);
    run.withdraw(block);
    expect(existsSync(join(pods, 'blocks/10.0.1.0_26'))).toBe(false);
    expect(existsSync(join(pods, 'draining/10.0.1.0_26/10.0.1.5'))).toBe(true);
    expect(run.problems()).toMatchObject([heldUp('addresses still in use: 1')]);
    free('10.0.1.5', 'draining');
    run.poll();
    expect(await told()).toContainEqual(withdrawn);
  });

  test('that is found tells its use from then on, whatever is said about it', async () => {
    start().publish(block);
    await told();
    take('10.0.1.5');
    open.pop()?.stop();
    const run = start();
    expect(run.found()).toEqual(ok([{ ...block, used: 1 }]));
    run.poll();
    expect(await told()).toEqual([
      { type: 'usage', blocks: [{ ...block, used: 1, isOpen: true }] },
    ]);
    free('10.0.1.5', 'blocks');
    run.poll();
    expect(await told()).toEqual([
      { type: 'usage', blocks: [{ ...block, used: 0, isOpen: true }] },
    ]);
    expect(run.problems()).toEqual([]);
  });

  test('that a killed agent was closing is closed before anybody is asked whose it is', () => {
    start().publish(block);
    open.pop()?.stop();
    notes.kept.set('block default 10.0.1.0/26', `closed ${bootId}`);
    expect(start().found()).toEqual(ok([{ ...block, used: 0 }]));
    expect(existsSync(join(pods, 'blocks/10.0.1.0_26'))).toBe(false);
  });

  test('is closed though the database refuses the note, and does not open again', async () => {
    const run = start();
    run.publish(block);
    take('10.0.1.5');
    notes.full = true;
    run.close(block);
    expect(existsSync(join(pods, 'blocks/10.0.1.0_26'))).toBe(false);
    expect(run.problems()).toMatchObject([heldUp('disk full')]);
    run.stop();
    notes.full = false;
    start().publish(block);
    expect(existsSync(join(pods, 'draining/10.0.1.0_26/10.0.1.5'))).toBe(true);
  });

  test('is closed at once though it is to be withdrawn and the database refuses that note', async () => {
    const run = start();
    run.publish(block);
    await told();
    notes.full = true;
    run.withdraw(block);
    run.close(block);
    expect(existsSync(join(pods, 'blocks/10.0.1.0_26'))).toBe(false);
    expect(await told()).not.toContainEqual(withdrawn);
    notes.full = false;
    run.poll();
    expect(await told()).toContainEqual(withdrawn);
  });

  test('of a pool that this cluster does not have is found, and plugins find no such pool', async () => {
    start().publish(block);
    await told();
    take('10.0.1.5');
    open.pop()?.stop();
    notes.kept.clear();
    const run = start({ pools: [{ ...pool, name: 'another' }] });
    expect(existsSync(join(pods, 'pool.json'))).toBe(false);
    expect(run.found()).toEqual(ok([{ ...block, used: 1 }]));
    run.close(block);
    expect(existsSync(join(pods, 'blocks/10.0.1.0_26'))).toBe(false);
    expect(run.addresses()).toMatchObject([{ address: '10.0.1.5', container: 'c1' }]);
  });

  test('that cannot be read keeps the agent from starting: it would stay open unseen', () => {
    start().publish(block);
    open.pop()?.stop();
    const readdir = (path: string): ReturnType<typeof nodeFiles.readdir> =>
      path.endsWith('default/blocks') ? 'EIO' : nodeFiles.readdir(path);
    const found = start({ files: { ...nodeFiles, readdir } }).found();
    expect(found).toMatchObject({ ok: false, error: { code: 'run-directory' } });
    expect(found.ok ? '' : found.error.message).toContain('EIO');
  });

  test('of an earlier boot is published anew', async () => {
    start().publish(block);
    open.pop()?.stop();
    await told();
    start({ bootId: 'fedcba98-7654-3210-fedc-ba9876543210' }).publish(block);
    expect(await told()).toEqual([published]);
  });

  test('is not published while the database refuses the note, and is as soon as it does not', async () => {
    const run = start();
    notes.full = true;
    run.publish(block);
    expect(run.problems()).toMatchObject([heldUp('disk full')]);
    run.poll();
    expect((await told()).filter((event) => Array.isArray(event))).toEqual([]);
    notes.full = false;
    run.poll();
    expect(run.problems()).toEqual([]);
    expect(await told()).toContainEqual(published);
  });

  test('is withdrawn when it is empty and rested', async () => {
    let now = Date.now();
    const run = start({ wallMs: () => now });
    run.publish(block);
    await told();
    take('10.0.1.5');
    run.close(block);
    run.withdraw(block);
    run.withdraw(block);
    expect(run.problems()).toMatchObject([heldUp('addresses still in use: 1')]);
    free('10.0.1.5', 'draining');
    mkdirSync(join(pods, 'resting/10.0.1.5'));
    run.poll();
    expect(run.problems()).toMatchObject([{ cause: 'cooldown' }]);
    expect((await told()).filter((event) => Array.isArray(event))).toEqual([]);
    now += 31_000;
    run.poll();
    expect(await told()).toContainEqual(withdrawn);
    expect(nodeFiles.readdir(join(pods, 'draining'))).toEqual([]);
    run.publish(block);
    expect(await told()).toEqual([published]);
  });

  test('stays open when it came into use after the count that led to its withdrawal', async () => {
    const run = start();
    run.publish(block);
    await told();
    take('10.0.1.5');
    // As the reducer's effect comes in, with fields of its own.
    run.withdraw({ ...block, ...{ type: 'withdrawBlock' } });
    expect((await told()).slice(-2)).toEqual([
      { type: 'usage', blocks: [{ ...block, used: 1, isOpen: true }] },
      published,
    ]);
    expect(nodeFiles.readdir(join(pods, 'blocks'))).toHaveLength(1);
    free('10.0.1.5', 'blocks');
    run.withdraw(block);
    expect(await told()).toContainEqual(withdrawn);
  });

  test('that was never published is withdrawn at once', async () => {
    start().withdraw(block);
    expect(await told()).toEqual([withdrawn]);
  });

  test('that is closed keeps its addresses and takes no new ones; after a restart it goes when it is empty', async () => {
    const run = start();
    run.publish(block);
    take('10.0.1.5');
    run.close(block);
    run.poll();
    expect(await told()).toEqual([published, { type: 'usage', blocks: [{ ...block, used: 1 }] }]);
    expect(nodeFiles.readdir(join(pods, 'blocks'))).toEqual([]);
    run.stop();
    const again = start();
    again.publish(block);
    expect(await told()).toEqual([]);
    expect(again.addresses()).toMatchObject([{ address: '10.0.1.5', container: 'c1' }]);
    expect(again.problems()).toMatchObject([heldUp('addresses still in use: 1')]);
  });
});

test('after a wipe blocks open that come from reserve just now, unless a note says that they were open', async () => {
  const [empty, noted, fresh] = ['10.0.4.0/26', '10.0.5.0/26', '10.0.2.0/26'];
  const first = start();
  first.publish(block);
  first.publish({ pool: 'default', prefix: empty });
  first.publish({ pool: 'default', prefix: noted });
  for (const prefix of [empty, noted]) first.withdraw({ pool: 'default', prefix });
  await told();
  first.stop();
  rmSync(join(runDir, bootId), { recursive: true });
  const run = start();
  run.publish({ ...block, isNew: true });
  for (const prefix of [empty, fresh]) run.publish({ pool: 'default', prefix, isNew: true });
  // It is committed, and noted as empty: the note may be older than its containers, so the alarm goes first.
  run.publish({ pool: 'default', prefix: noted });
  const events = (await told()).filter((event) => Array.isArray(event));
  const doubtful = ['wiped', 'withdrawn'].map((what) => [what, noted]);
  expect(events).toEqual([wiped, ['published', empty], ['published', fresh], ...doubtful]);
});

function heldUp(detail: string): object {
  return { cause: 'block', args: { detail: expect.stringContaining(detail) } };
}
