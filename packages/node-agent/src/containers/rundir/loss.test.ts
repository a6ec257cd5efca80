/** An operator accepts a loss, and so confirms that no live container has an address that the run directory lost. */
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { parseAddress } from '@hedgerow/core/address';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { machineNamespaces } from '../leaks/index.ts';
import type { RunDirectory } from './runDirectory.ts';
import {
  block,
  bootId,
  claimAddress,
  notes,
  openRunDirs,
  poolDir,
  published,
  releaseAddress,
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

const accepted = { type: 'lossAccepted' };
const other = { pool: 'default', prefix: '10.0.2.0/26' };
const later = { wallMs: (): number => Date.now() + 3_600_000 };

/** Allocates an address of the block, stops the agent, and wipes the whole run directory. */
async function wipeAll(): Promise<void> {
  start().publish(block);
  claimAddress('10.0.1.5');
  openRunDirs.pop()?.stop();
  await takeEvents();
  rmSync(join(runDir, bootId), { recursive: true });
}

function removeLinks(): void {
  for (const entry of readdirSync(runDir, { recursive: true, withFileTypes: true })) {
    if (entry.isSymbolicLink()) rmSync(join(entry.parentPath, entry.name));
  }
}

test('after an operator accepts a wipe, blocks open again, even without a journal entry or after a restart', async () => {
  await wipeAll();
  const run = start();
  run.publish(block);
  run.publish(other);
  expect(await takeEvents()).toEqual([wiped, ['wiped', '10.0.2.0/26']]);
  expect(await run.loss.report()).toEqual({
    lost: [
      { ...block, lost: 'block' },
      { ...other, lost: 'notes' },
    ],
  });
  expect(await run.loss.accept()).toMatchObject({ ok: true });
  expect(await takeEvents()).toEqual([accepted, withdrawn, ['withdrawn', '10.0.2.0/26']]);
  run.publish(block);
  expect(await takeEvents()).toEqual([published]);
  run.stop();
  const again = start();
  again.publish(block);
  again.publish({ pool: 'default', prefix: '10.0.3.0/26' });
  expect(await takeEvents()).toEqual([published, ['published', '10.0.3.0/26']]);
  expect(await again.loss.accept()).toEqual({ ok: true, value: { lost: [] } });
});

test('a second wipe is detected after an operator has accepted the first', async () => {
  await wipeAll();
  const run = start();
  run.publish(block);
  must(await run.loss.accept());
  run.publish(block);
  await takeEvents();
  claimAddress('10.0.1.5');
  rmSync(join(runDir, bootId), { recursive: true });
  run.publish(other);
  run.poll();
  expect(await takeEvents()).toEqual(expect.arrayContaining([wiped, ['wiped', '10.0.2.0/26']]));
  run.stop();
  start().publish(block);
  expect(await takeEvents()).toEqual([wiped]);
});

test('after an accepted loss, a partly wiped block is withdrawn once its remaining addresses are released', async () => {
  start().publish(block);
  claimAddress('10.0.1.5');
  openRunDirs.pop()?.stop();
  rmSync(join(poolDir, 'marks/10.0.1.0_26'));
  const run = start(later);
  run.publish(block);
  expect(await takeEvents()).toContainEqual(wiped);
  must(await run.loss.accept());
  run.poll();
  expect(await takeEvents()).not.toContainEqual(withdrawn);
  expect(existsSync(join(poolDir, 'draining/10.0.1.0_26/10.0.1.5'))).toBe(true);
  releaseAddress('10.0.1.5', 'draining');
  run.poll();
  expect(await takeEvents()).toContainEqual(withdrawn);
});

describe('addresses whose attachment records were deleted', () => {
  const stray = { pool: 'default', prefix: '10.0.1.5/32', lost: 'record' };
  function removeRecords(): RunDirectory {
    start().publish(block);
    claimAddress('10.0.1.5');
    rmSync(join(runDir, bootId, 'attachments'), { recursive: true });
    mkdirSync(join(runDir, bootId, 'attachments'));
    openRunDirs.pop()?.stop();
    return start();
  }
  const isTaken = (): boolean => existsSync(join(poolDir, 'blocks/10.0.1.0_26/10.0.1.5'));

  test('are released when an operator accepts the loss, and their block stays open', async () => {
    const run = removeRecords();
    run.publish(block);
    await run.collect(false);
    expect(isTaken()).toBe(true);
    expect(run.problems().map(({ cause }) => cause)).toContain('records-lost');
    expect(await run.loss.accept()).toEqual({ ok: true, value: { lost: [stray] } });
    expect(isTaken()).toBe(false);
    expect(run.problems()).toEqual([]);
    expect(await takeEvents()).not.toContainEqual(withdrawn);
    expect(await run.loss.accept()).toEqual({ ok: true, value: { lost: [] } });
  });

  test('stay while a namespace cannot be inspected, unless the operator overrides that', async () => {
    removeRecords().stop();
    const { loss } = start({ inUse: async () => ({ addresses: [], unseen: '/run/netns/a' }) });
    const message = expect.stringMatching(/\/run\/netns\/a.*ignoreBlind/);
    expect(await loss.accept()).toMatchObject({ ok: false, error: { code: 'blind', message } });
    expect(isTaken()).toBe(true);
    expect(await loss.accept(true)).toMatchObject({ ok: true, value: { unseen: '/run/netns/a' } });
    expect(isTaken()).toBe(false);
  });

  test('stay while a process uses one of them, but not if it uses another address of the block', async () => {
    const run = removeRecords();
    const inUse = async (text: string) => ({
      addresses: [{ address: must(parseAddress(text)), text, process: '7' }],
    });
    expect(await run.loss.report()).toEqual({ lost: [stray] });
    run.stop();
    const refused = await start({ inUse: () => inUse('10.0.1.5') }).loss.accept();
    expect(refused).toMatchObject({ ok: false, error: { code: 'in-use' } });
    expect(isTaken()).toBe(true);
    expect(await start({ inUse: () => inUse('10.0.1.6') }).loss.accept()).toMatchObject({
      ok: true,
    });
    expect(isTaken()).toBe(false);
  });
});

describe('accepting a wipe is refused', () => {
  test('while a running container has an address of a lost block', async () => {
    await wipeAll();
    const address = must(parseAddress('10.0.1.5'));
    const inUse = async () => ({ addresses: [{ address, text: '10.0.1.5', process: '77' }] });
    const run = start({ inUse });
    run.publish(block);
    const refused = await run.loss.accept();
    expect(refused).toMatchObject({ ok: false, error: { code: 'in-use' } });
    expect(JSON.stringify(refused)).toMatch(
      /process 77 .* has 10\.0\.1\.5\. .*Stop all containers/,
    );
    run.publish(block);
    expect(await takeEvents()).toEqual([wiped, wiped]);
  });

  test('while an attachment in a lost block still has its namespace', async () => {
    start().publish(block);
    claimAddress('10.0.1.5');
    openRunDirs.pop()?.stop();
    rmSync(poolDir, { recursive: true });
    const run = start({ namespaces: { ...machineNamespaces, inodeAt: () => '4026531840' } });
    const refused = await run.loss.accept();
    expect(JSON.stringify(refused)).toContain('pods/c1:eth0, whose network namespace');
  });

  test('while the block journal cannot be written', async () => {
    await wipeAll();
    const run = start();
    run.publish(block);
    notes.full = true;
    expect(await run.loss.accept()).toMatchObject({ ok: false, error: { code: 'storage' } });
    run.publish(block);
    expect(await takeEvents()).toEqual([wiped, wiped]);
  });
});

/** Whether the start after a kill finds the block still lost, or its loss accepted. */
async function afterKill(): Promise<'lost' | 'accepted'> {
  const run = start(later);
  run.publish(block);
  const all = await takeEvents();
  run.stop();
  if (all.some((event) => String(event) === String(wiped))) return 'lost';
  expect(all).toEqual([withdrawn]);
  return 'accepted';
}

describe('after the agent is killed at any write while it accepts a wipe', () => {
  test.each(['all of it', 'links'])(
    'the block is either still lost or fully accepted (wiped: %s)',
    async (what) => {
      const seen = new Set<string>();
      for (let changes = 0, isDone = false; !isDone; changes++) {
        await wipeAll();
        if (what === 'links') {
          notes.entries.clear();
          start().publish(block);
          openRunDirs.pop()?.stop();
          removeLinks();
        }
        let accepting: Promise<unknown> | undefined;
        const began = runUntilCrash(changes, (run: RunDirectory) => {
          accepting = run.loss.accept();
          accepting.catch(() => undefined);
        });
        isDone = began && (await accepting?.then(() => true).catch(() => false)) === true;
        await takeEvents();
        seen.add(await afterKill());
        const run = start(later);
        must(await run.loss.accept());
        run.publish(block);
        run.poll();
        await takeEvents();
        run.publish(block);
        expect(await takeEvents()).toContainEqual(published);
        run.stop();
        tearDown();
        setUp();
      }
      expect([...seen].sort()).toEqual(['accepted', 'lost']);
    },
  );
});
