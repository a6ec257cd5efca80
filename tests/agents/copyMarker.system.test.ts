// Tests the marker of a state directory on real mounts.
import { mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ok } from '@hedgerow/core';
import { must } from '@hedgerow/node-agent';
import { afterEach, describe, expect, it } from 'vitest';
import {
  isSameFile,
  listMarkers,
  renewMarker,
  wasCopied,
} from '../../packages/node-agent/src/member/store/marker.ts';
import { databasePath } from '../../packages/node-agent/src/member/store/store.ts';
import { createCleanup } from '../support/cleanup.ts';
import { mountLossyDisk } from '../support/lossyDisk.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

/** Gives a directory a database file and a marker. Returns the notes, which are kept in memory. */
async function marked(directory: string): Promise<Parameters<typeof wasCopied>[1]> {
  const stored: Record<string, string | undefined> = {};
  const notes = {
    note: (name: string) => ok(stored[name]),
    putNotes: (changes: typeof stored) => ok(void Object.assign(stored, changes)),
  };
  await until('the change time differs from the birth time', () => {
    writeFileSync(databasePath(directory), 'x', { flush: true });
    must(renewMarker(directory, notes));
    return stored['marker'] !== undefined;
  });
  return notes;
}

describe.skipIf(requires({ root: true, binaries: ['mkfs.ext4'] }))('the copy marker', () => {
  it('survives a power cut and a remount, but not a copy', async () => {
    const home = createHome(cleanup);
    const [state, copy] = [join(home, 'state'), join(home, 'copy')];
    const disk = await mountLossyDisk(cleanup, home);
    mkdirSync(state);
    const notes = await marked(state);
    await disk.cutPower();
    expect(must(wasCopied(state, notes))).toBe(false);
    await mustRun('cp', ['-a', state, copy]);
    expect(must(wasCopied(copy, notes))).toBe(true);
  });

  it('reveals a database that was restored in place, but reports no copy when the marker itself is deleted', async () => {
    const state = createHome(cleanup);
    await mountLossyDisk(cleanup, state);
    const notes = await marked(state);
    const newer = await marked(state);
    await mustRun('find', [state, '-type', 'f', '-empty', '-delete']);
    expect([notes, newer].map((each) => must(wasCopied(state, each)))).toEqual([true, false]);
    for (const name of listMarkers(state)) rmSync(join(state, name));
    expect(must(wasCopied(state, newer))).toBe(false);
  });

  it('counts as the same file after its birth time changes on btrfs, but not on ext4', () => {
    const path = createHome(cleanup);
    const { ino } = statSync(path, { bigint: true });
    const [btrfs, ext4] = [0x9123683e, 0xef53];
    expect(isSameFile(path, `${ino}@1`, btrfs)).toBe(true);
    expect(isSameFile(path, `${ino}@1`, ext4)).toBe(false);
    expect(isSameFile(path, `${ino + 1n}@1`, btrfs)).toBe(false);
  });

  it('is ignored on an overlay, where a write gives a file a new birth time', async () => {
    const home = createHome(cleanup);
    await mountLossyDisk(cleanup, home);
    for (const name of ['lower', 'upper', 'work', 'state']) mkdirSync(join(home, name));
    const state = join(home, 'state');
    const notes = await marked(join(home, 'lower'));
    const layers = `lowerdir=${home}/lower,upperdir=${home}/upper,workdir=${home}/work`;
    await mustRun('mount', ['-t', 'overlay', '-o', layers, 'overlay', state]);
    cleanup.add('overlay', async () => void (await mustRun('umount', [state])));
    writeFileSync(databasePath(state), 'y');
    expect(must(wasCopied(state, notes))).toBe(false);
  });
});
