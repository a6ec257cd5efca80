// The driver's socket, with a caller that hangs up.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createCallServer } from './serve.ts';
import { callDriver } from './testing.ts';

it('a caller that hangs up in the middle of its request is no internal error', async () => {
  const home = mkdtempSync(`${tmpdir()}/hg-serve-`);
  const [handler, onBug] = [vi.fn(async () => ({})), vi.fn()];
  const server = createCallServer(handler, onBug).listen(`${home}/sock`);
  onTestFinished(() => {
    server.close();
    rmSync(home, { recursive: true });
  });
  const caller = connect(`${home}/sock`);
  caller.write('POST /IpamDriver.RequestAddress HTTP/1.1\r\nhost: d\r\ncontent-length: 9\r\n\r\n{');
  const [, response] = await once(server, 'request');
  caller.destroy();
  await once(response, 'close');
  expect(await callDriver(`${home}/sock`, 'Plugin.Activate')).toEqual({});
  expect(handler.mock.calls).toEqual([['/Plugin.Activate', {}]]);
  expect(onBug).not.toHaveBeenCalled();
});
