// The redialer's state for one address or member.
import type { Refusal, Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { DialFault } from './types.ts';

/** The outcome of a dial: the member that answered, or the fault. */
export type DialResult = Result<MemberId, Refusal<DialFault>>;

/** An address or a member that is dialled until it answers. */
export interface DialTarget {
  member: MemberId | undefined;
  /** The addresses in their announced order. `addresses` may be rotated after failures. */
  announced: readonly string[];
  addresses: readonly string[];
  /**
   * True if the target is known to exist, because it was connected once or an operator or a token named it. Dials to
   * other targets are rate-limited.
   */
  isKnownToExist: boolean;
  failures: number;
  dueMs: number;
  activeDial: Promise<DialResult> | undefined;
  refusal: Refusal<DialFault> | undefined;
  /** The address comes from a token and may be stale, so it is dialled only while no member is connected. */
  readonly isFallback: boolean;
}

/** True while a dial to the target is in progress. */
export function isDialling(target: DialTarget): boolean {
  return target.activeDial !== undefined;
}

/** True if the target will always lead to this node. A DNS name may do so only while its record is stale. */
export function isSelf({ refusal, addresses }: DialTarget): boolean {
  return refusal?.code === 'self' && !addresses.some((address) => address.startsWith('/dns'));
}

/** Creates a target whose first dial is due in `waitMs`. */
export function newDialTarget(
  member: MemberId | undefined,
  addresses: readonly string[],
  waitMs: number,
  isFallback = false,
): DialTarget {
  const dueMs = performance.now() + waitMs;
  const initialState = {
    isKnownToExist: false,
    failures: 0,
    dueMs,
    activeDial: undefined,
    refusal: undefined,
  };
  return { member, announced: addresses, addresses, isFallback, ...initialState };
}

/**
 * Updates a target to a member's announced addresses. If they changed, the backoff is reset and it is dialled at once.
 */
export function updateAddresses(target: DialTarget, addresses: readonly string[]): void {
  if (target.announced === addresses) return;
  target.announced = addresses;
  const known = new Set(target.addresses);
  if (known.size === addresses.length && addresses.every((each) => known.has(each))) return;
  target.addresses = addresses;
  resetBackoff(target);
}

/**
 * Moves the first two addresses to the end, so that the next dial tries others. Two addresses that do not answer use up
 * a dial's whole timeout.
 */
export function rotateAddresses(addresses: readonly string[]): readonly string[] {
  return [...addresses.slice(2), ...addresses.slice(0, 2)];
}

/** Clears the target's failures and backoff, so that the next dial is due at once. */
export function resetBackoff(target: DialTarget): void {
  target.failures = 0;
  target.refusal = undefined;
  target.dueMs = 0;
}
