// Each kind of change to a persistent file survives a power cut that follows it at once.

import { readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { installFile } from '../../packages/node-agent/src/cli/installFile.ts';
import { readToken } from '../../packages/node-agent/src/map/guard.ts';
import {
  createDurably,
  linkDurably,
  mkdirDurably,
  removeDurably,
  renameDurably,
  rmdirDurably,
  symlinkDurably,
} from '../../packages/node-agent/src/support/disk.ts';
import { createCleanup } from '../support/cleanup.ts';
import { type LossyDisk, mountLossyDisk } from '../support/lossyDisk.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';

describe.skipIf(requires({ root: true, binaries: ['mkfs.ext4'] }))('a power cut', () => {
  const cleanup = createCleanup();
  afterEach(() => cleanup.run());
  let top = '';
  let disk: LossyDisk;
  const at = (name: string) => join(top, name);
  beforeEach(async () => {
    top = join(createHome(cleanup), 'disk');
    disk = await mountLossyDisk(cleanup, top);
    writeFileSync(at('a'), 'old');
    await disk.sync();
  });

  /** Cuts the power, and describes each entry that is left. */
  async function survivors(): Promise<Record<string, string>> {
    await disk.cutPower();
    const entries = readdirSync(top, { withFileTypes: true }).map((entry) => {
      const { name } = entry;
      if (entry.isDirectory()) return [name, `[${readdirSync(at(name))}]`];
      if (entry.isSymbolicLink()) return [name, `-> ${readlinkSync(at(name))}`];
      return [name, readFileSync(at(name), 'utf8')];
    });
    return Object.fromEntries(entries);
  }

  // Any program on this machine may sync all disks between the write and the cut.
  it('loses a write that was not synced', { retry: 3 }, async () => {
    writeFileSync(at('b'), 'new');
    expect(await survivors()).toEqual({ a: 'old' });
  });

  it.each([
    ['a replaced file', () => installFile(at('a'), Buffer.from('new'), 0o644), { a: 'new' }],
    ['a new file', () => createDurably(at('b'), 'new', 0o600), { a: 'old', b: 'new' }],
    ['a symbolic link', () => symlinkDurably('plugin', at('a')), { a: '-> plugin' }],
    ['a hard link', () => linkDurably(at('a'), at('b')), { a: 'old', b: 'old' }],
    ['a rename', () => renameDurably(at('a'), at('b')), { b: 'old' }],
    ['a removal', () => removeDurably(at('a')), {}],
    ['new directories', () => mkdirDurably(at('b/c'), 0o700), { a: 'old', b: '[c]' }],
  ])('keeps %s', async (_, change, expected) => {
    change();
    expect(await survivors()).toEqual(expected);
  });

  it('keeps the removal of a directory', async () => {
    mkdirDurably(at('b'), 0o700);
    rmdirDurably(at('b'));
    expect(await survivors()).toEqual({ a: 'old' });
  });

  it('leaves no trace of a refused file creation', async () => {
    expect(() => createDurably(at('a'), 'new', 0o600)).toThrow('EEXIST');
    await disk.sync();
    expect(await survivors()).toEqual({ a: 'old' });
  });

  it("keeps the live map's token", async () => {
    const token = must(readToken(top));
    await disk.cutPower();
    expect(must(readToken(top))).toBe(token);
  });
});
