import type { Ownership } from '@hedgerow/core/internal/ownership';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { desiredState } from './desiredState.ts';
import type { ChangeScope } from './kernel/kernelEvents.ts';
import { KernelLoop } from './loop.ts';
import type { KernelInputs } from './state.ts';
import { FakeKernel, testInputs, testPools } from './testKernel.ts';

let inputs: KernelInputs;
const desired = vi.fn(async () => ({
  state: desiredState(inputs),
  recompute: () => desiredState(inputs),
}));
const onError = vi.fn();
let kernel: FakeKernel;
let loop: KernelLoop;
let notify: (scope?: ChangeScope) => void;

beforeEach(async () => {
  vi.useFakeTimers();
  kernel = new FakeKernel();
  inputs = testInputs();
  const watch = (onChange: () => void) => {
    notify = onChange;
    return { stop: vi.fn() };
  };
  loop = new KernelLoop({
    kernel,
    desired,
    watch,
    onRound: () => false,
    onError,
    periodMs: 30_000,
  });
  await vi.advanceTimersByTimeAsync(1);
  desired.mockClear();
  kernel.started.length = 0;
  kernel.writes.length = 0;
});
afterEach(async () => {
  await loop.stop();
  vi.useRealTimers();
});

test('a burst of updates causes one round, which starts no program if nothing changed', async () => {
  for (let count = 0; count < 1_000; count++) loop.update();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(desired).toHaveBeenCalledTimes(1);
  expect(kernel.started).toEqual([]);
});

test('constant kernel events cause one round a second, and the last is not lost', async () => {
  for (let count = 0; count < 500; count++) {
    notify();
    await vi.advanceTimersByTimeAsync(10);
  }
  expect(desired).toHaveBeenCalledTimes(5);
  expect(kernel.writes).toEqual([]);
  kernel.rows.blackhole.clear();
  notify();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(kernel.rows.blackhole.size).toBe(1);
});

test("a routing or firewall event makes the agent reread only that part of the kernel's state", async () => {
  kernel.rows.route.clear();
  notify('routing');
  await vi.advanceTimersByTimeAsync(1_000);
  expect(kernel.rows.route.size).toBe(1);
  expect(kernel.started.splice(0)).toEqual(['ip']);
  kernel.tables.clear();
  notify('firewall');
  notify('routing');
  await vi.advanceTimersByTimeAsync(1_000);
  expect(kernel.tables.has('hedgerowabcdef_dns')).toBe(true);
  expect(new Set(kernel.started)).toEqual(new Set(['nft', 'iptables-save', 'ip6tables-save']));
});

test("periodic rounds repair the kernel's state without an event, and start few programs", async () => {
  kernel.rows.blackhole.clear();
  await vi.advanceTimersByTimeAsync(20 * 30_000);
  expect(kernel.rows.blackhole.size).toBe(1);
  expect(kernel.started.length / 20).toBeLessThan(3);
});

test("a part of the kernel's state that could not be written is retried within a second", async () => {
  kernel.missing.add('nft');
  kernel.tables.clear();
  notify();
  await vi.advanceTimersByTimeAsync(200);
  kernel.missing.clear();
  await vi.advanceTimersByTimeAsync(500);
  expect(kernel.tables.has('hedgerowabcdef_dns')).toBe(true);
});

test('a failed round is reported, and the loop continues', async () => {
  desired.mockRejectedValueOnce(new Error('no ip'));
  await Promise.all([loop.settled(), vi.advanceTimersByTimeAsync(31_000)]);
  expect(onError).toHaveBeenCalledWith(new Error('no ip'));
  expect(desired).toHaveBeenCalledTimes(2);
});

test('a stopped reconciliation loop writes nothing to the kernel', async () => {
  kernel.rows.blackhole.clear();
  await Promise.all([loop.settled(), loop.stop()]);
  notify();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(kernel.writes).toEqual([]);
});

describe.each(['nft', 'iptables-save'])('while a round waits for %s', (slowProgram) => {
  const first = '10.0.128.0/17';
  const second = '10.0.64.0/24';
  let endWait: () => void;
  const routeWrites = () => kernel.writes.filter((write) => /^route \w+ \d/.test(write));
  const routed = () => [...kernel.rows.route.keys()];

  /** Gives these prefixes to birch, and lets half a second pass. */
  async function change(prefixes: readonly string[], more?: Partial<KernelInputs>): Promise<void> {
    const pieces = () => prefixes.map((prefix) => ({ prefix, owner: 'birch' }) as Ownership);
    inputs = testInputs({ view: { pools: ['a'], pieces }, ...more });
    loop.update();
    await vi.advanceTimersByTimeAsync(500);
  }

  async function finishRounds(): Promise<void> {
    endWait();
    await vi.advanceTimersByTimeAsync(1_000);
  }

  beforeEach(async () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    endWait = resolve;
    const run = kernel.run.bind(kernel);
    kernel.run = async (program, ...rest) => {
      if (program === slowProgram) await promise;
      return run(program, ...rest);
    };
    notify('firewall');
    await vi.advanceTimersByTimeAsync(200);
  });
  afterEach(() => endWait());

  test('a new range gets its route, which that round does not remove', async () => {
    await change([first, second]);
    expect(routed()).toEqual([first, second]);
    await finishRounds();
    expect(routeWrites()).toEqual([expect.stringContaining(`route add ${second}`)]);
  });

  test('a route stays until a round has written the blackholes', async () => {
    await change([second]);
    expect(routed()).toEqual([first, second]);
    await finishRounds();
    expect(routed()).toEqual([second]);
  });

  test('only a new pool waits, until the kernel has its rules', async () => {
    inputs = testInputs({ pools: testPools('a=10.0.0.0/16', 'b=10.1.0.0/16') });
    await loop.poolWritten('10.0.0.0/16');
    const rules = loop.poolWritten('10.1.0.0/16').then(() => kernel.rulesFrom('filter FORWARD'));
    await finishRounds();
    expect(await rules).toContain('-s 10.1.0.0/16 -j ACCEPT');
  });

  test('a route gives way to a wider one', async () => {
    await change([first, second]);
    await change([first, '10.0.64.0/23']);
    expect(routed()).toEqual([first, '10.0.64.0/23']);
  });

  test.each<[string, Partial<KernelInputs>]>([
    ['a new pool', { pools: testPools('a=10.0.0.0/16', 'b=10.1.0.0/16') }],
    ['an isolated pool', { pools: testPools('a=10.0.0.0/16,isolated=true') }],
    ['a new host', { members: new Map([['birch', { nodeAddresses: ['192.0.2.9'], dial: [] }]]) }],
  ])('a route waits for the filters of %s', async (_title, more) => {
    await change([first, second], more);
    expect(kernel.writes).toEqual([]);
    await finishRounds();
    expect(kernel.writes[0]).toMatch(/^nft /);
    expect(routed()).toContain(second);
  });
});
