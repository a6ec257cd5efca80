/** Who the authorities are, and how they are replaced: by votes of more than half of them. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import { maxAuthorities } from '@hedgerow/core/entries';
import type { AuthoritiesPlan, AuthoritiesReport } from '../../contract/members.ts';
import { isMemberId } from '../../identity/keys/index.ts';
import type { Parts } from '../runtime/parts.ts';

/** Refuses whose word does not count, as `not-authority`. */
export function checkAuthority(current: readonly MemberId[], writer: MemberId): Result<void> {
  if (current.includes(writer)) return ok(undefined);
  return refuse(
    'not-authority',
    `The key ${writer} is not an authority of this cluster (expected ${current.join(' or ')}). Specify the correct file with ` +
      '`authorityKey`. Nothing was changed.',
  );
}

/** See `Agent.authorities`. */
export function listAuthorities({ env }: Parts): AuthoritiesReport {
  const { admissions } = env.replica;
  const { current, sequence } = admissions.authorities;
  return {
    sequence,
    authorities: current.map((key) => ({
      key,
      admitted: admissions.signedBy(key).filter(({ type }) => type === 'admission').length,
    })),
  };
}

/** See `Agent.planAuthorities`. */
export function planAuthorities(
  { env, state }: Parts,
  keys: readonly string[],
  voter: MemberId,
): Result<AuthoritiesPlan> {
  const { admissions, pools, rulings } = env.replica;
  const { current, sequence } = admissions.authorities;
  const authorities = [...new Set(keys)].sort();
  const foreign = authorities.find((key) => !isMemberId(key));
  if (foreign !== undefined || authorities.length === 0 || authorities.length > maxAuthorities) {
    return refuse(
      'authorities',
      `Specify 1 to ${maxAuthorities} keys as printed by "hedgerow authority create"${foreign === undefined ? '' : `, not "${foreign}"`}. Nothing was changed.`,
    );
  }
  const allowed = checkAuthority(current, voter);
  if (!allowed.ok) return allowed;
  if (authorities.join() === [...current].sort().join()) {
    return refuse('same', 'These are already the authorities. Nothing was changed.');
  }
  // What an authority said ends with it, so one that stays says it too, in a word that comes later.
  const ending = current.filter((key) => !authorities.includes(key));
  const said = ending.flatMap((key) => admissions.signedBy(key));
  const ofPools = ending.flatMap((key) => pools.saidBy(key));
  const ruled = ending.flatMap((key) => rulings.saidBy(key));
  const staying = current.filter((key) => authorities.includes(key));
  if (said.length + ofPools.length + ruled.length > 0 && !authorities.includes(voter)) {
    return refuse(
      'last-word',
      `Some admissions, pool changes or dispute resolutions are signed only by ${ending.join(' and ')}, and would become invalid without it. ` +
        (staying.length > 0
          ? `Let ${staying.join(' or ')} vote first: its vote keeps them valid. `
          : 'First add the new authorities beside the old ones, then let a new one vote for the final list. ') +
        'Nothing was changed.',
    );
  }
  const { network } = state.store.identity;
  return ok({
    vote: { network, sequence: sequence + 1, authorities },
    voted: admissions.authorities.votersFor(authorities),
    needed: Math.floor(current.length / 2) + 1,
    admissions: said.flatMap(({ type, body }) =>
      type === 'admission' ? [{ ...body, sequence: body.sequence + 1 }] : [],
    ),
    revocations: said.flatMap(({ type, body }) =>
      type === 'revocation' ? [{ ...body, sequence: body.sequence + 1 }] : [],
    ),
    properties: ofPools.map((body) => ({ ...body, sequence: body.sequence + 1 })),
    // Whoever gave way signed these very rulings.
    rulings: ruled,
  });
}
