/** Looks up the holder of an address, and releases an address for an operator. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { type Address, formatAddress, formatPrefix, type Prefix } from '@hedgerow/core/address';
import {
  type Attachment,
  calledText,
  durableNetwork,
  type Files,
  holderAt,
  listAttachment,
  podOf,
  type RunPlace,
  recordPath,
  removeAttachment,
  undoClaim,
} from '@hedgerow/core/internal/claims';
import type { AddressHolder, ReleaseReport } from '../../contract/addresses.ts';
import { type Namespaces, namespaceState, readObservation } from '../leaks/index.ts';
import type { DurableAddresses } from './durable.ts';

/** One address in its block. */
export interface AddressInBlock {
  readonly pool: string;
  readonly block: Prefix;
  readonly address: Address;
}

/** The attachment that holds the address on this node. */
export function holderOf(
  files: Files,
  place: RunPlace,
  namespaces: Namespaces,
  location: AddressInBlock,
  durable?: DurableAddresses,
): AddressHolder | undefined {
  const found = holderAt(files, place, location);
  const row = durable?.reportsForBlock(formatPrefix(location.block)).get(location.address.value);
  if (row && (found === undefined || found.attachment.containerId === row.container)) {
    const { address, pool, block, ...holder } = row;
    const since = durable?.allocatedAt(row.container);
    return { ...holder, claim: found?.claim ?? '', ...(since && { since }), netnsState: 'unknown' };
  }
  if (found === undefined) return undefined;
  const { attachment, claim } = found;
  const stat = files.lstat(recordPath(place, attachment, claim));
  const claims = listAttachment(files, place, attachment)?.claims ?? [];
  const netns = claims.find((each) => each.claim === claim)?.record?.netns ?? '';
  const pod = podOf(files, place, attachment);
  return {
    network: attachment.network,
    container: attachment.containerId,
    interface: attachment.ifname,
    claim,
    ...(pod === undefined ? {} : { pod }),
    ...(attachment.network === durableNetwork && { durable: true as const }),
    ...(typeof stat === 'string' ? {} : { since: new Date(stat.mtimeMs).toISOString() }),
    ...(netns === '' ? {} : { netns }),
    netnsState: namespaceState(namespaces, netns, readObservation(files, place, claim)?.directory),
  };
}

/**
 * Releases an address for an operator. It removes only the claim that it has inspected, so a container that gets the
 * address meanwhile keeps it. Refusals: `free`, `durable`, `io` and `in-use`. The last means that the holder's network
 * namespace exists or cannot be checked, and `isForced` overrides it.
 */
export function releaseAllocation(
  files: Files,
  place: RunPlace,
  namespaces: Namespaces,
  location: AddressInBlock,
  isForced: boolean,
  durable?: DurableAddresses,
): Result<ReleaseReport> {
  const address = formatAddress(location.address);
  const holder = holderOf(files, place, namespaces, location, durable);
  if (holder === undefined) {
    return refuse('free', `${address} is not allocated on this host; nothing was changed.`);
  }
  if (holder.durable)
    return refuse(
      'durable',
      `${address} is the durable address of ${holder.pod ?? 'a name'}. Nothing was changed. To release it, run "hedgerow addr rm".`,
    );
  const { network, container: containerId, interface: ifname } = holder;
  const attachment = { network, containerId, ifname };
  if (!isForced && holder.netnsState !== 'gone') return refuseInUse(address, attachment, holder);
  const record = { pool: location.pool, block: location.block, candidates: [location.address] };
  const error = undoClaim(files, place, attachment, holder.claim, { record });
  removeAttachment(files, place, attachment);
  if (error === undefined) return ok({ address, pool: location.pool, holder });
  return refuse(
    'io',
    `Cannot access the run directory (${error}); ${address} may still be allocated.`,
  );
}

function refuseInUse(
  address: string,
  attachment: Attachment,
  holder: AddressHolder,
): Result<never> {
  const holderText = `${address} is allocated to ${calledText(attachment, holder.pod)}`;
  const why =
    holder.netnsState === 'present'
      ? `its network namespace ${holder.netns} exists, so it may be in use`
      : `it is unknown whether it is in use (namespace: ${holder.netns ?? 'not known'})`;
  return refuse(
    'in-use',
    `${holderText}, and ${why}. Releasing it could duplicate a live address. Remove the container, or add \`force\` if you are sure that it is unused.`,
  );
}
