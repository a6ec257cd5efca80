/**
 * Decides what becomes of each address, and changes nothing. The old allocator's data is compared with the interfaces of all
 * network namespaces, so an address that is in use never counts as free because the data was missing or out of date.
 */
import { must } from '@hedgerow/core';
import { contains, type Prefix, parseAddress, prefixOf } from '@hedgerow/core/address';
import type { Allocator, Holder } from '../allocator/index.ts';
import type { PoolReport } from '../report/index.ts';
import { type ClusterState, heldHere, stageIn } from './fence.ts';
import type { Foreign, Step } from './types.ts';

/** What is known of this machine and the old network. */
export interface Facts {
  readonly allocator: Pick<Allocator, 'holder' | 'probe'>;
  readonly cluster: ClusterState;
  /** Addresses in the containers' namespaces, each with the path of its namespace. */
  readonly here: ReadonlyMap<string, string>;
  /** Addresses on the host's own interfaces that new containers could get. */
  readonly onHost: readonly string[];
  /** The subnets of the old network. */
  readonly subnets: readonly Prefix[];
  /** The part of them in which the old allocator allocates. */
  readonly space: readonly Prefix[];
  /** Why the import stops at an address of `space` that the data does not list. Missing where such an address is held instead. */
  readonly whyUnlisted?: string;
  /** The addresses of different nodes share blocks, so blocks are requested only for pods with a sticky address. */
  readonly isInterleaved?: boolean;
  /** The gateways that new containers get. */
  readonly gateways?: readonly string[];
}

type Verdict = Omit<Step, keyof Foreign | 'netns'> & { readonly interface?: string };

/** One step for each listed address, and for each unlisted one that is in use in the old subnets. Sorted by address. */
export function planSteps(facts: Facts, listed: readonly Foreign[]): Step[] {
  const known = new Set(listed.map(({ address }) => address));
  const unlisted = [...new Set([...facts.here.keys(), ...facts.onHost])]
    .filter((address) => !known.has(address) && isIn(facts.subnets, address))
    .flatMap((address) => unlistedStep(facts, address) ?? []);
  const steps = listed.map((each) => listedStep(facts, each));
  return [...steps, ...unlisted].sort((a, b) =>
    a.address.localeCompare(b.address, 'en', { numeric: true }),
  );
}

/** True when one of the prefixes contains this canonical address. */
export function isIn(prefixes: readonly Prefix[], address: string): boolean {
  const parsed = must(parseAddress(address));
  return prefixes.some((prefix) => contains(prefix, parsed));
}

/** The pool that contains an address. */
export function poolOf({ pools }: ClusterState, address: string): PoolReport | undefined {
  return pools.find(({ prefix }) => isIn([prefixOf(prefix)], address));
}

/** True when the pool's own settings keep the address from every container. */
export function isReserved({ gateway, exclude }: PoolReport, address: string): boolean {
  return gateway === address || isIn(exclude.map(prefixOf), address);
}

/** True when the allocation belongs to this container. The interface of a Docker allocation has a random name. */
export function isOwner(each: Foreign, { network, attachment }: Holder): boolean {
  const isSame = network === each.network && attachment.container === each.container;
  return isSame && (attachment.interface === each.interface || network === 'docker');
}

function listedStep(facts: Facts, each: Foreign): Step {
  const netns = facts.here.get(each.address);
  const pool = poolOf(facts.cluster, each.address);
  const inPool = { ...each, netns: netns ?? '', ...(pool && { pool: pool.name }) };
  if (netns === undefined) {
    if (!facts.onHost.includes(each.address) || pool === undefined)
      return { ...inPool, state: 'gone', reason: 'no container of this machine has it' };
    return { ...inPool, ...hold(facts, each.address, 'an interface of the host has it') };
  }
  if (pool === undefined) return { ...inPool, state: 'refused', reason: 'no pool contains it' };
  return { ...inPool, ...judge(facts, inPool, pool) };
}

function judge(facts: Facts, each: Foreign & Pick<Step, 'stickyName'>, pool: PoolReport): Verdict {
  const { address } = each;
  const holder = facts.allocator.holder(address);
  if (!holder.ok) return { state: 'refused', reason: holder.error.message };
  if (holder.value !== undefined) return judgeAllocated(facts, each, holder.value, pool);
  if (heldHere(facts.cluster).has(address)) return { state: 'held' };
  if (facts.gateways?.includes(address)) {
    const reason = 'new containers would get it as their gateway: remove this container first';
    return { state: 'refused', reason };
  }
  if (each.container === '') return hold(facts, address, 'its container is unknown');
  const probed = facts.allocator.probe(address);
  if (!probed.ok) return hold(facts, address, probed.error.message);
  const { from } = probed.value;
  if (from === undefined) return { state: 'adopt' };
  const isSticky = pool.stickyMs > 0 && each.stickyName !== undefined;
  if (facts.isInterleaved && !isSticky) return hold(facts, address, `node ${from} owns its block`);
  return { state: 'adopt', from, reason: `its block is being requested from node ${from}` };
}

/** Hedgerow already has an allocation for the address on this node. */
function judgeAllocated(facts: Facts, each: Foreign, holder: Holder, pool: PoolReport): Verdict {
  const { network, attachment } = holder;
  if (isOwner(each, holder)) return { state: 'adopted', interface: attachment.interface };
  const other = `${network}/${attachment.container}:${attachment.interface}`;
  const stage = stageIn(facts.cluster, pool.name);
  const isComplete = facts.whyUnlisted === undefined && (stage ?? 'imported') === 'imported';
  if (isComplete) return { state: 'gone', reason: `Hedgerow has since allocated it to ${other}` };
  // After an undo, an allocation outlives its container until the agent collects it.
  if (network === each.network)
    return hold(facts, each.address, `it is still allocated to ${other}`);
  return { state: 'refused', reason: `Hedgerow allocated it to ${other}: stop one of the two` };
}

function unlistedStep(facts: Facts, address: string): Step | undefined {
  const pool = poolOf(facts.cluster, address);
  if (pool === undefined || isReserved(pool, address)) return undefined;
  const netns = facts.here.get(address);
  const holder = facts.allocator.holder(address);
  if (holder.ok && holder.value !== undefined) return undefined;
  const owner = { address, network: '', container: '', interface: '' };
  const step = { ...owner, pool: pool.name, netns: netns ?? '' };
  if (netns === undefined)
    return { ...step, ...hold(facts, address, 'an interface of the host has it') };
  const where = `in use in ${netns || 'a network namespace of this machine'}`;
  const verdict = hold(facts, address, `${where}, without a lease`);
  const needsLease = isIn(facts.space, address) && !facts.gateways?.includes(address);
  if (verdict.state === 'held' || facts.whyUnlisted === undefined || !needsLease)
    return { ...step, ...verdict };
  return { ...step, state: 'refused', reason: `${where}, but ${facts.whyUnlisted}` };
}

function hold({ cluster }: Facts, address: string, reason: string): Verdict {
  return heldHere(cluster).has(address) ? { state: 'held' } : { state: 'hold', reason };
}
