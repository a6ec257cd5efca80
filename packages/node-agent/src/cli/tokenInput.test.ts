import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Io } from './io.ts';
import { readToken, readTokenInput } from './joining.ts';

let home: string;
let warnings: string[];
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'hedgerow-given-'));
  warnings = [];
});
afterEach(() => rmSync(home, { recursive: true }));

function given(argument?: string, file?: string, input = '') {
  const io: Io = {
    env: {},
    colour: false,
    out: () => {},
    err: (line) => warnings.push(line),
    input: async () => input,
    untilStopped: async () => '',
  };
  return readToken({ argument, file }, io);
}

const token = { ok: true, value: 'hedgerow2-token' };

test('a token is read from an argument, or from the last line of standard input or of a file', async () => {
  const file = join(home, 'token');
  writeFileSync(file, 'Made a new cluster.\nhedgerow2-token\n\n', { mode: 0o600 });
  expect(await given('hedgerow2-token')).toEqual(token);
  expect(await given('-', undefined, 'Made a new cluster.\nhedgerow2-token\n')).toEqual(token);
  expect(await given(undefined, file)).toEqual(token);
  expect(warnings).toEqual([]);
});

test('a token file that others can read causes a warning with a chmod command', async () => {
  const file = join(home, 'token');
  writeFileSync(file, 'hedgerow2-token', { mode: 0o644 });
  expect(await given(undefined, file)).toEqual(token);
  expect(warnings).toEqual([expect.stringContaining(`chmod 600 ${file}`)]);
});

test('no token, two tokens and a missing token file are refused', async () => {
  expect(await given()).toMatchObject({ error: { code: 'usage' } });
  expect(await given('hedgerow2-token', join(home, 'token'))).toMatchObject({
    error: { code: 'usage' },
  });
  expect(await given(undefined, join(home, 'none'))).toMatchObject({
    error: { code: 'token-file', message: expect.stringContaining('ENOENT') },
  });
});

test('HEDGEROW_TOKEN counts unless it is blank or the command line has a token', async () => {
  const read = (variable: string, ...args: string[]) =>
    readTokenInput(Object.assign(new Command(), { args }), {
      env: { HEDGEROW_TOKEN: variable },
    } as unknown as Io);
  expect(await read('hedgerow2-token')).toEqual(token);
  expect(await read('hedgerow2-other', 'hedgerow2-token')).toEqual(token);
  expect(await read(' ')).toMatchObject({ error: { code: 'usage' } });
});

test('a token on the command line is removed from the process list', async () => {
  const titles: string[] = [];
  const io = { env: {}, setTitle: (title: string) => titles.push(title) } as unknown as Io;
  await readTokenInput(Object.assign(new Command('up'), { args: ['hedgerow2-token'] }), io);
  expect(titles).toEqual(['hedgerow up']);
});
