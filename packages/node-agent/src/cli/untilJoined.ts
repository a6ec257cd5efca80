/**
 * Joins as scripts want it: whoever starts machines does not know which of them comes up first, and starts the same thing again.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Command } from 'commander';
import { parseDuration } from './config/index.ts';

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
