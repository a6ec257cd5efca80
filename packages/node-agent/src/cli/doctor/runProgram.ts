/** Runs a program of the host that may be broken, missing or slow. */
import { execFile } from 'node:child_process';

/** What came of it. */
export interface Ran {
  readonly stdout: string;
  readonly stderr: string;
  /** Why it could not be run, or did not end within 5 s. */
  readonly problem?: string;
}

/** `input` goes to its standard input. An exit status other than 0 is no problem here. */
export function runProgram(
  path: string,
  env: Readonly<Record<string, string>>,
  input: string,
): Promise<Ran> {
  return new Promise((resolve) => {
    const child = execFile(path, [], { env, timeout: 5000 }, (error, stdout, stderr) => {
      const hasRun = error === null || typeof error.code === 'number';
      resolve({ stdout, stderr, ...(hasRun ? {} : { problem: `${error.code ?? error.message}` }) });
    });
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(input);
  });
}
