/** Finds addresses that two containers had before the import. Hedgerow cannot repair these, so it reports them. */

import { prefixOf, sizeNumber } from '@hedgerow/core/address';
import { callAgent } from '../../api/index.ts';
import { machineNamespaces } from '../../containers/leaks/index.ts';
import type { MigratingMember } from '../../contract/migrations.ts';
import type { NodeReport } from '../../contract/status.ts';
import { migrationOf, readCluster } from './fence.ts';
import type { Machine } from './machine.ts';
import { isInPrefixes } from './plan.ts';
import { findCacheEntry } from './runtimeCache.ts';
import type { ForeignLease, ImportPlan, ImportSite, Step } from './types.ts';

/**
 * Returns a message for each address that two containers have, according to this machine's namespaces and the old
 * allocator's data.
 */
export function localDuplicates(
  { allNetnsByAddress, cache }: Machine,
  leases: readonly ForeignLease[],
  otherLeases: readonly ForeignLease[] = [],
): ReadonlyMap<string, string> {
  const { inodeAt } = machineNamespaces;
  const found = new Map<string, string>();
  const others = Map.groupBy(otherLeases, ({ address }) => address);
  for (const [address, ownLeases] of Map.groupBy(leases, ({ address }) => address)) {
    const listed = [...ownLeases, ...(others.get(address) ?? [])];
    const owners = new Map(listed.map(({ container, name }) => [container, name || container]));
    if (owners.size > 1)
      found.set(
        address,
        `${address} is a duplicate: the old allocator lists it for ${[...owners.values()].join(' and ')}`,
      );
    const namespaces = allNetnsByAddress.get(address) ?? [];
    const cachedNamespaces =
      namespaces.length === 1
        ? ownLeases.flatMap((each) => findCacheEntry(cache, each)?.netns || [])
        : [];
    // The runtime's cache may place the lease's container in another namespace than the one in which the address was
    // seen. Count both, because a container can use an address without a kernel interface.
    const unseenNamespaces = cachedNamespaces.filter((path) => {
      const [inode, other] = [
        path,
        namespaces[0]?.replace(/^process (\d+)$/, '/proc/$1/ns/net') ?? '',
      ].map(inodeAt);
      return inode !== undefined && other !== undefined && inode !== other;
    });
    const all = [...namespaces, ...unseenNamespaces];
    if (all.length > 1)
      found.set(address, `${address} is a duplicate: it is in use in ${all.join(' and in ')}`);
  }
  return found;
}

/** Adds to the import plan the duplicates that other members' reports reveal among the addresses in use here. */
export async function withRemoteDuplicates(
  site: ImportSite,
  plan: ImportPlan,
): Promise<ImportPlan> {
  const liveSteps = plan.steps.filter(
    (step) => step.state !== 'gone' && !step.isUncertain && (step.container || step.netns),
  );
  if (liveSteps.length === 0) return plan;
  const [cluster, nodes] = [await readCluster(site), await callAgent(site.runDir, 'GET /v1/nodes')];
  const uncheckedNote = (why: string): string =>
    `duplicates on other hosts were not ruled out: ${why}`;
  if (!cluster.ok) return { ...plan, notes: [...plan.notes, uncheckedNote(cluster.error.message)] };
  if (!nodes.ok) return { ...plan, notes: [...plan.notes, uncheckedNote(nodes.error.message)] };
  const others = nodes.value.filter(({ state }) => state !== 'here' && state !== 'gone');
  const found = liveSteps.flatMap((step) =>
    others.flatMap((node) => {
      const { members = [] } = migrationOf(cluster.value, step.pool ?? '') ?? {};
      return (
        remoteDuplicateWarning(
          step,
          node,
          members.find(({ member }) => member === node.member),
        ) ?? []
      );
    }),
  );
  const silentNodeNames = others
    .filter(({ state, told }) => state !== 'apart' && !told)
    .map(({ name }) => name);
  return {
    ...plan,
    duplicates: [...(plan.duplicates ?? []), ...found],
    notes: [
      ...plan.notes,
      ...(silentNodeNames.length > 0
        ? [uncheckedNote(`no answer from ${silentNodeNames.join(', ')}`)]
        : []),
    ],
  };
}

/**
 * Returns a warning if another member's report suggests that an address in use here is also in use there. Members
 * report only counts, so a duplicate is certain only if every address of the block is allocated. It is not enough that
 * a block's `used` count reaches its `usable` count, because only `used` includes fenced and excluded addresses.
 */
export function remoteDuplicateWarning(
  { address, pool }: Pick<Step, 'address' | 'pool'>,
  { name, told }: NodeReport,
  migrating: MigratingMember | undefined,
): string | undefined {
  const block = told?.pools
    .find((each) => each.pool === pool)
    ?.blocks.find(({ prefix, used }) => used > 0 && isInPrefixes([prefixOf(prefix)], address));
  if (block !== undefined && block.used >= sizeNumber(prefixOf(block.prefix)))
    return `${address} is a duplicate: a container on host ${name} has it too`;
  if (migrating?.held.includes(address))
    return `${address} may be a duplicate: host ${name} also holds it for an old container`;
  if (block === undefined) return undefined;
  const seemsFull = migrating === undefined && block.usable > 0 && block.used >= block.usable;
  if (seemsFull || isInPrefixes(migrating?.own.map(prefixOf) ?? [], address))
    return `${address} may be a duplicate: host ${name} has containers in the same range. Run "hedgerow addr show ${address}" there`;
  return undefined;
}
