// Runs programs of the host, without a shell. They may be missing, broken or slow.
import { type ExecFileException, execFile } from 'node:child_process';

interface ProgramOptions {
  /** The program's time limit, in milliseconds. */
  readonly timeout: number;
  readonly env?: NodeJS.ProcessEnv;
  readonly input?: string;
}

interface ProgramResult {
  /** The error, or null on success. Its `code` is a number only if the program ran and exited with that status. */
  readonly error: ExecFileException | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a program and resolves to its outcome. It never rejects, even if `execFile` throws, as on ENOMEM. */
export function runProgram(
  program: string,
  args: readonly string[],
  { input, ...options }: ProgramOptions,
): Promise<ProgramResult> {
  return new Promise<ProgramResult>((resolve) => {
    const child = execFile(
      program,
      args,
      { maxBuffer: 2 ** 26, ...options },
      (error, stdout, stderr) => resolve({ error, stdout, stderr }),
    );
    // Ignore write errors, because a program may exit without reading its input.
    child.stdin?.on('error', () => undefined).end(input);
  }).catch((error: ExecFileException) => ({ error, stdout: '', stderr: '' }));
}
