import { expect, test } from 'vitest';
import { colourByIndex, colourByTone } from '../cli/text/terminal.ts';
import { printable, printableText } from './text.ts';

test("control characters in other members' names are replaced before printing", () => {
  const peers = [{ name: '\u001b[31mred\u0007\nALARMS', connected: true, lastHeardMs: null }];
  expect(printable({ peers })).toEqual({
    peers: [{ name: '\ufffd[31mred\ufffd\ufffdALARMS', connected: true, lastHeardMs: null }],
  });
  expect(printable('büro \u202eexe')).toBe('büro \ufffdexe');
});

test('printableText keeps line breaks and, if enabled, colours, and replaces other escape sequences', () => {
  const text = `a\n\t${colourByIndex('A', 1, true)} \u001b[2J`;
  expect(printableText(text, true)).toBe(`a\n\t${colourByIndex('A', 1, true)} \ufffd[2J`);
  const tones = colourByTone('B', 'bad', true) + colourByTone('C', 'quiet', true);
  expect(printableText(tones, true)).toBe(tones);
  expect(printableText('\u001b[0m\u009b2J', false)).toBe('\ufffd\ufffd2J');
});
