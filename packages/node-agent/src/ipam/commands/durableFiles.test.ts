import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok } from '@hedgerow/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { AgentHandle } from '../../api/handle.ts';
import { startApi } from '../../api/server.ts';
import { testAgent } from '../../api/testAgent.ts';
import { envIn, runCommand } from '../../cli/testCli.ts';

async function serve(methods: Partial<AgentHandle>): Promise<ReturnType<typeof envIn>> {
  const folder = mkdtempSync(join(tmpdir(), 'hedgerow-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const env = envIn(folder);
  mkdirSync(env.HEDGEROW_RUN);
  writeFileSync(env.HEDGEROW_CONFIG, '');
  const api = must(await startApi(env.HEDGEROW_RUN, { ...testAgent, ...methods }));
  onTestFinished(() => api.close());
  return env;
}

test('export does not rewrite an option in backquotes to a flag inside a durable name', async () => {
  const out = 'name,address,pool\na`force`,10.8.0.2,vpn';
  const env = await serve({ exportDurable: async () => ok(`${out}\n`) });
  expect(await runCommand(['addr', 'export', '--format', 'csv'], env)).toMatchObject({
    code: 0,
    out,
  });
});

test('import sends a large file from standard input, with its flags', async () => {
  const importDurable = vi.fn(async () => ok({ added: 1, unchanged: 2 }));
  const env = await serve({ importDurable });
  const text = `name,address\n${'büro,10.8.0.2\n'.repeat(65_536)}`;
  const args = ['addr', 'import', '-', '--adopt', '--dry-run', '--encoding', 'latin1'];
  const { out } = await runCommand(args, env, { piped: Buffer.from(text, 'latin1') });
  expect(out).toBe('would import 1 address; 2 unchanged');
  expect(importDurable).toHaveBeenCalledWith(
    text,
    expect.objectContaining({ adopt: true, dryRun: true }),
  );
});

test('a file that is too large to parse at once reaches the agent unchanged', async () => {
  const importDurable = vi.fn<AgentHandle['importDurable']>(async () =>
    ok({ added: 1, unchanged: 0, unverified: true }),
  );
  const env = await serve({ importDurable });
  const piped = Buffer.from('"bü\\ro\x01😀",10.8.0.2\n'.repeat(100_000));
  const args = ['addr', 'import', '-', '--no-complete', '--column', 'name=DNS name'];
  expect((await runCommand(args, env, { piped })).out).toContain('allocation is suspended');
  const [data, options] = importDurable.mock.lastCall ?? [];
  expect(piped.equals(data as Buffer)).toBe(true);
  expect(options).toMatchObject({ complete: false, columns: { name: 'DNS name' } });
});

test('import sends the option complete only with --complete, and refuses an unknown --column field', async () => {
  const importDurable = vi.fn(async () => ok({ added: 0, unchanged: 0 }));
  const env = await serve({ importDurable });
  const run = (...flags: string[]) =>
    runCommand(['addr', 'import', '-', ...flags], env, { piped: Buffer.from('[]') });
  expect((await run('--column', 'host=Name')).err).toContain('name, address, pool, value');
  await run();
  await run('--complete');
  const signal = expect.anything();
  expect(importDurable.mock.calls).toEqual([
    ['[]', { signal }],
    ['[]', { signal, complete: true }],
  ]);
});
