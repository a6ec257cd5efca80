import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { addTokenOptions, addWaitOption } from '../../joining.ts';
import { envIn, runCommand } from '../../testCli.ts';
import type { CommandContext } from '../types.ts';
import { readUpRequest } from './request.ts';

function readRequest(args: readonly string[], err: (line: string) => void) {
  const command = new Command();
  addTokenOptions(command);
  addWaitOption(command);
  command.parse(args, { from: 'user' });
  const context = { command, config: { newCluster: {} }, io: { env: {}, err } };
  return readUpRequest(context as unknown as CommandContext);
}

it('up waits for a missing token file only with --wait', async () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'hedgerow-up-'));
  const env = envIn(home.path);
  writeFileSync(env.HEDGEROW_CONFIG, '');
  const { out } = await runCommand(['init', '--pool', 'pods=10.244.0.0/16'], env);
  const file = join(home.path, 'token');
  const deliver = () => writeFileSync(file, out, { mode: 0o600 });

  expect(await readRequest(['--token-file', file], deliver)).toMatchObject({
    error: { code: 'token-file' },
  });
  const { token } = must(await readRequest(['--token-file', file, '--wait', '10m'], deliver));
  expect(token?.text).toBe(/hedgerow2-\S+/.exec(out)?.[0]);
});
