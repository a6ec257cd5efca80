import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { askForBlock, readAgentFile, runPlace } from '@hedgerow/core/internal/claims';
import { adviceFor } from '@hedgerow/core/internal/diagnostics';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { nodeFiles } from './nodeFiles.ts';
import {
  block,
  bootId,
  events,
  pool,
  poolDir,
  published,
  runDir,
  setUp,
  start,
  takeEvents,
  tearDown,
  withdrawn,
} from './testRun.ts';

beforeEach(setUp);
afterEach(tearDown);

test('a withdrawal that did not reach the register is reported again after a restart', async () => {
  const run = start();
  run.publish(block);
  run.withdraw(block);
  await takeEvents();
  run.stop();
  const again = start();
  again.publish(block);
  expect(await takeEvents()).toEqual([withdrawn]);
  again.publish(block);
  expect(await takeEvents()).toEqual([published]);
});

test("a plugin's request for a block is reported, and its file is removed", async () => {
  const place = runPlace(runDir, bootId);
  if (place === undefined) throw new Error('no place');
  const run = start();
  askForBlock(nodeFiles, place, 'default');
  run.poll();
  expect(await takeEvents()).toContainEqual({ type: 'wanted', pool: 'default' });
  expect(nodeFiles.readdir(join(runDir, bootId, 'wanted'))).toEqual([]);
});

test("a plugin's request for a block is noticed without a poll", async () => {
  const place = runPlace(runDir, bootId);
  if (place === undefined) throw new Error('no place');
  start();
  askForBlock(nodeFiles, place, 'default');
  await expect.poll(() => events).toContainEqual({ type: 'wanted', pool: 'default' });
});

test("agent.json shows the agent's readiness, and whether it has been ready before", () => {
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
  expect(readFileSync(join(poolDir, 'pool.json'), 'utf8')).toContain('"restMs":30000');
});

test('pool changes, including the cooldown, reach pool.json, and a failed write is retried', async () => {
  let isFull = false;
  const files = { ...nodeFiles };
  files.writeText = (path, text) => (isFull ? 'ENOSPC' : nodeFiles.writeText(path, text));
  const run = start({ files });
  const told = (): unknown => JSON.parse(readFileSync(join(poolDir, 'pool.json'), 'utf8'));
  isFull = true;
  run.setPools([{ ...pool, exclude: ['10.0.1.0/28'], restMs: 3_600_000 }]);
  run.poll();
  expect(told()).not.toHaveProperty('exclude');
  isFull = false;
  run.poll();
  expect(told()).toMatchObject({ exclude: ['10.0.1.0/28'], restMs: 3_600_000 });
  run.publish(block);
  mkdirSync(join(poolDir, 'resting/10.0.1.5'));
  run.withdraw(block);
  run.poll();
  const cooling = run.problems().find(({ cause }) => cause === 'cooldown');
  expect(cooling?.message).toMatch(/when its cooldown ends in 3\d{3} s$/);
  expect(adviceFor('waiting', 'run-directory', 'cooldown')).toMatchObject({ severity: 'info' });
  run.setPools([{ ...pool, restMs: 0 }]);
  run.poll();
  expect(run.problems()).toEqual([]);
});

test('a read-only run directory is logged once, and shown in the status until it is writable again', () => {
  let isReadOnly = false;
  const mkdir: typeof nodeFiles.mkdir = (path) => (isReadOnly ? 'EROFS' : nodeFiles.mkdir(path));
  const logged: string[] = [];
  let uptime = 100;
  const run = start({
    files: { ...nodeFiles, mkdir },
    onWriteProblem: (text) => logged.push(text),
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

test('a run directory that other users can write to is reported, because plugins refuse it', () => {
  const logged: string[] = [];
  const run = start({ onWriteProblem: (text) => logged.push(text) });
  chmodSync(runDir, 0o777);
  run.poll();
  const problem = run.problems()[0]?.message;
  expect(problem).toMatch(/^containers get no addresses here: .* \(mode 777\)\. Run: chmod 0755/);
  expect(logged).toEqual([problem]);
  chmodSync(runDir, 0o755);
  run.poll();
  expect(run.problems()).toEqual([]);
});
