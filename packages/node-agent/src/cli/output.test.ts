import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { encodeToken } from '../member/identity/token/index.ts';
import { printableText } from '../support/text.ts';
import { printResult, rejoinSplitTokens, withoutTokens } from './output.ts';
import { envIn, runCommand } from './testCli.ts';

const bytes = (length: number, from: number) =>
  Uint8Array.from({ length }, (_, at) => (from + at * 37) % 256);
const token = encodeToken({
  psk: bytes(32, 1),
  dial: ['/ip4/127.0.0.1/tcp/1'],
  signed: bytes(200, 9),
});
const lines = token.match(/.{1,60}/g) ?? [];

const base = mkdtempSync(join(tmpdir(), 'hg-token-words-'));
writeFileSync(join(base, 'config.yaml'), '');
writeFileSync(join(base, 'broken.yaml'), `zone: [\n${lines.join('\n')}: {`);
afterAll(() => rmSync(base, { recursive: true }));

test.each([
  ['as the command', [token]],
  ['after a command without arguments', ['status', token]],
  ['split by the shell', ['status', ...lines]],
  ['as a file name', ['join', '--token-file', token]],
  ['wrapped, as a file name', ['join', '--token-file', lines.join('\n')]],
  ['wrapped, as the value of an option', ['status', '--log-level', lines.join('\n')]],
  ['in place of the rejoin file', ['agent', '--rejoin', token]],
  ['wrapped, as a list', ['agent', '--peer', lines.join('\n')]],
  ['as a pool', ['init', '--pool', token]],
  ['in a file that is not YAML', ['status', '--config', join(base, 'broken.yaml')]],
])('an error does not show a token %s', async (_, args) => {
  for (const more of [[], ['--json']]) {
    const { code, out, err } = await runCommand([...args, ...more], envIn(base));
    expect(code).not.toBe(0);
    expect(out + err).not.toBe('');
    for (const line of lines)
      expect((out + err).toLowerCase()).not.toContain(line.slice(-30, -14).toLowerCase() || token);
  }
});

test('a token that the shell split is one argument again, also where a line begins with a dash', () => {
  const args = ['join', lines[0] ?? '', '--Xy_z', 'end', '--name', 'Birch'];
  expect(rejoinSplitTokens(args)).toEqual(['join', `${lines[0]}\n--Xy_z\nend`, '--name', 'Birch']);
});

test('a host name that starts like a token is not redacted', () => {
  const text = 'hedgerow2-worker-europe-west-1a is unreachable';
  expect(withoutTokens(text)).toBe(text);
});

test("JSON output keeps the control characters of a user's value", () => {
  const answer = { value: 'a\u001b\u007f\u0085\u009b' };
  const printed: string[] = [];
  const out = (text: string) => printed.push(printableText(text, false));
  printResult({ config: { json: true }, io: { out } } as never, answer, String);
  expect(JSON.parse(printed.join(''))).toEqual(answer);
});
