import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { askForBlock, readAgentFile, runPlace } from '@hedgerow/core/claims';
import { adviceFor } from '@hedgerow/core/internal/diagnostics';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { nodeFiles } from './nodeFiles.ts';
import {
  block,
  bootId,
  events,
  pods,
  pool,
  published,
  runDir,
  setUp,
  start,
  tearDown,
  told,
  withdrawn,
} from './testRun.ts';

beforeEach(setUp);
afterEach(tearDown);

test('a withdrawal that the register did not learn of is told again', async () => {
  const run = start();
  run.publish(block);
  run.withdraw(block);
  await told();
  run.stop();
  const again = start();
  again.publish(block);
  expect(await told()).toEqual([withdrawn]);
  again.publish(block);
  expect(await told()).toEqual([published]);
});

test('a wish is told once and taken away', async () => {
  const place = runPlace(runDir, bootId);
  if (place === undefined) throw new Error('no place');
  const run = start();
  askForBlock(nodeFiles, place, 'default');
  run.poll();
  expect(await told()).toContainEqual({ type: 'wanted', pool: 'default' });
  expect(nodeFiles.readdir(join(runDir, bootId, 'wanted'))).toEqual([]);
});

test('a wish wakes the watch without a poll', async () => {
  const place = runPlace(runDir, bootId);
  if (place === undefined) throw new Error('no place');
  start();
  askForBlock(nodeFiles, place, 'default');
  await expect.poll(() => events).toContainEqual({ type: 'wanted', pool: 'default' });
});

test('agent.json tells readiness, and keeps in mind that it was ready', () => {
  const run = start();
  expect(readAgentFile(nodeFiles, runDir)).toMatchObject({
    ok: true,
    value: { ready: false, wasReady: false, member: '12D3a', bootId },
  });
  const pools = { default: { reason: 'no block left' } };
  run.setReadiness({ ready: true, confirmed: true, reasons: [], pools });
  run.stop();
  expect(readAgentFile(nodeFiles, runDir)).toMatchObject({
    ok: true,
    value: {
      ready: false,
      wasReady: true,
      reasons: ['the agent is stopped'],
      pools: { default: { reason: 'no block left' } },
    },
  });
  expect(readFileSync(join(pods, 'pool.json'), 'utf8')).toContain('"restMs":30000');
});

test('pools that change are told to plugins, with their rest; what cannot be written is tried again', async () => {
  let isFull = false;
  const files = { ...nodeFiles };
  files.writeText = (path, text) => (isFull ? 'ENOSPC' : nodeFiles.writeText(path, text));
  const run = start({ files });
  const told = (): unknown => JSON.parse(readFileSync(join(pods, 'pool.json'), 'utf8'));
  isFull = true;
  run.setPools([{ ...pool, exclude: ['10.0.1.0/28'], restMs: 3_600_000 }]);
  run.poll();
  expect(told()).not.toHaveProperty('exclude');
  isFull = false;
  run.poll();
  expect(told()).toMatchObject({ exclude: ['10.0.1.0/28'], restMs: 3_600_000 });
  run.publish(block);
  mkdirSync(join(pods, 'resting/10.0.1.5'));
  run.withdraw(block);
  run.poll();
  const cooling = run.problems().find(({ cause }) => cause === 'cooldown');
  expect(cooling?.message).toMatch(/when its cooldown ends in 3\d{3} s$/);
  expect(adviceFor('waiting', 'run-directory', 'cooldown')).toMatchObject({ severity: 'info' });
  run.setPools([{ ...pool, restMs: 0 }]);
  run.poll();
  expect(run.problems()).toEqual([]);
});

test('a directory that plugins cannot write to is told, by the status and once to the log, until they can', () => {
  let isReadOnly = false;
  const mkdir: typeof nodeFiles.mkdir = (path) => (isReadOnly ? 'EROFS' : nodeFiles.mkdir(path));
  const logged: string[] = [];
  let uptime = 100;
  const run = start({
    files: { ...nodeFiles, mkdir },
    onTrouble: (text) => logged.push(text),
    uptimeSeconds: () => uptime,
  });
  const look = (reason: string) => {
    uptime += 5;
    run.setReadiness({ ready: true, confirmed: true, reasons: [reason], pools: {} });
    run.poll();
    run.poll();
    return run.problems();
  };
  expect(look('well')).toEqual([]);
  isReadOnly = true;
  const problem = look('remounted')[0]?.message;
  expect(problem).toMatch(/cannot allocate addresses: its file system is read-only/);
  expect(logged).toEqual([problem]);
  isReadOnly = false;
  expect(look('well again')).toEqual([]);
  expect(logged).toEqual([problem, '']);
});

test('a run directory that others may write to is told too: no plugin uses it', () => {
  const logged: string[] = [];
  const run = start({ onTrouble: (text) => logged.push(text) });
  chmodSync(runDir, 0o777);
  run.poll();
  const problem = run.problems()[0]?.message;
  expect(problem).toMatch(/^containers get no addresses here: .* \(mode 777\)\. Run: chmod 0755/);
  expect(logged).toEqual([problem]);
  chmodSync(runDir, 0o755);
  run.poll();
  expect(run.problems()).toEqual([]);
});
