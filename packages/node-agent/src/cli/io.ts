/** What a command may touch of the process, so that tests run commands without one. */

import { writeSync } from 'node:fs';
import { createInterface, type ReadLineOptions } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { readInputStream, readStreamBytes } from '../support/inputFile.ts';

/** See the head of this file. */
export interface Io {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Standard output takes colours. */
  readonly colour: boolean;
  /** Columns of the terminal that standard output is; absent where it is none. */
  readonly width?: number;
  out(line: string): void;
  err(line: string): void;
  /** Shows a text in place of the one before; absent where standard output is no terminal. */
  readonly redraw?: (text: string) => void;
  /** All of standard input; at a terminal one line, which is asked for. */
  input(): Promise<string>;
  /** The authority key that is piped to standard input; absent where that is a terminal. */
  readonly pipedKey?: () => Promise<Buffer>;
  /** Asks whoever sits at the terminal, and gives the line; absent where nobody does. */
  readonly ask?: (question: string) => Promise<string>;
  /** The same, and what is typed is not shown. */
  readonly askSecret?: (question: string) => Promise<string>;
  /** Resolves when somebody asks the process to end. */
  untilStopped(): Promise<string>;
}

/** The line that somebody types; an empty one when the input ends instead, as by Ctrl+C or Ctrl+D. */
export async function lineFrom(where: ReadLineOptions, question: string): Promise<string> {
  const terminal = createInterface(where);
  const ended = new Promise<undefined>((resolve) =>
    terminal.once('close', () => resolve(undefined)),
  );
  try {
    const typed = await Promise.race([terminal.question(question).catch(() => undefined), ended]);
    if (typed === undefined) where.output?.write('\n');
    return typed ?? '';
  } finally {
    terminal.close();
  }
}

/** On stderr, so that stdout has the answer alone. */
function ask(question: string): Promise<string> {
  return lineFrom({ input: process.stdin, output: process.stderr }, question);
}

async function askSecret(question: string): Promise<string> {
  process.stderr.write(question);
  const nowhere = new Writable({ write: (_bytes, _encoding, done) => done() });
  const typed = await lineFrom({ input: process.stdin, output: nowhere, terminal: true }, '');
  process.stderr.write('\n');
  return typed;
}

/** Line by line over what is there, so that nothing flickers; then what is left below goes. */
function redraw(text: string): void {
  const lines = text.split('\n').map((line) => `${line}\u001b[K\n`);
  process.stdout.write(`\u001b[H${lines.join('')}\u001b[J`);
}

/** The real process. */
export function processIo(): Io {
  return {
    env: process.env,
    colour: process.stdout.isTTY === true && !process.env['NO_COLOR'],
    ...(process.stdout.isTTY === true ? { width: process.stdout.columns, redraw } : {}),
    out: (line) => {
      process.stdout.write(`${line}\n`);
    },
    err: (line) => {
      process.stderr.write(`${line}\n`);
    },
    input: () =>
      process.stdin.isTTY === true ? ask('Token: ') : readInputStream(process.stdin, 'token'),
    ...(process.stdin.isTTY === true
      ? { ask, askSecret }
      : { pipedKey: () => readStreamBytes(process.stdin, 'authority key') }),
    untilStopped: () =>
      new Promise((resolve) => {
        for (const signal of ['SIGTERM', 'SIGINT'] as const) {
          process.once(signal, () => resolve(signal));
        }
      }),
  };
}

/** A line for whoever reads there. The disk may be full or the terminal closed: nobody loses addresses by that. */
export function sayOn(descriptor: number, line: string): void {
  try {
    writeSync(descriptor, `${line}\n`);
  } catch {
    // There is nobody to tell.
  }
}
