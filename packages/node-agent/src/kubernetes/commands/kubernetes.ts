/** `hedgerow kubernetes`: commands for pods that may use the API. All nodes join with one token from a Secret; no agent reads the API. */
import { type Result, refuse } from '@hedgerow/core';
import { addIgnoreLiveOption } from '../../cli/commands/init.ts';
import type { CommandContext, CommandSpec } from '../../cli/commands/types.ts';
import { initOptions, nodeOptions, parseDuration } from '../../cli/config/index.ts';
import { printResult } from '../../cli/output.ts';
import { readSecret } from '../client/index.ts';
import { ensureCluster } from '../manager/founding.ts';
import { renewedToken } from '../manager/renewal.ts';
import { checkKeyOffline, storeToken, withAuthorityKeyFile } from '../manager/secrets.ts';
import {
  addSecretOptions,
  type KubernetesSettings,
  readKubernetesSettings,
} from '../manager/settings.ts';

const commandGroup = 'kubernetes';

interface ManageFlags {
  readonly statusFile?: string;
  readonly deletedMeansDestroyed?: boolean;
  readonly forgetDeletedAfter?: string;
}

/** `hedgerow kubernetes manage` */
const kubernetesManage: CommandSpec = {
  group: commandGroup,
  usage: 'manage',
  help: 'create the cluster, keep its join token, operators and pools up to date, and follow the Nodes; runs in a pod, in the foreground',
  options: [...initOptions, ...nodeOptions],
  setUp: (command) => {
    addSecretOptions(command);
    command.option(
      '--status-file <file>',
      'write "ok" or the current problem to this file, for a readiness probe',
    );
    command.option(
      '--deleted-means-destroyed',
      'confirm that a Node that is deleted, or returns with an empty disk, never runs its old pods again, and reuse its addresses at once; duplicates addresses if it does',
    );
    command.option(
      '--forget-deleted-after <time>',
      'also do the work of "hedgerow controller": forget a host, with a hold-down, once its Node has been absent for this long',
    );
    addIgnoreLiveOption(command);
  },
  async run(context) {
    const {
      statusFile,
      deletedMeansDestroyed = false,
      forgetDeletedAfter: after,
    } = context.command.opts<ManageFlags>();
    const forgetDeletedAfterMs = after === undefined ? undefined : parseDuration(after);
    if (after !== undefined && !forgetDeletedAfterMs) {
      return refuse(
        'usage',
        `--forget-deleted-after (Helm: controller.after) takes a duration of at least 1s, such as 12h, not "${after}".`,
      );
    }
    const settings = readKubernetesSettings(context);
    if (!settings.ok) return settings;
    const [{ runManager }, { createLog }] = await Promise.all([
      import('../manager/manager.ts'),
      import('../../cli/createLog.ts'),
    ]);
    return runManager(
      {
        ...settings.value,
        context,
        log: createLog(context.config.logLevel),
        nodeName: context.io.env['NODE_NAME'],
        deletedMeansDestroyed,
        forgetDeletedAfterMs,
      },
      statusFile,
    );
  },
};

/** `hedgerow kubernetes init` */
const kubernetesInit: CommandSpec = {
  group: commandGroup,
  usage: 'init',
  help: 'create a cluster unless one exists, and store its join token in a Secret; runs in a pod',
  options: [...initOptions, ...nodeOptions],
  setUp: (command) => {
    addSecretOptions(command);
    addIgnoreLiveOption(command);
  },
  async run(context) {
    const settings = readKubernetesSettings(context);
    if (!settings.ok) return settings;
    const cluster = await ensureCluster(context, settings.value);
    if (!cluster.ok) return cluster;
    if (cluster.value === undefined) return renewJoinToken(context, settings.value);
    return printResult(context, cluster.value, ({ network, isFirst }) =>
      isFirst
        ? `Created a new cluster, with this node as its first member: ${network}`
        : `A cluster already exists: ${network}`,
    );
  },
};

/** `hedgerow kubernetes renew` */
const kubernetesRenew: CommandSpec = {
  group: commandGroup,
  usage: 'renew',
  help: 'store a new join token in the Secret, and make every host an operator; runs in a pod',
  setUp: addSecretOptions,
  async run(context) {
    const settings = readKubernetesSettings(context);
    return settings.ok ? renewJoinToken(context, settings.value) : settings;
  },
};

async function renewJoinToken(
  context: CommandContext,
  settings: KubernetesSettings,
): Promise<Result<unknown>> {
  const { client, joinSecret, authoritySecret, ttlMs } = settings;
  const secret = await readSecret(client, joinSecret);
  if (!secret.ok) return secret;
  const token = await withAuthorityKeyFile(client, authoritySecret, async (authorityKey) => {
    const offlineKeyCheck =
      authorityKey === undefined ? await checkKeyOffline(settings, context) : undefined;
    if (offlineKeyCheck?.ok === false) context.io.err(`warning: ${offlineKeyCheck.error.message}`);
    return renewedToken(context, { ttlMs, authorityKey });
  });
  if (!token.ok) return token;
  const written = await storeToken(settings, context, secret.value, token.value);
  if (!written.ok) return written;
  return printResult(
    context,
    { renewed: joinSecret },
    () => `Stored a new token in Secret ${joinSecret}.`,
  );
}

/** The commands of this file, in the order of the help. */
export const kubernetesCommands: readonly CommandSpec[] = [
  kubernetesManage,
  kubernetesInit,
  kubernetesRenew,
];
