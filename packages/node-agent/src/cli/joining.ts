/** What `join`, `rejoin` and `agent --rejoin` share: reading the token, and retrying, because machines start in any order. */
import { statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Command } from 'commander';
import type { Agent } from '../agent/index.ts';
import { fileErrorText } from '../support/fileErrorText.ts';
import { readInputText } from '../support/inputFile.ts';
import { type Config, parseDuration } from './config/index.ts';
import type { Io } from './io.ts';

/** What passes by itself: a network that comes up, a member that starts, a file that somebody writes later. */
const passing: ReadonlySet<string> = new Set([
  'failed',
  'no-answer',
  'no-sponsor',
  'not-hedgerow',
  'refused',
  'storage-busy',
  'token-file',
  'unreachable',
]);
/** What ends when somebody puts another token into the file. */
const renewed: ReadonlySet<string> = new Set([
  'token-expired',
  'token-revoked',
  'token-used',
  'wrong-key',
]);

/** A member that is busy answers too late or never, as when many join at once: that is tried again in any case. */
const busy: ReadonlySet<string> = new Set(['failed', 'no-answer', 'not-hedgerow']);
const busyMs = 15_000;

/** How long to try, and with what. */
interface Trying<T> {
  /** Called anew for each try where the token is in a file. */
  readonly token: () => Promise<Result<string>>;
  readonly isFile: boolean;
  readonly join: (token: string) => Promise<Result<T>>;
  /** Looked at before each further try: somebody else may have made this node a member meanwhile. */
  readonly known?: () => Promise<Result<T | undefined>>;
  /** Told of the first refusal that is waited out. */
  readonly tell: (why: string) => void;
  readonly waitMs: number;
  readonly pauseMs?: number;
}

/** The first answer that is none that passes by itself, or the last one when time is up. */
export async function untilJoined<T>(trying: Trying<T>): Promise<Result<T>> {
  const { isFile, join, known, tell, waitMs, pauseMs = 2_000 } = trying;
  const startedMs = performance.now();
  let token = await trying.token();
  for (let tries = 1; ; tries += 1) {
    const joined = token.ok ? await join(token.value) : token;
    if (joined.ok) return joined;
    const { code, message } = joined.error;
    const mayPass = passing.has(code) || (isFile && renewed.has(code));
    const mostMs = busy.has(code) ? Math.max(waitMs, busyMs) : waitMs;
    if (!mayPass || performance.now() + pauseMs > startedMs + mostMs) return joined;
    if (tries === 1) tell(message);
    await sleep(pauseMs);
    const there = await known?.();
    if (there?.ok === true && there.value !== undefined) return ok(there.value);
    if (isFile) token = await trying.token();
  }
}

/** Adds the flag that says how long to try. */
export function waitOption(command: Command): void {
  command.option(
    '--wait <time>',
    'how long to retry while no sponsor answers or the token file is missing',
    '0s',
  );
}

/** Milliseconds that it says. Code: `usage`. */
export function waitMsOf(command: Command): Result<number> {
  const { wait } = command.opts<{ wait: string }>();
  const waitMs = parseDuration(wait);
  if (waitMs !== undefined) return ok(waitMs);
  return refuse('usage', `--wait must be a duration, such as 10m, not "${wait}".`);
}

// The token that `join` is given: as a word, on standard input, or in a file. Words of a command stand in the process
// list, where every user of the machine reads them.

/** Where a token may come from: exactly one of them. */
interface Given {
  /** The token, or `-` for standard input. */
  readonly word: string | undefined;
  readonly file: string | undefined;
}

/** Adds the flag that names a file with the token. */
export function tokenOptions(command: Command): void {
  command.option('--token-file <file>', 'read the token from this file');
}

/** The text of the token that a command is given. Refusals: `usage`, `token-file`. */
export function givenToken(command: Command, io: Io): Promise<Result<string>> {
  const { tokenFile: file } = command.opts<{ tokenFile?: string }>();
  return tokenFrom({ word: command.args[0], file }, io);
}

/** The same, out of its parts. */
export async function tokenFrom(given: Given, io: Io): Promise<Result<string>> {
  const text = await textFrom(given, io);
  if (!text.ok) return text;
  const { findToken } = await import('../identity/token/index.ts');
  return ok(findToken(text.value));
}

async function textFrom({ word, file }: Given, io: Io): Promise<Result<string>> {
  if ((word === undefined) === (file === undefined)) {
    return refuse(
      'usage',
      'Pass exactly one token: as an argument, as - for standard input, or with --token-file.',
    );
  }
  if (file !== undefined) return tokenIn(file, io);
  if (word !== '-') return ok(word ?? '');
  try {
    return ok(await io.input());
  } catch (error) {
    return refuse(
      'token-file',
      `Cannot read the token on standard input: ${fileErrorText(error)}. Nothing was changed.`,
    );
  }
}

function tokenIn(file: string, io: Io): Result<string> {
  try {
    const text = readInputText(file, 'token');
    if ((statSync(file).mode & 0o077) !== 0) {
      io.err(`warning: other users can read the token in ${file}. Run: chmod 600 ${file}`);
    }
    return ok(text);
  } catch (error) {
    return refuse(
      'token-file',
      `Cannot read the token in ${file}: ${fileErrorText(error)}. Nothing was changed.`,
    );
  }
}

// An agent that brings its node back: `--rejoin FILE`. Once the cluster has forgotten the node and no container here has an address
// of it any more, the agent ends, and its next start joins as a new member. The service manager only has to restart it.

/** Between two looks at the containers of a node that was forgotten. */
const lookMs = 2_000;
/** Whoever starts agents tries again after that. */
const waitMs = 600_000;

/** Before a start: joins where there is no member that lives. One whose containers live goes on as it is, and says so. */
export async function joinAgain({ rejoin, state, run }: Config, io: Io): Promise<Result<unknown>> {
  const { finishReplacing, joinAnew, memberIn } = await import('../agent/index.ts');
  if (rejoin === undefined) return finishReplacing(state);
  const there = memberIn({ stateDir: state, runDir: run, ends: ['forgotten'] });
  if (!there.ok) return there.error.code === 'in-use' ? ok(undefined) : there;
  if (there.value !== undefined) return ok(undefined);
  const { checkBeforeJoin } = await import('./earlierCluster.ts');
  return untilJoined({
    token: () => tokenFrom({ word: undefined, file: rejoin }, io),
    isFile: true,
    join: async (token) => {
      const clear = checkBeforeJoin({ config: { run, state } }, token);
      return clear.ok ? joinAnew({ stateDir: state, token }) : clear;
    },
    tell: (why) => io.err(`Cannot join yet, retrying for ${waitMs / 60_000}m: ${why}`),
    waitMs,
  });
}

/** Resolves when the node was forgotten and its last container has ended; never where nobody wants it back. */
export function untilFree(running: Agent, { rejoin, run }: Config): Promise<'forgotten'> {
  return new Promise((resolve) => {
    if (rejoin === undefined) return;
    let timer: NodeJS.Timeout | undefined;
    running.on('alarm', async ({ code }) => {
      if (code !== 'forgotten' || timer !== undefined) return;
      const { livingHere } = await import('../agent/index.ts');
      timer ??= setInterval(() => {
        if (livingHere({ runDir: run }).length > 0) return;
        clearInterval(timer);
        resolve('forgotten');
      }, lookMs);
      timer.unref();
    });
  });
}

/** What an agent ends with then: supervisors start again what failed. */
export const forgottenEnd: Result<never> = refuse(
  'forgotten',
  'The cluster has forgotten this node, and no container uses its addresses any more. The next start makes it a new member.',
);
