// A machine of the lab: its own network, mount, process, UTS, IPC and cgroup namespaces, and a folder as its disk.

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { goSettings } from '../../support/goSettings.ts';
import { mustRun, type RunResult, run } from '../../support/run.ts';
import { createCgroups } from './cgroups.ts';

/** A running machine. */
export interface Machine {
  readonly name: string;
  /** Its first process, as the real machine numbers it. */
  readonly pid: number;
  /** The words that run a command on it. */
  readonly enter: readonly string[];
  /** Runs a Bash script, and resolves whatever its exit code. */
  try(script: string): Promise<RunResult>;
  /** The output of a Bash script. Rejects if one of its commands fails. */
  sh(script: string): Promise<string>;
  /** Starts a service, which logs to PROGRAM.log on the disk. Rejects with the end of that log when it exits. */
  start(program: string, args: readonly string[]): Promise<never>;
  /** Ends all its processes at once, like a power cut. The disk stays. */
  powerOff(): Promise<void>;
}

/** What to boot. */
export interface MachineOptions {
  readonly name: string;
  readonly disk: string;
  /** Folders of programs that come before the system's. */
  readonly path: readonly string[];
  /** Restarts it as kind does its nodes: with the last boot id, and a new machine id. */
  readonly isContainer?: boolean;
  /** More variables for its commands. */
  readonly env?: Readonly<Record<string, string>>;
}

/** How long one command may take. A busy machine needs minutes for what an idle one does in seconds. */
export const commandTimeoutMs = 600_000;

const systemPath = ['/usr/sbin', '/usr/bin', '/sbin', '/bin'];
const namespaces = ['--net', '--mount', '--pid', '--uts', '--ipc', '--cgroup'];

/** Boots a machine that has no network interface but loopback. */
export async function boot(options: MachineOptions): Promise<Machine> {
  const { name, disk, path, env, isContainer } = options;
  mkdirSync(disk, { recursive: true });
  if (isContainer)
    writeFileSync(join(disk, 'etc/machine-id'), `${randomUUID().replaceAll('-', '')}\n`);
  else writeFileSync(join(disk, 'boot_id'), `${randomUUID()}\n`);
  const cgroups = createCgroups(`hedgerow-lab-${process.pid}-${name}`);
  const variables = { PATH: [...path, ...systemPath].join(':'), HOME: disk, ...goSettings, ...env };
  const cleanEnv = ['env', '-i', ...Object.entries(variables).map((pair) => pair.join('='))];
  const script = ['bash', join(import.meta.dirname, 'boot.sh'), name, disk];
  const unshare = ['unshare', ...namespaces, '--fork', '--mount-proc', ...cleanEnv, ...script];
  const [command = '', ...args] = [...cgroups.enterRoot, ...unshare];
  // Its own process group keeps Ctrl-C from the machine, which the lab then shuts down in order.
  const initProcess = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'], detached: true });
  const ended = once(initProcess, 'close');
  const powerOff = async (): Promise<void> => {
    initProcess.stdin.destroy();
    await ended;
    await cgroups.remove();
  };
  if (
    await Promise.race([once(initProcess.stdout, 'data').then(() => false), ended.then(() => true)])
  ) {
    await powerOff();
    throw new Error(`The lab machine ${name} did not boot.`);
  }
  const pid = Number(
    readFileSync(`/proc/${initProcess.pid}/task/${initProcess.pid}/children`, 'utf8'),
  );
  const enter = [
    ...cgroups.enterServices,
    'nsenter',
    `--target=${pid}`,
    ...namespaces,
    ...cleanEnv,
  ];
  const [shell = '', ...prefix] = enter;
  const bash = [...prefix, 'bash', '-e', '-o', 'pipefail', '-c'];
  return {
    name,
    pid,
    enter,
    powerOff,
    try: (text) => run(shell, [...bash, text], { timeoutMs: commandTimeoutMs }),
    async sh(text) {
      const result = await mustRun(shell, [...bash, text], { timeoutMs: commandTimeoutMs });
      return result.stdout.trim();
    },
    start: (program, args) =>
      startService([...enter, program, ...args], join(disk, `${program}.log`)),
  };
}

function startService([command = '', ...args]: readonly string[], logFile: string): Promise<never> {
  const log = openSync(logFile, 'a');
  const child = spawn(command, args, { stdio: ['ignore', log, log], detached: true });
  closeSync(log);
  const exited = once(child, 'exit').then(() => {
    throw new Error(
      `A service has exited. ${logFile} ends with:\n${readFileSync(logFile, 'utf8').slice(-1000)}`,
    );
  });
  // Every service exits with its machine, which is no failure.
  exited.catch(() => undefined);
  return exited;
}
