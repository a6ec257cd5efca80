import { checkHeard, createMemoryFiles, readAgentFile } from '@hedgerow/core/internal/claims';
import { expect, test, vi } from 'vitest';
import { createHeartbeat, type HeartbeatIdentity } from './heartbeat.ts';

const identity: HeartbeatIdentity = {
  member: '12D3a',
  name: 'alder',
  bootId: 'b00701d0',
  forgetRestMs: 0,
};
const ready = { ready: true, confirmed: true, reasons: [], pools: {} };

function wasReady(after: HeartbeatIdentity): boolean | undefined {
  const files = createMemoryFiles({ nowMs: () => 0 });
  files.mkdir('/run');
  createHeartbeat(files, '/run', identity, () => 1).set(ready);
  createHeartbeat(files, '/run', after, () => 2);
  const read = readAgentFile(files, '/run');
  return typeof read !== 'string' && read.ok ? read.value.wasReady : undefined;
}

test('agent.json keeps wasReady across a restart of the agent on the same boot', () => {
  expect(wasReady(identity)).toBe(true);
});

test('agent.json resets wasReady after a reboot, or for another member', () => {
  expect(wasReady({ ...identity, bootId: 'b00701d1' })).toBe(false);
  expect(wasReady({ ...identity, member: '12D3b' })).toBe(false);
});

test("frequent status changes repeat the run directory's write test only after 5 s, or if it failed", () => {
  const files = { ...createMemoryFiles({ nowMs: () => 0 }) };
  files.mkdir('/run');
  let uptime = 100;
  const heartbeat = createHeartbeat(files, '/run', identity, () => uptime);
  const mkdir = vi.spyOn(files, 'mkdir').mockReturnValue('ENOSPC');
  const failureAfter = (seconds: number) => {
    uptime += seconds;
    heartbeat.set({ ...ready, reasons: [`at ${uptime}`] });
    return heartbeat.failure;
  };
  expect([failureAfter(1), failureAfter(4)]).toEqual([undefined, 'ENOSPC']);
  mkdir.mockRestore();
  expect(failureAfter(0.1)).toBeUndefined();
});

test.each([
  [24 * 3_600_000, 10],
  [16_000, 2],
])(
  'with a hold-down of %d ms, agent.json is refreshed well before plugins would stop allocating',
  (forgetRestMs, every) => {
    const files = createMemoryFiles({ nowMs: () => 0 });
    files.mkdir('/run');
    let uptime = 100;
    const heartbeat = createHeartbeat(files, '/run', { ...identity, forgetRestMs }, () => uptime);
    const written = (): number | undefined => {
      heartbeat.beat();
      const read = readAgentFile(files, '/run');
      return typeof read !== 'string' && read.ok ? read.value.uptimeSeconds : undefined;
    };
    uptime += every - 0.5;
    expect(written()).toBe(100);
    uptime += 1;
    expect(written()).toBe(uptime);
  },
);

test('restarts do not renew the confirmation time in agent.json until the agent has confirmed its register', () => {
  const files = createMemoryFiles({ nowMs: () => 0 });
  files.mkdir('/run');
  let uptime = 100;
  const written = (): unknown => {
    const read = readAgentFile(files, '/run');
    return typeof read !== 'string' && read.ok
      ? [read.value.uptimeSeconds, read.value.confirmedSeconds]
      : read;
  };
  createHeartbeat(files, '/run', identity, () => uptime).set(ready);
  expect(written()).toEqual([100, 100]);
  for (const member of ['12D3a', '12D3b']) {
    uptime += 50_000;
    const heartbeat = createHeartbeat(files, '/run', { ...identity, member }, () => uptime);
    expect(written()).toEqual([uptime, 100]);
    uptime += 60;
    heartbeat.beat();
    heartbeat.stop('the port is taken');
    expect(written()).toEqual([uptime, 100]);
  }
  createHeartbeat(files, '/run', identity, () => uptime).set(ready);
  expect(written()).toEqual([uptime, uptime]);
});

test('an agent that was suspended for half of the hold-down renews no confirmation time until it is confirmed again', () => {
  const files = createMemoryFiles({ nowMs: () => 0 });
  files.mkdir('/run');
  let uptime = 100;
  let stood = 0;
  const heartbeat = createHeartbeat(
    files,
    '/run',
    { ...identity, forgetRestMs: 40_000 },
    () => uptime,
    () => {
      stood += 1;
    },
  );
  const confirmed = (): number | undefined => {
    const read = readAgentFile(files, '/run');
    return typeof read !== 'string' && read.ok ? read.value.confirmedSeconds : undefined;
  };
  heartbeat.set(ready);
  uptime += 19;
  heartbeat.beat();
  expect([confirmed(), stood]).toEqual([119, 0]);
  uptime += 21;
  heartbeat.beat();
  expect([confirmed(), stood]).toEqual([119, 1]);
  uptime += 6;
  heartbeat.beat();
  expect([confirmed(), stood]).toEqual([119, 1]);
  heartbeat.set(ready);
  expect(confirmed()).toBe(146);
});

test('plugins stop when offline blocks expire, also after the agent has restarted', () => {
  const files = createMemoryFiles({ nowMs: () => 0 });
  files.mkdir('/run');
  const day = { ...identity, forgetRestMs: 24 * 3_600_000 };
  const allocatesAt = (uptime: number): boolean => {
    const read = readAgentFile(files, '/run');
    const clock = { bootId: () => day.bootId, uptimeSeconds: () => uptime };
    return typeof read !== 'string' && read.ok && checkHeard(clock, read.value).ok;
  };
  const heartbeat = createHeartbeat(files, '/run', day, () => 20);
  heartbeat.set(ready);
  heartbeat.set({ ...ready, confirmed: false, offlineUntilMs: 0 });
  expect(allocatesAt(20)).toBe(false);
  heartbeat.set({ ...ready, confirmed: false, offlineUntilMs: Date.now() + 3_600_000 });
  expect([3_000, 3_621].map(allocatesAt)).toEqual([true, false]);
  const restarted = createHeartbeat(files, '/run', day, () => 100);
  expect([3_000, 3_621].map(allocatesAt)).toEqual([true, false]);
  restarted.set(ready);
  expect(allocatesAt(40_000)).toBe(true);
});

test('an unconfirmed agent treats its blocks as expired after half of the hold-down, as plugins do', () => {
  const files = createMemoryFiles({ nowMs: () => 0 });
  files.mkdir('/run');
  let uptime = 100;
  const start = () =>
    createHeartbeat(files, '/run', { ...identity, forgetRestMs: 20_000 }, () => uptime);
  start().set(ready);
  const restarted = start();
  uptime = 110;
  expect(restarted.hasExpired()).toBe(false);
  uptime = 111;
  expect(restarted.hasExpired()).toBe(true);
});

test("plugins stop allocating at the node's deadline for reaching a quorum, even if the agent has died or restarted", () => {
  const files = createMemoryFiles({ nowMs: () => 0 });
  files.mkdir('/run');
  const day = { ...identity, forgetRestMs: 24 * 3_600_000 };
  const allocatesAt = (uptime: number): boolean => {
    const read = readAgentFile(files, '/run');
    const clock = { bootId: () => day.bootId, uptimeSeconds: () => uptime };
    return typeof read !== 'string' && read.ok && checkHeard(clock, read.value).ok;
  };
  createHeartbeat(files, '/run', day, () => 20).set({ ...ready, leftMs: () => 600_000 });
  expect([620, 621].map(allocatesAt)).toEqual([true, false]);
  const restarted = createHeartbeat(files, '/run', day, () => 100);
  expect([620, 621].map(allocatesAt)).toEqual([true, false]);
  restarted.set({ ...ready, isIsolated: true });
  expect(allocatesAt(100)).toBe(false);
  restarted.set(ready);
  expect(allocatesAt(40_000)).toBe(true);
});
