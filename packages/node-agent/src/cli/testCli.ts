/** Runs commands in the process of a test. */
import { join } from 'node:path';
import type { Io } from './io.ts';
import { runCli } from './runCli.ts';

/** What a command printed, and its exit code. */
export interface CommandOutput {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** The environment of a node whose places all lie in one folder, with a configuration file that the test writes. */
export function envIn(folder: string): {
  readonly HEDGEROW_CONFIG: string;
  readonly HEDGEROW_STATE: string;
  readonly HEDGEROW_RUN: string;
} {
  return {
    HEDGEROW_CONFIG: join(folder, 'config.yaml'),
    HEDGEROW_STATE: join(folder, 'state'),
    HEDGEROW_RUN: join(folder, 'run'),
  };
}

/**
 * Runs one command in this process. `typed` is the user's input; without it there is no terminal. `piped` is a key on
 * standard input. By default, the command gets no signal to stop.
 */
export async function runCommand(
  args: readonly string[],
  env: Io['env'],
  {
    typed,
    piped,
    stop = new Promise(() => {}),
  }: { typed?: string; piped?: Buffer; stop?: Promise<string> } = {},
): Promise<CommandOutput> {
  const out: string[] = [];
  const err: string[] = [];
  const ask = async (question: string): Promise<string> => {
    err.push(question);
    return `${typed}\n`;
  };
  const code = await runCli(args, {
    env,
    colour: false,
    out: (line) => out.push(line),
    err: (line) => err.push(line),
    ...(typed === undefined ? {} : { ask }),
    ...(piped === undefined ? {} : { readPiped: async () => piped }),
    input: async () => '',
    untilStopped: () => stop,
  });
  return { code, out: out.join('\n'), err: err.join('\n') };
}
