// Which hosts the tokens of `up` admit, and when a repeated `up` creates another.
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must, refuse } from '@hedgerow/core';
import { type Agent, joinCluster } from '@hedgerow/node-agent';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { startApi } from '../../packages/node-agent/src/api/server.ts';
import {
  chooseNextHostToken,
  type TokenRoleAndUses,
} from '../../packages/node-agent/src/cli/commands/up/nextHost.ts';
import { reuseOrCreateToken } from '../../packages/node-agent/src/cli/commands/up/savedTokens.ts';
import { decodeToken } from '../../packages/node-agent/src/member/identity/token/index.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { foundAndStart, quickOptions } from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';

let cleanup: Cleanup;
let home: string;
let first: Agent;
beforeEach(async () => {
  cleanup = createCleanup();
  home = createHome(cleanup);
  first = await foundAndStart(cleanup, quickOptions(home, 'a'), 'default=10.9.0.0/22,block=28');
  const api = must(await startApi(join(home, 'a/run'), first));
  cleanup.add('the API', () => api.close());
});
afterEach(() => {
  vi.restoreAllMocks();
  return cleanup.run();
});

const keptFile = (): string => join(home, 'a/state/up.tokens');
const roster = () => ({ status: first.status(), members: first.members(), unreachable: [] });

/** Returns the token that `up` prints on the first host. */
async function printed(reader: 'person' | 'script'): Promise<string> {
  const obtain = (terms: TokenRoleAndUses) =>
    reuseOrCreateToken({ run: join(home, 'a/run'), state: join(home, 'a/state') }, terms);
  const { token = '' } = await chooseNextHostToken(roster(), obtain, {
    isForScript: reader === 'script',
    ownJoinToken: undefined,
  });
  must(decodeToken(token));
  return token;
}

async function tryJoin(name: string, token: string): Promise<string> {
  const joined = await joinCluster({ stateDir: join(home, name), token });
  return joined.ok ? 'joined' : joined.error.code;
}

const roles = (): string[] =>
  first
    .members()
    .map(({ role }) => role)
    .sort();

it('each token that `up` prints for a person admits one host, and the first three hosts are operators', async () => {
  for (const name of ['b', 'c', 'd']) {
    const token = await printed('person');
    expect(await tryJoin(name, token)).toBe('joined');
    expect(await tryJoin('other', token)).toBe('token-used');
  }
  expect(roles()).toEqual(['member', 'operator', 'operator', 'operator']);
});

it('the tokens that `up` prints for a script admit two operators, and then many members', async () => {
  for (const names of [
    ['b', 'c'],
    ['d', 'e', 'f'],
  ]) {
    const token = await printed('script');
    for (const name of names) {
      expect(await printed('script')).toBe(token);
      expect(await tryJoin(name, token)).toBe('joined');
    }
  }
  expect(roles()).toEqual(['member', 'member', 'member', 'operator', 'operator', 'operator']);
});

it.each([
  [1, false, false],
  [1, true, false],
  [2, false, true],
  [2, true, true],
  [3, false, false],
  [3, true, true],
])(
  '`up` on the second host reprints its join token only if uses are left (uses: %i, script: %s, reprinted: %s)',
  async (uses, isForScript, isPassed) => {
    const ownJoinToken = must(first.createToken({ role: 'operator', uses }));
    const next = await chooseNextHostToken(roster(), async () => refuse('not-allowed', ''), {
      isForScript,
      ownJoinToken,
    });
    expect(next.token).toBe(isPassed ? ownJoinToken : undefined);
  },
);

it('a repeated `up` prints the same tokens, from a file that other users cannot read', async () => {
  const both = async () => [await printed('person'), await printed('script')];
  expect(await both()).toEqual(await both());
  expect(must(first.tokens())).toHaveLength(2);
  expect(statSync(keptFile()).mode & 0o777).toBe(0o600);
});

it('`up` replaces a revoked token', async () => {
  must(first.revokeToken(must(decodeToken(await printed('person'))).invitation.id));
  expect(await tryJoin('b', await printed('person'))).toBe('joined');
});

it.each([13, -1])('`up` replaces its token when the clock has moved by %i h', async (hours) => {
  const token = await printed('person');
  vi.spyOn(Date, 'now').mockReturnValue(Date.now() + hours * 3_600_000);
  expect(await printed('person')).not.toBe(token);
});

it('`up` prints a working token after the pre-shared key has changed', async () => {
  await printed('person');
  must(first.changeKey({}));
  must(first.changeKey({ isEnd: true }));
  expect(await tryJoin('b', await printed('person'))).toBe('joined');
});

it.each([
  ['is damaged', () => writeFileSync(keptFile(), 'hedgerow2-hVgg\n\0')],
  ['cannot be written', () => mkdirSync(keptFile())],
])('`up` prints a working token if its token file %s', async (_, damage) => {
  damage();
  expect(await tryJoin('b', await printed('person'))).toBe('joined');
});
