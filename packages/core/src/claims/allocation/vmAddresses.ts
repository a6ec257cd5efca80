/**
 * Decides which addresses the pod of a VM may get. A migrating VM keeps its addresses, and the end of its first pod
 * releases them.
 *
 * Guarantee: the pod gets a new address only if a running agent has asked its peers, and the VM has no running pod
 * whose address this one should take over. Otherwise it gets that address, or a refusal.
 */
import { formatAddress, prefixOf } from '../../address/index.ts';
import type { Address } from '../../address/types.ts';
import { ok, type Result } from '../../result.ts';
import { holderAt } from '../layout/list.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import type { PoolRequest } from '../messages/blockRequests.ts';
import { isStickyAcrossNodes, readStickyNames } from '../messages/namesFile.ts';
import type { VmAddress, VmReport } from '../messages/vmLookups.ts';
import { requestChain } from './choose.ts';
import type { PoolClaimContext } from './claimInPool.ts';
import type { AttachRefusal, Refused } from './refused.ts';
import { stickyAddressOf } from './stickyClaim.ts';
import { outsideZoneText } from './zones.ts';

/** The agent's report on where a pod's VM runs, with the pools that the pod's ADD skips. */
export interface VmLocation extends VmReport {
  /** The network's pools that do not serve this node. */
  readonly skipped: readonly OpenPool[];
  /** True on a secondary network, where the guest uses the pod's address whatever its pool. */
  readonly isSecondary?: boolean;
}

type UsedAddress = VmReport['addresses'][number];

const unknownVmLocationMessages = {
  'no-agent': {
    why: 'the agent is stopped or still starting',
    advice: 'start the agent, or wait until `hedgerow status` shows it as ready',
  },
  'no-majority': {
    why: 'this host reaches too few hosts',
    advice:
      'check `hedgerow status`: reconnect the unreachable hosts, or forget those that are permanently off',
  },
};

/** Returns the addresses that a VM's new pod must take over, or refuses the ADD. It claims nothing. */
export function requiredAddresses(
  context: PoolClaimContext,
  guest: VmLocation | undefined,
  requests: readonly PoolRequest[],
): Result<readonly Address[], AttachRefusal> {
  if (guest === undefined) return ok([]);
  if (guest.refusal) return refuseVm(guest.refusal.message, guest.refusal.advice);
  const chains = requests.map(requestChain);
  const plannedAddresses = chains.flatMap((chain) => {
    const requested = chain.find((request) => request.requested)?.requested;
    if ([...guest.skipped, ...chain.map(({ pool }) => pool)].some(isStickyAcrossNodes))
      return [requested ?? stickyAddressOf(context, chain)];
    return guest.isSecondary ? [requested] : [];
  });
  const knownAddresses = plannedAddresses.filter((address) => address !== undefined);
  const pools = [...chains.flat().map(({ pool }) => pool), ...guest.skipped];
  const inherited = inheritedAddresses(
    context,
    [...guest.addresses, ...addressesInOtherZones(context, guest)],
    pools,
  );
  const unavailableAddress = inherited.find(
    (used) =>
      !isSameInterface(context, used) || !includesAddress(knownAddresses, prefixOf(used.prefix)),
  );
  if (unavailableAddress !== undefined)
    return refuseVmAddressTakeover(context, unavailableAddress, pools);
  if (guest.doubt === undefined) return ok(inherited.map(({ prefix }) => prefixOf(prefix)));
  if (knownAddresses.length === plannedAddresses.length) return ok(knownAddresses);
  const { why, advice } =
    unknownVmLocationMessages[guest.doubt] ?? unknownVmLocationMessages['no-agent'];
  return refuseVm(`cannot tell whether this VM already runs on another host: ${why}`, advice);
}

/**
 * Refuses the ADD of a VM's pod if it did not get all the addresses that the VM requires. The VM's sticky name can lose
 * one while the ADD waits.
 */
export function refuseIfMissing(
  required: readonly Address[],
  held: readonly { readonly address: Address }[],
): Refused | undefined {
  const claimed = held.map(({ address }) => address);
  const missing = required.find((address) => !includesAddress(claimed, address));
  return (
    missing &&
    refuseVm(`the name of this VM lost ${formatAddress(missing)} during the ADD`, 'repeat the ADD')
  );
}

function includesAddress(all: readonly Address[], { family, value }: Address): boolean {
  return all.some((each) => each.family === family && each.value === value);
}

function isSameInterface(
  { attachment }: PoolClaimContext,
  { network, ifname }: VmAddress,
): boolean {
  return network === attachment.network && ifname === attachment.ifname;
}

/**
 * The sticky name's addresses in pools that do not serve this node. They come from the agent's lists of names, which
 * also cover unreachable nodes.
 */
function addressesInOtherZones(
  context: PoolClaimContext,
  { skipped }: VmLocation,
): readonly UsedAddress[] {
  const { files, place, attachment, nameKey = '' } = context;
  return skipped.flatMap((pool) => {
    const line = readStickyNames(files, place, pool)?.findByKey(nameKey);
    if (line?.untilMs !== 0) return [];
    const prefix = `${formatAddress(line.address)}/${pool.blockLength}`;
    return [{ ...attachment, pool: pool.name, prefix, node: line.node }];
  });
}

/**
 * Returns the addresses that this interface has in the VM's other pods. If there are none, the interface's network may
 * have been renamed. The result is then those pods' addresses with the same interface name, or from one of `pools`.
 */
function inheritedAddresses(
  context: PoolClaimContext,
  all: readonly UsedAddress[],
  pools: readonly OpenPool[],
): readonly UsedAddress[] {
  const others = all.filter((used) => !isInThisPod(context, used));
  const onSameInterface = others.filter((used) => isSameInterface(context, used));
  if (onSameInterface.length > 0) return onSameInterface;
  return others.filter(
    ({ pool, ifname }) =>
      ifname === context.attachment.ifname || pools.some(({ name }) => name === pool),
  );
}

/** True if an earlier ADD has given the address to another interface of this pod. */
function isInThisPod(
  { files, place, attachment }: PoolClaimContext,
  { pool, prefix }: UsedAddress,
): boolean {
  const block = prefixOf(prefix);
  const holder = holderAt(files, place, { pool, block, address: block });
  return holder?.attachment.containerId === attachment.containerId;
}

function refuseVmAddressTakeover(
  context: PoolClaimContext,
  used: UsedAddress,
  pools: readonly OpenPool[],
): Refused {
  const address = formatAddress(prefixOf(used.prefix));
  const refuseBecause = (why: string, advice: string): Refused =>
    refuseVm(
      `this VM runs on host ${used.node} with ${address} of pool ${used.pool}, which its guest would keep, but ${why}`,
      `${advice}, or stop the VM and start it again`,
    );
  const pool = pools.find(({ name }) => name === used.pool);
  if (!isSameInterface(context, used))
    return refuseBecause(
      `that address belongs to interface ${used.ifname} of network ${used.network}`,
      'keep the names of the network and the interface in a live migration',
    );
  if (pool === undefined)
    return refuseBecause('the network no longer uses that pool', 'add it again');
  if (pool.outsideZone) return refuseBecause(outsideZoneText([pool]), 'migrate it within its zone');
  return refuseBecause(
    'this pod would get another',
    'repeat the ADD without requesting another address',
  );
}

function refuseVm(message: string, advice: string): Refused {
  return { ok: false, error: { code: 'not-here', message, advice } };
}
