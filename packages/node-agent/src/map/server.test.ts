import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { must } from '@hedgerow/core';
import { afterEach, describe, expect, test } from 'vitest';
import { testAgent } from '../api/testAgent.ts';
import { readToken } from './guard.ts';
import { readPage, startUi, type Ui } from './server.ts';

const page = [{ path: '', type: 'text/html', body: gzipSync('<p>the page</p>') }];
let running: Ui[] = [];
afterEach(async () => {
  for (const ui of running) await ui.close();
  running = [];
});

async function serve(endpoint = '127.0.0.1:0'): Promise<Ui> {
  const ui = must(await startUi({ endpoint, token: 'secret', page }, testAgent));
  running.push(ui);
  return ui;
}

describe('the live map', () => {
  test('serves its page and read-only API under a URL with the token', async () => {
    const { url, isPrivate } = await serve();
    expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/secret\/$/);
    expect(isPrivate).toBe(true);
    const response = await fetch(url);
    expect(await response.text()).toBe('<p>the page</p>');
    expect(response.headers.get('content-security-policy')).toContain("default-src 'none'");
    expect(await (await fetch(`${url}v1/status`)).json()).toEqual(testAgent.status());
  });

  test('serves no administrative routes, and nothing without the token', async () => {
    const { url } = await serve();
    const statuses = [
      'v1/tokens',
      'v1/members/revocation?member=b',
      'v1/leave',
      'openapi.json',
    ].map(async (path) => (await fetch(url + path)).status);
    expect(await Promise.all(statuses)).toEqual([404, 404, 404, 404]);
    expect((await fetch(`${url}v1/leave`, { method: 'POST' })).status).toBe(405);
    expect((await fetch(new URL('/v1/status', url))).status).toBe(403);
  });

  test('streams the history and then journal entries, until it is closed', async () => {
    const ui = await serve();
    const text = await new Promise<string>((resolve, reject) => {
      let read = '';
      const call = request(`${ui.url}v1/history/stream`, (response) => {
        response.setEncoding('utf8');
        response.on('data', (chunk: string) => {
          read += chunk;
          if (read.includes('event: entry')) void ui.close();
        });
        response.on('close', () => resolve(read));
      });
      call.on('error', reject).end();
    });
    const events = text.split('\n').filter((line) => line.startsWith('event: '));
    expect(events).toEqual(['event: past', 'event: entry']);
    await expect(fetch(ui.url)).rejects.toThrow();
  });

  test('reports that it is not private on 0.0.0.0, and refuses a port that is in use', async () => {
    expect((await serve('0.0.0.0:0')).isPrivate).toBe(false);
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    const { port } = other.address() as { port: number };
    const refused = await startUi({ endpoint: `127.0.0.1:${port}`, token: 'x', page }, testAgent);
    expect(refused).toMatchObject({ error: { message: expect.stringMatching(/EADDRINUSE/) } });
    other.close();
  });
});

test("the map's token is stored with mode 0600, replaced if empty, and refused if malformed", () => {
  const dir = mkdtempSync(join(tmpdir(), 'hg-ui-'));
  const token = must(readToken(dir));
  expect(token).toMatch(/^[\w-]{32}$/);
  expect(must(readToken(dir))).toBe(token);
  const path = join(dir, 'ui.token');
  expect(statSync(path).mode & 0o777).toBe(0o600);
  writeFileSync(path, '');
  expect(must(readToken(dir))).not.toBe(token);
  writeFileSync(path, 'short');
  expect(readToken(dir)).toMatchObject({ error: { message: expect.stringMatching(/Delete it/) } });
  expect(readToken(join(dir, 'none'))).toMatchObject({ error: { code: 'ui' } });
  rmSync(dir, { recursive: true });
});

test('an agent without the built map page says to run npm run build', () => {
  expect(readPage()).toMatchObject({ error: { message: expect.stringMatching(/npm run build/) } });
});
