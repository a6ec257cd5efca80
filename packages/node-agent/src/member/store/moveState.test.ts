import { existsSync, linkSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, expect, it, test } from 'vitest';
import {
  checkStateDirUnused,
  createState,
  moveState,
  openState,
  prepareStateDirectory,
} from './index.ts';
import { contents, key } from './testStores.ts';

let home: string;
let from: string;
let to: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'hedgerow-move-'));
  [from, to] = [join(home, 'from'), join(home, 'to')];
  must(createState(from, key, contents));
});
afterEach(() => rmSync(home, { recursive: true, force: true }));

function memberIn(directory: string): string | undefined {
  const state = openState(directory);
  if (!state.ok) return undefined;
  state.value.store.close();
  return state.value.key.member;
}

it('moveState moves the member, and leaves the old directory unused', () => {
  must(moveState(from, to));
  expect(memberIn(to)).toBe(key.member);
  expect(checkStateDirUnused(from).ok).toBe(true);
});

it('moveState refuses a target that has a member, and a source that is open', () => {
  must(createState(to, key, contents));
  expect(moveState(from, to)).toMatchObject({ error: { code: 'state-used' } });
  const state = must(openState(from));
  expect(moveState(from, join(home, 'other'))).toMatchObject({ error: { code: 'storage-busy' } });
  state.store.close();
  expect(memberIn(from)).toBe(key.member);
});

// What a crash leaves after each of its steps.
const waiting = `key.${key.member}.new`;
const steps = [
  () => renameSync(join(from, 'key'), join(from, waiting)),
  () => linkSync(join(from, waiting), join(to, waiting)),
  () => renameSync(join(from, 'hedgerow.db'), join(to, 'hedgerow.db')),
];
test.each([1, 2, 3])(
  'after moveState is killed at step %i, the whole state is in exactly one directory',
  (done) => {
    must(prepareStateDirectory(to));
    for (const step of steps.slice(0, done)) step();
    const [here, there] = done < 3 ? [from, to] : [to, from];
    expect(checkStateDirUnused(there).ok).toBe(true);
    expect(memberIn(here)).toBe(key.member);
    if (here === from) must(moveState(from, to));
    expect(memberIn(to)).toBe(key.member);
    expect(existsSync(join(from, 'key'))).toBe(false);
  },
);
