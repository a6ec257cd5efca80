/** The run directory's part in the handover of a VM's address. See core's `claims/allocation/handover.ts`. */
import { prefixOf } from '@hedgerow/core/address';
import {
  holderAt,
  podOf,
  readHandoverOffer,
  setHandoverOffer,
  stickyNameOf,
  takeHandoverRequest,
  vmInterfaceId,
} from '@hedgerow/core/internal/claims';
import {
  advanceClose,
  type BlockContext,
  type BlockOutcome,
  type BlockRef,
  createBlock,
  detectWipe,
  failedOutcome,
  hasMarker,
  stateOf,
} from './blocks.ts';

type RunDirContext = Pick<BlockContext, 'files' | 'place'>;

function locationOf(
  { files, place }: RunDirContext,
  { pool, prefix }: BlockRef,
): Parameters<typeof readHandoverOffer>[0] {
  const { family, value } = prefixOf(prefix);
  return { files, place, pool, address: { family, value } };
}

/** True if a pod of this VM has the block's address. */
export function isUsedByVm(context: RunDirContext, block: BlockRef, vm: string): boolean {
  const { files, place, pool, address } = locationOf(context, block);
  const { attachment } =
    holderAt(files, place, { pool, block: prefixOf(block.prefix), address }) ?? {};
  const pod = attachment && podOf(files, place, attachment);
  if (attachment === undefined || pod === undefined) return false;
  return stickyNameOf(pod) === pod.slice(0, -5) && vmInterfaceId(attachment, pod) === vm;
}

/**
 * True if the block is closed and intact, and a pod of this VM has its address. The block is checked first, because no
 * other container can get the address once it is closed.
 */
export function isClosedForVm(context: BlockContext, block: BlockRef, vm: string): boolean {
  return (
    stateOf(context, block) === 'draining' &&
    hasMarker(context, block) &&
    isUsedByVm(context, block, vm)
  );
}

/** Creates a closed block, then offers its address to the VM. A crash in between leaves an empty block that no pod can claim. */
export function advanceHandoverTarget(
  context: BlockContext,
  block: BlockRef,
  vm: string,
): BlockOutcome {
  const outcome =
    stateOf(context, block) === 'absent'
      ? (detectWipe(context, { ...block, isNew: true }) ?? createBlock(context, block, 'draining'))
      : advanceClose(context, block);
  if (outcome.kind !== 'published' && outcome.kind !== 'closed') return outcome;
  const error = setHandoverOffer(locationOf(context, block), vm);
  return error === undefined
    ? { kind: 'closed' }
    : failedOutcome('offer the address to the VM', error);
}

/** Withdraws the offer of the address to the VM. Call it before any other step on an offered block. */
export function withdrawOffer(context: BlockContext, block: BlockRef): void {
  setHandoverOffer(locationOf(context, block), undefined);
}

/**
 * True if this block was created for a handover and a pod has claimed its address, so it must not be withdrawn. The
 * function first stops offering the address to the VM, so that no pod can claim it after a result of false.
 */
export function keepOfferIfClaimed(context: BlockContext, block: BlockRef | undefined): boolean {
  if (block?.handover?.role !== 'borrow') return false;
  const location = locationOf(context, block);
  setHandoverOffer(location, undefined);
  if (
    holderAt(location.files, location.place, { ...location, block: prefixOf(block.prefix) }) ===
    undefined
  )
    return false;
  setHandoverOffer(location, block.handover.vm);
  return true;
}

/** The handover for which an earlier start created this block, if any. */
export function readIncomingHandover(
  context: BlockContext,
  block: BlockRef,
): Pick<BlockRef, 'handover'> {
  const vm = readHandoverOffer(locationOf(context, block));
  return vm === undefined ? {} : { handover: { role: 'borrow', vm } };
}

/**
 * Finds the VM whose pod waits for the requested address, and removes the link in the run directory that names it. The
 * result is part of the reducer's input `wanted`, and is empty if no VM waits.
 */
export function takeWaitingVm(
  context: RunDirContext,
  { pool, requested }: { readonly pool: string; readonly requested?: string },
): { readonly vm?: string } {
  const vm = requested && takeHandoverRequest(locationOf(context, { pool, prefix: requested }));
  return vm ? { vm } : {};
}
