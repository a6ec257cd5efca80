import { closeSync, openSync } from 'node:fs';
import { expect, test } from 'vitest';
import { logLineText } from './createLog.ts';
import { writeLine } from './io.ts';

const line = (fields: object): string =>
  logLineText(JSON.stringify({ level: 40, time: 1_767_225_600_000, ...fields }));

test('on a terminal, a log line has the time, the level, the message and then the other fields', () => {
  expect(line({ pool: 'default', tries: 3, msg: 'nothing is free' })).toMatch(
    /^\d\d:\d\d:\d\d {2}warn {3}nothing is free {2}pool=default {2}tries=3$/,
  );
});

test("a log line contains no escape character from a member's name", () => {
  expect(line({ msg: 'birch\u001b[2J is not heard' })).not.toContain('\u001b');
});

test('a log line that cannot be written is dropped without an exception', () => {
  const full = openSync('/dev/full', 'w');
  expect(() => writeLine(full, 'the disk is full')).not.toThrow();
  closeSync(full);
  expect(() => writeLine(full, 'and the terminal closed')).not.toThrow();
});
