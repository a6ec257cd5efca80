/**
 * `hedgerow kubernetes`: what pods do that run once. All nodes join by one token, which is in a Secret; no agent reads the API.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Pool } from '@hedgerow/core/pool';
import type { Command } from 'commander';
import { initOptions, nodeOptions, parseDuration } from '../../config/index.ts';
import {
  type KubernetesClient,
  openKubernetes,
  readPodAddresses,
  readSecret,
  type Secret,
  valueIn,
  writeValue,
} from '../../kubernetes/index.ts';
import { say } from '../answer.ts';
import { ensureKey, withKey } from '../keySecret.ts';
import { renewedToken } from '../renewedToken.ts';
import { ignoreLiveOption, parsePools } from './init.ts';
import { memberHere } from './join.ts';
import type { CommandContext, CommandSpec } from './types.ts';

const group = 'kubernetes';
/** Key of the Secret that has the token, and the name of the file that pods see. */
const tokenKey = 'token';

interface Flags {
  readonly joinSecret: string;
  readonly authoritySecret: string;
  readonly ttl: string;
}

/** What both commands work with. */
interface Setting extends Flags {
  readonly client: KubernetesClient;
  readonly ttlMs: number;
}

/** `hedgerow kubernetes init` */
const kubernetesInit: CommandSpec = {
  group,
  usage: 'init',
  help: 'create a cluster unless one exists, and store its join token in a Secret; runs in a pod',
  options: [...initOptions, ...nodeOptions],
  setUp: (command) => {
    secretOptions(command);
    ignoreLiveOption(command);
  },
  async run(context) {
    const setting = settingOf(context);
    if (!setting.ok) return setting;
    const { client, joinSecret } = setting.value;
    const secret = await readSecret(client, joinSecret);
    if (!secret.ok) return secret;
    const token = valueIn(secret.value, tokenKey);
    if (token !== undefined) return settle(context, `${token}`);
    const pools = parsePools(context.config.newCluster.pools);
    if (!pools.ok) return pools;
    // Whoever installs it again on nodes that are members still has their cluster.
    const here = await memberHere(context);
    if (!here.ok) return here;
    if (here.value !== undefined) return renew(context, setting.value, secret.value);
    const clear = await checkNoPods(context, client, pools.value);
    if (!clear.ok) return clear;
    const made = await found(context, setting.value, pools.value);
    if (!made.ok) return made;
    const written = await writeValue(client, secret.value, tokenKey, made.value);
    if (!written.ok && written.error.code !== 'conflict') return written;
    const first = written.ok ? secret : await readSecret(client, joinSecret);
    if (!first.ok) return first;
    return settle(context, written.ok ? made.value : `${valueIn(first.value, tokenKey) ?? ''}`);
  },
};

/** `hedgerow kubernetes renew` */
const kubernetesRenew: CommandSpec = {
  group,
  usage: 'renew',
  help: 'store a new join token in the Secret, and make every member an operator; runs in a pod',
  options: [],
  setUp: secretOptions,
  async run(context) {
    const setting = settingOf(context);
    if (!setting.ok) return setting;
    const secret = await readSecret(setting.value.client, setting.value.joinSecret);
    return secret.ok ? renew(context, setting.value, secret.value) : secret;
  },
};

function secretOptions(command: Command): void {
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

function settingOf({ command, io }: CommandContext): Result<Setting> {
  const flags = command.opts<Flags>();
  const ttlMs = parseDuration(flags.ttl);
  if (ttlMs === undefined) {
    return refuse('usage', `--ttl must be a duration, such as 24h or 1h30m, not "${flags.ttl}".`);
  }
  const client = openKubernetes(io.env);
  return client.ok ? ok({ ...flags, ttlMs, client: client.value }) : client;
}

/**
 * Refuses pools in which pods have addresses. It asks the API, because this job sees one node only, and the others allocate as soon
 * as they have joined. Code: `live-addresses`.
 */
async function checkNoPods(
  context: CommandContext,
  client: KubernetesClient,
  pools: readonly Pool[],
): Promise<Result<void>> {
  const { checkBeforeInit, earlierCluster, ignoresLive, insidePools, liveText } = await import(
    '../earlierCluster.ts'
  );
  const here = checkBeforeInit(context, pools);
  if (!here.ok || ignoresLive(context.command)) return here;
  const pods = await readPodAddresses(client);
  if (!pods.ok) {
    const blind = `Cannot list the pods to check that none has an address of the pools: ${pods.error.message}`;
    // Manifests of earlier versions do not grant this right, and a first installation with them must still work.
    if (earlierCluster(context.config.run) === undefined) {
      context.io.err(`warning: ${blind}`);
      return ok(undefined);
    }
    return refuse(
      'live-addresses',
      `${blind} An earlier cluster ran on this node, and its pods may still run on others. Apply the current ` +
        'deploy/kubernetes/bootstrap.yaml, or check the pods yourself and add --ignore-live-addresses. Nothing was changed.',
    );
  }
  const inside = insidePools(pods.value, pools);
  if (inside.length === 0) return ok(undefined);
  return refuse(
    'live-addresses',
    `Pods already have addresses of the pools: ${liveText(inside)}. A new cluster would allocate them again. Delete these pods, or ` +
      'choose a pool that does not overlap. To take them over from another allocator, see docs/how-to/migrate.md. Nothing was changed.',
  );
}

/** Makes a cluster that counts for nothing yet, and gives its token: whoever joins by it may admit others. */
async function found(
  { config }: CommandContext,
  { client, authoritySecret, ttlMs }: Setting,
  pools: readonly Pool[],
): Promise<Result<string>> {
  const kept = await ensureKey(client, authoritySecret);
  if (!kept.ok) return kept;
  const [{ foundAside, foundingPath }, { firstToken }] = await Promise.all([
    import('../../agent/index.ts'),
    import('../firstToken.ts'),
  ]);
  const { cluster, authorities } = config.newCluster;
  return withKey(client, authoritySecret, async (authorityKey) => {
    if (authorityKey === undefined) {
      return refuse(
        'kubernetes',
        `The Secret ${authoritySecret} no longer contains the authority key. Run the command again.`,
      );
    }
    const { state: stateDir } = config;
    const made = foundAside({ stateDir, cluster, pools, authorities, authorityKey });
    if (!made.ok) return made;
    const state = foundingPath(stateDir);
    return firstToken({ ...config, state }, pools, Date.now(), { ttlMs, role: 'operator' });
  });
}

/** The cluster of the token is the one: where it was founded here, this node is its first member. */
async function settle(context: CommandContext, text: string): Promise<Result<unknown>> {
  const [{ settleFounding }, { decodeToken }] = await Promise.all([
    import('../../agent/index.ts'),
    import('../../token/index.ts'),
  ]);
  const token = decodeToken(text);
  if (!token.ok) return token;
  const { network } = token.value.invitation;
  const first = settleFounding(context.config.state, network);
  if (!first.ok) return first;
  const isFirst = first.value !== undefined;
  return say(context, { network, isFirst }, () =>
    isFirst
      ? `Created a new cluster, with this node as its first member: ${network}`
      : `A cluster already exists: ${network}`,
  );
}

async function renew(
  context: CommandContext,
  { client, joinSecret, authoritySecret, ttlMs }: Setting,
  secret: Secret,
): Promise<Result<unknown>> {
  const token = await withKey(client, authoritySecret, (authorityKey) =>
    renewedToken(context, { ttlMs, authorityKey }),
  );
  if (!token.ok) return token;
  const written = await writeValue(client, secret, tokenKey, token.value);
  if (!written.ok) return written;
  return say(context, { renewed: joinSecret }, () => `Stored a new token in Secret ${joinSecret}.`);
}

/** The commands of this file, in the order of the help. */
export const kubernetesCommands: readonly CommandSpec[] = [kubernetesInit, kubernetesRenew];
