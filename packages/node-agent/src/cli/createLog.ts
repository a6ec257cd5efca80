/**
 * The agent's log on stderr, written at once so that a crash loses none: JSON, one object a line; at a terminal lines for
 * people.
 */
import { isatty } from 'node:tty';
import pino from 'pino';
import type { Log } from '../agent/index.ts';
import { printableText } from '../support/text.ts';
import type { LogLevel } from './config/index.ts';
import { sayOn } from './io.ts';
import { entryText } from './text/terminal.ts';

const stderr = 2;

/** So much waits while nothing can be written; the rest is lost. Bytes. */
const mostKept = 256 * 1024;

/** A log that says everything from this level up. */
export function createLog(level: LogLevel): Log {
  const options = { level, base: null };
  if (isatty(stderr)) return pino(options, { write: (line) => sayOn(stderr, lineText(line)) });
  const destination = pino.destination({ dest: stderr, sync: true, maxLength: mostKept });
  destination.on('error', () => {});
  return pino(options, destination);
}

/** A line of the JSON log for people: message first, then what else was said of it. */
export function lineText(line: string): string {
  const { level, time, msg, ...about } = JSON.parse(line);
  const fields = Object.entries(about).map(([name, value]) => `${name}=${textOf(value)}`);
  const message = [msg, ...fields].join('  ');
  const said = {
    time: new Date(time).toISOString(),
    level: pino.levels.labels[level] ?? '',
    message,
  };
  return printableText(entryText(said), false);
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}
