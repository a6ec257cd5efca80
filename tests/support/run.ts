// Runs a program to its end, without a shell.

import { spawn } from 'node:child_process';
import { patienceMs } from './patience.ts';

/** The outcome of a program. */
export interface RunResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** From start to exit. */
  readonly ms: number;
}

/** How to run it. */
export interface RunOptions {
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
}

/** Resolves with the exit code whatever it is; rejects when the program cannot be started or takes too long. */
export function run(
  command: string,
  args: readonly string[],
  { input = '', env, timeoutMs = patienceMs }: RunOptions = {},
): Promise<RunResult> {
  return new Promise((resolve, reject) => {
    const startMs = performance.now();
    const child = spawn(command, [...args], {
      env: { ...process.env, ...env },
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
    });
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      stdout += chunk;
    });
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      stderr += chunk;
    });
    child.stdin.on('error', () => {
      // it ended without reading its input
    });
    child.stdin.end(input);
    child.on('error', reject);
    child.on('close', (code, signal) => {
      if (code === null) reject(new Error(`${command} ${args.join(' ')}: ended by ${signal}`));
      else resolve({ code, stdout, stderr, ms: performance.now() - startMs });
    });
  });
}

/** Like `run`, but rejects with the program's output unless the exit code is 0. */
export async function mustRun(
  command: string,
  args: readonly string[],
  options?: RunOptions,
): Promise<RunResult> {
  const result = await run(command, args, options);
  if (result.code === 0) return result;
  const output = (result.stderr || result.stdout).trim();
  throw new Error(`${command} ${args.join(' ')}: exit code ${result.code}\n${output}`);
}
