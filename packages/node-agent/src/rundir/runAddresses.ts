/** What the run directory knows of single addresses, and what an operator may do with them. */
import type { Result } from '@hedgerow/core';
import {
  type Files,
  holderAt,
  type OwnerHint,
  type RunPlace,
  writeOwners,
} from '@hedgerow/core/claims';
import type { AddressHolder, AddressReport, PodUse, ReleaseReport } from '../contract/addresses.ts';
import type { ClaimList, Namespaces } from '../host/leaks/index.ts';
import { atOnce, inTurns } from '../support/turns.ts';
import { type AddressFilter, addressSteps } from './addresses.ts';
import { type AddressPlace, holderOf, releaseHeld } from './holder.ts';
import { podUseOf } from './podUse.ts';

/** Questions about addresses, and the one thing that changes them. */
export interface RunAddresses {
  /** The addresses held on this node, in order. Without a filter this blocks for a time that grows with their number. */
  addresses(accepts?: AddressFilter): readonly AddressReport[];
  /** All of them, read in slices. */
  listAddresses(): Promise<readonly AddressReport[]>;
  /** How many addresses pods hold, by pool. */
  podUse(): Promise<readonly PodUse[]>;
  /** All claims, read in slices. */
  readonly claims: ClaimList;
  /** Who holds this address here. */
  holder(at: AddressPlace): AddressHolder | undefined;
  /** True if `holder` would find one; cheaper than that. */
  isAllocated(at: AddressPlace): boolean;
  /** Frees what holds this address. Refusals: see `releaseHeld`. */
  release(at: AddressPlace, isForced: boolean): Result<ReleaseReport>;
  /** Replaces the hints of a pool: who has what, for messages of plugins. Best effort. */
  setOwners(pool: string, owners: Iterable<OwnerHint>): void;
}

export function createRunAddresses(
  files: Files,
  place: RunPlace,
  namespaces: Namespaces,
  claims: ClaimList,
): RunAddresses {
  return {
    addresses: (accepts) => atOnce(addressSteps(files, place, accepts)),
    listAddresses: () => inTurns(addressSteps(files, place)),
    podUse: () => podUseOf(claims),
    claims,
    holder: (at) => holderOf(files, place, namespaces, at),
    isAllocated: (at) => holderAt(files, place, at) !== undefined,
    release: (at, isForced) => releaseHeld(files, place, namespaces, at, isForced),
    setOwners: (pool, owners) => {
      writeOwners(files, place, pool, owners);
    },
  };
}
