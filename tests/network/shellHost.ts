// A host that runs the commands of the docs as a user would. Programs find their default paths there.

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Cleanup } from '../support/cleanup.ts';
import type { Host } from '../support/namespaces.ts';
import { createPrivateHost, type PrivateHost } from '../support/privateHost.ts';
import type { RunResult } from '../support/run.ts';

const checkout = fileURLToPath(new URL('../..', import.meta.url));
/** Runs a line in the checkout with `dist/bin` on the PATH, as the README advises. */
const SHELL = 'cd "$0" && PATH="$PWD/dist/bin:$PATH" && eval "$1"';

/** A host that runs shell commands. */
export interface ShellHost {
  readonly name: string;
  readonly host: PrivateHost;
  /** Types a line; rejects when it fails. */
  type(line: string): Promise<RunResult>;
  /** Types a line that stays in the foreground, such as an agent. */
  start(line: string): void;
  /** Ends what was started last, as a loss of power does. */
  kill(): Promise<void>;
}

/** A host of this name and place on the link, whose agent has the options of `config`. */
export async function createShellHost(
  cleanup: Cleanup,
  home: string,
  lanHost: Host,
  { name, config }: { readonly name: string; readonly config: string },
): Promise<ShellHost> {
  const runDir = join(home, name);
  mkdirSync(runDir);
  const host = await createPrivateHost(cleanup, runDir, { on: lanHost, name });
  await host.write('/etc/hedgerow/config.yaml', config);
  let child: ChildProcess | undefined;
  let ended = Promise.resolve();
  const kill = (): Promise<void> => {
    child?.kill('SIGKILL');
    return ended;
  };
  cleanup.add(`agent of ${name}`, kill);
  return {
    name,
    host,
    type: (line) => host.must('sh', ['-c', SHELL, checkout, line], { timeoutMs: 200_000 }),
    start(line) {
      const [command = '', ...args] = [...host.enter, 'sh', '-c', SHELL, checkout, `exec ${line}`];
      const started = spawn(command, args, { stdio: 'ignore' });
      child = started;
      ended = new Promise((resolve) => started.once('close', () => resolve()));
    },
    kill,
  };
}

/** The line of a page that begins so, in a block or in backquotes, without the remark behind it. */
export function pageLine(page: string, start: string): string {
  const text = readFileSync(join(checkout, page), 'utf8');
  const quoted = [...text.matchAll(/`([^`\n]+)`/g)].map(([, words = '']) => words);
  const lines = text.split('\n').flatMap((line) => [line, line.replace(/^\$ /, '')]);
  const found = [...lines, ...quoted].find((line) => line.startsWith(start));
  if (found === undefined) throw new Error(`${page} has no line that begins with "${start}"`);
  return found.replace(/\s+#.*$/, '');
}

/** True if the page shows this line of output, ignoring node names and numbers. */
export function pageShowsLine(page: string, line: string): boolean {
  const normalize = (text: string): string =>
    text
      .replaceAll(/\w+ \(12D3KooW\w+(\.\.\.)?\)/g, 'NODE')
      .replaceAll(/\d+/g, '#')
      .replaceAll(/\s+/g, ' ');
  return normalize(readFileSync(join(checkout, page), 'utf8')).includes(normalize(line.trim()));
}

/** Returns the last line of a command's output: a token, or its outcome. */
export function lastLine(text: string): string {
  return text.trim().split('\n').at(-1) ?? '';
}
