/** The warnings of `status` and `doctor` about membership, foreign machines and VMs. */

import { existsSync } from 'node:fs';
import { bitsOf, prefixOf } from '@hedgerow/core/address';
import { isVmLauncher, primaryInterface, stickyNameOf } from '@hedgerow/core/internal/claims';
import type { Waiting } from '@hedgerow/core/internal/cluster';
import { awaitsOperator, hasSynchronized, isClusterSticky } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { ClaimWithNetns } from '../../containers/leaks/claimList.ts';
import type { ForeignStatus } from '../../contract/status.ts';
import { shortId } from '../../support/text.ts';
import type { Parts } from '../runtime/parts.ts';
import { databasePath } from '../store/index.ts';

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

/** Says why the address of a VM's pod cannot follow a live migration. Undefined if it can. */
export function vmMigrationWarning(pool: Pool, pod: string, others = 0): Condition | undefined {
  const args = { pool: pool.name, pod, others };
  if (stickyNameOf(pod) === undefined) return warning('vm-migration', 'long-name', args);
  if (isClusterSticky(pool)) return undefined;
  const bits = bitsOf(prefixOf(pool.prefix).family);
  if (pool.blockLength === bits) return warning('vm-migration', 'not-sticky', args);
  return warning('vm-migration', 'large-blocks', { ...args, bits });
}

/**
 * True for a pod's primary network, unless it is that of Hedgerow's Kubernetes manifests. It may be a default Multus
 * network, whose address the guest keeps, or a pod network with masquerade. So ADD cannot refuse a migration there.
 */
function isUnknownPrimaryNetwork({ network, ifname }: ClaimWithNetns['attachment']): boolean {
  return network !== 'pods' && ifname === primaryInterface;
}

/** Returns one warning for each pool with VMs whose addresses a live migration could duplicate. */
export function vmWarnings(
  pools: readonly Pool[],
  claims: readonly ClaimWithNetns[],
): readonly Condition[] {
  const vmLauncherClaims = claims.filter(
    ({ pod = '', attachment }) => isUnknownPrimaryNetwork(attachment) && isVmLauncher(pod),
  );
  return pools.flatMap((pool) => {
    const pods = vmLauncherClaims
      .flatMap(({ pool: name, pod = '' }) => (name === pool.name ? [pod] : []))
      .filter((pod) => vmMigrationWarning(pool, pod) !== undefined);
    const [first, ...others] = [...new Set(pods)].sort();
    return (first && vmMigrationWarning(pool, first, others.length)) || [];
  });
}
