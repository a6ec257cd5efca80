/** The ways in which an ADD can fail. */
import { formatAddress } from '../../address/index.ts';
import { type Refusal, refuse } from '../../result.ts';
import type { Attachment } from '../layout/attachment.ts';
import { type HeldAddress, isAbsent } from '../layout/entry.ts';
import { calledText } from '../layout/podName.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import { errnoText } from '../layout/writeCheck.ts';
import type { FileErrorCode } from '../types.ts';
import type { ClaimOutcome } from './claim.ts';

/** Describes the addresses of a pool that exist on this node but were not available to an ADD. */
export interface Shortage {
  /** The number of addresses in cooldown. The first cooldown ends after `leftMs`. */
  readonly resting: number;
  readonly leftMs: number;
  /**
   * How many addresses of this node are kept for other sticky names. They are not counted in a pool whose sticky
   * addresses move between nodes.
   */
  readonly kept?: number;
  /**
   * True if the ADD waits for its sticky address, which a container on another node still uses. After the wait, the ADD
   * may allocate a different address.
   */
  readonly isInUse?: boolean;
  /**
   * True if the ADD could go on now, and waits only to get its own previous address, or to spare that of
   * another container.
   */
  readonly isPreference?: boolean;
}

/**
 * Why an ADD failed. It leaves nothing allocated; with `held`, the addresses of the earlier ADD stay.
 * - `no-space`: a pool has no free address.
 * - `not-here`: the requested address is in no open block of this node.
 * - `taken`: the requested address is in use or reserved.
 * - `held`: the attachment already has addresses.
 * - `cancelled`: a concurrent DEL removed the attachment.
 * - `tidied`: links were deleted from the run directory.
 * - `io`: a file operation failed.
 */
export type AttachRefusal = Refusal<
  'no-space' | 'not-here' | 'taken' | 'held' | 'cancelled' | 'tidied' | 'io'
> & {
  readonly pool?: string;
  readonly shortage?: Shortage;
  /** What to do if a name's sticky address is unavailable. A later retry may also succeed. */
  readonly advice?: string;
};

/** A refusal as a result. */
export type Refused = { readonly ok: false; readonly error: AttachRefusal };

/** A refusal about one pool. */
export function refuseInPool(
  pool: OpenPool,
  code: AttachRefusal['code'],
  message: string,
  shortage?: Shortage,
): Refused {
  const error = { code, message, pool: pool.name };
  return { ok: false, error: shortage === undefined ? error : { ...error, shortage } };
}

/** The refusal for a claim outcome that ends the ADD. Undefined if the ADD may try other addresses. */
export function refusalOf(outcome: ClaimOutcome): Refused | undefined {
  if (outcome.kind === 'cancelled') return refuseCancelled();
  return outcome.kind === 'failed' ? refuseIo(outcome.error, outcome.action) : undefined;
}

/** Refuses an ADD because an earlier one gave the attachment addresses. `pod`: the container's display name. */
export function heldAlready(
  attachment: Attachment,
  pod: string | undefined,
  held: readonly HeldAddress[],
): Refused {
  const addresses = held.map(({ address, pool }) => `${formatAddress(address)} of pool ${pool}`);
  return refuse('held', `${calledText(attachment, pod)} already has ${addresses.join(' and ')}`);
}

/** Refuses an ADD that a concurrent DEL has undone. */
export function refuseCancelled(): Refused {
  return refuse('cancelled', 'the attachment was deleted while it was being added');
}

/** Refuses an ADD because a file operation failed. */
export function refuseIo(error: FileErrorCode, action: string): Refused {
  const meaning = isAbsent(error)
    ? 'the run directory is gone or was never initialized'
    : 'nothing was allocated';
  return refuse('io', `cannot ${action}: ${errnoText(error)}; ${meaning}`);
}
