/**
 * Decides what becomes of each address, and changes nothing. The old allocator's data is compared with the interfaces of all
 * network namespaces, so an address that is in use never counts as free because the data was missing or out of date.
 */
import { must } from '@hedgerow/core';
import { contains, type Prefix, parseAddress, prefixOf } from '@hedgerow/core/address';
import type { Allocator, Holder } from '../../containers/allocator/index.ts';
import type { PoolReport } from '../../contract/pools.ts';
import { isReservedByRange } from '../rangeReserved.ts';
import { type ClusterState, locallyHeldAddresses, ownMigrationStage } from './fence.ts';
import type { SandboxLocator } from './machine.ts';
import type { ForeignLease, ImportPlan, Step } from './types.ts';

/** The information about this machine and the old network from which an import is planned. */
export interface ImportFacts {
  readonly allocator: Pick<Allocator, 'holder' | 'probe'>;
  readonly cluster: ClusterState;
  /** Addresses in the containers' namespaces, each with the path of its namespace. */
  readonly netnsByAddress: ReadonlyMap<string, string>;
  /**
   * Finds the network namespaces that may use a lease whose address is on no interface. It is absent if the old
   * allocator lists only running containers, because every lease is then in use.
   */
  readonly locate?: SandboxLocator;
  /** A message for each address that two containers have, by address. */
  readonly duplicates?: ReadonlyMap<string, string>;
  /** Addresses that must not become an allocation of their listed owner, each with the reason. */
  readonly doubts?: ReadonlyMap<string, string>;
  /** Addresses on the host's own interfaces that new containers could get. */
  readonly onHost: readonly string[];
  /** The subnets of the old network. */
  readonly subnets: readonly Prefix[];
  /** The part of `subnets` in which the old allocator allocates. */
  readonly space: readonly Prefix[];
  /**
   * The message that stops the import if an address of `space` is in use but the old allocator does not list it.
   * Without a message, such an address is held instead.
   */
  readonly whyUnlisted?: string;
  /**
   * True if the addresses of different nodes share blocks. The import then requests blocks only for pods with a sticky
   * address.
   */
  readonly isInterleaved?: boolean;
  /** The gateways that new containers get. */
  readonly gateways?: readonly string[];
}

type AddressVerdict = Omit<Step, keyof ForeignLease | 'netns'> & { readonly interface?: string };

/**
 * Plans one import step for each address that the old allocator lists, and for each other address that is in use in its
 * subnets. The steps are sorted by address.
 */
export function planSteps(facts: ImportFacts, listed: readonly ForeignLease[]): Step[] {
  const known = new Set(listed.map(({ address }) => address));
  const unlisted = [...new Set([...facts.netnsByAddress.keys(), ...facts.onHost])]
    .filter((address) => !known.has(address) && isInPrefixes(facts.subnets, address))
    .flatMap((address) => stepForUnlistedAddress(facts, address) ?? []);
  const steps = listed.map((each) => stepForLease(facts, each));
  return [...steps, ...unlisted].sort((a, b) =>
    a.address.localeCompare(b.address, 'en', { numeric: true }),
  );
}

/** True when one of the prefixes contains this canonical address. */
export function isInPrefixes(prefixes: readonly Prefix[], address: string): boolean {
  const parsed = must(parseAddress(address));
  return prefixes.some((prefix) => contains(prefix, parsed));
}

/** The pool that contains an address. */
export function poolOf({ pools }: ClusterState, address: string): PoolReport | undefined {
  return pools.find(({ prefix }) => isInPrefixes([prefixOf(prefix)], address));
}

/** True when the pool's own settings keep the address from every container. */
export function isReserved({ gateway, exclude }: PoolReport, address: string): boolean {
  return gateway === address || isInPrefixes(exclude.map(prefixOf), address);
}

/** True when the allocation belongs to this container. The interface of a Docker allocation has a random name. */
export function isSameAttachment(each: ForeignLease, { network, attachment }: Holder): boolean {
  const isSameContainer = network === each.network && attachment.container === each.container;
  return isSameContainer && (attachment.interface === each.interface || network === 'docker');
}

function stepForLease(facts: ImportFacts, each: ForeignLease): Step {
  const seenNetns = facts.netnsByAddress.get(each.address);
  const pool = poolOf(facts.cluster, each.address);
  const sandboxSearch = seenNetns === undefined ? facts.locate?.(each) : undefined;
  const netns =
    seenNetns ?? (sandboxSearch?.isUncertain ? '' : (sandboxSearch?.sandboxes[0]?.path ?? ''));
  const isAbsent = sandboxSearch?.sandboxes.length === 0;
  const step = {
    ...each,
    netns,
    ...(pool && { pool: pool.name }),
    ...(isAbsent ? {} : sandboxSearch),
  };
  const goneStep = {
    ...step,
    state: 'gone',
    reason: 'no container of this machine has it',
  } as const;
  if (pool === undefined)
    return isAbsent || sandboxSearch?.isUncertain
      ? goneStep
      : { ...step, state: 'refused', reason: 'no pool contains it' };
  if (seenNetns === undefined && facts.onHost.includes(each.address))
    return { ...step, ...holdVerdict(facts, each.address, 'an interface of the host has it') };
  if (isAbsent) return goneStep;
  if (sandboxSearch?.isUncertain) return { ...step, ...classifyUncertain(facts, step, pool) };
  const note = sandboxSearch && {
    reason: `it is on no interface, but its sandbox ${netns || 'still'} exists`,
  };
  return { ...step, ...note, ...classifyLease(facts, step, pool) };
}

/**
 * Decides how to import an address whose container may have ended already. The address is held instead of allocated,
 * because no DEL would come to release the allocation.
 */
function classifyUncertain(
  facts: ImportFacts,
  each: ForeignLease & Pick<Step, 'sandboxes'>,
  pool: PoolReport,
): AddressVerdict {
  const holder = facts.allocator.holder(each.address);
  if (
    holder.ok &&
    holder.value !== undefined &&
    ownMigrationStage(facts.cluster, pool.name) !== 'importing'
  ) {
    const verdict = classifyAllocated(facts, each, holder.value, pool);
    if (verdict.state !== 'refused') return verdict;
  }
  const [first, ...more] = each.sandboxes ?? [];
  const where = `${first?.path}${more.length > 0 ? ` or ${more.length} more namespaces` : ''}`;
  const reason = `it is on no interface, but ${where} may be its sandbox: the runtime's cache does not tell`;
  return holdVerdict(facts, each.address, reason);
}

function classifyLease(
  facts: ImportFacts,
  each: ForeignLease & Pick<Step, 'stickyName'>,
  pool: PoolReport,
): AddressVerdict {
  const { address } = each;
  const holder = facts.allocator.holder(address);
  if (!holder.ok) return { state: 'refused', reason: holder.error.message };
  if (holder.value !== undefined) return classifyAllocated(facts, each, holder.value, pool);
  if (locallyHeldAddresses(facts.cluster).has(address)) return { state: 'held' };
  if (facts.duplicates?.has(address))
    return { state: 'refused', reason: 'two containers have it: stop one of them' };
  const doubt = facts.doubts?.get(address);
  if (doubt !== undefined) return holdVerdict(facts, address, doubt);
  if (facts.gateways?.includes(address)) {
    const reason = 'new containers would get it as their gateway: remove this container first';
    return { state: 'refused', reason };
  }
  if (each.container === '') return holdVerdict(facts, address, 'its container is unknown');
  const probed = facts.allocator.probe(address);
  if (!probed.ok) return holdVerdict(facts, address, probed.error.message);
  const { from } = probed.value;
  if (from === undefined) return { state: 'adopt' };
  const isSticky = pool.stickyMs > 0 && each.stickyName !== undefined;
  if (facts.isInterleaved && !isSticky)
    return holdVerdict(facts, address, `host ${from} owns its block`);
  return { state: 'adopt', from, reason: `its block is being requested from host ${from}` };
}

/** Decides about an address of the old allocator for which Hedgerow already has an allocation on this node. */
function classifyAllocated(
  facts: ImportFacts,
  each: ForeignLease,
  holder: Holder,
  pool: PoolReport,
): AddressVerdict {
  const { network, attachment } = holder;
  // Ignore the network's name here, because networks that share an IPPool list each other's containers.
  const isSame = attachment.container === each.container && attachment.interface === each.interface;
  if (isSame || isSameAttachment(each, holder))
    return { state: 'adopted', interface: attachment.interface };
  const other = `${network}/${attachment.container}:${attachment.interface}`;
  const stage = ownMigrationStage(facts.cluster, pool.name);
  const isComplete = facts.whyUnlisted === undefined && (stage ?? 'imported') === 'imported';
  if (isComplete) return { state: 'gone', reason: `Hedgerow has since allocated it to ${other}` };
  // If the other allocation is on the same network, hold the address instead of refusing the import. After
  // `import --undo`, an allocation outlives its container until the agent releases it.
  if (network === each.network)
    return holdVerdict(facts, each.address, `it is still allocated to ${other}`);
  return { state: 'refused', reason: `Hedgerow allocated it to ${other}: stop one of the two` };
}

function stepForUnlistedAddress(facts: ImportFacts, address: string): Step | undefined {
  const pool = poolOf(facts.cluster, address);
  const netns = facts.netnsByAddress.get(address);
  const needsLease = isInPrefixes(facts.space, address) && !facts.gateways?.includes(address);
  // Hold the pool's gateway address if the old allocator leased it to a container. Otherwise the agent would report an
  // orphaned address, and conclude that the old allocator still runs.
  const isLeasedGateway = pool?.gateway === address && netns !== undefined && needsLease;
  if (pool === undefined || (isReserved(pool, address) && !isLeasedGateway)) return undefined;
  const holder = facts.allocator.holder(address);
  if (holder.ok && holder.value !== undefined) return undefined;
  const owner = { address, network: '', container: '', interface: '' };
  const step = { ...owner, pool: pool.name, netns: netns ?? '' };
  if (netns === undefined && isReservedByRange(pool, must(parseAddress(address)))) return undefined;
  if (netns === undefined)
    return { ...step, ...holdVerdict(facts, address, 'an interface of the host has it') };
  const where = `in use in ${netns || 'a network namespace of this machine'}`;
  const verdict = holdVerdict(facts, address, `${where}, without a lease`);
  if (verdict.state === 'held' || facts.whyUnlisted === undefined || !needsLease || isLeasedGateway)
    return { ...step, ...verdict };
  return { ...step, state: 'refused', reason: `${where}, but ${facts.whyUnlisted}` };
}

function holdVerdict({ cluster }: ImportFacts, address: string, reason: string): AddressVerdict {
  return locallyHeldAddresses(cluster).has(address) ? { state: 'held' } : { state: 'hold', reason };
}

const verbsByState: Readonly<Record<Step['state'], string>> = {
  adopt: 'adopt',
  adopted: 'has it',
  hold: 'fence',
  held: 'fenced',
  gone: 'leave',
  refused: 'REFUSE',
};

/** A plan as the operator reads it. One line for each address, change, note and objection. */
export function planText(plan: ImportPlan): string {
  const { steps, file, objections, notes, exclusions, duplicates = [], otherNetworks = [] } = plan;
  return [
    ...steps.map(stepText),
    ...(steps.length === 0
      ? ['  no interface of this machine has an address of this network']
      : []),
    ...exclusions.map(({ pool, address }) => `  exclude ${address} from pool ${pool}`),
    ...(plan.hostRanges ?? []).map((range) => `  keep    ${range} as a range of this host`),
    ...(file ? [`  write   ${file.path}: "ipam": ${JSON.stringify(file.ipam)}`] : []),
    ...notes.map((note) => `  note    ${note}`),
    ...[...duplicates, ...otherNetworks].map((each) => `  WARNING ${each}`),
    ...objections.map((objection) => `  REFUSE  ${objection}`),
  ].join('\n');
}

function stepText(step: Step): string {
  const { state, address, name, network, container, reason } = step;
  const attachment = container && `${network}/${container.slice(0, 12)}:${step.interface}`;
  const holderText = [name, attachment].filter(Boolean).join(' ');
  const why = reason === undefined ? '' : `: ${reason}`;
  return `  ${verbsByState[state].padEnd(7)} ${address}${holderText && `  ${holderText}`}${why}`;
}

/** The number of problems that the operator must resolve. */
export function countRefusals({ steps, objections }: ImportPlan): number {
  return steps.filter(({ state }) => state === 'refused').length + objections.length;
}
