import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { Command } from 'commander';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createKey, encryptKeyFile, writeKey } from '../member/identity/keys/index.ts';
import { addPassphraseOption, getPassphrase, readNewPassphrase } from './authority.ts';
import type { Io } from './io.ts';

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'hedgerow-passphrase-'));
});
afterEach(() => rmSync(home, { recursive: true }));

/** A command whose user types these lines. Without them, there is no terminal. */
function asking(words: readonly string[], typed?: readonly string[]) {
  const command = new Command().exitOverride().option('--new-passphrase-file <file>');
  addPassphraseOption(command);
  command.parse([...words], { from: 'user' });
  const lines = [...(typed ?? [])];
  const io: Io = {
    env: {},
    colour: false,
    out: () => {},
    err: () => {},
    input: async () => '',
    untilStopped: async () => '',
    ...(typed === undefined ? {} : { promptSecret: async () => lines.shift() ?? '' }),
  };
  return { command, io };
}

test('a passphrase is requested only for an encrypted key, and a passphrase file takes precedence', async () => {
  const path = join(home, 'authority.key');
  const key = createKey();
  must(writeKey(path, key));
  expect(await getPassphrase(asking([], ['green']), path)).toEqual({ ok: true, value: undefined });
  must(encryptKeyFile(path, key, 'green'));
  expect(await getPassphrase(asking([], ['green']), path)).toEqual({ ok: true, value: 'green' });
  expect(await getPassphrase(asking([]), path)).toEqual({ ok: true, value: undefined });
  const file = join(home, 'words');
  writeFileSync(file, 'green\nand more\n');
  const named = asking(['--passphrase-file', file], ['blue']);
  expect(await getPassphrase(named, path)).toEqual({ ok: true, value: 'green' });
});

test.each<[string, readonly string[], readonly string[] | undefined, string]>([
  ['there is no terminal', [], undefined, 'usage'],
  ['it is empty', [], [''], 'passphrase'],
  ['its repetition differs', [], ['green', 'gren'], 'passphrase'],
  ['its file is missing', ['--new-passphrase-file', '/nowhere/words'], ['x'], 'passphrase-file'],
])('a new passphrase is refused if %s', async (_, words, typed, code) => {
  expect(await readNewPassphrase(asking(words, typed))).toMatchObject({
    ok: false,
    error: { code },
  });
});

test('a new passphrase is typed twice', async () => {
  expect(await readNewPassphrase(asking([], ['green', 'green']))).toEqual({
    ok: true,
    value: 'green',
  });
});

test('a passphrase file in UTF-16 without a mark opens a key that was encrypted with its raw bytes', async () => {
  const [path, file] = [join(home, 'authority.key'), join(home, 'words')];
  const bytes = Buffer.from('green', 'utf16le');
  must(encryptKeyFile(path, createKey(), bytes.toString()));
  writeFileSync(file, bytes);
  expect(must(await getPassphrase(asking(['--passphrase-file', file]), path))).toBe(
    bytes.toString(),
  );
});

test.each(['green', '\uFEFFgreen'])(
  'a passphrase file with a byte order mark opens a key that was encrypted with %j',
  async (value) => {
    const [path, file] = [join(home, 'authority.key'), join(home, 'words')];
    must(encryptKeyFile(path, createKey(), value));
    writeFileSync(file, '\uFEFFgreen\r\n');
    expect(await getPassphrase(asking(['--passphrase-file', file]), path)).toEqual({
      ok: true,
      value,
    });
  },
);
