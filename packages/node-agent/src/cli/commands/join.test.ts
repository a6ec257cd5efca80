import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { refuse } from '@hedgerow/core';
import { expect, onTestFinished, test } from 'vitest';
import { envIn, runCommand } from '../testCli.ts';
import { joinIfNeeded } from './join.ts';
import type { CallerContext } from './types.ts';

test('a failed join of "up" names the unreachable host by its address, and suggests no command', async () => {
  const base = mkdtempSync(join(tmpdir(), 'hg-join-'));
  onTestFinished(() => rmSync(base, { recursive: true }));
  writeFileSync(join(base, 'config.yaml'), '');
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const init = `init --pool default=10.244.0.0/16 --advertise /ip4/127.0.0.1/tcp/${port}`;
  const { out } = await runCommand(init.split(' '), envIn(base));
  await once(server.close(), 'close');

  const caller = {
    config: { state: join(base, 'new'), run: join(base, 'new-run') },
  } as CallerContext;
  expect(await joinIfNeeded(caller, out.split('\n').at(-1) ?? '', { waitMs: 0 })).toEqual(
    refuse(
      'refused',
      `No connection to the token's host (127.0.0.1 port ${port}). Hedgerow may be stopped there, or a firewall may reject that TCP port.`,
    ),
  );
});
