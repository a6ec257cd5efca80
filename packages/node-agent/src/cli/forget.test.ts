import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import { isGiveUpOrdered } from '@hedgerow/core/internal/entries';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { AgentHandle } from '../api/index.ts';
import { type ApiServer, startApi } from '../api/server.ts';
import type { ForgetReport } from '../contract/departures.ts';
import type { MemberReport } from '../contract/members.ts';
import type { Status } from '../contract/status.ts';
import {
  createKey,
  encryptKeyFile,
  keyToBytes,
  signerOf,
  verify,
  writeKey,
} from '../member/identity/keys/index.ts';
import { type CommandOutput, envIn, runCommand } from './testCli.ts';

const plan: ForgetReport = {
  member: '12D3b',
  name: 'birch',
  isGone: false,
  isConnected: false,
  lastHeardMs: null,
  owned: [{ pool: 'default', prefix: '10.0.1.0/24', size: 256 }],
  restMs: 86_400_000,
  state: 'none',
};
const done: ForgetReport = {
  ...plan,
  state: 'done',
  message: 'this node has its addresses now',
  heir: { member: '12D3a', name: 'alder' },
};
const running: ForgetReport = { ...plan, state: 'running' };
const refused: ForgetReport = { ...plan, state: 'refused', message: 'birch is connected' };

const network = `sha256:${'ab'.repeat(32)}`;
const authority = createKey();
const trust = { authorities: new Set([signerOf(authority).member]), verify };

let base: string;
let server: ApiServer | undefined;
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), 'hg-departures-'));
  mkdirSync(join(base, 'run'));
  writeFileSync(join(base, 'config.yaml'), '');
});
afterEach(async () => {
  await server?.close();
  server = undefined;
  rmSync(base, { recursive: true, force: true });
});

/** Serves an agent that gives these answers in order, and then repeats the last. Returns the calls that it receives. */
async function serve(parts: {
  readonly forgets: readonly Result<ForgetReport>[];
  readonly more?: Partial<AgentHandle>;
}): Promise<readonly string[]> {
  const asked: string[] = [];
  let at = 0;
  const agent: Partial<AgentHandle> = {
    status: () => ({ network, member: '12D3a' }) as Status,
    aboutForget: (member) => {
      asked.push(`about ${member}`);
      return parts.forgets[Math.min(at++, parts.forgets.length - 1)] as Result<ForgetReport>;
    },
    forget: (member, options) => {
      const { now, unsafe } = typeof options === 'object' ? options : {};
      const lost = (unsafe?.orders ?? []).filter((order) => isGiveUpOrdered(network, trust, order));
      const orders = lost.map((order) => `, ${order.member} to ${order.heir}`).join('');
      asked.push(`forget ${member}${now === true ? ' now' : ''}${orders}`);
      return ok(running);
    },
    ...parts.more,
  };
  const started = await startApi(join(base, 'run'), agent as AgentHandle);
  if (!started.ok) throw new Error(started.error.message);
  server = started.value;
  return asked;
}

/** Runs a command. `typed` is the user's input at the terminal, if there is one. */
function hedgerow(args: string, typed?: string): Promise<CommandOutput> {
  return runCommand(args.split(' '), envIn(base), typed === undefined ? {} : { typed });
}

/** Names the file with the key of the authority. */
function keyFlag(): string {
  return `--authority-key ${join(base, 'lies-elsewhere.key')}`;
}

describe('forget', () => {
  test("prints its plan, asks for the member's name, and waits for the result", async () => {
    const asked = await serve({ forgets: [ok(plan), ok(running), ok(done)] });
    const ran = await hedgerow('forget birch', 'birch');
    expect(ran.err).toMatch(/256 addresses of pool default.*unused for 24 h.*Risk: .*Type birch /s);
    expect(ran).toMatchObject({
      code: 0,
      out: 'birch (12D3b) is forgotten: its addresses now belong to alder (12D3a).',
    });
    expect(asked.slice(0, 2)).toEqual(['about birch', 'forget 12D3b']);
  });

  test.each([
    ['a mistyped name', 'brich', 1, /"birch".*Nothing was changed/],
    ['no terminal', undefined, 2, /--yes/],
  ])('changes nothing with %s', async (_name, typed, code, expected) => {
    const asked = await serve({ forgets: [ok(plan)] });
    const ran = await hedgerow('forget birch', typed);
    expect(ran.err).toMatch(expected);
    expect(ran).toMatchObject({ code, out: '' });
    expect(asked).toEqual(['about birch']);
  });

  test('needs no confirmation with --yes, and passes --now to the agent', async () => {
    const asked = await serve({ forgets: [ok(plan), ok(done)] });
    const ran = await hedgerow('forget birch --yes --now --json');
    expect(ran.code).toBe(0);
    expect(JSON.parse(ran.out)).toEqual(done);
    expect(asked[1]).toBe('forget 12D3b now');
  });

  test.each([false, true])(
    'says that --now leaves the hold-down for another host in place (isGone: %s)',
    async (isGone) => {
      await serve({ forgets: [ok({ ...plan, isGone }), ok(done)] });
      const ran = await hedgerow('forget birch --now', 'birch');
      expect(ran.err).toContain(
        'except any that are still in hold-down for another forgotten host',
      );
    },
  );

  test('needs no confirmation for a member that has already departed', async () => {
    await serve({ forgets: [ok({ ...plan, isGone: true }), ok(done)] });
    expect(await hedgerow('forget birch')).toMatchObject({ code: 0, err: '' });
  });

  test('is refused at once for a member that is connected', async () => {
    const asked = await serve({ forgets: [ok({ ...plan, isConnected: true })] });
    expect(await hedgerow('forget birch --yes')).toMatchObject({
      code: 1,
      err: `hedgerow: ${refusal('connected', 'forget', { member: 'birch' }).error.message}`,
    });
    expect(asked).toEqual(['about birch']);
  });

  test.each(['', ' --now', ' --unsafe'])(
    'forget%s does not take an unreachable member for a departed one of the same name',
    async (flag) => {
      const birch = {
        name: 'birch',
        role: 'operator',
        connected: false,
        isGone: false,
        dial: [],
      } as const;
      const members: readonly MemberReport[] = [
        { ...birch, member: '12D3old', isGone: true },
        { ...birch, member: '12D3b' },
      ];
      const forgets = [refuse('ambiguous', 'Specify the id.'), ok(plan)];
      const asked = await serve({ forgets, more: { members: () => members } });
      const { code, err } = await hedgerow(`forget birch --yes${flag}`);
      expect(code).not.toBe(0);
      expect({ err, asked }).toEqual({ err: 'hedgerow: Specify the id.', asked: ['about birch'] });
    },
  );

  test.each([
    { doesAnswer: true, code: 0 },
    { doesAnswer: false, code: 2 },
  ])(
    'takes a shared name for the unreachable member only if the connected one answers ($doesAnswer)',
    async ({ doesAnswer, code }) => {
      const birch = { name: 'birch', role: 'operator', isGone: false, dial: [] } as const;
      const members: readonly MemberReport[] = [
        { ...birch, member: '12D3other', connected: true },
        { ...birch, member: '12D3b', connected: false },
      ];
      const nodes = [
        { name: 'birch', state: 'connected', ...(doesAnswer ? { told: {} } : {}) },
        { name: 'birch', state: 'silent' },
      ];
      const forgets = [refuse('ambiguous', 'Specify the id.'), ok(plan), ok(done)];
      const more = { members: () => members, nodes: async () => nodes };
      const asked = await serve({ forgets, more: more as unknown as Partial<AgentHandle> });
      expect(await hedgerow('forget birch --yes --now')).toMatchObject({ code });
      expect(asked.includes('forget 12D3b now')).toBe(doesAnswer);
    },
  );

  test('reports the reason for a refusal, and a timeout', async () => {
    await serve({ forgets: [ok(plan), ok(refused)] });
    expect(await hedgerow('forget birch --yes')).toMatchObject({
      code: 1,
      err: expect.stringMatching(
        /birch was not forgotten: birch is connected\. Nothing was changed\.$/,
      ),
    });
    await server?.close();
    await serve({ forgets: [ok(plan), ok(running)] });
    expect(await hedgerow('forget birch --yes --timeout 0s')).toMatchObject({
      code: 1,
      err: expect.stringContaining(
        refusal('timeout', 'forget', {
          timeout: '0s',
          detail: 'the other hosts have not answered yet',
        }).error.message,
      ),
    });
  });

  test('with --unsafe confirms several members by name, signs an authority order for each, and waits for each', async () => {
    writeKey(join(base, 'lies-elsewhere.key'), authority);
    const oak = { ...plan, member: '12D3c', name: 'oak' };
    const asked = await serve({
      forgets: [ok(plan), ok(oak), ok(done), ok({ ...oak, state: 'done', message: 'done' })],
    });
    const ran = await hedgerow(`forget birch oak --unsafe ${keyFlag()}`, 'birch oak');
    expect(ran.err).toMatch(
      /birch \(12D3b\), oak \(12D3c\): .*512 addresses of pool default.*cannot be undone.*Type birch oak to/s,
    );
    expect(ran.code).toBe(0);
    expect(ran.out.split('\n')).toHaveLength(2);
    expect(asked).toEqual([
      'about birch',
      'about oak',
      'forget 12D3b, 12D3b to 12D3a, 12D3c to 12D3a',
      'about 12D3b',
      'about 12D3c',
    ]);
  });

  test('with --unsafe needs confirmation even for a departed member, and does not claim after a refusal that nothing changed', async () => {
    writeKey(join(base, 'lies-elsewhere.key'), authority);
    const ends = { ...refused, message: 'no complete answer came from oak' };
    await serve({ forgets: [ok({ ...plan, isGone: true }), ok(ends)] });
    expect(await hedgerow('forget birch --unsafe', 'no')).toMatchObject({ code: 1 });
    await server?.close();
    await serve({ forgets: [ok({ ...plan, isGone: true }), ok(ends)] });
    const ran = await hedgerow(`forget birch --unsafe --yes ${keyFlag()}`);
    expect(ran.err).toMatch(/no complete answer came from oak\.$/);
  });

  test('with --unsafe changes nothing without an authority key, and says how to pass one', async () => {
    const asked = await serve({ forgets: [ok(plan)] });
    expect(await hedgerow('forget birch --unsafe --yes')).toMatchObject({
      code: 1,
      err: expect.stringMatching(/authority\.key.*--authority-key/s),
    });
    expect(asked).toEqual(['about birch']);
  });

  test('takes one member at a time with --release-durable', async () => {
    const asked = await serve({ forgets: [ok(plan)] });
    expect(await hedgerow('forget birch oak --yes --release-durable 2')).toMatchObject({
      code: 2,
      err: expect.stringMatching(/once for each host/),
    });
    expect(asked).toEqual([]);
  });

  test('reports an unknown member with exit code 2', async () => {
    await serve({ forgets: [refuse('unknown-member', 'No member is called "x".')] });
    expect(await hedgerow('forget x --yes')).toMatchObject({
      code: 2,
      err: 'hedgerow: No member is called "x".',
    });
  });
});

test.each([
  ['forget birch', false],
  ['forget birch --now', true],
])(
  'on a host that is not an operator, %s is refused before the confirmation prompt',
  async (command, isGone) => {
    const members = [
      { member: '12D3a', name: 'alder', role: 'member' },
      { member: '12D3c', name: 'cedar', role: 'operator' },
    ] as MemberReport[];
    const authorities = () => ({ sequence: 0, authorities: [] });
    const asked = await serve({
      forgets: [ok({ ...plan, isGone })],
      more: { members: () => members, authorities },
    });
    const ran = await hedgerow(command, 'birch');
    expect(ran.err).toMatch(/^hedgerow: .*only an operator.*run it on cedar.*--authority-key.*$/);
    expect(asked).toEqual(['about birch']);
  },
);

test('the forget prompt warns if the member seems to be running', async () => {
  await serve({ forgets: [ok({ ...plan, answers: 'wrong key' })] });
  expect((await hedgerow('forget birch', 'no')).err).toContain('SEEMS TO BE RUNNING: wrong key');
});

describe('an authority key on standard input', () => {
  const raw = Buffer.from(keyToBytes(authority));
  const piping = (piped: Buffer, ...more: string[]): Promise<CommandOutput> =>
    runCommand(
      [...'forget birch --unsafe --yes --authority-key -'.split(' '), ...more],
      envIn(base),
      { piped },
    );

  test.each([
    ['as it is stored', raw],
    ['in base64', Buffer.from(`${raw.toString('base64').replace(/.{76}/, '$&\n')}\n`)],
  ])('signs the order when it is passed %s', async (_, piped) => {
    const asked = await serve({ forgets: [ok(plan), ok(done)] });
    expect(await piping(piped)).toMatchObject({ code: 0 });
    expect(asked).toContain('forget 12D3b, 12D3b to 12D3a');
  });

  test('is opened with a passphrase file', async () => {
    const [path, words] = [join(base, 'sealed.key'), join(base, 'words')];
    encryptKeyFile(path, authority, 'green');
    writeFileSync(words, 'green');
    await serve({ forgets: [ok(plan), ok(plan), ok(done)] });
    expect((await piping(readFileSync(path))).err).toMatch(/encrypted.*--passphrase-file/);
    expect(await piping(readFileSync(path), '--passphrase-file', words)).toMatchObject({ code: 0 });
  });

  test.each([
    ['', /standard input: it is empty/],
    ['not a key', /standard input is not an Ed25519 private key/],
  ])('is refused if it is "%s"', async (text, expected) => {
    const asked = await serve({ forgets: [ok(plan)] });
    expect(await piping(Buffer.from(text))).toMatchObject({
      code: 1,
      err: expect.stringMatching(expected),
    });
    expect(asked).toEqual(['about birch']);
  });
});

test.each([
  ['forget birch', { forceWith: ['birch', 'oak'] }, 'forget birch oak --unsafe'],
  ['forget birch', { obstacle: 'it has only just stopped' }, 'only just stopped'],
  ['forget birch --unsafe', { forceObstacle: 'a quorum is reachable' }, 'quorum is reachable'],
  ['forget birch', {}, '--release-durable 2'],
])(
  "`%s` is refused before it asks for confirmation if the agent's preview contains %j",
  async (args, more, expected) => {
    writeKey(join(base, 'lies-elsewhere.key'), authority);
    const preview = { forceWith: [], hasGuardians: true, ...more };
    await serve({ forgets: [ok({ ...plan, durable: 2, preview })] });
    const { err } = await hedgerow(`${args} ${keyFlag()}`, 'birch');
    expect(err).toContain(expected);
    expect(err).not.toContain('Type birch');
  },
);

describe("while a powered-off member's last contact is still recent,", () => {
  const silent = (contactLeftMs: number): ForgetReport => ({
    ...plan,
    preview: { forceWith: [], hasGuardians: true, obstacle: 'it is still running', contactLeftMs },
  });

  test.each([
    ['forget birch', 'birch'],
    ['forget birch --yes --wait', undefined],
  ])('`%s` waits before it tells the agent to forget the member', async (args, typed) => {
    const asked = await serve({ forgets: [silent(90_000), silent(1), plan, done].map(ok) });
    expect(await hedgerow(args, typed)).toMatchObject({
      code: 0,
      err: expect.stringMatching(/^waiting: birch/),
    });
    expect(asked.indexOf('forget 12D3b')).toBe(3);
  });

  // This host has seen its connection end, as when a new machine has booted at the member's address.
  const closed: ForgetReport = { ...plan, lastHeardMs: 1_000 };
  const vetoed: ForgetReport = { ...refused, lastHeardMs: 1_000, contactEndsWithinMs: 40 };

  test.each([
    ['forget birch --yes --wait', undefined, 0],
    ['forget birch', 'birch', 0],
    ['forget birch --yes', undefined, 1],
  ])("`%s` waits for another guardian's contact only if it may", async (args, typed, code) => {
    await serve({ forgets: [closed, vetoed, done].map(ok) });
    const ran = await hedgerow(args, typed);
    expect([ran.code, ran.err.includes('waiting: birch')]).toEqual([code, code === 0]);
  });

  test('--wait ends with the refusal of a guardian that stays in contact', async () => {
    await serve({ forgets: [closed, vetoed].map(ok) });
    expect(await hedgerow('forget birch --yes --wait')).toMatchObject({
      code: 1,
      err: expect.stringContaining('birch was not forgotten'),
    });
  });

  test('--wait repeats no other refusal', async () => {
    await serve({ forgets: [closed, refused, done].map(ok) });
    expect(await hedgerow('forget birch --yes --wait')).toMatchObject({ code: 1 });
  });

  test('new contact ends the wait with a refusal', async () => {
    const back = { ...silent(240_000), isConnected: true };
    const asked = await serve({ forgets: [ok(silent(90_000)), ok(back)] });
    expect(await hedgerow('forget birch --yes --wait')).toMatchObject({ code: 1 });
    expect(asked).not.toContain('forget 12D3b');
  });

  test('a script without --yes is refused before the wait', async () => {
    await serve({ forgets: [ok(silent(90_000))] });
    const { err } = await hedgerow('forget birch --wait');
    expect(err).toContain('Add --yes');
    expect(err).not.toContain('waiting');
  });

  test('a script without --wait is refused at once', async () => {
    await serve({ forgets: [ok(silent(90_000)), ok(refused)] });
    expect(await hedgerow('forget birch --yes')).toMatchObject({
      code: 1,
      err: expect.not.stringContaining('waiting'),
    });
  });
});

test('a force-forget names the remaining members before its confirmation', async () => {
  writeKey(join(base, 'lies-elsewhere.key'), authority);
  const members = [{ member: '12D3a', name: 'alder' }, plan, { member: '12D3c', isGone: true }];
  await serve({
    forgets: [ok(plan)],
    more: { members: () => members as unknown as MemberReport[] },
  });
  expect((await hedgerow(`forget birch --unsafe ${keyFlag()}`, 'no')).err).toMatch(
    /Remaining hosts: alder \(12D3a\)\.\nSTOP if a host is missing.*Type birch/s,
  );
});

test('a force-forget with --yes does not tell the operator to stop it', async () => {
  writeKey(join(base, 'lies-elsewhere.key'), authority);
  await serve({ forgets: [ok(plan), ok(done)] });
  const { code, err } = await hedgerow(`forget birch --unsafe --yes ${keyFlag()}`);
  expect(code).toBe(0);
  expect(err).toContain('If a host is missing from that list');
  expect(err).not.toContain('STOP');
});

test.each([
  ['the command', { ...plan, preview: { forceWith: ['birch'], hasGuardians: false } }],
  [
    'the agent',
    { ...refused, message: 'run `hedgerow forget birch --unsafe --authority-key FILE`' },
  ],
])('in a pod, a forget that %s refuses advises a complete kubectl command', async (_, report) => {
  await serve({ forgets: [ok(report)] });
  const env = { ...envIn(base), KUBERNETES_SERVICE_HOST: '10.96.0.1' };
  const { err } = await runCommand(['forget', 'birch', '--yes'], env);
  expect(err).toContain(
    '`kubectl --namespace hedgerow exec deployment/hedgerow-manager -- hedgerow forget birch --unsafe --authority-key /etc/hedgerow-authority/authority.key --yes`',
  );
  expect(err).not.toContain('FILE');
});
