// The Kubernetes client and its Node watch, against a server on loopback that fails in the ways an API server does.

import { readFileSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import {
  openKubernetes,
  watchNodes,
} from '../../packages/node-agent/src/kubernetes/client/index.ts';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { makeCertificate } from './fakeApi.ts';

type Answer = (response: ServerResponse) => void;

const node = (name: string, resourceVersion: string) => ({ metadata: { name, resourceVersion } });
const line = (type: string, object: object): string => `${JSON.stringify({ type, object })}\n`;
const added = line('ADDED', node('b', '2'));
const list: Answer = (to) =>
  to.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items: [node('a', '1')] }));
const open: Answer = (to) => to.flushHeaders();
const busy: Answer = (to) => to.writeHead(429, { 'retry-after': '1' }).end('Too many requests\n');
const cut: Answer = (to) => to.write(`${added}{"type":"DEL`, () => to.socket?.end());

describe.skipIf(requires({ binaries: ['openssl'] }))('the Kubernetes client', () => {
  const cleanup = createCleanup();
  let folder: string;
  beforeAll(async () => {
    folder = createHome(cleanup);
    await makeCertificate(folder, '127.0.0.1');
    for (const name of ['token', 'namespace']) writeFileSync(join(folder, name), 'hedgerow');
  });
  afterAll(() => cleanup.run());

  /** A server that gives these answers in turn, and then none. */
  async function serve(answers: readonly Answer[], timing: object = {}) {
    const asked: { readonly url: string; readonly atMs: number }[] = [];
    const [key, cert] = ['key.pem', 'ca.crt'].map((name) => readFileSync(join(folder, name)));
    const server = createServer({ key, cert }, ({ url = '' }, response) => {
      const count = asked.push({ url, atMs: performance.now() });
      answers[count - 1]?.(response);
    });
    await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
    const end = new AbortController();
    onTestFinished(() => {
      end.abort();
      server.close().closeAllConnections();
    });
    const { port } = server.address() as AddressInfo;
    const env = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: `${port}` };
    const options = { folder, signal: end.signal, timing: { backoffMs: 5, ...timing } };
    const opened = openKubernetes(env, options);
    if (!opened.ok) throw new Error(opened.error.message);
    const gapMs = (at: number): number => (asked[at]?.atMs ?? 0) - (asked[at - 1]?.atMs ?? 0);
    return { client: opened.value, asked, end, gapMs };
  }

  it.each(['GET', 'PUT'] as const)('repeats a %s after its Retry-After', async (method) => {
    const { client, gapMs } = await serve([busy, list]);
    expect(await client.request(method, '/x')).toMatchObject({ ok: true });
    expect(gapMs(1)).toBeGreaterThan(950);
  });

  it('fails without sending requests during a Retry-After that is too long to wait for', async () => {
    const { client, asked } = await serve([
      (to) => to.writeHead(429, { 'retry-after': '300' }).end(),
    ]);
    for (const path of ['/x', '/y'])
      expect(await client.request('GET', path)).toMatchObject({
        error: { code: 'kubernetes-busy' },
      });
    expect(asked).toHaveLength(1);
  });

  it.each<[string, Answer]>([
    ['503', (to) => to.writeHead(503).end('no upstream')],
    ['a cut response', cut],
  ])('repeats a read after %s, but never a write', async (_name, fault) => {
    const { client, asked } = await serve([fault, list, fault]);
    expect(await client.request('GET', '/x')).toMatchObject({ ok: true });
    expect(await client.request('PUT', '/x')).toMatchObject({ ok: false });
    expect(asked).toHaveLength(3);
  });

  it.each([
    ['headers', [], { headersMs: 200 }, 'no answer within'],
    ['the end of a response', [open], { totalMs: 200 }, 'did not end within'],
  ])('times out while it waits for %s', async (_name, answers, timing, text) => {
    const { client } = await serve(answers, timing);
    const error = { code: 'kubernetes-down', message: expect.stringContaining(text) };
    expect(await client.request('PUT', '/x')).toMatchObject({ error });
  });

  it('ends an open watch and a waiting request when its signal aborts', async () => {
    const { client, asked, end } = await serve([open, busy]);
    let isOpen = false;
    const onOpen = (): void => {
      isOpen = true;
    };
    const watch = client.watch('/x?watch=1', () => {}, onOpen);
    await until('the watch is open', () => isOpen);
    const request = client.request('GET', '/x');
    await until('the request has arrived', () => asked.length > 1);
    end.abort();
    expect(await Promise.all([watch, request])).toMatchObject([{ ok: false }, { ok: false }]);
  });

  it.each<[string, Answer, string, object?]>([
    ['is cut', cut, 'resourceVersion=2'],
    ['goes silent', (to) => to.write(added), 'resourceVersion=2', { watchMs: 1, headersMs: 5_000 }],
    ['sends what is not JSON', (to) => to.write(`${added}<html>\n`), 'resourceVersion=2'],
    ['sends what is not an event', (to) => to.write('{}\n'), 'resourceVersion=1'],
    ['gets 429', busy, 'resourceVersion=1'],
    ['gets 410', (to) => to.writeHead(410).end('{}'), 'limit='],
    ['reports 410', (to) => to.end(line('ERROR', { code: 410, message: 'too old' })), 'limit='],
  ])(
    'marks its Node list unknown and retries when a watch %s',
    async (_name, fault, next, timing) => {
      const { client, asked, end } = await serve([list, fault], timing);
      const nodes = watchNodes(client, end.signal, () => {}, { firstPauseMs: 5 });
      await until('it asks again', () => asked.length > 2);
      expect([asked[2]?.url, nodes()]).toEqual([expect.stringContaining(next), undefined]);
    },
  );

  it('backs off between watches that end at once, and keeps their events', async () => {
    const short: Answer = (to) => to.end(added);
    const { client, asked, end, gapMs } = await serve([list, short, short, short, short, open]);
    const nodes = watchNodes(client, end.signal, () => {}, { firstPauseMs: 100 });
    await until('the fifth watch begins', () => asked.length > 5);
    expect(gapMs(5)).toBeGreaterThan(380);
    expect([...(nodes()?.keys() ?? [])]).toEqual(['a', 'b']);
  });
});
