/** Reports the restrictions of pools that only this member is sure to obey. */
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { Parts } from '../runtime/parts.ts';
import { settingsOf } from '../runtime/restrictions.ts';
import { storedAuthority } from '../runtime/storedAuthority.ts';

/** One warning for each pool with such a restriction. */
export function restrictionWarnings(parts: Pick<Parts, 'env' | 'options'>): readonly Condition[] {
  return [...(parts.env.restrictions ?? [])].map(([pool, restriction]) =>
    warning('pool-unconfirmed', storedAuthority(parts) ? 'no-majority' : 'no-key', {
      pool,
      settings: settingsOf(restriction),
    }),
  );
}
