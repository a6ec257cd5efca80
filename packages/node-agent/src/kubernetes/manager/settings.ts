/** What the `hedgerow kubernetes` commands share: the flags that name their Secrets, and the API client. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Command } from 'commander';
import type { CommandContext } from '../../cli/commands/types.ts';
import { parseDuration } from '../../cli/config/index.ts';
import type { Log } from '../../member/index.ts';
import { type KubernetesClient, openKubernetes } from '../client/index.ts';

/** The key of the join token in its Secret, and the name of the file that pods see. */
export const tokenDataKey = 'token';
/** The key in the same Secret that has the route mode for `routes: installed`. */
export const routesDataKey = 'routes';
/** The annotation on the join Secret that has the last applied declaration of each pool, one per line. */
export const appliedPoolsAnnotation = 'hedgerow.dev/applied-pools';
/** The annotation on the authority Secret whose value `offline` says that the key is kept elsewhere. */
export const keyOfflineAnnotation = 'hedgerow.dev/key';

interface Flags {
  readonly joinSecret: string;
  readonly authoritySecret: string;
  readonly ttl: string;
}

/** The parsed flags of a `hedgerow kubernetes` command, and its API client. */
export interface KubernetesSettings extends Flags {
  readonly client: KubernetesClient;
  readonly ttlMs: number;
  /** Prints a warning, unless this process has printed it before. */
  readonly warnOnce: (message: string) => void;
}

/** The context that the tasks of `hedgerow kubernetes manage` share. */
export interface Manager extends KubernetesSettings {
  readonly context: CommandContext;
  readonly log: Log;
  /** The Node that this pod runs on. The manifests of 0.4.0 and earlier do not set it. */
  readonly nodeName: string | undefined;
  readonly deletedMeansDestroyed: boolean;
  readonly forgetDeletedAfterMs: number | undefined;
}

/** Adds the flags that name the Kubernetes Secrets. */
export function addSecretOptions(command: Command): void {
  command
    .option(
      '--join-secret <name>',
      'the Secret that stores the join token, under the key "token"',
      'hedgerow-join',
    )
    .option(
      '--authority-secret <name>',
      'the Secret that stores the authority key',
      'hedgerow-authority',
    )
    .option('--ttl <time>', 'how long the token is valid', '30d');
}

/** Parses the flags that name the Secrets, and opens the Kubernetes client. Codes: `usage`, `no-pod`. */
export function readKubernetesSettings({
  command,
  io,
}: CommandContext): Result<KubernetesSettings> {
  const flags = command.opts<Flags>();
  const ttlMs = parseDuration(flags.ttl);
  if (ttlMs === undefined) {
    return refuse('usage', `--ttl must be a duration, such as 24h or 1h30m, not "${flags.ttl}".`);
  }
  const client = openKubernetes(io.env);
  const warned = new Set<string>();
  const warnOnce = (message: string): void => {
    if (!warned.has(message)) io.err(`warning: ${message}`);
    warned.add(message);
  };
  return client.ok ? ok({ ...flags, ttlMs, warnOnce, client: client.value }) : client;
}
