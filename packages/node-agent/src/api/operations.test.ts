import { describe, expect, test, vi } from 'vitest';
import type { AgentHandle } from './handle.ts';
import { openApi } from './openApi.ts';
import { operations } from './operations.ts';
import { createApi } from './server.ts';
import { testAgent } from './testAgent.ts';
import { testRequest } from './testRequest.ts';
import { createValidator } from './testValidator.ts';

/** Sends `GET /path`, or a POST with this body; returns the status and what the JSON says. */
async function ask(request: string, payload?: unknown, agent: AgentHandle = testAgent) {
  const [method, url = ''] = request.split(' ');
  const headers = payload === undefined ? {} : { 'content-type': 'application/json' };
  const text = typeof payload === 'string' ? payload : JSON.stringify(payload);
  return testRequest(createApi(agent), {
    method: method === 'POST' ? 'POST' : 'GET',
    url,
    headers,
    ...(payload === undefined ? {} : { payload: text }),
  });
}

type Verb = Exclude<keyof AgentHandle, 'isPeer'>;

const poolAttempt = { attempt: 'a1', pool: 'lan', sequence: 2, properties: ['routes'] };
const giveUpOrder = { member: 'birch', heir: 'alder', by: '12D3x' };

/** A request, its body, and the agent's method that it calls, with the arguments. */
const answered: readonly (readonly [string, unknown, Verb, readonly unknown[]])[] = [
  ['GET /v1/status', undefined, 'status', []],
  ['GET /v1/nodes', undefined, 'nodes', []],
  ['GET /v1/node/alarms?member=12D3a', undefined, 'askAlarms', ['12D3a']],
  ['GET /v1/names', undefined, 'dnsNames', []],
  ['GET /v1/node/health?member=12D3a', undefined, 'askHealth', ['12D3a']],
  ['GET /v1/node/routes?member=12D3a', undefined, 'askRoutes', ['12D3a']],
  ['GET /v1/map', undefined, 'map', [undefined]],
  ['GET /v1/map?pool=default', undefined, 'map', ['default']],
  ['GET /v1/events', undefined, 'journal', [undefined]],
  ['GET /v1/events?after=7', undefined, 'journal', [7]],
  ['GET /v1/addresses', undefined, 'listAddresses', []],
  ['GET /v1/address?address=10.0.0.9', undefined, 'showAddress', ['10.0.0.9']],
  ['GET /v1/cluster/address?address=::1', undefined, 'showClusterAddress', ['::1']],
  ['GET /v1/cluster/addresses?name=a', undefined, 'listClusterAddresses', [{ name: 'a' }]],
  ['GET /v1/cluster/totals', undefined, 'poolTotals', []],
  [
    'GET /v1/cluster/live?prefixes=::/8,1::/16',
    undefined,
    'findLiveAddresses',
    [['::/8', '1::/16']],
  ],
  ['POST /v1/cluster/duplicates', {}, 'findDuplicates', []],
  ['GET /v1/block?block=10.0.0.0/26', undefined, 'showBlock', ['10.0.0.0/26']],
  ['GET /v1/durable', undefined, 'listDurable', []],
  [
    'POST /v1/durable',
    { name: 'a/b', pools: ['lan'] },
    'allocateDurable',
    [{ name: 'a/b', pools: ['lan'], requested: [], signal: expect.any(AbortSignal) }],
  ],
  [
    'POST /v1/durable/update',
    { name: 'a', value: null },
    'updateDurable',
    [{ name: 'a', value: null, signal: expect.any(AbortSignal) }],
  ],
  ['POST /v1/durable/find', { name: 'a/b' }, 'findDurable', [{ name: 'a/b' }]],
  [
    'POST /v1/durable/release',
    { name: 'a/b' },
    'releaseDurable',
    [{ name: 'a/b', signal: expect.any(AbortSignal) }],
  ],
  [
    'POST /v1/durable/import',
    { data: '[]', dryRun: true },
    'importDurable',
    ['[]', { dryRun: true, signal: expect.any(AbortSignal) }],
  ],
  ['POST /v1/address/drop-name', { address: '::1' }, 'dropName', ['::1']],
  ['POST /v1/address/release', { address: '::1' }, 'releaseAddress', ['::1', undefined]],
  [
    'POST /v1/address/release',
    { address: '10.0.0.66', force: true },
    'releaseAddress',
    ['10.0.0.66', true],
  ],
  ['POST /v1/checkpoint/take', { id: 'ab' }, 'takeCheckpoint', ['ab']],
  ['POST /v1/disk/confirm', { override: 'adopt' }, 'confirmDisk', ['adopt']],
  ['POST /v1/gc', {}, 'collectGarbage', [undefined]],
  ['POST /v1/gc', { dryRun: true }, 'collectGarbage', [true]],
  ['GET /v1/run-dir/loss', undefined, 'aboutLoss', []],
  ['POST /v1/run-dir/loss', {}, 'acceptLoss', [undefined]],
  ['POST /v1/run-dir/loss', { ignoreBlind: true }, 'acceptLoss', [true]],
  ['POST /v1/forget/plan', { lost: ['Kb'] }, 'planRemoval', [{ lost: ['Kb'] }]],
  ['GET /v1/forget?member=birch', undefined, 'aboutForget', ['birch']],
  ['POST /v1/forget', { member: 'birch' }, 'forget', ['birch', {}]],
  [
    'POST /v1/forget',
    { member: 'birch', releaseDurable: 2 },
    'forget',
    ['birch', { releaseDurable: 2 }],
  ],
  [
    'POST /v1/forget',
    { member: 'birch', now: true, unsafe: { orders: [{ ...giveUpOrder, signature: 'AQ==' }] } },
    'forget',
    ['birch', { now: true, unsafe: { orders: [{ ...giveUpOrder, signature: Uint8Array.of(1) }] } }],
  ],
  [
    'POST /v1/forget',
    { member: 'birch', order: { by: 'alder', signature: 'AQ==' } },
    'forget',
    ['birch', { order: { by: 'alder', signature: Uint8Array.of(1) } }],
  ],
  ['GET /v1/leave', undefined, 'leaving', []],
  ['POST /v1/leave', undefined, 'leave', [{}]],
  ['POST /v1/leave', {}, 'leave', [{}]],
  ['GET /v1/drains', undefined, 'drains', []],
  [
    'POST /v1/drains',
    { draining: ['a'], deleted: [] },
    'orderDrains',
    [{ draining: ['a'], deleted: [] }],
  ],
  ['POST /v1/members/leave', { member: 'birch' }, 'orderLeave', ['birch', undefined]],
  ['GET /v1/tokens', undefined, 'tokens', []],
  ['POST /v1/tokens/revoke', { id: '12D3t' }, 'revokeToken', ['12D3t']],
  ['POST /v1/reconnect', { token: 'hedgerow2-h' }, 'reconnect', ['hedgerow2-h']],
  ['POST /v1/roster', { members: [{ member: '12D3b' }] }, 'setRoster', [[{ member: '12D3b' }]]],
  ['GET /v1/members', undefined, 'members', []],
  ['POST /v1/key', { end: true }, 'changeKey', [true, undefined]],
  ['GET /v1/authorities', undefined, 'authorities', []],
  [
    'GET /v1/authorities/vote?keys=12D3x,12D3y&voter=12D3x',
    undefined,
    'planAuthorities',
    [['12D3x', '12D3y'], '12D3x'],
  ],
  ['GET /v1/pools', undefined, 'pools', []],
  [
    'GET /v1/pools/change?pool=lan&set=routes%3Dnone%0Aexclude%2B%3D%3A%3A1&writer=12D3x',
    undefined,
    'planPool',
    ['lan', ['routes=none', 'exclude+=::1'], '12D3x'],
  ],
  [
    'POST /v1/pools/prepare',
    { pool: 'lan', set: ['routes=none'], writer: '12D3x', isRetry: true },
    'preparePool',
    ['lan', ['routes=none'], '12D3x', { isRetry: true, signal: expect.any(AbortSignal) }],
  ],
  ['POST /v1/pools/confirm', poolAttempt, 'confirmPool', [poolAttempt, expect.any(AbortSignal)]],
  [
    'GET /v1/pools/addition?pool=more%3D10.9.0.0%2F16&writer=12D3x',
    undefined,
    'planAddition',
    ['more=10.9.0.0/16', '12D3x', false],
  ],
  [
    'GET /v1/pools/growth?pool=lan&prefix=192.0.2.0%2F23&writer=12D3x',
    undefined,
    'planGrowth',
    ['lan', '192.0.2.0/23', '12D3x'],
  ],
  ['GET /v1/pools/removal?pool=lan&writer=12D3x', undefined, 'planPoolRemoval', ['lan', '12D3x']],
  [
    'POST /v1/pools/removal',
    { pool: 'lan', writer: '12D3x' },
    'preparePoolRemoval',
    ['lan', '12D3x'],
  ],
  ['GET /v1/migrations', undefined, 'migrations', []],
  ['POST /v1/migrations', { pool: 'lan', step: 'end' }, 'migrate', [{ pool: 'lan', step: 'end' }]],
  ['GET /v1/disputes', undefined, 'disputes', []],
  [
    'GET /v1/disputes/ruling?against=birch%0Acedar&writer=12D3x',
    undefined,
    'planRuling',
    [['birch', 'cedar'], '12D3x'],
  ],
  ['GET /v1/members/revocation?member=birch', undefined, 'planRevocation', ['birch']],
];

const exported = ['POST /v1/durable/export', { format: 'csv' }] as const;
const signed = ['POST /v1/members', { entries: ['AQI='] }] as const;

describe('the local API', () => {
  test.each(answered)(
    "answers %s %j by calling the agent's %s with %j",
    async (request, body, verb, given) => {
      const agent = { ...testAgent };
      const asked = vi.spyOn(agent, verb);
      const { status, answer } = await ask(request, body, agent);
      expect(asked.mock.calls[0]).toEqual(given);
      const result = await asked.mock.results[0]?.value;
      expect({ status, answer }).toEqual({
        status: 200,
        answer: result.ok ? (result.value ?? {}) : result,
      });
    },
  );

  test.each([
    [{ ttlSeconds: 60, uses: 2 }, 'token for 60000 ms {"uses":2}'],
    [{ role: 'sponsor', member: 'b' }, 'token for 86400000 ms {"role":"sponsor","member":"b"}'],
    [{ prepared: { signed: 'AQI=' } }, 'token for 86400000 ms {}, signed 1,2'],
    [undefined, 'token for 86400000 ms {}'],
  ])('answers POST /v1/tokens %j with a token', async (body, token) => {
    expect(await ask('POST /v1/tokens', body)).toEqual({ status: 200, answer: { token } });
  });

  test('passes the signed entries of POST /v1/members to the agent', async () => {
    const asked = vi.spyOn(testAgent, 'publishMembership');
    const answer = await ask('POST /v1/members', { entries: ['AQI=', 'Aw=='] });
    expect(answer).toEqual({ status: 200, answer: {} });
    expect(asked).toHaveBeenCalledWith([Uint8Array.of(1, 2), Uint8Array.of(3)]);
  });

  test('answers each operation as the OpenAPI document specifies', async () => {
    const tried = [...answered, ['POST /v1/tokens', undefined] as const, signed, exported];
    const validate = createValidator(openApi());
    for (const { id, method, path } of operations) {
      const [request, body] = tried.find(
        ([each]) => each.split('?')[0] === `${method} ${path}`,
      ) ?? [`no request for ${id}`];
      const { answer } = await ask(request, body);
      expect(validate(`${method} ${path}`, answer), id).toEqual([]);
    }
  });
});

describe("the local API returns the agent's refusal as a 409 with its code and message", () => {
  test.each([
    [
      'GET /v1/map?pool=x',
      undefined,
      'unknown-pool',
      'No pool is named "x". Available pools: default.',
    ],
    ['GET /v1/address?address=10.0.0.66', undefined, 'address', 'that is none'],
    ['POST /v1/address/release', { address: '10.0.0.66' }, 'in-use', 'its container runs'],
    ['POST /v1/tokens', { ttlSeconds: 1 }, 'storage-full', 'no room'],
    ['GET /v1/forget?member=self', undefined, 'self', 'that is us'],
    ['POST /v1/forget', { member: 'self' }, 'self', 'that is us'],
  ])('%s %j', async (request, body, code, message) => {
    expect(await ask(request, body)).toEqual({ status: 409, answer: { code, message } });
  });

  test('POST /v1/leave', async () => {
    const refusal = { code: 'alone', message: 'nobody is left' };
    const alone: AgentHandle = { ...testAgent, leave: () => ({ ok: false, error: refusal }) };
    expect(await ask('POST /v1/leave', {}, alone)).toEqual({ status: 409, answer: refusal });
  });
});

describe('the local API answers bad input with a 400 that names the field, without calling the agent', () => {
  test.each([
    ['GET /v1/status?all=1', undefined, /the input: .*"all"/],
    ['GET /v1/map?pool=', undefined, /^pool: /],
    ['GET /v1/address', undefined, /^address: /],
    ['POST /v1/address/release', { address: '10.0.0.9', force: 'yes' }, /^force: /],
    ['POST /v1/address/release', { address: 'a'.repeat(65) }, /^address: /],
    ['POST /v1/gc', { dryRun: 1 }, /^dryRun: /],
    ['POST /v1/tokens', { ttlSeconds: 0 }, /^ttlSeconds: /],
    ['POST /v1/tokens', { ttlSeconds: 31_536_001 }, /^ttlSeconds: /],
    ['POST /v1/tokens', { ttlSeconds: '60' }, /^ttlSeconds: /],
    ['POST /v1/tokens', { role: 'king' }, /^role: /],
    ['POST /v1/tokens', { prepared: { signed: '?' } }, /^prepared\.signed: /],
    ['POST /v1/members', { entries: [] }, /^entries: /],
    ['GET /v1/forget', undefined, /^member: /],
    ['POST /v1/forget', { now: true }, /^member: /],
    ['POST /v1/forget', { member: 'b', unsafe: { orders: [] } }, /^unsafe\.orders: /],
    ['POST /v1/leave', { now: true }, /the input: .*"now"/],
    ['POST /v1/leave', [], /the input: /],
  ])('%s %j', async (request, body, message) => {
    const silent = new Proxy(testAgent, {
      get: (_agent, verb) => () => expect.fail(`the agent was asked: ${String(verb)}`),
    });
    expect(await ask(request, body, silent)).toEqual({
      status: 400,
      answer: { code: 'input', message: expect.stringMatching(message) },
    });
  });
});
