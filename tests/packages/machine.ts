// A machine with a root of its own, in a network namespace, that has what a test puts there and nothing else. Lines of
// the pages are typed on it.

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cleanup } from '../support/cleanup.ts';
import type { Host } from '../support/namespaces.ts';
import { type RunResult, run } from '../support/run.ts';
import { until } from '../support/until.ts';

/** What does the work of programs that the machine lacks, by their names: gets the whole line. */
export type Substitutes = Readonly<Record<string, (line: string) => Promise<RunResult>>>;

/** A machine with its own root file system and network namespace. */
export interface Machine {
  readonly root: string;
  /** Prepended to a command: runs it there. */
  readonly enter: readonly string[];
  /** Runs a line as a shell there would; rejects when it fails. */
  type(line: string): Promise<RunResult>;
  /** Starts what the unit says, as systemd would find it; resolves when the node is ready. */
  startUnit(unit: string): Promise<void>;
  /** The exit code of what the unit started. */
  untilEnded(): Promise<number | null>;
}

/** Where systemd looks for programs without a path, see systemd.service(5). */
const env = { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' };

/** The mounts go with the namespace that `ip netns exec` makes for each command. */
const ENTER_SCRIPT =
  'mount --rbind /proc "$0/proc" && mount --rbind /dev "$0/dev" && exec chroot "$0" "$@"';

/** The machine with this root, on this host of a network. */
export function createMachine(
  cleanup: Cleanup,
  host: Host,
  root: string,
  substitutes: Substitutes,
): Machine {
  const enter = [...host.enter, 'sh', '-c', ENTER_SCRIPT, root];
  let agent: ChildProcess | undefined;
  let ended: Promise<number | null> = Promise.resolve(null);
  cleanup.add(`agent in ${root}`, () => {
    agent?.kill('SIGKILL');
    return ended;
  });
  return {
    root,
    enter,
    async type(line) {
      const substitute = substitutes[line.split(' ')[0] ?? ''];
      const [command = '', ...args] = [...enter, '/bin/sh', '-c', line];
      const result = await (substitute?.(line) ?? run(command, args, { env, timeoutMs: 200_000 }));
      if (result.code === 0) return result;
      throw new Error(`${line}: exit code ${result.code}\n${result.stdout}${result.stderr}`);
    },
    async startUnit(unit) {
      const text = readFileSync(join(root, unit), 'utf8');
      const settingOf = (name: string): string =>
        new RegExp(`^${name}=(.*)$`, 'm').exec(text)?.[1] ?? '';
      mkdirSync(join(root, 'var/cache', settingOf('CacheDirectory')), { recursive: true });
      const [command = '', ...args] = [...enter, ...settingOf('ExecStart').split(' ')];
      const child = spawn(command, args, { env: { ...process.env, ...env }, stdio: 'pipe' });
      agent = child;
      let stderr = '';
      child.stderr.setEncoding('utf8').on('data', (text: string) => {
        stderr += text;
      });
      ended = new Promise((resolve) => child.once('close', resolve));
      const state = await until('the node is ready', () => {
        if (child.exitCode !== null) return 'ended';
        const heartbeat = readFileSync(join(root, 'run/hedgerow/agent.json'), 'utf8');
        return JSON.parse(heartbeat).ready === true && 'ready';
      });
      if (state === 'ended') throw new Error(`the agent ended: ${stderr}`);
    },
    untilEnded: () => ended,
  };
}
