import type { Port } from '../port.ts';

/** The result of a finished child process. */
export interface ProcessResult {
  /** The exit status; 0 means success. */
  readonly status: number;
  /** The complete standard output of the process. */
  readonly output: string;
}

/** What the driver needs of the machine that it runs on. All calls are synchronous. */
export interface DriverPort
  extends Pick<Port, 'env' | 'readInput' | 'answer' | 'log' | 'uid' | 'readText'> {
  /** The command-line arguments, without the program's name. */
  args(): readonly string[];
  exists(path: string): boolean;
  /** True for a file that may be run. */
  isExecutable(path: string): boolean;
  /** Runs the command `argv`, with `variables` added to the environment. It inherits standard error. */
  run(
    argv: readonly string[],
    variables: Readonly<Record<string, string>>,
    input: string,
  ): ProcessResult;
}
