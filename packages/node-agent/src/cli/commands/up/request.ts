/** What the user asks of `up` and `down`, read from the command line and validated. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import { decodeToken } from '../../../member/identity/token/index.ts';
import { publicTunnelAddress } from '../../../network/commands/publicAddress.ts';
import { badTimeout } from '../../agentCalls.ts';
import { parseDuration } from '../../config/index.ts';
import { defaultConfigFile, defaultStateDir } from '../../config/paths.ts';
import type { Io } from '../../io.ts';
import {
  joinWithRetries,
  parseWaitOption,
  readTokenInput,
  tokenInEnvironment,
} from '../../joining.ts';
import { optionValues } from '../../options.ts';
import type { CommandContext } from '../types.ts';
import { explainMissingToken } from './missedToken.ts';

/** The flags that `up` and `down` share. */
interface CommonFlags {
  readonly timeout: string;
  /** The ids of the runtimes to leave alone. */
  readonly skip: readonly string[];
  readonly yes: boolean;
  readonly dryRun: boolean;
}

/** The input of `planUp`. */
export interface UpRequest {
  readonly token?: { readonly text: string; readonly cluster: string };
  /** This is true if the token came from a file, standard input or the environment, so that the output must not show one. */
  readonly hidesToken?: boolean;
  /** If no token arrived although the user seems to have passed one, the explanation of what went wrong. */
  readonly missedToken?: string | undefined;
  /** A public address that this host's tunnel could use. */
  readonly publicAddress?: string | undefined;
  /** True if `up` itself chose WireGuard, because of `publicAddress`. */
  readonly needsEncryption?: boolean;
  /** The option `ephemeral`, if the user has set it. */
  readonly ephemeral?: boolean | undefined;
  /** How long to retry a join. */
  readonly waitMs: number;
  /** The pools of the cluster, as the user wrote them. */
  readonly pools: readonly string[];
  /** The values of all flags, by their names in camel case. */
  readonly flags: Readonly<Record<string, unknown>>;
  readonly env: Io['env'];
}

/** The input of `planDown`. */
export interface DownRequest {
  readonly releaseDurable?: number;
  /** If true, the host is cleaned up without leaving the cluster. */
  readonly force?: boolean;
}

const skippableRuntimes = ['docker', 'podman', 'containerd', 'nomad'];

/**
 * Reads the flags that `up` and `down` share, and checks that the command may manage this host. Codes: `usage`,
 * `install`.
 */
export function readCommonFlags(context: CommandContext): Result<CommonFlags> {
  const {
    timeout,
    skip: lists = [],
    yes = false,
    dryRun = false,
  } = context.command.opts<Partial<CommonFlags> & { timeout: string }>();
  if (parseDuration(timeout) === undefined) return badTimeout(timeout);
  const skip = lists.flatMap((names) => names.toLowerCase().split(','));
  const unknown = skip.find((name) => !skippableRuntimes.includes(name));
  if (unknown !== undefined)
    return refuse('usage', `--skip takes docker, podman, containerd or nomad, not "${unknown}".`);
  const pathCheck = checkRootAndPaths(context);
  if (!pathCheck.ok) return pathCheck;
  return ok({ timeout, skip, yes, dryRun });
}

/** Reads what the user asks of `up`. The token may come from a file or from standard input. */
export async function readUpRequest({
  config,
  command,
  io,
}: CommandContext): Promise<Result<UpRequest>> {
  const waitMs = parseWaitOption(command);
  if (!waitMs.ok) return waitMs;
  const request = {
    waitMs: waitMs.value,
    ephemeral: config.ephemeral,
    pools: config.newCluster.pools,
    flags: optionValues(command),
    env: io.env,
    publicAddress: publicTunnelAddress(config),
  };
  const isFile = 'tokenFile' in command.opts();
  const hasToken = command.args.length > 0 || isFile || tokenInEnvironment(io) !== undefined;
  if (!hasToken) return ok({ ...request, missedToken: explainMissingToken(io.env) });
  const text = await joinWithRetries({
    token: () => readTokenInput(command, io),
    isFile,
    // `up` needs the token for its plan, and joins in a later step.
    join: async (found) => ok(found),
    onFirstRetry: (why) => io.err(`Waiting for the token file. ${why}`),
    waitMs: isFile ? waitMs.value : 0,
  });
  if (!text.ok) return text;
  const token = decodeToken(text.value);
  if (!token.ok) return token;
  const hidesToken = (command.args[0] ?? '-') === '-';
  return ok({
    ...request,
    hidesToken,
    token: { text: text.value, cluster: token.value.invitation.network },
  });
}

/**
 * Checks that the command runs as root with the default directories. The systemd units and drivers expect those, and
 * only root can read them. Codes: `usage`, `install`.
 */
function checkRootAndPaths({ config, command, io }: CommandContext): Result<void> {
  const name = `"hedgerow ${command.name()}"`;
  const file = optionValues(command)['config'] ?? io.env['HEDGEROW_CONFIG'] ?? defaultConfigFile;
  if (
    config.state !== defaultStateDir ||
    config.run !== defaultRunDir ||
    file !== defaultConfigFile
  ) {
    return refuse(
      'usage',
      `${name} manages the whole host, so it needs the defaults of --state, --run and --config. For other paths, use "hedgerow init", "join", "agent" and "leave".`,
    );
  }
  if (process.getuid?.() === 0) return ok(undefined);
  return refuse('install', `${name} needs root. Run it with sudo. Nothing was changed.`);
}
