// Which nodes each kind of token admits, with real agents.
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { type Agent, type AgentOptions, joinCluster } from '@hedgerow/node-agent';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  decodeToken,
  encodeToken,
} from '../../packages/node-agent/src/member/identity/token/index.ts';
import { prepareKey } from '../../packages/node-agent/src/member/store/index.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { foundAndStart, joinAndStart, quickOptions } from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

let cleanup: Cleanup;
let home: string;
let first: Agent;
beforeEach(async () => {
  cleanup = createCleanup();
  home = createHome(cleanup);
  first = await foundAndStart(cleanup, quickOptions(home, 'a'), 'default=10.9.0.0/22,block=28');
});
afterEach(() => cleanup.run());

const stateOf = (name: string): string => join(home, name, 'state');

/** Tries to join under this name. Returns 'in', or the error code. */
async function tried(name: string, token: string): Promise<string> {
  const joined = await joinCluster({ stateDir: stateOf(name), token });
  return joined.ok ? 'in' : joined.error.code;
}

/** Starts a member that the founder has admitted. */
async function member(name: string, over: Partial<AgentOptions> = {}): Promise<Agent> {
  const token = must(first.createToken());
  return joinAndStart(cleanup, { ...quickOptions(home, name), ...over }, token);
}

function tokenIs(state: string, ...joined: readonly string[]): void {
  const named = joined.map(() => expect.objectContaining({ member: expect.any(String) }));
  expect(must(first.tokens())).toMatchObject([{ state, joined: named }]);
}

describe('a token', () => {
  it('admits only as many nodes as its use limit, and several if none is given', async () => {
    const token = must(first.createToken({ uses: 2 }));
    tokenIs('open');
    expect(await tried('b', token)).toBe('in');
    expect(await tried('c', token)).toBe('in');
    tokenIs('used', 'b', 'c');
    expect(await tried('d', token)).toBe('token-used');
    expect(existsSync(stateOf('d'))).toBe(false);
    const any = must(first.createToken());
    for (const name of ['e', 'f', 'g']) expect(await tried(name, any)).toBe('in');
    expect(first.members()).toHaveLength(6);
  });

  it('counts one use for a node that repeats an interrupted join', async () => {
    const token = must(first.createToken({ uses: 1 }));
    must(prepareKey(stateOf('b')));
    // A join that is killed leaves its key behind, and nothing else.
    cpSync(stateOf('b'), stateOf('c'), { recursive: true });
    expect(await tried('b', token)).toBe('in');
    expect(await tried('c', token)).toBe('in');
    expect(await tried('d', token)).toBe('token-used');
    tokenIs('used', 'b');
  });

  it('is refused if it is revoked, has expired, or is for another member', async () => {
    const token = must(first.createToken());
    const { id } = must(decodeToken(token)).invitation;
    must(first.revokeToken(id.slice(0, 16)));
    expect(await tried('b', token)).toBe('token-revoked');
    const short = must(first.createToken({ ttlMs: 1000 }));
    await new Promise((resolve) => setTimeout(resolve, 2100));
    expect(await tried('b', short)).toBe('token-expired');
    const { member: wanted } = must(prepareKey(stateOf('c')));
    const own = must(first.createToken({ member: wanted }));
    expect(await tried('b', own)).toBe('token-member');
    expect(await tried('c', own)).toBe('in');
    expect(first.revokeToken('none')).toMatchObject({ error: { code: 'unknown-token' } });
  });

  it('is refused without its bearer key, even with the right pre-shared key', async () => {
    const { bearer: _, ...seen } = must(decodeToken(must(first.createToken())));
    expect(await tried('b', encodeToken(seen))).toBe('token-member');
    expect(await tried('b', encodeToken({ ...seen, bearer: new Uint8Array(32) }))).toBe(
      'token-member',
    );
  });
});

describe('a member', () => {
  it('that is no sponsor creates no token, and redirects joining nodes to a sponsor', async () => {
    const second = await member('b');
    expect(second.createToken()).toMatchObject({
      error: { code: 'not-allowed', message: expect.stringContaining(first.member) },
    });
    const token = must(decodeToken(must(first.createToken())));
    await until('b knows where a is', () => second.map().pools[0]?.shares.length === 2);
    expect(await tried('c', encodeToken({ ...token, dial: second.listening }))).toBe('in');
  });

  it('that is a sponsor admits plain members, but no sponsors', async () => {
    const token = must(first.createToken({ role: 'sponsor' }));
    const second = await joinAndStart(cleanup, quickOptions(home, 'b'), token);
    expect(second.createToken({ role: 'sponsor' })).toMatchObject({
      error: { code: 'not-allowed' },
    });
    const third = await joinAndStart(cleanup, quickOptions(home, 'c'), must(second.createToken()));
    await until('a knows c', () => first.members().length === 3);
    expect(first.members()).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ member: third.member, role: 'member', by: second.member }),
        expect.objectContaining({ member: second.member, role: 'sponsor', by: first.member }),
      ]),
    );
    expect(readFileSync(join(stateOf('a'), 'authority.key')).length).toBeGreaterThan(32);
  });
});
