/** Which unavailable addresses a durable name may adopt, because its device already uses them. */
import { type Address, formatAddress } from '@hedgerow/core/address';
import {
  blockOf,
  bookPool,
  type ReservedReason,
  reservedReason,
} from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import {
  causesAt,
  type UnavailableCause,
  type UnavailablePrefix,
} from '../../member/status/unavailable.ts';

const adoptableCauseTexts: Partial<Record<UnavailableCause, string>> = {
  held: 'is live on this host without an allocation',
  foreign: 'is used by another machine',
  'host-or-router': 'belongs to this host or its router',
  'member-host': 'belongs to a host of the cluster',
  fenced: 'is behind the fence of a migration',
  'outside-range': "is outside the pool's ranges",
  disabled: 'is in a disabled pool',
  unisolated: 'is in a pool that this host cannot isolate',
};

const unadoptableCauseTexts: Partial<Record<UnavailableCause, string>> = {
  subnet: "is reserved as the subnet's first or last address, or for its gateway",
  'pool-excluded': 'is excluded from its pool',
  closed: 'is in a closed block',
  'outside-zone': "is in a pool that does not serve this host's zone",
  'hold-down': 'is in hold-down',
};

/** The advice in the refusal of an address that only an adoption can allocate. */
export const adoptAdvice: string = 'If the named device already uses the address, add `adopt`';

/** Explains why a durable name cannot request an unallocated address. Undefined if it can. */
export function whyUnavailable(
  pool: Pool,
  unavailable: readonly UnavailablePrefix[],
  address: Address,
  isAdopting: boolean,
): string | undefined {
  const causes = causesAt(pool, unavailable, address);
  const [forbiddenReason] = causes.flatMap(({ cause }) => unadoptableCauseTexts[cause] ?? []);
  if (forbiddenReason !== undefined) return `${formatAddress(address)} ${forbiddenReason}`;
  const [reason] = isAdopting
    ? []
    : causes.flatMap(({ cause }) => adoptableCauseTexts[cause] ?? []);
  return reason && `${formatAddress(address)} ${reason}. ${adoptAdvice}`;
}

/** The settings that may have changed since a name got its address, which it then keeps. */
const restorableCauseTexts: Partial<Record<ReservedReason, string>> = {
  gateway: 'is reserved for the gateway',
  'perhaps-router': 'is reserved for a router',
  'pool-excluded': 'is excluded from its pool',
  'outside-range': "is outside the pool's ranges",
};

/**
 * Explains why an import cannot allocate a free address of a `durable=only` pool. Undefined if it can. An adoption takes every
 * address that any settings of the pool permit, so that every export can be restored.
 */
export function whyNotImportable(
  pool: Pool,
  address: Address,
  isAdopting: boolean,
): string | undefined {
  const selectionPool = bookPool(pool);
  const whyReserved = reservedReason(selectionPool, blockOf(selectionPool, address), address);
  if (whyReserved !== undefined && !(whyReserved in restorableCauseTexts))
    return `${formatAddress(address)} is reserved as the subnet's first or last address`;
  if (isAdopting || (whyReserved === undefined && !pool.disabled)) return undefined;
  const reason =
    whyReserved === undefined ? adoptableCauseTexts.disabled : restorableCauseTexts[whyReserved];
  return `${formatAddress(address)} ${reason}. ${adoptAdvice}`;
}

/** True if the address can be adopted, but not requested. */
export function needsAdoption(
  pool: Pool,
  unavailable: readonly UnavailablePrefix[],
  address: Address,
): boolean {
  const causes = causesAt(pool, unavailable, address).map(({ cause }) => cause);
  return (
    causes.some((each) => each in adoptableCauseTexts) &&
    !causes.some((each) => each in unadoptableCauseTexts)
  );
}
