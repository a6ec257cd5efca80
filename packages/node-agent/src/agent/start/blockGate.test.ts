import { afterEach, expect, it, vi } from 'vitest';
import { createBlockGate, maxDelayMs } from './blockGate.ts';

afterEach(() => vi.useRealTimers());

it('never opens a block after the effect that closes it', async () => {
  const [gate, ran, look] = [createBlockGate(), [] as string[], Promise.resolve()];
  gate.pass('a', () => ran.push('open a'), look);
  gate.pass('b', () => ran.push('open b'), look);
  gate.pass('a', () => ran.push('close a'));
  await look;
  expect(ran).toEqual(['open a', 'close a', 'open b']);
});

it('opens a block whose look hangs, unless the agent has stopped', () => {
  vi.useFakeTimers();
  const [gate, ran, never] = [
    createBlockGate(),
    [] as string[],
    new Promise<void>(() => undefined),
  ];
  gate.pass('a', () => ran.push('a'), never);
  vi.advanceTimersByTime(maxDelayMs);
  gate.pass('b', () => ran.push('b'), never);
  gate.stop();
  vi.advanceTimersByTime(maxDelayMs);
  expect(ran).toEqual(['a']);
});
