import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { durationText, parseDuration } from '@hedgerow/core/internal/pool';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { decodeToken } from '../member/identity/token/index.ts';
import { version } from '../support/version.ts';
import { type CommandOutput, envIn, runCommand } from './testCli.ts';

let base: string;
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), 'hg-cli-'));
});
afterEach(() => rmSync(base, { recursive: true, force: true }));

/** Runs a command on a node of its own; `stop` ends an agent. */
function hedgerow(args: string, node = 'a', stop?: Promise<string>): Promise<CommandOutput> {
  const HEDGEROW_CONFIG = join(base, 'config.yaml');
  const env = { ...envIn(join(base, node)), HEDGEROW_CONFIG, HEDGEROW_LOG_LEVEL: 'silent' };
  writeFileSync(HEDGEROW_CONFIG, '');
  return runCommand(args.split(' '), env, stop === undefined ? {} : { stop });
}

function lastLine(text: string): string {
  return text.split('\n').at(-1) ?? '';
}

const pool = '--pool default=10.244.0.0/16';

describe('init', () => {
  test('prints a token of the new cluster as its last line, and warns of an unsuitable pool', async () => {
    const made = await hedgerow(`init --pool p=10.0.0.0/26,subnet=block --members 3`);
    expect(made.code).toBe(0);
    expect(made.err).toMatch(/single block/);
    expect(made.err).toMatch(/has 1 blocks of \/26 for 3 hosts/);
    expect(made.err).toMatch(/bridge plugin holds only one block/);
    const token = decodeToken(lastLine(made.out));
    expect(token.ok && made.out.includes(token.value.invitation.network)).toBe(true);
  });

  test('prints the command that starts the agent, with the same flags', async () => {
    const config = join(base, "Anna's.yaml");
    writeFileSync(config, '');
    const flags = '--listen /ip4/127.0.0.1/tcp/4711 --listen /ip6/::1/tcp/4711 --name alder';
    const made = await hedgerow(`init ${pool} ${flags} --config ${config} --cluster hedge`);
    const quoted = `'${config.replace("'", "'\\''")}'`;
    expect(made.out).toContain(`  hedgerow agent --config ${quoted} ${flags}\n`);
  });

  test('puts the advertised address into the token', async () => {
    const address = '/ip4/192.0.2.7/tcp/4711';
    const made = await hedgerow(`init ${pool} --advertise ${address} --json`);
    const token = decodeToken(JSON.parse(made.out).token);
    expect(token).toMatchObject({ ok: true, value: { dial: [address] } });
  });

  test('refuses a state directory that is already in use', async () => {
    await hedgerow(`init ${pool}`);
    const again = await hedgerow(`init ${pool}`);
    expect(again.code).toBe(1);
    expect(again.err).toMatch(/is in use.*hedgerow agent/);
  });

  test('refuses a founders file that is missing or has an invalid member id', async () => {
    const file = join(base, 'founders.yaml');
    writeFileSync(file, '- {member: nobody, prefixes: [{pool: default, prefix: 10.244.0.0/16}]}');
    const made = await hedgerow(`init ${pool} --founders ${file}`);
    expect(made.code).toBe(2);
    expect(made.err).toMatch(/founders.*peer id/);
    expect((await hedgerow(`init ${pool} --founders ${base}/none`)).err).toMatch(/ENOENT/);
  });

  test('refuses a state directory that is a file, with a clear message', async () => {
    const file = join(base, 'file');
    writeFileSync(file, '');
    const refused = await hedgerow(`init ${pool} --state ${file}`);
    expect(refused).toMatchObject({
      code: 1,
      err: expect.stringMatching(/is a file\. Specify a dir/),
    });
    const below = await hedgerow(`agent --state ${file}/below`);
    expect(below.err).toMatch(/a part of its path is a file/);
    expect((await hedgerow(`status --run ${file}`)).err).toMatch(/is a file.*--run/);
  });
});

describe('join is refused', () => {
  async function tokenOf(node: string): Promise<string> {
    return lastLine((await hedgerow(`init ${pool} --advertise /ip4/127.0.0.1/tcp/9`, node)).out);
  }
  test("with a malformed or truncated token, or if none of the token's members answers", async () => {
    const token = await tokenOf('a');
    for (const [text, code, expected] of [
      ['hello', 2, /not a join token/],
      [token.slice(0, -9), 2, /cut off or mistyped/],
      [token, 1, /nothing listens at .* create a new token/],
    ] as const) {
      expect(await hedgerow(`join ${text}`, 'b')).toMatchObject({
        code,
        err: expect.stringMatching(expected),
      });
    }
    expect(existsSync(join(base, 'b'))).toBe(false);
  });
  test('on a state directory that is already in use', async () => {
    const token = await tokenOf('a');
    const joined = await hedgerow(`join ${token}`);
    expect(joined).toMatchObject({ code: 1, err: expect.stringMatching(/is in use/) });
  });
});

test('commands that need the agent say how to start it if none runs', async () => {
  for (const args of ['status', 'map', 'addr ls', 'token create', 'leave', 'forget birch']) {
    const { code, err } = await hedgerow(args);
    expect(err).toMatch(
      /No agent runs here.*hedgerow up.*systemctl start hedgerow.*hedgerow agent/,
    );
    expect(code).toBe(1);
  }
  expect(await hedgerow('agent')).toMatchObject({ code: 1, err: expect.stringMatching(/init/) });
});

test('init, agent, the query commands, key rotate, token create and join work in sequence', async () => {
  const reach = '--listen /ip4/127.0.0.1/tcp/0 --name alder';
  await hedgerow(`init ${pool}`);
  let stop = (_signal: string): void => {};
  const running = hedgerow(
    `agent ${reach}`,
    'a',
    new Promise((resolve) => {
      stop = resolve;
    }),
  );
  await expect.poll(async () => (await hedgerow('status')).code).toBe(0);
  await expect
    .poll(async () => JSON.parse((await hedgerow('status --json')).out))
    .toMatchObject({ name: 'alder', state: 'ready', pools: [{ name: 'default' }] });
  expect((await hedgerow('map')).out).toMatch(/^default {2}10\.244\.0\.0\/16 .*\n.*([A-Z])\1{15}/);
  for (const [words, known] of [
    ['map --pool none', 'default'],
    ['addr show banana', 'banana'],
    ['addr release 192.0.2.1', 'not in any pool'],
    ['forget nobody --yes', 'No host has the name or id prefix "nobody"'],
    ['token revoke nope', 'token ls'],
  ] as const) {
    expect(await hedgerow(words)).toMatchObject({ code: 2, err: expect.stringContaining(known) });
  }
  const member = JSON.parse((await hedgerow('--json status')).out);
  expect(member.nodes).toMatchObject([{ name: 'alder', state: 'here', told: { version } }]);
  expect((await hedgerow('status --wait ready --timeout 30s')).out).toMatch(/^alder {2}ready\n/);
  const watched = await hedgerow('status --watch', 'a', Promise.resolve('SIGINT'));
  expect(watched).toMatchObject({ code: 0, out: expect.stringMatching(/^alder {2}ready\n/) });
  await expect
    .poll(async () => (await hedgerow('events')).out)
    .toMatch(/info {3}this host is ready/);
  expect((await hedgerow('addr ls')).out).toMatch(/^no addresses/);
  const second = await hedgerow(`agent ${reach}`);
  expect(second).toMatchObject({ code: 1, err: expect.stringContaining('already') });
  expect((await hedgerow('key rotate')).out).toMatch(/hedgerow key rotate --end$/);
  const run = join(base, 'a', 'run');
  expect(await hedgerow(`key rotate --end --run ${run}`, 'x')).toMatchObject({ code: 0 });
  const token = (await hedgerow('token create --ttl 5m')).out;
  expect(await hedgerow(`join ${token}`, 'b')).toMatchObject({ code: 0 });
  stop('SIGTERM');
  expect(await running).toMatchObject({ code: 0 });
});

test('durations are a number and a unit', () => {
  expect(['90s', '30m', '1h', '7d'].map(parseDuration)).toEqual([9e4, 18e5, 36e5, 6048e5]);
  expect(['', '1', 'h', '1,5h', '-1h', '1y'].map(parseDuration)).toEqual(Array(6).fill(undefined));
  expect([9e4, 18e5, 36e5, 6048e5].map(durationText)).toEqual(['90s', '30m', '1h', '7d']);
});
