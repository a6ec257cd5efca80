/**
 * What the manager does with Secrets that were restored from another Kubernetes cluster, whose nodes may still run. It gives
 * their cluster no order, and keeps its own nodes out of it, because they would take addresses and guardian seats with them.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { NetworkId } from '@hedgerow/core/internal/crypto';
import { callAgent } from '../../api/index.ts';
import type { MemberReport } from '../../contract/members.ts';
import { decodeToken, tokenText } from '../../member/identity/token/index.ts';
import { type Nodes, readNodes, readSecret, secretValue, writeValue } from '../client/index.ts';
import {
  adoptRoster,
  type Roster,
  readRoster,
  rosterSecretName,
  writeRoster,
} from '../nodeLifecycle/index.ts';
import { orderSignerFromSecret } from './secrets.ts';
import { type Manager, tokenDataKey } from './settings.ts';
import { startAfreshSteps } from './startAfresh.ts';

/** No node can join with a token whose addresses begin with this. The addresses are not signed. */
const withheldAddressMarker = 'withheld-after-restore:';

/** A token's addresses, whether or not they are withheld. */
export function sponsorAddresses(dial: readonly string[]): readonly string[] {
  return dial.map((multiaddr) => multiaddr.replace(withheldAddressMarker, ''));
}

/**
 * Returns true if the roster of the cluster `network` describes another Kubernetes cluster, and keeps the nodes of this one
 * out for as long as it does. Codes: those of the client.
 */
export async function withholdTokenIfRestored(
  manager: Manager,
  network: NetworkId | undefined,
): Promise<Result<boolean>> {
  const isRestored = await checkRosterIsForeign(manager, network);
  if (!isRestored.ok) return isRestored;
  const written = await setTokenWithheld(manager, isRestored.value);
  return written.ok ? isRestored : written;
}

/** The problem that the manager shows meanwhile. Code: `restored`. */
export function restoredClusterRefusal(manager: Manager): Result<never> {
  return refuse(
    'restored',
    `The Secrets come from another Kubernetes cluster whose agents may still run, so no node here joins them. To rehearse, restore into a network that cannot reach them. To replace that cluster, power its machines off, and run the command that this condition then shows. To run both, with other pools here, wait until \`hedgerow member ls\` there shows that the nodes of this cluster have left. Then, in this cluster, ${startAfreshSteps(manager, manager.context)}`,
  );
}

async function checkRosterIsForeign(
  manager: Manager,
  network: NetworkId | undefined,
): Promise<Result<boolean>> {
  const { client, context, joinSecret } = manager;
  const stored = await readRoster(client, rosterSecretName(joinSecret));
  if (!stored.ok) return stored;
  const { roster, isOfThisCluster } = stored.value;
  if (isOfThisCluster || roster === undefined) return ok(false);
  const nodes = await readNodes(client);
  if (!nodes.ok) return nodes;
  const status = await callAgent(context.config.run, 'GET /v1/status');
  const adoptedRoster = adoptRoster(
    roster,
    nodes.value,
    status.ok ? status.value.member : undefined,
  );
  if (adoptedRoster === undefined && roster.network === (network ?? roster.network)) {
    if (status.ok) await evictJoinedNodes(manager, roster, nodes.value, status.value.member);
    return ok(true);
  }
  const written = await writeRoster(client, stored.value, adoptedRoster);
  return written.ok ? ok(false) : written;
}

async function setTokenWithheld(
  { client, joinSecret }: Manager,
  isWithheld: boolean,
): Promise<Result<void>> {
  const secret = await readSecret(client, joinSecret);
  if (!secret.ok) return secret;
  const token = decodeToken(`${secretValue(secret.value, tokenDataKey) ?? ''}`);
  if (!token.ok) return ok(undefined);
  const dial = sponsorAddresses(token.value.dial).map((multiaddr) =>
    isWithheld ? withheldAddressMarker + multiaddr : multiaddr,
  );
  if (dial.join() === token.value.dial.join()) return ok(undefined);
  const text = tokenText({ ...token.value, dial });
  return text.ok ? writeValue(client, secret.value, tokenDataKey, text.value) : text;
}

/**
 * Makes the nodes leave that joined before the token was withheld. It does so only while a recorded member answers from
 * elsewhere. The next round repeats a refused order.
 */
async function evictJoinedNodes(
  { client, context, authoritySecret, log }: Manager,
  roster: Roster,
  nodes: Nodes,
  self: string,
): Promise<void> {
  const { run } = context.config;
  const members = await callAgent(run, 'GET /v1/members');
  const reachable = members.ok
    ? members.value.filter((each) => each.connected && !each.isGone)
    : [];
  const recorded = new Set(roster.bindings.map(({ member }) => member));
  if (!reachable.some(({ member }) => recorded.has(member))) return;
  const membersToEvict = reachable.filter(
    (each) => each.member !== self && !recorded.has(each.member) && runsOn(nodes, each),
  );
  const sign = orderSignerFromSecret(client, authoritySecret, run);
  for (const { member, name } of membersToEvict) {
    const signed = await sign(member, 'leave');
    const body = { member, ...(signed.ok ? signed.value : {}) };
    const response = await callAgent(run, 'POST /v1/members/leave', body);
    if (response.ok) continue;
    return log.warn({ member, name }, `cannot order ${name} to leave: ${response.error.message}`);
  }
  // This node leaves last, because its agent carries the orders.
  const left = await callAgent(run, 'POST /v1/leave');
  if (!left.ok) log.warn({}, `this node cannot leave: ${left.error.message}`);
}

/** The address must match too, because two Kubernetes clusters can have Nodes of one name. */
function runsOn(nodes: Nodes, { name, dial }: MemberReport): boolean {
  return dial.some((multiaddr) => multiaddr.includes(`/${nodes.get(name)?.address}/tcp/`));
}
