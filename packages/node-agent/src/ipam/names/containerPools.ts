/** Tells the pools whose names a host keeps itself from those in the name log. */
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Parts } from '../../member/runtime/parts.ts';

/** The pools whose containers this member serves. */
export function containerPools({ blocks }: Pick<Parts, 'blocks'>): readonly Pool[] {
  return blocks.kind === 'host' ? blocks.pools() : [];
}
