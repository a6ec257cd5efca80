// Calls the functions of a Node program in a child process. The child loads this file too, so it imports only modules of Node.

import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';

type Functions = Record<string, (...args: never[]) => unknown>;

/** A running program that has called `serve`. */
export interface Remote<F extends Functions> {
  readonly pid: number;
  /** Rejects if the function throws, or if the process ends first. */
  call<K extends keyof F>(name: K, ...args: Parameters<F[K]>): Promise<Awaited<ReturnType<F[K]>>>;
  wasKilled(): boolean;
  /** Sends SIGKILL, and waits for the process to end. */
  kill(): Promise<unknown>;
}

/** Starts the command, and appends its output to `logFile`. */
export function startRemote<F extends Functions>(
  [program = '', ...args]: readonly string[],
  logFile: string,
): Remote<F> {
  const log = openSync(logFile, 'a');
  const child = spawn(program, args, {
    stdio: ['ignore', log, log, 'ipc'],
    serialization: 'advanced',
  });
  closeSync(log);
  if (child.pid === undefined) throw new Error(`Cannot start ${program}.`);
  const waiting = new Map<number, { resolve(value: never): void; reject(error: Error): void }>();
  let calls = 0;
  child.on('message', (message) => {
    const { id, value, error } = message as { id: number; value: never; error?: Error };
    if (error === undefined) waiting.get(id)?.resolve(value);
    else waiting.get(id)?.reject(error);
    waiting.delete(id);
  });
  child.once('close', (code, signal) => {
    for (const { reject } of waiting.values())
      reject(new Error(`The process ended with ${signal ?? code}. See ${logFile}.`));
  });
  const ended = new Promise((resolve) => child.once('close', resolve));
  return {
    pid: child.pid,
    call: (name, ...args) =>
      new Promise<never>((resolve, reject) => {
        const id = calls++;
        waiting.set(id, { resolve, reject });
        child.send({ id, name, args }, (error) => error && reject(error));
      }),
    wasKilled: () => child.killed,
    kill() {
      child.kill('SIGKILL');
      return ended;
    },
  };
}

/** Answers the calls of the parent process, and exits when the parent does. */
export function serve(functions: Functions): void {
  process.on('disconnect', () => process.exit());
  process.on('message', async (message) => {
    const { id, name, args } = message as { id: number; name: string; args: never[] };
    try {
      process.send?.({ id, value: await functions[name]?.(...args) });
    } catch (error) {
      process.send?.({ id, error });
    }
  });
}
