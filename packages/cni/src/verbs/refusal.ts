/** Converts the refusal of an ADD to a CNI error, with everything that is known about the cause. */
import {
  type Attachment,
  type AttachRefusal,
  claimsOf,
  heldAlready,
  heldBy,
  noSpaceMessage,
  noSpaceNotes,
  type PoolRequest,
  podOf,
  type RunPlace,
  rebootAdvice,
  whyNoSpace,
} from '@hedgerow/core/internal/claims';
import { type CniError, cniError } from '../contract/errors.ts';
import type { Port } from '../port.ts';

type Refused = { readonly ok: false; readonly error: CniError };

/**
 * Replaces a refusal with `held` if the attachment already has addresses. The request may have become invalid only
 * since then, through a change of the namespace's pools or the pod's annotation.
 */
export function preferAlreadyAllocatedError(
  port: Port,
  place: RunPlace,
  attachment: Attachment,
  refused: Refused,
): Refused {
  const { files } = port;
  const claims = claimsOf(files, place, attachment);
  const held = typeof claims === 'string' ? [] : heldBy({ files, place, attachment }, claims);
  if (held.length === 0) return refused;
  return toAddError(
    port,
    place,
    heldAlready(attachment, podOf(files, place, attachment), held).error,
  );
}

/**
 * The CNI error of a failed ADD. `chains`: each pool request with its fallbacks. `shortage`: what the agent found on
 * other nodes.
 */
export function toAddError(
  port: Port,
  place: RunPlace,
  refused: AttachRefusal,
  chains: readonly (readonly PoolRequest[])[] = [],
  shortage?: string,
): Refused {
  if (refused.advice !== undefined) return cniError('tryAgain', refused.message, refused.advice);
  switch (refused.code) {
    case 'no-space': {
      const { pool = '', message } = refused;
      const why = whyNoSpace(port, place, pool, chains[0]?.[0]?.excluded ?? []);
      const notes = noSpaceNotes(chains, pool, shortage);
      return cniError(
        'tryAgain',
        noSpaceMessage(port, place, chains, pool, message, shortage) + notes,
        why,
      );
    }
    case 'cancelled':
      return cniError('tryAgain', refused.message, 'nothing was allocated; repeat the ADD');
    case 'tidied':
      return cniError('tryAgain', refused.message, `nothing was allocated; ${rebootAdvice}`);
    case 'io':
      return cniError(
        'io',
        refused.message,
        `repair the file system of ${place.root}; partial allocations were released, or will be by DEL`,
      );
    case 'held': {
      const details =
        'its container may be using them, so nothing was changed: send DEL, then repeat the ADD; if that container is gone, release them with `hedgerow addr gc`';
      return cniError('held', refused.message, details);
    }
    case 'not-here': {
      const details =
        'nothing was allocated; if you cannot wait for this address, request another, or none';
      return cniError('requestRefused', refused.message, details);
    }
    default: {
      const details = 'request another address, or none; nothing was allocated';
      return cniError('requestRefused', refused.message, details);
    }
  }
}
