/** This node's checkpoint, with the names of members. */
import type { MemberId } from '@hedgerow/core/crypto';
import { checkpointStatus } from '@hedgerow/core/internal/checkpoint';
import type { CheckpointReport } from '../../contract/checkpoints.ts';
import type { NamedMember } from '../../contract/members.ts';
import type { Parts } from '../runtime/parts.ts';

/** Computed only on request, because it looks at every member. */
export function checkpointOf({ shell, env }: Pick<Parts, 'shell' | 'env'>): CheckpointReport {
  const { id, waitsFor, offered, ...counts } = checkpointStatus(shell.state, env);
  const named = (members: readonly MemberId[]): readonly NamedMember[] =>
    members.map((member) => ({ member, name: env.replica.members.get(member)?.name ?? '' }));
  return {
    ...counts,
    ...(id === '' ? {} : { id }),
    waitsFor: named(waitsFor),
    ...(offered && { offered: { ...offered, members: named(offered.members) } }),
  };
}
