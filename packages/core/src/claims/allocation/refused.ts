/** Why an ADD gave nothing. */
import { formatAddress } from '../../address/index.ts';
import { type Refusal, refuse } from '../../result.ts';
import type { Attachment } from '../layout/attachment.ts';
import { type HeldAddress, isAbsent } from '../layout/entry.ts';
import { calledText } from '../layout/podName.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import { errnoText } from '../layout/trial.ts';
import type { FileErrorCode } from '../types.ts';
import type { ClaimOutcome } from './claim.ts';

/** Why nothing was found in a pool. */
export interface Shortage {
  /** Free addresses that still rest; the shortest rest ends after `leftMs`. */
  readonly resting: number;
  readonly leftMs: number;
  /** Addresses of this node that are kept for other names, in a pool whose addresses do not follow names. */
  readonly kept?: number;
  /** True while a container on another node uses the name's own address, and the ADD may go on with another. */
  readonly isInUse?: boolean;
}

/**
 * - `no-space`: nothing free in a pool. - `not-here`: the requested address is in no open block of this node.
 * - `taken`: the requested address is somebody's. - `held`: the attachment has its addresses already.
 * - `cancelled`: a DEL came in between. - `tidied`: links were removed from the run directory. - `io`: the files did not work.
 * After each of them nothing of this ADD is held; what a former ADD holds stays in case of `held`.
 * Only the deprecated form of `attach` returns `other-held`, in place of `held`.
 */
export type AttachRefusal = Refusal<
  'no-space' | 'not-here' | 'taken' | 'held' | 'other-held' | 'cancelled' | 'tidied' | 'io'
> & {
  readonly pool?: string;
  readonly shortage?: Shortage;
  /** What to do if a name's address is elsewhere. Such a refusal may pass by itself. */
  readonly advice?: string;
};

/** A refusal as a result. */
export type Refused = { readonly ok: false; readonly error: AttachRefusal };

/** A refusal about one pool. */
export function refuseFor(
  pool: OpenPool,
  code: AttachRefusal['code'],
  message: string,
  shortage?: Shortage,
): Refused {
  const error = { code, message, pool: pool.name };
  return { ok: false, error: shortage === undefined ? error : { ...error, shortage } };
}

/** The refusal that ends an ADD, or undefined when it may look elsewhere. */
export function refusalOf(outcome: ClaimOutcome): Refused | undefined {
  if (outcome.kind === 'cancelled') return cancelled();
  return outcome.kind === 'failed' ? ioRefused(outcome.error, outcome.doing) : undefined;
}

/** The attachment has addresses by an ADD that was answered. `pod`: what people call its container. */
export function heldAlready(
  attachment: Attachment,
  pod: string | undefined,
  held: readonly HeldAddress[],
): Refused {
  const addresses = held.map(({ address, pool }) => `${formatAddress(address)} of pool ${pool}`);
  return refuse('held', `${calledText(attachment, pod)} already has ${addresses.join(' and ')}`);
}

/** A DEL came in between. */
export function cancelled(): Refused {
  return refuse('cancelled', 'the attachment was deleted while it was being added');
}

/** A file operation failed. */
export function ioRefused(error: FileErrorCode, doing: string): Refused {
  const meaning = isAbsent(error)
    ? 'the run directory is gone or was never initialized'
    : 'nothing was allocated';
  return refuse('io', `cannot ${doing}: ${errnoText(error)}; ${meaning}`);
}
