/**
 * The run directory that an allocator works on. Each call looks it up again, because agents, reboots and operators
 * change it.
 */

import { createHash } from 'node:crypto';
import { geteuid } from 'node:process';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Prefix } from '@hedgerow/core/address';
import {
  type Attachment,
  checkAttachment,
  checkNetworkName,
  findPlace,
  type Host,
  type HostRefusal,
  type OpenPool,
  onlyInterface,
  type RunPlace,
  refuseHost,
  withoutFence,
} from '@hedgerow/core/internal/claims';
import type { AllocationRefusal, AttachmentId } from '../../contract/allocator.ts';
import { checkHolderName } from '../../support/holderNames.ts';
import { nodeFiles } from '../rundir/nodeFiles.ts';
import { readBootId, readUptimeSeconds } from '../rundir/prepareRoot.ts';

/** The context of an allocator: its host, run directory and network name. */
export interface AllocatorContext {
  readonly host: Host;
  /** The run directory. */
  readonly root: string;
  readonly network: string;
  readonly isAdopting?: boolean;
  /** For an adoption: the pool's own exclusions. They replace those of the pool file, which also lists running devices. */
  readonly ownExclusions?: readonly Prefix[];
  /** True if the caller tries a fallback pool next, so no address that is kept for a sticky name may be used. */
  readonly isFreeOnly?: boolean;
  /** Permits the network name that is reserved for the agent's durable allocations. */
  readonly isDurable?: boolean;
}

/**
 * Returns the pool against which a requested address is checked. For an import or an adoption (`isAdopting`), the
 * result omits the fence, the ranges and `disabled`.
 */
export function poolForRequestedAddress(
  { isAdopting, ownExclusions }: AllocatorContext,
  pool: OpenPool,
): OpenPool {
  if (isAdopting !== true) return pool;
  // Ignore the fence, the ranges and `disabled`, because a running container keeps its address regardless of them.
  const { ranges = [], statics = [], isDisabled: _, ...rest } = withoutFence(pool);
  const listed = [...ranges, ...statics];
  return {
    ...rest,
    ...(listed.length > 0 && { statics: listed }),
    ...(ownExclusions && { excluded: ownExclusions }),
  };
}

/** A failed `Result` that carries the refusal of an allocation. */
export type RefusedAllocation = { readonly ok: false; readonly error: AllocationRefusal };

/** Finds the current boot's part of the run directory. Codes: those of `HostRefusal`. */
export function openRunDir({ host, root }: AllocatorContext): Result<RunPlace, HostRefusal> {
  const place = findPlace(host, root);
  if (!place.ok) return place;
  if (place.value !== 'absent') return ok(place.value);
  const advice = `${root} does not exist; start it, or specify its run directory`;
  return refuseHost('not-started', 'the agent has not been started', advice);
}

/** Converts a `HostRefusal` into a refusal whose message includes the advice. */
export function refuseWithAdvice({ code, message, advice }: HostRefusal): RefusedAllocation {
  return refuse(code, `${message}: ${advice}`);
}

/** The attachment of this name. Code: `bad-name`. */
export function attachmentOf(
  { network, isDurable }: AllocatorContext,
  name: AttachmentId,
): Result<Attachment, AllocationRefusal> {
  const { container, interface: ifname } =
    typeof name === 'string' ? { container: name, interface: onlyInterface } : name;
  const networkNameCheck = checkNetworkName(network);
  if (!networkNameCheck.ok && !isDurable) return networkNameCheck;
  const unhashedAttachment = checkAttachment({ network, containerId: container, ifname });
  if (unhashedAttachment.ok || typeof name !== 'string') return unhashedAttachment;
  // A name that cannot be a file name is replaced by its hash.
  const checked = checkHolderName(name);
  if (!checked.ok) return checked;
  return checkAttachment({
    network,
    containerId: `sha256-${createHash('sha256').update(name).digest('hex')}`,
    ifname,
  });
}

/** Stands in for the user id on platforms that have none. No other user can have written the run directory there. */
const unknownUid = -1;

/** The file system and clocks that allocation uses on Node. */
export const nodeHost: Host = {
  files: nodeFiles,
  wallMs: Date.now,
  uptimeSeconds: readUptimeSeconds,
  uid: () => geteuid?.() ?? unknownUid,
  bootId: readBootId,
};
