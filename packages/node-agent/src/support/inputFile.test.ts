import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readInputStream, readInputText } from './inputFile.ts';

const folder = mkdtempSync(join(tmpdir(), 'hedgerow-input-'));
afterAll(() => rmSync(folder, { recursive: true }));
const path = join(folder, 'file');
const text = 'name: bücher\r\n';

it.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a mark', Buffer.from(`\uFEFF${text}`)],
  ['UTF-16LE with a mark', Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['UTF-16BE with a mark', Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
])('input in %s is decoded alike from a file and from a stream', async (_, bytes) => {
  writeFileSync(path, bytes);
  expect(readInputText(path, 'token')).toBe(text);
  async function* byteByByte() {
    for (const byte of bytes) yield Uint8Array.of(byte);
  }
  expect(await readInputStream(byteByByte(), 'token')).toBe(text);
});

it.each([
  ['UTF-16LE', Buffer.from(text, 'utf16le')],
  ['UTF-16BE', Buffer.from(text, 'utf16le').swap16()],
])('input in %s without a mark is refused', (_, bytes) => {
  writeFileSync(path, bytes);
  expect(() => readInputText(path, 'token')).toThrow('Save the file as UTF-8');
});

it('an input file of exactly the size limit is read, and one byte more is refused', () => {
  writeFileSync(path, 'x'.repeat(2 ** 20));
  expect(readInputText(path, 'configuration file')).toHaveLength(2 ** 20);
  writeFileSync(path, 'x', { flag: 'a' });
  expect(() => readInputText(path, 'configuration file')).toThrow(/too large.*at most 1 MiB/);
});

it('a file that is too large is refused unread, also as standard input', async () => {
  writeFileSync(path, '');
  truncateSync(path, 600 * 2 ** 20);
  const fd = openSync(path, 'r');
  const stream = { fd, [Symbol.asyncIterator]: () => expect.unreachable('the file was read') };
  await expect(readInputStream(stream, 'address list')).rejects.toThrow('at most 500 MiB');
  closeSync(fd);
});

it('input from an endless device or an endless stream is refused', async () => {
  expect(() => readInputText('/dev/zero', 'passphrase file')).toThrow('at most 64 KiB');
  async function* endless() {
    for (;;) yield new Uint8Array(4096);
  }
  await expect(readInputStream(endless(), 'token')).rejects.toThrow('at most 1 MiB');
});

it('input from a pipe is read to its end', async () => {
  const pipe = join(folder, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const writer = spawn('sh', ['-c', '{ echo one; echo two; } >"$0"', pipe]);
  expect(readInputText(pipe, 'token')).toBe('one\ntwo\n');
  await once(writer, 'exit');
});
