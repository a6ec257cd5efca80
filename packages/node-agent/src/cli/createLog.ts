/**
 * The agent's log on stderr: one JSON object per line, or plain text on a terminal. Writes are synchronous, so a crash
 * loses no line.
 */
import { isatty } from 'node:tty';
import pino from 'pino';
import type { Log } from '../member/index.ts';
import { printableText } from '../support/text.ts';
import type { LogLevel } from './config/index.ts';
import { writeLine } from './io.ts';
import { eventLineText } from './text/terminal.ts';

const stderrDescriptor = 2;

/** The most bytes to buffer while stderr is not writable. Further lines are dropped. */
const maxBufferedBytes = 256 * 1024;

/** Creates a log of the messages at this level and above. */
export function createLog(level: LogLevel): Log {
  const options = { level, base: null };
  if (isatty(stderrDescriptor))
    return pino(options, { write: (line) => writeLine(stderrDescriptor, logLineText(line)) });
  const destination = pino.destination({
    dest: stderrDescriptor,
    sync: true,
    maxLength: maxBufferedBytes,
  });
  destination.on('error', () => {});
  return pino(options, destination);
}

/** Formats a line of the JSON log as text: time, level and message, then the other fields. */
export function logLineText(line: string): string {
  const { level, time, msg, ...extraFields } = JSON.parse(line);
  const fields = Object.entries(extraFields).map(([name, value]) => `${name}=${textOf(value)}`);
  const message = [msg, ...fields].join('  ');
  const entry = {
    time: new Date(time).toISOString(),
    level: pino.levels.labels[level] ?? '',
    message,
  };
  return printableText(eventLineText(entry), false);
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}
