/** The warning about hosts with more ranges than an announcement holds. */
import type { Env } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import { hasHostRanges } from '@hedgerow/core/internal/pool';
import { maxListedRanges, mayOmitRanges } from '@hedgerow/core/internal/ranges';
import { allPools } from '../member/runtime/poolKinds.ts';
import { shortId } from '../support/text.ts';

/** Warns of every such host, or `only` of one. */
export function unlistedRangeWarnings(env: Env, only?: MemberId): readonly Condition[] {
  if (!allPools({ env }).some(hasHostRanges)) return [];
  const members = [...env.replica.present.values()]
    .filter(({ member }) => only === undefined || member === only)
    .filter(mayOmitRanges)
    .map(({ member, name }) => name || shortId(member))
    .sort();
  if (members.length === 0) return [];
  return [warning('unlisted-ranges', 'limit', { members, limit: maxListedRanges })];
}
