// A host on which somebody sits and types what the pages say: programs find the paths that they are built with.

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Cleanup } from '../support/cleanup.ts';
import type { Host } from '../support/namespaces.ts';
import { createPrivateHost, type PrivateHost } from '../support/privateHost.ts';
import type { Ran } from '../support/run.ts';

const checkout = fileURLToPath(new URL('../..', import.meta.url));
/** As the README has it: `dist/bin` is on the PATH of whoever sits in the checkout. */
const SHELL = 'cd "$0" && PATH="$PWD/dist/bin:$PATH" && eval "$1"';

/** See the head of this file. */
export interface TypedHost {
  readonly name: string;
  readonly host: PrivateHost;
  /** Types a line; rejects when it fails. */
  type(line: string): Promise<Ran>;
  /** Types a line that stays in the foreground, such as an agent. */
  start(line: string): void;
  /** Ends what was started last, as a loss of power does. */
  kill(): Promise<void>;
}

/** A host of this name and place on the link, whose agent has the options of `config`. */
export async function createTypedHost(
  cleanup: Cleanup,
  home: string,
  on: Host,
  { name, config }: { readonly name: string; readonly config: string },
): Promise<TypedHost> {
  const runDir = join(home, name);
  mkdirSync(runDir);
  const host = await createPrivateHost(cleanup, runDir, { on, name });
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

/** True when the page shows this line of output, whoever it is about there and whatever was counted. */
export function shows(page: string, line: string): boolean {
  const plain = (text: string): string =>
    text
      .replaceAll(/\w+ \(12D3KooW\w+(\.\.\.)?\)/g, 'NODE')
      .replaceAll(/\d+/g, '#')
      .replaceAll(/\s+/g, ' ');
  return plain(readFileSync(join(checkout, page), 'utf8')).includes(plain(line.trim()));
}

/** What commands print last: a token, or what came of them. */
export function lastLine(text: string): string {
  return text.trim().split('\n').at(-1) ?? '';
}
