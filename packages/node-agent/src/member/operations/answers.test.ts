import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok } from '@hedgerow/core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Agent } from '../../contract/agent.ts';
import { startAgent } from '../../entries/startAgent.ts';
import { decodeToken } from '../identity/token/index.ts';
import { initCluster } from '../setup/initCluster.ts';

let home = '';
let agent: Agent;

/** One node that owns all of a pool, for all tests. */
beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'hg-answers-'));
  const [stateDir, runDir] = [join(home, 'state'), join(home, 'run')];
  mkdirSync(runDir);
  const pool = {
    name: 'default',
    prefix: '10.244.0.0/20',
    blockLength: 26,
    subnet: 'pool',
  } as const;
  must(initCluster({ stateDir, cluster: 'one', pools: [pool] }));
  const listen = ['/ip4/127.0.0.1/tcp/0'];
  agent = must(await startAgent({ stateDir, runDir, listen, name: 'alder', restMs: 60_000 }));
});
afterAll(async () => {
  await agent.stop();
  rmSync(home, { recursive: true, force: true });
});

const take = (attachment: string) => agent.allocate({ pool: 'default', attachment });

describe('options of the wrong type', () => {
  it.each([
    [
      'allocate',
      [{ pool: 'default' }],
      '`attachment` must be a string or an object, not undefined',
    ],
    [
      'allocate',
      [{ pool: 'default', attachment: 'a', requested: '10.244.0.7' }],
      '`requested` must be a list of strings, not "10.244.0.7"',
    ],
    ['release', ['a'], '`options` must be an object, not "a"'],
    ['untilReady', [5000], '`options` must be an object, not 5000'],
    ['planPool', ['default', 'rest=1m'], '`changes` must be a list of strings, not "rest=1m"'],
    ['showAddress', [], '`address` must be a string, not undefined'],
  ] as const)(
    '%s%j is refused with a message that names the option',
    async (verb, args, message) => {
      const call = agent[verb] as (...args: readonly unknown[]) => unknown;
      const refused = { ok: false, error: { code: 'bad-option', message } };
      expect(await call(...args)).toEqual(refused);
    },
  );
});

describe('an address that a program requests from the agent', () => {
  it('comes with its prefix length and gateway, and is the same for a repeated request', async () => {
    const first = await take('a');
    expect(first).toMatchObject({
      value: {
        cidr: expect.stringMatching(/^10\.244\..*\/20$/),
        gateway: '10.244.0.1',
        pool: 'default',
      },
    });
    expect(await take('a')).toEqual(first);
    expect(await take('b')).not.toEqual(first);
  });

  it('is refused for an unknown pool, with a list of the existing pools', async () => {
    expect(await agent.allocate({ pool: 'x', attachment: 'a' })).toMatchObject({
      error: {
        code: 'unknown-pool',
        message: 'there is no pool x: pools of this cluster: default; `hedgerow pool add` adds one',
      },
    });
  });

  it('is allocated and released for an attachment name that contains a slash', async () => {
    const { address } = must(await take('a/b'));
    expect(must(await take('a/b')).address).toBe(address);
    expect(agent.release({ attachment: 'a/b' })).toEqual(ok(undefined));
  });

  it.each(['', 'x'.repeat(257)])(
    'is refused for an empty or overlong attachment name',
    async (name) => {
      expect(await take(name)).toMatchObject({ ok: false });
      expect(agent.release({ attachment: name })).toMatchObject({ ok: false });
    },
  );

  it('can be released twice without an error, and then is in cooldown', async () => {
    const { address } = must(await take('c'));
    expect(agent.release({ attachment: 'c' })).toEqual(ok(undefined));
    expect(agent.release({ attachment: 'c' })).toEqual(ok(undefined));
    const shown = must(agent.showAddress(address));
    expect(shown).not.toHaveProperty('holder');
    expect(shown.restLeftMs).toBeGreaterThan(50_000);
  });
});

describe('showAddress', () => {
  it('returns the holder, the block and the owner of an allocated address', async () => {
    const { address } = must(await take('d'));
    expect(agent.showAddress(address)).toMatchObject({
      value: {
        address,
        pool: 'default',
        block: expect.stringMatching(/\/26$/),
        blockState: 'open',
        holder: { network: 'library', container: 'd', interface: 'lib0' },
        owner: { name: 'alder', isSelf: true, disputed: false },
      },
    });
  });

  it('explains a reserved address, has no details outside the pools, and refuses a malformed address', () => {
    expect(must(agent.showAddress('10.244.0.0')).reserved).toMatch(/network|first/);
    expect(agent.showAddress('192.0.2.1')).toEqual(ok({ address: '192.0.2.1' }));
    expect(agent.showAddress('10.244.0')).toMatchObject({ error: { code: 'address' } });
  });
});

describe('the release of an address by an operator', () => {
  it('needs force if the agent cannot verify that the holder is gone', async () => {
    const { address } = must(await take('e'));
    expect(agent.releaseAddress(address)).toMatchObject({ ok: false });
    expect(agent.releaseAddress(address, true)).toMatchObject({
      value: { address, pool: 'default', holder: { container: 'e' } },
    });
    expect(agent.releaseAddress(address, true)).toMatchObject({ error: { code: 'free' } });
  });

  it('is refused for a malformed address, or one outside all pools', () => {
    expect(agent.releaseAddress('x')).toMatchObject({ error: { code: 'address' } });
    expect(agent.releaseAddress('192.0.2.1')).toMatchObject({
      error: {
        code: 'unknown',
        message: expect.stringContaining('default (10.244.0.0/20)'),
      },
    });
  });
});

it("a token has the node's listening addresses and the requested lifetime", () => {
  const token = must(decodeToken(must(agent.createToken({ ttlMs: 60_000 }))));
  const { network, expiresAtMs, madeAtMs } = token.invitation;
  expect(token.dial).toEqual(agent.listening);
  expect({ network, ttlMs: expiresAtMs - madeAtMs }).toEqual({
    network: agent.network,
    ttlMs: 60_000,
  });
});

it("the agent's map lists all pools by default, and none for an unknown pool name", () => {
  expect(agent.map().pools).toMatchObject([
    { name: 'default', shares: [{ name: 'alder', share: 1 }] },
  ]);
  expect(agent.map('x').pools).toEqual([]);
});
