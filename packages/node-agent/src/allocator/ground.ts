/** The run directory that an allocator works on: entered anew for each call, since agents, boots and operators change it. */

import { createHash } from 'node:crypto';
import { geteuid } from 'node:process';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress } from '@hedgerow/core/address';
import { ipEntry } from '@hedgerow/core/book';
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
} from '@hedgerow/core/claims';
import { withoutFence } from '@hedgerow/core/internal/fencedPool';
import type { Allocation, AllocationRefusal, AttachmentId } from '../contract/allocator.ts';
import { nodeFiles } from '../rundir/nodeFiles.ts';
import { readBootId, readUptimeSeconds } from '../rundir/prepareRoot.ts';
import { checkHolderName } from '../support/holderNames.ts';

/** Where to look, and under which name. */
export interface Ground {
  readonly host: Host;
  /** The run directory. */
  readonly root: string;
  readonly network: string;
  readonly isAdopting?: boolean;
  /** Only the agent's durable allocations may use their network. */
  readonly isDurable?: boolean;
}

/** The pool as it counts for a requested address. */
export function forRequests({ isAdopting }: Ground, pool: OpenPool): OpenPool {
  if (isAdopting !== true) return pool;
  // A running container keeps its address, also outside the ranges and in a disabled pool.
  const { ranges = [], statics = [], isDisabled: _, ...rest } = withoutFence(pool);
  const listed = [...ranges, ...statics];
  return listed.length === 0 ? rest : { ...rest, statics: listed };
}

/** A refusal as a result. */
export type Refused = { readonly ok: false; readonly error: AllocationRefusal };

/** The place of this boot. Codes: those of `HostRefusal`. */
export function enter({ host, root }: Ground): Result<RunPlace, HostRefusal> {
  const place = findPlace(host, root);
  if (!place.ok) return place;
  if (place.value !== 'absent') return ok(place.value);
  const advice = `${root} does not exist; start it, or specify its run directory`;
  return refuseHost('not-started', 'the agent has not been started', advice);
}

/** What is wrong, and what to do about it, in one message. */
export function told({ code, message, advice }: HostRefusal): Refused {
  return refuse(code, `${message}: ${advice}`);
}

/** The attachment of this name. Code: `bad-name`. */
export function attachmentOf(
  { network, isDurable }: Ground,
  name: AttachmentId,
): Result<Attachment, AllocationRefusal> {
  const { container, interface: ifname } =
    typeof name === 'string' ? { container: name, interface: onlyInterface } : name;
  const allowed = checkNetworkName(network);
  if (!allowed.ok && !isDurable) return allowed;
  const plain = checkAttachment({ network, containerId: container, ifname });
  if (plain.ok || typeof name !== 'string') return plain;
  // A name that cannot be a file name is replaced by its hash.
  const checked = checkHolderName(name);
  if (!checked.ok) return checked;
  return checkAttachment({
    network,
    containerId: `sha256-${createHash('sha256').update(name).digest('hex')}`,
    ifname,
  });
}

/** An address as it is answered. */
export function allocationOf(pool: OpenPool, address: Parameters<typeof ipEntry>[1]): Allocation {
  const { address: cidr, gateway } = ipEntry(pool, address);
  return { address: formatAddress(address), cidr, gateway, pool: pool.name };
}

/** Where there is no user id nobody else can have written the run directory either. */
const noUser = -1;

/** The file system and clocks that allocation uses on Node. */
export const nodeHost: Host = {
  files: nodeFiles,
  wallMs: Date.now,
  uptimeSeconds: readUptimeSeconds,
  uid: () => geteuid?.() ?? noUser,
  bootId: readBootId,
};
