/** What `join`, `rejoin` and `agent --rejoin` share: reading the token, and retrying, because machines start in any order. */
import { statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { promotionCommand } from '@hedgerow/core/internal/diagnostics';
import type { Command } from 'commander';
import type { Agent, Born } from '../member/index.ts';
import { fileErrorText } from '../support/fileErrorText.ts';
import { readInputText } from '../support/inputFile.ts';
import { type Config, parseDuration } from './config/index.ts';
import { withFlagNames } from './flagNames.ts';
import type { Io } from './io.ts';

/** Refusals that may clear without action, as when the network comes up, a sponsor starts or the token file appears. */
const transientCodes: ReadonlySet<string> = new Set([
  'failed',
  'no-answer',
  'no-sponsor',
  'not-hedgerow',
  'refused',
  'storage-busy',
  'token-file',
  'unreachable',
]);
/** The codes of join failures that a new token can resolve. The join is retried if its token comes from a file. */
const staleTokenCodes: ReadonlySet<string> = new Set([
  'token-expired',
  'token-revoked',
  'token-used',
  'wrong-key',
]);

/** Refusals that a busy sponsor causes when many nodes join. They are retried for `busyRetryWindowMs` even without `--wait`. */
const busySponsorCodes: ReadonlySet<string> = new Set(['failed', 'no-answer', 'not-hedgerow']);
const busyRetryWindowMs = 15_000;

/** What a command asks of a join. */
export interface JoinTerms {
  /** How long to retry. */
  readonly waitMs: number;
  /** If true, the sponsor of a cluster that sends clear text refuses. Code: `clear-text`. */
  readonly needsEncryption?: boolean | undefined;
}

/** Options of `joinWithRetries`. */
interface JoinRetryOptions<T> {
  /** Reads the token. With `isFile`, it is called again before each retry. */
  readonly token: () => Promise<Result<string>>;
  readonly isFile: boolean;
  readonly join: (token: string) => Promise<Result<T>>;
  /** Called before each retry, because another process may have made this node a member meanwhile. */
  readonly known?: () => Promise<Result<T | undefined>>;
  /** Called with the message of the first refusal that is retried. */
  readonly onFirstRetry: (why: string) => void;
  readonly waitMs: number;
  readonly retryDelayMs?: number;
}

/** Tries to join until that succeeds, fails permanently, or the time is up. Returns the last result. */
export async function joinWithRetries<T>(options: JoinRetryOptions<T>): Promise<Result<T>> {
  const { isFile, join, known, onFirstRetry, waitMs, retryDelayMs = 2_000 } = options;
  const startedMs = performance.now();
  let token = await options.token();
  for (let tries = 1; ; tries += 1) {
    const joined = token.ok ? await join(token.value) : token;
    if (joined.ok) return joined;
    const { code, message } = joined.error;
    const isRetryable = transientCodes.has(code) || (isFile && staleTokenCodes.has(code));
    const maxWaitMs = busySponsorCodes.has(code) ? Math.max(waitMs, busyRetryWindowMs) : waitMs;
    if (!isRetryable || performance.now() + retryDelayMs > startedMs + maxWaitMs) return joined;
    if (tries === 1) onFirstRetry(withFlagNames(message));
    await sleep(retryDelayMs);
    const existing = await known?.();
    if (existing?.ok === true && existing.value !== undefined) return ok(existing.value);
    if (isFile) token = await options.token();
  }
}

/** Adds `--wait`, the time for which a join is retried. */
export function addWaitOption(command: Command): void {
  command.option(
    '--wait <time>',
    'how long to retry while no sponsor answers or the token file is missing',
    '0s',
  );
}

/** The value of `--wait` in milliseconds. Code: `usage`. */
export function parseWaitOption(command: Command): Result<number> {
  const { wait } = command.opts<{ wait: string }>();
  const waitMs = parseDuration(wait);
  if (waitMs !== undefined) return ok(waitMs);
  return refuse('usage', `--wait must be a duration, such as 10m, not "${wait}".`);
}

/**
 * The sources of a join token, of which exactly one must be given. Standard input and files are offered because every
 * user of the machine can read arguments in the process list.
 */
interface TokenSource {
  /** The token, or `-` for standard input. */
  readonly argument: string | undefined;
  readonly file: string | undefined;
}

/** Adds the flag that names a file with the token. */
export function addTokenOptions(command: Command): void {
  command.option(
    '--token-file <file>',
    'read the token from this file, instead of the argument or HEDGEROW_TOKEN',
  );
}

/** Returns the value of HEDGEROW_TOKEN, unless it is blank. A token on the command line overrides it. */
export function tokenInEnvironment({ env }: Io): string | undefined {
  return env['HEDGEROW_TOKEN']?.trim() || undefined;
}

/** The text of the token that a command is given. Refusals: `usage`, `token-file`. */
export function readTokenInput(command: Command, io: Io): Promise<Result<string>> {
  // The command may wait at a prompt or for a sponsor while the token is still unused.
  if (command.args.length > 0) io.setTitle?.(`hedgerow ${command.name()}`);
  const { tokenFile: file } = command.opts<{ tokenFile?: string }>();
  const envToken = file === undefined ? tokenInEnvironment(io) : undefined;
  return readToken({ argument: command.args[0] ?? envToken, file }, io);
}

/** Reads the token from the given source. Refusals: `usage`, `token-file`. */
export async function readToken(source: TokenSource, io: Io): Promise<Result<string>> {
  const text = await readTokenText(source, io);
  if (!text.ok) return text;
  const { findToken } = await import('../member/identity/token/index.ts');
  return ok(findToken(text.value));
}

async function readTokenText({ argument, file }: TokenSource, io: Io): Promise<Result<string>> {
  if ((argument === undefined) === (file === undefined)) {
    return refuse(
      'usage',
      'Pass exactly one token: as an argument, as - for standard input, or with --token-file. Without these, HEDGEROW_TOKEN is read.',
    );
  }
  if (file !== undefined) return readTokenFile(file, io);
  if (argument !== '-') return ok(argument ?? '');
  try {
    return ok(await io.input());
  } catch (error) {
    return refuse(
      'token-file',
      `Cannot read the token on standard input: ${fileErrorText(error)}. Nothing was changed.`,
    );
  }
}

function readTokenFile(file: string, io: Io): Result<string> {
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

/** Joins as a new member. If that replaces a member, warns that the token's role replaces its role. Codes: those of `joinAsNewMember`. */
export async function joinAgain(
  io: Io,
  { state: stateDir, ephemeral }: Pick<Config, 'state' | 'ephemeral'>,
  token: string,
  needsEncryption = false,
): Promise<Result<Born>> {
  const { joinAsNewMember } = await import('../member/index.ts');
  const { checkStateDirUnused } = await import('../member/store/index.ts');
  const { decodeToken } = await import('../member/identity/token/index.ts');
  const hadMember = !checkStateDirUnused(stateDir).ok;
  const joined = await joinAsNewMember({ stateDir, token, ephemeral }, needsEncryption);
  const decoded = decodeToken(token);
  const role = decoded.ok ? decoded.value.invitation.role : undefined;
  if (joined.ok && hadMember && role !== 'operator')
    io.err(
      `note: the token gave this host the role ${role}. If it was an operator, start its agent, and run "${promotionCommand(joined.value.member)}"`,
    );
  return joined;
}

// The code below implements `agent --rejoin FILE`. Once this node is forgotten and no container uses its addresses, the
// agent exits, and its next start joins as a new member. The service manager only has to restart it.

/** How often a forgotten node checks whether its containers have ended. */
const containerCheckIntervalMs = 2_000;
/** How long one start tries to join. After that it fails, and the service manager restarts it. */
const rejoinTimeoutMs = 600_000;

/**
 * Joins the cluster before the agent starts, if `--rejoin` is set and the state directory has no member or a forgotten
 * one. A forgotten member whose containers still run is not replaced, so that its agent starts and raises an alarm.
 */
export async function rejoinIfForgotten(config: Config, io: Io): Promise<Result<unknown>> {
  const { rejoin, state, run } = config;
  const { finishStateReplacement } = await import('../member/index.ts');
  if (rejoin === undefined) return finishStateReplacement(state);
  const { findStoredMember } = await import('../containers/liveContainers.ts');
  const existing = findStoredMember({
    stateDir: state,
    runDir: run,
    replaceableEnds: ['forgotten'],
  });
  if (!existing.ok) return existing.error.code === 'in-use' ? ok(undefined) : existing;
  if (existing.value !== undefined) return ok(undefined);
  const { checkBeforeJoin } = await import('../containers/commands/earlierCluster.ts');
  return joinWithRetries({
    token: () => readToken({ argument: undefined, file: rejoin }, io),
    isFile: true,
    join: async (token) => {
      const precheck = checkBeforeJoin({ config: { run, state } }, token);
      return precheck.ok ? joinAgain(io, config, token) : precheck;
    },
    onFirstRetry: (why) =>
      io.err(`Cannot join yet, retrying for ${rejoinTimeoutMs / 60_000}m: ${why}`),
    waitMs: rejoinTimeoutMs,
  });
}

/** Resolves once the node is forgotten and its last container has ended. Without `--rejoin`, it never resolves. */
export function waitUntilRejoinable(agent: Agent, { rejoin, run }: Config): Promise<'forgotten'> {
  return new Promise((resolve) => {
    if (rejoin === undefined) return;
    let timer: NodeJS.Timeout | undefined;
    agent.on('alarm', async ({ code }) => {
      if (code !== 'forgotten' || timer !== undefined) return;
      const { liveContainerNames } = await import('../containers/liveContainers.ts');
      timer ??= setInterval(() => {
        if (liveContainerNames({ runDir: run }).length > 0) return;
        clearInterval(timer);
        resolve('forgotten');
      }, containerCheckIntervalMs);
      timer.unref();
    });
  });
}

/**
 * The result of `agent --rejoin` once the node is forgotten and its last container has ended. It is a failure, so that
 * the service manager restarts the agent.
 */
export const forgottenRefusal: Result<never> = refuse(
  'forgotten',
  'The cluster has forgotten this host, and no container uses its addresses any more. The next start makes it a new member.',
);
