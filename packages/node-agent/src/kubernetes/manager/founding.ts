/**
 * Creates the cluster of agents from a pod. Several pods may try at once, and each may be killed at any moment: only the cluster
 * whose token reaches the Secret counts.
 */
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { NetworkId } from '@hedgerow/core/internal/crypto';
import type { Pool } from '@hedgerow/core/internal/pool';
import { parsePools } from '../../cli/commands/init.ts';
import { localMembership } from '../../cli/commands/join.ts';
import type { CommandContext } from '../../cli/commands/types.ts';
import type { Born } from '../../member/index.ts';
import { removeDurably } from '../../support/disk.ts';
import {
  type KubernetesClient,
  type PodAddress,
  readAgentNodes,
  readPodAddresses,
  type Secret,
  secretValue,
  updateSecret,
} from '../client/index.ts';
import { checkClusterAddresses } from './clusterAddresses.ts';
import {
  ensureAuthorityKey,
  refuseMissingKey,
  signerFromSecret,
  syncSecrets,
  withAuthorityKeyFile,
} from './secrets.ts';
import {
  appliedPoolsAnnotation,
  type KubernetesSettings,
  routesDataKey,
  tokenDataKey,
} from './settings.ts';

/** The cluster that the Secret's token belongs to. */
interface EnsuredCluster {
  readonly network: NetworkId;
  /** True if this node has just become the cluster's first member. */
  readonly isFirst: boolean;
}

/**
 * Creates a cluster unless the join Secret or its backup has a token. Returns undefined if neither has one, but this
 * node is already a member. The caller then stores a new token of that member's cluster.
 *
 * Calls `onCreated` once its token is stored. `isFirst` can still be false, if the agent's pod activates the member first.
 */
export async function ensureCluster(
  context: CommandContext,
  settings: KubernetesSettings,
  onCreated?: (founder: Born) => Promise<unknown>,
): Promise<Result<EnsuredCluster | undefined>> {
  const { client } = settings;
  const secret = await syncSecrets(settings);
  if (!secret.ok)
    return secret.error.code === 'conflict' ? ensureCluster(context, settings, onCreated) : secret;
  const token = secretValue(secret.value, tokenDataKey);
  if (token !== undefined) return finalizeFounding(context, `${token}`);
  const pools = parsePools(context.config.newCluster.pools);
  if (!pools.ok) return pools;
  const membership = await localMembership(context);
  if (!membership.ok) return membership;
  if (membership.value !== undefined) return ok(undefined);
  const noAgents = await checkNoAgents(settings);
  if (!noAgents.ok) return noAgents;
  const { checkInstalledRoutes } = await import('../../network/commands/publicAddress.ts');
  const routesCheck = checkInstalledRoutes(context.config);
  if (!routesCheck.ok) return routesCheck;
  const addressCheck = await checkClusterAddresses(context, client, pools.value);
  if (!addressCheck.ok) return addressCheck;
  const noPods = await checkNoPods(context, client, pools.value);
  if (!noPods.ok) return noPods;
  const created = await foundProvisionalCluster(context, settings, pools.value);
  if (!created.ok) return created;
  // One write stores both, so no agent starts without the mode.
  const data = {
    [tokenDataKey]: btoa(created.value.token),
    [routesDataKey]: newClusterRouteMode(context.config),
  };
  const written = await updateSecret(client, secret.value, { data });
  if (written.ok) await onCreated?.(created.value);
  // Call `ensureCluster` again, which copies the token to the backup Secret before the cluster gets its first member.
  return written.ok || written.error.code === 'conflict'
    ? ensureCluster(context, settings, onCreated)
    : written;
}

/** A new cluster gets the tunnel, which works on any network, unless its configuration names `host-gw`. In base64. */
function newClusterRouteMode({
  routes,
  hasInstalledRoutes,
}: CommandContext['config']): string | undefined {
  return routes === 'host-gw' && !hasInstalledRoutes ? undefined : btoa('vxlan');
}

/**
 * Creates a cluster in place of the one whose token `secret` has, with the same authority key. No flag skips its check of the pods.
 * Codes: `live-addresses`, `key-missing`, and `conflict` if the Secret has changed since it was read.
 */
export async function replaceCluster(
  context: CommandContext,
  settings: KubernetesSettings,
  secret: Secret,
): Promise<Result<Born>> {
  const { client, authoritySecret } = settings;
  const pools = parsePools(context.config.newCluster.pools);
  if (!pools.ok) return pools;
  const addressCheck = await checkClusterAddresses(context, client, pools.value);
  if (!addressCheck.ok) return addressCheck;
  const pods = await readPodAddresses(client);
  if (!pods.ok) return pods;
  const podCheck = await checkNoPodInPools(pods.value, pools.value);
  if (!podCheck.ok) return podCheck;
  const signer = await signerFromSecret(client, authoritySecret);
  if (!signer.ok) return signer;
  if (signer.value === undefined) return refuseMissingKey(settings, 'create a new cluster');
  return foundReplacementCluster(context, settings, pools.value, secret);
}

/** It works in a folder of its own, because the agent's pod still joins with the old token, which discards a provisional cluster. */
async function foundReplacementCluster(
  context: CommandContext,
  settings: KubernetesSettings,
  pools: readonly Pool[],
  secret: Secret,
): Promise<Result<Born>> {
  const [{ stagedClusterPath }, { moveState, prepareStateDirectory }] = await Promise.all([
    import('../../member/index.ts'),
    import('../../member/store/index.ts'),
  ]);
  const { config } = context;
  const prepared = prepareStateDirectory(config.state);
  if (!prepared.ok) return prepared;
  const stagingDir = join(config.state, 'replacing');
  const created = await foundProvisionalCluster(
    { ...context, config: { ...config, state: stagingDir } },
    settings,
    pools,
  );
  if (!created.ok) return created;
  const written = await updateSecret(settings.client, secret, {
    data: { [tokenDataKey]: Buffer.from(created.value.token).toString('base64') },
    annotations: { [appliedPoolsAnnotation]: undefined },
  });
  const moved = written.ok ? moveState(stagedClusterPath(stagingDir), config.state) : written;
  removeDurably(stagingDir, { recursive: true });
  return moved.ok ? created : moved;
}

/**
 * Refuses to create a cluster while agent pods run, because they already have a cluster whose token was lost. Code:
 * `cluster-exists`.
 */
async function checkNoAgents({ client, joinSecret }: KubernetesSettings): Promise<Result<void>> {
  const nodes = await readAgentNodes(client);
  // Ignore a missing permission to list pods here, because `checkNoPods` reports it.
  if (!nodes.ok) return nodes.error.code === 'forbidden' ? ok(undefined) : nodes;
  const [node] = nodes.value;
  if (node === undefined) return ok(undefined);
  return refuse(
    'cluster-exists',
    `The Secret ${joinSecret} has no token, but the agent on ${node} is a member of a cluster, so no second one is created. ` +
      "Cordon this node and delete the manager's pod: on a member, the manager stores a new token.",
  );
}

/**
 * Refuses pools in which pods have addresses. It asks the API, because this pod sees one node only, and the others allocate as soon
 * as they have joined. Code: `live-addresses`.
 */
async function checkNoPods(
  context: CommandContext,
  client: KubernetesClient,
  pools: readonly Pool[],
): Promise<Result<void>> {
  const { checkBeforeInit, ignoresLiveAddresses } = await import(
    '../../containers/commands/earlierCluster.ts'
  );
  const localCheck = checkBeforeInit(context, pools);
  if (!localCheck.ok || ignoresLiveAddresses(context.command)) return localCheck;
  const pods = await readPodAddresses(client);
  if (!pods.ok)
    return refuse(
      'live-addresses',
      `Cannot list the pods to check that none has an address of the pools: ${pods.error.message} If that is forbidden, apply the current manifests. Nothing was changed.`,
    );
  return checkNoPodInPools(pods.value, pools);
}

/** Refuses pools that contain the address of one of these pods, unless it has lost its sandbox, as in a reboot. Code: `live-addresses`. */
export async function checkNoPodInPools(
  pods: readonly PodAddress[],
  pools: readonly Pool[],
): Promise<Result<void>> {
  const { addressesInPools, liveAddressesText } = await import(
    '../../containers/commands/earlierCluster.ts'
  );
  const live = pods.flatMap((pod) =>
    pod.isStale ? [] : { ...pod, holder: pod.node ? `${pod.holder} on ${pod.node}` : pod.holder },
  );
  const overlapping = addressesInPools(live, pools);
  if (overlapping.length === 0) return ok(undefined);
  return refuse(
    'live-addresses',
    `Pods already have addresses of the pools: ${liveAddressesText(overlapping)}. Hedgerow would allocate them again. Remove their network and ` +
      'reboot their nodes, as in "Replace flannel or Calico" in docs/how-to/kubernetes.md, or choose a pool that does not overlap. ' +
      'To keep them running, see docs/how-to/migrate.md. Nothing was changed.',
  );
}

/** Creates a provisional cluster and returns its founder and token. A node that joins with that token may admit others. */
async function foundProvisionalCluster(
  { config }: CommandContext,
  { client, authoritySecret, ttlMs }: KubernetesSettings,
  pools: readonly Pool[],
): Promise<Result<Born & { readonly token: string }>> {
  const keyStored = await ensureAuthorityKey(client, authoritySecret);
  if (!keyStored.ok) return keyStored;
  const [{ initStagedCluster, stagedClusterPath }, { firstToken }] = await Promise.all([
    import('../../member/index.ts'),
    import('../../cli/firstToken.ts'),
  ]);
  const { cluster, authorities } = config.newCluster;
  return withAuthorityKeyFile(client, authoritySecret, async (authorityKey) => {
    if (authorityKey === undefined) {
      return refuse(
        'kubernetes',
        `The Secret ${authoritySecret} no longer contains the authority key. Run the command again.`,
      );
    }
    const { state: stateDir } = config;
    const created = initStagedCluster({ stateDir, cluster, pools, authorities, authorityKey });
    if (!created.ok) return created;
    const state = stagedClusterPath(stateDir);
    const token = firstToken({ ...config, state }, pools, Date.now(), { ttlMs, role: 'operator' });
    return token.ok ? ok({ ...created.value, token: token.value }) : token;
  });
}

/**
 * Makes this node the first member of the join token's cluster, if this node created that cluster. If this node began
 * to create a different cluster, that one is discarded.
 */
async function finalizeFounding(
  { config }: CommandContext,
  text: string,
): Promise<Result<EnsuredCluster>> {
  const [{ resolveStagedCluster }, { decodeToken }] = await Promise.all([
    import('../../member/index.ts'),
    import('../../member/identity/token/index.ts'),
  ]);
  const token = decodeToken(text);
  if (!token.ok) return token;
  const { network } = token.value.invitation;
  const founder = resolveStagedCluster(config.state, network);
  return founder.ok ? ok({ network, isFirst: founder.value !== undefined }) : founder;
}
