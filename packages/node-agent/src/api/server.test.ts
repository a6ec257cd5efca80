import {
  existsSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ok } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { callAgent } from './client.ts';
import { type ApiServer, createApi, startApi } from './server.ts';
import { testAgent } from './testAgent.ts';
import { testRequest } from './testRequest.ts';

const fetchClasses = [Request, Response];
let dir: string;
let servers: ApiServer[];
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'hg-api-'));
  servers = [];
});
afterEach(async () => {
  await Promise.all(servers.map((server) => server.close()));
  rmSync(dir, { recursive: true });
});

/** Leaves a stale socket, as a killed agent does. Closing a server removes only the socket's original path. */
async function leaveSocket(path: string): Promise<void> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(`${path}.new`, resolve));
  renameSync(`${path}.new`, path);
  await new Promise((resolve) => server.close(resolve));
}

async function serve(): Promise<string> {
  const started = await startApi(dir, testAgent);
  if (started.ok) servers.push(started.value);
  return started.ok ? 'serving' : started.error.code;
}

describe('the API socket', () => {
  test('has mode 0600, and serves GET and POST requests', async () => {
    expect(await serve()).toBe('serving');
    expect(statSync(join(dir, 'api.sock')).mode & 0o777).toBe(0o600);
    expect(await callAgent(dir, 'GET /v1/status')).toEqual(ok(testAgent.status()));
    expect(await callAgent(dir, 'POST /v1/leave')).toEqual(ok({ state: 'leaving', waiting: [] }));
    const refusal = { code: 'self', message: 'that is us' };
    expect(await callAgent(dir, 'POST /v1/forget', { member: 'self' })).toEqual({
      ok: false,
      error: refusal,
    });
  });

  test('is taken over from a killed agent, but not from a running one', async () => {
    await leaveSocket(join(dir, 'api.sock'));
    expect(await serve()).toBe('serving');
    expect(await serve()).toBe('already-running');
    await servers.pop()?.close();
    expect(existsSync(join(dir, 'api.sock'))).toBe(false);
  });

  test('answers malformed HTTP with a JSON error', async () => {
    await serve();
    const answer = await text(connect(join(dir, 'api.sock')).end('junk\r\n\r\n'));
    expect(answer).toMatch(/^HTTP\/1.1 400 .*"message":"Client Error","statusCode":400}$/s);
  });

  test('never replaces a regular file', async () => {
    writeFileSync(join(dir, 'api.sock'), 'mine');
    expect(await serve()).toBe('socket');
    expect(readFileSync(join(dir, 'api.sock'), 'utf8')).toBe('mine');
  });

  test('is recreated after it was deleted', async () => {
    await serve();
    rmSync(join(dir, 'api.sock'));
    await expect.poll(() => existsSync(join(dir, 'api.sock')), { timeout: 30_000 }).toBe(true);
    expect(await callAgent(dir, 'GET /v1/status')).toEqual(ok(testAgent.status()));
  });
});

describe('the API client reports', () => {
  test('that no agent runs', async () => {
    expect(await callAgent(dir, 'GET /v1/status')).toMatchObject({
      error: { code: 'agent-down', message: expect.stringContaining('hedgerow agent') },
    });
  });

  test('that the reply on the socket is not JSON', async () => {
    const other = createServer((_request, response) => response.writeHead(502).end('<html>'));
    await new Promise<void>((resolve) => other.listen(join(dir, 'api.sock'), resolve));
    expect(await callAgent(dir, 'GET /v1/status')).toMatchObject({
      error: { code: 'agent', message: expect.stringContaining('not JSON (HTTP 502)') },
    });
    await new Promise((resolve) => other.close(resolve));
  });
});

describe('the local API refuses an invalid request', () => {
  const json = { 'content-type': 'application/json' };
  const chunked = { ...json, 'transfer-encoding': 'chunked' };
  const leave = { method: 'POST', url: '/v1/leave' } as const;
  test.each([
    ['unknown path', { url: '/v2/status' }, 404, /no GET \/v2\/status. See \/openapi.json/],
    ['wrong method', { ...leave, url: '/v1/status' }, 404, /no POST \/v1\/status/],
    ['truncated JSON', { ...leave, headers: json, payload: '{"now":' }, 400, /not valid JSON/],
    ['empty body', { ...leave, headers: json, payload: '' }, 400, /not valid JSON/],
    [
      'XML',
      { ...leave, headers: { 'content-type': 'text/xml' }, payload: 'x' },
      415,
      /Add the header/,
    ],
    ['too long', { ...leave, headers: json, payload: '9'.repeat(70_000) }, 413, /too large/],
    [
      'too long, in chunks',
      { ...leave, headers: chunked, payload: '9'.repeat(70_000) },
      413,
      /too large/,
    ],
    ['body without a type', { ...leave, payload: '{}' }, 415, /Add the header/],
    [
      '__proto__ key',
      { ...leave, headers: json, payload: '{"__proto__":{}}' },
      400,
      /not valid JSON/,
    ],
    ['bad escape', { url: '/v1/%zz' }, 400, /not a valid url/],
    ['repeated parameter', { url: '/v1/map?pool=a&pool=b' }, 400, /^pool: /],
  ])('with a status and a reason: %s', async (_name, request, status, message) => {
    const response = await testRequest(createApi(testAgent), request);
    expect(response.answer).toMatchObject({ message: expect.stringMatching(message) });
    expect(response.status).toBe(status);
  });
});

test.each([
  ['HEAD', { method: 'HEAD', url: '/v1/status' }],
  ['an escaped path', { url: '/v1/%73tatus' }],
  ["the socket's path as the host", { url: '/v1/status', headers: { host: '%2Frun%2Fapi.sock' } }],
  ['a whole URL', { url: 'http://localhost/v1/status' }],
  ['a POST without a body', { method: 'POST', url: '/v1/leave' }],
  [
    'JSON with a charset and a byte order mark',
    {
      method: 'POST',
      url: '/v1/leave',
      headers: { 'content-type': 'Application/JSON; charset=utf-8' },
      payload: '\ufeff{}',
    },
  ],
])('the local API accepts %s', async (_name, request) => {
  expect((await testRequest(createApi(testAgent), request)).status).toBe(200);
});

test('malformed JSON has the code input on every route', async () => {
  const headers = { 'content-type': 'application/json' };
  for (const url of ['/v1/gc', '/v1/durable']) {
    const request = { method: 'POST', url, headers, payload: '{' };
    expect(await testRequest(createApi(testAgent), request)).toMatchObject({
      status: 400,
      answer: { code: 'input' },
    });
  }
});

test("the local API leaves the program's Request and Response alone", async () => {
  await serve();
  expect([Request, Response]).toEqual(fetchClasses);
});

test('the local API answers an exception with a 500 and its message', async () => {
  const broken = () => {
    throw new Error('the view has no root');
  };
  const response = await testRequest(createApi({ ...testAgent, status: broken }), {
    url: '/v1/status',
  });
  expect(response.answer).toEqual({ code: 'internal', message: 'the view has no root' });
  expect(response.status).toBe(500);
});
