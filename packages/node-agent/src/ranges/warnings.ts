/** The notices of a peer that was restored, or that has replaced another. */
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { OwnRanges } from './ownRanges.ts';

/** Reports that `allocate` awaits `confirmRestore`. */
export function restoreWarnings({ allocations }: OwnRanges): readonly Condition[] {
  if (!allocations.isSuspended) return [];
  return [warning('names-unverified', allocations.hasRefusedName ? 'refused' : 'awaited', {})];
}

/** Reports each replaced peer whose space stays unused. Every peer shows it, because any of them can free that space. */
export function doubtWarnings({ node }: OwnRanges): readonly Condition[] {
  const { members, pins } = node.env.replica;
  return pins
    .doubted()
    .map((member) =>
      warning('ranges-unknown', 'replaced', { member, name: members.get(member)?.name || member }),
    );
}
