// Programs in the background of a private host.

import { spawn } from 'node:child_process';
import type { Cleanup } from '../support/cleanup.ts';
import type { PrivateHost } from '../support/privateHost.ts';

/** A program that runs, or ran. */
export interface Service {
  /** SIGKILL. */
  kill(): Promise<void>;
}

/** Starts it. Its output goes to `NAME.log` in the host's scratch directory. */
export function startService(
  cleanup: Cleanup,
  host: PrivateHost,
  name: string,
  service: readonly string[],
  env: Readonly<Record<string, string>>,
): Service {
  const [command = '', ...enter] = host.enter;
  const loggingCommand = [
    'sh',
    '-c',
    'exec "$@" >>"$0" 2>&1',
    `${host.scratch}/${name}.log`,
    ...service,
  ];
  const fullEnv = { ...process.env, ...env };
  const child = spawn(command, [...enter, ...loggingCommand], { stdio: 'ignore', env: fullEnv });
  const closed = new Promise((resolve) => child.once('close', resolve));
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL');
    await closed;
  };
  cleanup.add(name, kill);
  return { kill };
}
