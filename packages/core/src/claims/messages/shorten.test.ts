import { expect, test } from 'vitest';
import { shorten } from './agentFile.ts';

test('a shortened list of donors keeps its beginning and its suggested command', () => {
  const answers = Array.from({ length: 40 }, (_, at) => `n${at}: is full`).join('; ');
  const advice = 'If this lasts, add addresses with `hedgerow pool add`';
  const short = shorten(`no free address on this host; ${answers}. ${advice}`, 200);
  expect(short).toMatch(/^no free address on this host; n0: is full; .*`hedgerow pool add`$/);
  expect(short.length).toBeLessThanOrEqual(200);
});

test('shortening never separates a dangerous command from its warning', () => {
  const message =
    'the agent cannot finish starting until another host confirms its state. Start birch or repair the network. ' +
    'Only if birch is permanently off, start the agent with `alone`; otherwise that can duplicate addresses';
  for (let max = 100; max <= message.length; max += 1) {
    const short = shorten(message, max);
    expect(short.length).toBeLessThanOrEqual(max);
    expect(short).toMatch(/^the agent cannot finish starting/);
    expect(short.includes('`alone`')).toBe(short.includes('can duplicate addresses'));
    expect(short).toMatch(/`alone`|`hedgerow status`/);
  }
});

test('text without any boundary is cut, and short text is unchanged', () => {
  expect(shorten('x'.repeat(500), 100)).toMatch(/^x{54}\.\.\. Run `hedgerow status`/);
  expect(shorten('a. b', 100)).toBe('a. b');
});
