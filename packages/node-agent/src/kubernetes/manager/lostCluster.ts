/**
 * What the manager does on a node that cannot join, because the sponsors in the join token have lost their Nodes. If other members
 * remain, it points the token at them. If none does, it may create a new cluster: see docs/explanation/protocol/kubernetes-nodes.md.
 */

import { isIP } from 'node:net';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { NetworkId } from '@hedgerow/core/internal/crypto';
import { localMembership } from '../../cli/commands/join.ts';
import { type DecodedToken, decodeToken, tokenText } from '../../member/identity/token/index.ts';
import { archiveMember, type Born } from '../../member/index.ts';
import { checkStateDirUnused } from '../../member/store/index.ts';
import { formatList } from '../../support/text.ts';
import {
  type Nodes,
  readAgentNodes,
  readNodes,
  readSecret,
  type Secret,
  secretValue,
  writeValue,
} from '../client/index.ts';
import {
  hasLostNode,
  isReinstalled,
  type Roster,
  readManagerView,
  readRoster,
  rosterSecretName,
  writeRoster,
} from '../nodeLifecycle/index.ts';
import { replaceCluster } from './founding.ts';
import { sponsorAddresses } from './restored.ts';
import { type Manager, tokenDataKey } from './settings.ts';
import { findReachableSponsor } from './sponsorCheck.ts';

/** The annotation on the join Secret with which an operator confirms that nothing is left of the cluster that it names. */
const destroyedAnnotation = 'hedgerow.dev/destroyed';
const maxSponsors = 4;

/**
 * Does nothing unless this node has no member. Returns true if it has created a new cluster. Codes: `cluster-lost`,
 * `live-addresses`, and those of the client.
 */
export async function recoverIfWithoutMember(manager: Manager): Promise<Result<boolean>> {
  const { client, joinSecret, nodeName } = manager;
  if (nodeName === undefined) return ok(false);
  const secret = await readSecret(client, joinSecret);
  if (!secret.ok) return secret;
  const token = decodeToken(`${secretValue(secret.value, tokenDataKey)}`);
  if (!token.ok) return token;
  const { network } = token.value.invitation;
  const isConfirmedDestroyed = secret.value.metadata.annotations?.[destroyedAnnotation] === network;
  const stored = await readRoster(client, rosterSecretName(joinSecret));
  if (!stored.ok) return stored;
  if (!(await isWithoutMember(manager, !stored.value.isOfThisCluster))) return ok(false);
  const roster = stored.value.roster?.network === network ? stored.value.roster : undefined;
  const nodes = await readNodes(client);
  if (!nodes.ok) return nodes;
  if (!nodes.value.has(nodeName)) return ok(false);
  const surviving = (roster?.bindings ?? []).filter(
    (each) =>
      each.name !== nodeName &&
      !hasLostNode(each, nodes.value) &&
      !isReinstalled(each, nodes.value),
  );
  if (surviving.length > 0) {
    const written = await redirectToken(manager, secret.value, token.value, surviving, nodes.value);
    return written.ok ? ok(false) : written;
  }
  const agents = await readAgentNodes(client);
  if (!agents.ok) return agents;
  if (agents.value.length > 0) return ok(false);
  const sponsors = sponsorAddresses(token.value.dial);
  const rosterAddresses = (roster?.bindings ?? []).flatMap(({ address }) => address ?? []);
  const reachableAddress = await findReachableSponsor(token.value, [
    ...sponsors,
    ...agentMultiaddrs(sponsors, rosterAddresses),
  ]);
  if (reachableAddress !== undefined) {
    const isTokenUsable =
      !stored.value.isOfThisCluster ||
      sponsors.some((multiaddr) => multiaddr.startsWith(reachableAddress));
    if (isTokenUsable) return ok(false);
    const written = await setTokenAddresses(manager, secret.value, token.value, [reachableAddress]);
    return written.ok ? ok(false) : written;
  }
  const survivalReason = whyClusterMaySurvive(manager, roster, stored.value.isOfThisCluster);
  if (survivalReason === undefined || isConfirmedDestroyed)
    return replaceLostCluster(manager, secret.value, network);
  const command = `kubectl --namespace ${client.namespace} annotate --overwrite secret ${joinSecret} ${destroyedAnnotation}=${network}`;
  return refuse(
    'cluster-lost',
    `No agent runs that could admit this node, and ${survivalReason}. If no machine uses the cluster's addresses any more, run \`${command}\` to create a new cluster; otherwise that duplicates addresses`,
  );
}

/** True if this node has no member. With `mayArchive`, it first moves away one that has left, as after a restore. */
async function isWithoutMember({ context }: Manager, mayArchive: boolean): Promise<boolean> {
  if (checkStateDirUnused(context.config.state).ok) return true;
  if (!mayArchive) return false;
  const membership = await localMembership(context);
  return membership.ok && membership.value === undefined && archiveMember(context.config.state).ok;
}

async function replaceLostCluster(
  manager: Manager,
  secret: Secret,
  former: NetworkId,
): Promise<Result<boolean>> {
  const founder = await replaceCluster(manager.context, manager, secret);
  if (!founder.ok) return founder;
  manager.log.warn({ former }, 'created a new cluster, because no member of the last one is left');
  const recorded = await recordFounder(manager, founder.value);
  return recorded.ok ? ok(true) : recorded;
}

/** Why the cluster may have outlived its Nodes. Undefined if it cannot have. */
function whyClusterMaySurvive(
  { deletedMeansDestroyed }: Manager,
  roster: Roster | undefined,
  isOfThisCluster: boolean,
): string | undefined {
  if (roster === undefined) return "the cluster's members were never recorded";
  if (!isOfThisCluster)
    return 'the Secrets come from another Kubernetes cluster, which may still run pods';
  if (roster.remainder !== undefined) return `the cluster had ${roster.remainder}`;
  if (deletedMeansDestroyed) return undefined;
  return 'the deleted Nodes may still run pods, because nodes.deletedMeansDestroyed is off';
}

/** The multiaddrs of the agents on these hosts. All agents listen on one port. */
function agentMultiaddrs(dial: readonly string[], hosts: readonly string[]): readonly string[] {
  const port = /\/tcp\/(\d+)/.exec(dial.join())?.[1];
  return hosts.map((host) => `/ip${isIP(host)}/${host}/tcp/${port}`);
}

/** Replaces the token's addresses, which are not signed, if none belongs to a remaining member. */
async function redirectToken(
  manager: Manager,
  secret: Secret,
  token: DecodedToken,
  remaining: Roster['bindings'],
  nodes: Nodes,
): Promise<Result<unknown>> {
  const hosts = [...new Set(remaining.flatMap(({ name }) => nodes.get(name)?.address ?? []))];
  const isUsable = token.dial.some((multiaddr) => {
    const [, , host = '', , , , id] = multiaddr.split('/');
    if (id === undefined) return hosts.includes(host);
    return remaining.some(({ member, name }) => member === id && nodes.get(name)?.address === host);
  });
  if (isUsable || hosts.length === 0) return ok(undefined);
  return setTokenAddresses(
    manager,
    secret,
    token,
    agentMultiaddrs(token.dial, hosts.slice(0, maxSponsors)),
  );
}

async function setTokenAddresses(
  { client, log }: Manager,
  secret: Secret,
  token: DecodedToken,
  dial: readonly string[],
): Promise<Result<unknown>> {
  const text = tokenText({ ...token, dial });
  if (!text.ok) return text;
  log.info({ dial }, 'pointing the join token at the remaining members');
  return writeValue(client, secret, tokenDataKey, text.value);
}

/**
 * Refuses while the roster has members that this node does not know, because its token would lead new nodes away from them.
 * An unreadable roster is no obstacle: the token must not expire for that. Code: `not-ready`.
 */
export async function checkRosterMembersKnown({
  client,
  context,
  joinSecret,
}: Manager): Promise<Result<void>> {
  const stored = await readRoster(client, rosterSecretName(joinSecret));
  const nodes = await readNodes(client);
  if (!stored.ok || !nodes.ok) return ok(undefined);
  const view = await readManagerView(context.config.run, nodes.value, stored.value.roster);
  if (!view.ok) return ok(undefined);
  const { roster, unknown = [] } = view.value;
  const names = roster.bindings.flatMap(({ member, name }) =>
    unknown.includes(member) ? name : [],
  );
  if (names.length === 0) return ok(undefined);
  return refuse(
    'not-ready',
    `The join token is not renewed, because this node has not reached ${formatList(names)}, which joined in its absence. Repair the network, or delete the Nodes of destroyed machines.`,
  );
}

/** Starts the roster of a new cluster, so that it can be replaced even if this node is destroyed before its agent starts. */
export async function recordFounder(
  { client, joinSecret, nodeName: name }: Manager,
  { member, network }: Born,
): Promise<Result<unknown>> {
  if (name === undefined) return ok(undefined);
  const nodes = await readNodes(client);
  const node = nodes.ok ? nodes.value.get(name) : undefined;
  if (node === undefined) return nodes;
  const stored = await readRoster(client, rosterSecretName(joinSecret));
  if (!stored.ok || stored.value.roster?.network === network) return stored;
  const { uid, machineId, address } = node;
  const founder = { member, name, uid, machineId, address, generation: 1 };
  return writeRoster(client, stored.value, { network, bindings: [founder] });
}
