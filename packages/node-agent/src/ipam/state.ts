/** What `ipam()` keeps while its member runs, and how other code finds it. */
import type { Result } from '@hedgerow/core';
import type { NameBinding } from '@hedgerow/core/internal/nameLog';
import type { Parts } from '../member/runtime/parts.ts';
import type { SharedNames } from './names/nameLog.ts';

/** The data of the running feature. */
export class IpamState {
  readonly sharedNames: SharedNames;
  /** True if a call that names no pool falls back from a full pool to the next one, as those of `openIpam` do. */
  readonly hasFallbackPools: boolean;
  /** The names that this replica had as a former member, and that the cluster lacks. Undefined until they are compared. */
  archived: { readonly names: readonly NameBinding[]; dismiss(): Result<void> } | undefined;

  constructor(sharedNames: SharedNames, hasFallbackPools: boolean) {
    this.hasFallbackPools = hasFallbackPools;
    this.sharedNames = sharedNames;
  }
}

/** Every entry point lists `ipam()`, because any member may have to vote in the name log. */
export function ipamOf({ features }: Pick<Parts, 'features'>): IpamState {
  for (const feature of features) if (feature instanceof IpamState) return feature;
  throw new Error('a member started without ipam()');
}

/** This member's replica of the name log. */
export function sharedNamesOf(parts: Pick<Parts, 'features'>): SharedNames {
  return ipamOf(parts).sharedNames;
}
