import { expect, it } from 'vitest';
import { commandInError, listedCommand } from './printedCommands.ts';

const known = { running: ['alder', 'birch'], isOnlyHost: false };

it('never forgets a host that runs', () => {
  const text = 'next\n    hedgerow forget cedar birch --unsafe\n    hedgerow forget cedar --wait';
  expect(listedCommand(text, known)).toBe('hedgerow forget cedar --wait');
});

it('skips a command that changes nothing', () => {
  expect(listedCommand('next\n  hedgerow status --wait ready', known)).toBeUndefined();
});

it('founds a cluster only on the only host', () => {
  const text = 'Run "hedgerow up" elsewhere, then:\n  hedgerow up TOKEN\nOr:\n  hedgerow init';
  expect(commandInError(text, known)).toBe('hedgerow up TOKEN');
  expect(commandInError(text, { ...known, isOnlyHost: true })).toBe('hedgerow init');
});

it('takes a quoted command only from an error', () => {
  const text = 'Start it with "systemctl start hedgerow", or `hedgerow agent`.';
  expect(commandInError(text, known)).toBe('systemctl start hedgerow');
  expect(listedCommand(text, known)).toBeUndefined();
});
