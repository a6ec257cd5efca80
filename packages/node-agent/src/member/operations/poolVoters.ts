/** Who votes on pools. Ephemeral members do not, so any number of them can vanish without costing the majority. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Parts } from '../runtime/parts.ts';

type Dependencies = Pick<Parts, 'env' | 'shell'>;

/** The current lasting members. */
export function poolVoters({ env, shell }: Dependencies): readonly MemberId[] {
  const { present, admissions } = env.replica;
  const members = new Set([shell.state.member, ...present.keys()]);
  return [...members].filter(
    (each) => !admissions.isRevoked(each) && !admissions.isEphemeral(each),
  );
}

/** Refuses a change of pools in a cluster that has only ephemeral members. Code: `no-majority`. */
export function checkHasPoolVoter(parts: Dependencies): Result<void> {
  const isLasting = !parts.env.replica.admissions.isEphemeral(parts.shell.state.member);
  if (isLasting || poolVoters(parts).length > 0) return ok(undefined);
  return refuse(
    'no-majority',
    'A change of pools needs a lasting member, and all members are ephemeral. Join one without `ephemeral`, and repeat the change. Nothing was changed.',
  );
}
