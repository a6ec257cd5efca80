/** The warnings of `status` and `doctor` about membership, foreign machines and VMs. */

import { existsSync } from 'node:fs';
import { bitsOf, prefixOf } from '@hedgerow/core/address';
import { isVmLauncher, stickyNameOf } from '@hedgerow/core/internal/claims';
import type { Waiting } from '@hedgerow/core/internal/cluster';
import { awaitsOperator, hasSynchronized, isClusterSticky } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { ForeignStatus } from '../../contract/status.ts';
import type { ClaimWithNetns } from '../../host/leaks/claimList.ts';
import { databasePath } from '../../store/index.ts';
import { shortId } from '../../support/text.ts';
import type { Parts } from '../runtime/parts.ts';

/**
 * Reports if the loss of one node or key would leave the cluster unable to manage its members. A cluster whose only
 * member is an operator gets no advice, because it ends with that member anyway.
 */
export function membershipWarnings({
  env,
  shell,
}: Pick<Parts, 'env' | 'shell'>): readonly Condition[] {
  const { admissions, present } = env.replica;
  const members = [...present.keys()].filter((member) => admissions.isAdmitted(member));
  const nameOf = (member: MemberId): string => present.get(member)?.name || shortId(member);
  const sponsors = members.filter((member) => admissions.mayAdmit(member));
  const operators = sponsors.filter((member) => admissions.mayOrder(member));
  if (members.length < 2 && operators.length === members.length) return [];
  const keyCountWord = (['one', 'two'] as const)[admissions.authorities.current.length - 1];
  const keyWarnings = keyCountWord === undefined ? [] : [warning('few-keys', keyCountWord, {})];
  const candidate = members.find((member) => !operators.includes(member));
  if (operators.length > 1 || candidate === undefined) return keyWarnings;
  // Do not warn of too few operators until this node has synchronized its replicated set, which may still lack some.
  if (!hasSynchronized({ state: shell.state, env })) return keyWarnings;
  const args = { member: candidate, name: nameOf(candidate), sponsors: sponsors.map(nameOf) };
  const [operator] = operators.map(nameOf);
  if (operator === undefined) return [warning('no-operator', 'none-left', args), ...keyWarnings];
  return [warning('one-operator', 'only', { ...args, operator }), ...keyWarnings];
}

/** Names the members that wait for `confirm-disk`, except those that an entry of `waiting` already names. */
export function unconfirmedPeerWarnings(
  { env, shell: { state } }: Pick<Parts, 'env' | 'shell'>,
  waiting: readonly Waiting[],
): readonly Condition[] {
  const awaitedForQuorum = waiting.flatMap(({ code, args }) =>
    code === 'quorum' ? args?.['members'] : [],
  );
  const members = [...env.replica.present]
    .filter(([member]) => awaitsOperator(state, member) && !awaitedForQuorum.includes(member))
    .map(([member, { name }]) => name || shortId(member))
    .sort();
  return members.length === 0 ? [] : [warning('peer-unconfirmed', 'machine-changed', { members })];
}

/** Warns if the database file was deleted. The open database keeps working, but the next start would find nothing. */
export function lostStateWarnings({
  options: { stateDir },
}: Pick<Parts, 'options'>): readonly Condition[] {
  const path = databasePath(stateDir);
  if (existsSync(path)) return [];
  return [warning('state-removed', 'database', { path })];
}

type ArpProxy = Pick<ForeignStatus, 'pool' | 'device' | 'mac'>;

/**
 * Returns one warning for each pool with foreign machines, and one for each ARP proxy. It omits a machine that shares
 * its address with a container, because that raises an alarm.
 */
export function foreignWarnings(
  all: readonly ForeignStatus[],
  proxies: readonly ArpProxy[],
): readonly Condition[] {
  const withheld = all.filter(({ container }) => container === undefined);
  const byPool = [...Map.groupBy(withheld, ({ pool }) => pool)].map(([pool, found]) => {
    const machines = found.map(({ address, mac, device }) => ({ address, mac, device }));
    return warning('foreign', 'machines', { pool, machines });
  });
  return [
    ...byPool,
    ...proxies.map(({ pool, device, mac }) => warning('foreign', 'proxy', { pool, device, mac })),
  ];
}

// Warns of KubeVirt VMs whose address would be duplicated by a live migration. On a Multus network the guest keeps the address of its
// first pod, and without a handover the end of that pod releases it.

/**
 * True for the pod network of Hedgerow's Kubernetes manifests, on which a VM that can migrate does not use its pod's
 * address. The network's name must match too, because a default Multus network also uses the interface `eth0`.
 */
function isPodNetwork({ network, ifname }: ClaimWithNetns['attachment']): boolean {
  return network === 'pods' && ifname === 'eth0';
}

/** Returns one warning for each pool with VMs whose addresses a live migration would duplicate. */
export function vmWarnings(
  pools: readonly Pool[],
  claims: readonly ClaimWithNetns[],
): readonly Condition[] {
  const vmLauncherClaims = claims.filter(
    ({ pod = '', attachment }) => !isPodNetwork(attachment) && isVmLauncher(pod),
  );
  return pools.flatMap((pool) => {
    const pods = vmLauncherClaims
      .flatMap(({ pool: name, pod = '' }) => (name === pool.name ? [pod] : []))
      .filter((pod) => !isClusterSticky(pool) || stickyNameOf(pod) === undefined);
    const [first, ...others] = [...new Set(pods)].sort();
    if (first === undefined) return [];
    const args = { pool: pool.name, pod: first, others: others.length };
    if (isClusterSticky(pool)) return [warning('vm-migration', 'long-name', args)];
    const bits = bitsOf(prefixOf(pool.prefix).family);
    if (pool.blockLength === bits) return [warning('vm-migration', 'not-sticky', args)];
    return [warning('vm-migration', 'large-blocks', { ...args, bits })];
  });
}
