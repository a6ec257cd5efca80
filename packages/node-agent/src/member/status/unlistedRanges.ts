/** The warning about hosts with more ranges than an announcement holds. */
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import { hasHostRanges } from '@hedgerow/core/internal/pool';
import { maxListedRanges, mayOmitRanges } from '@hedgerow/core/internal/ranges';
import { shortId } from '../../support/text.ts';
import type { Parts } from '../runtime/parts.ts';
import { allPools } from '../runtime/poolKinds.ts';

/** A peer warns of every such host, because its `list()` is incomplete. A host warns only of itself. */
export function unlistedRangeWarnings(
  parts: Pick<Parts, 'env' | 'library' | 'shell'>,
): readonly Condition[] {
  if (!allPools(parts).some(hasHostRanges)) return [];
  const members = [...parts.env.replica.present.values()]
    .filter(({ member }) => parts.library === 'peer' || member === parts.shell.state.member)
    .filter(mayOmitRanges)
    .map(({ member, name }) => name || shortId(member))
    .sort();
  if (members.length === 0) return [];
  return [warning('unlisted-ranges', 'limit', { members, limit: maxListedRanges })];
}
