/** The interface between commands and the process, which tests replace. */

import { writeSync } from 'node:fs';
import { createInterface, type ReadLineOptions } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { type InputKind, readInputStream, readStreamBytes } from '../support/inputFile.ts';
import { withManualPaths } from './manual.ts';

/** The environment, standard streams, prompts and signals of a command. */
export interface Io {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** True if standard output supports colours. */
  readonly colour: boolean;
  /** The terminal's width in columns. Absent if standard output is not a terminal. */
  readonly width?: number;
  out(line: string): void;
  err(line: string): void;
  /**
   * Prints data without replacing the names of library options with flags. It is present only if `out` replaces them.
   */
  readonly printVerbatim?: (text: string) => void;
  /** Replaces the text on the screen. Absent if standard output is not a terminal. */
  readonly redraw?: (text: string) => void;
  /** Reads a token: all of standard input or, on a terminal, one line after a prompt. */
  input(): Promise<string>;
  /** Reads the file that is piped to standard input; absent where that is a terminal. */
  readonly readPiped?: (kind: InputKind) => Promise<Buffer>;
  /** Prompts for one line. Absent if standard input is not a terminal. */
  readonly ask?: (question: string) => Promise<string>;
  /** Like `ask`, but hides the input. */
  readonly promptSecret?: (question: string) => Promise<string>;
  /** Replaces the command line that other users see in the process list. */
  readonly setTitle?: (title: string) => void;
  /** Resolves with the signal's name on SIGTERM or SIGINT. */
  untilStopped(): Promise<string>;
}

/** Prompts for one line. Returns an empty string if the input ends first, as with Ctrl+C or Ctrl+D. */
export async function promptLine(streams: ReadLineOptions, question: string): Promise<string> {
  const terminal = createInterface(streams);
  const terminalClosed = new Promise<undefined>((resolve) =>
    terminal.once('close', () => resolve(undefined)),
  );
  try {
    const typed = await Promise.race([
      terminal.question(question).catch(() => undefined),
      terminalClosed,
    ]);
    if (typed === undefined) streams.output?.write('\n');
    return typed ?? '';
  } finally {
    terminal.close();
  }
}

/** Prompts on stderr, so that stdout contains only the command's result. */
function prompt(question: string): Promise<string> {
  return promptLine({ input: process.stdin, output: process.stderr }, question);
}

async function promptSecret(question: string): Promise<string> {
  process.stderr.write(question);
  const nullOutput = new Writable({ write: (_bytes, _encoding, done) => done() });
  const typed = await promptLine({ input: process.stdin, output: nullOutput, terminal: true }, '');
  process.stderr.write('\n');
  return typed;
}

/** Overwrites the screen line by line to avoid flicker, then clears what remains below. */
function redraw(text: string): void {
  const lines = text.split('\n').map((line) => `${line}\u001b[K\n`);
  process.stdout.write(`\u001b[H${lines.join('')}\u001b[J`);
}

/** Returns the `Io` of the real process. */
export function processIo(): Io {
  return {
    env: process.env,
    colour: process.stdout.isTTY === true && !process.env['NO_COLOR'],
    ...(process.stdout.isTTY === true ? { width: process.stdout.columns, redraw } : {}),
    out: (line) => {
      process.stdout.write(`${line}\n`);
    },
    err: (line) => {
      process.stderr.write(`${withManualPaths(line)}\n`);
    },
    input: () =>
      process.stdin.isTTY === true ? prompt('Token: ') : readInputStream(process.stdin, 'token'),
    ...(process.stdin.isTTY === true
      ? { ask: prompt, promptSecret }
      : { readPiped: (kind: InputKind) => readStreamBytes(process.stdin, kind) }),
    setTitle: (title) => {
      process.title = title;
    },
    untilStopped: () =>
      new Promise((resolve) => {
        for (const signal of ['SIGTERM', 'SIGINT'] as const) {
          process.once(signal, () => resolve(signal));
        }
      }),
  };
}

/** Writes a line and ignores errors: a full disk or a closed terminal must not stop allocation. */
export function writeLine(descriptor: number, line: string): void {
  try {
    writeSync(descriptor, `${line}\n`);
  } catch {
    // There is nowhere left to report the error.
  }
}
