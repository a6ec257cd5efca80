/** What speaks against giving registers back to owners that lost their guardians. */
import { overlaps, prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Stuck } from '../../register/index.ts';
import type { CensusAnswer, Piece } from '../contract/index.ts';

/**
 * The first thing that two answers do not agree on, in words. An owner knows what its register decided but for its
 * last write; others may have read that and acted on it before the guardians were lost.
 */
export function contradiction(
  stuck: readonly Stuck[],
  answers: ReadonlyMap<MemberId, CensusAnswer>,
): { readonly member: MemberId; readonly problem: string } | undefined {
  for (const { member } of stuck) {
    const own = answers.get(member);
    if (own === undefined) continue;
    for (const [other, answer] of answers) {
      if (other === member) continue;
      const problem = between(member, own, other, answer);
      if (problem !== undefined) return { member, problem };
    }
  }
  return undefined;
}

function between(
  member: MemberId,
  own: CensusAnswer,
  other: MemberId,
  answer: CensusAnswer,
): string | undefined {
  const theirs = answer.dealings.find((each) => each.member === member);
  const ours = own.dealings.find((each) => each.member === other);
  const isAhead =
    (theirs?.taken ?? 0) > (ours?.out ?? 0) || (theirs?.given ?? 0) > (ours?.taken ?? 0);
  const advice = `its register has lost its quorum and cannot be recovered: stop ${member} and forget it with \`unsafe\` as well`;
  if (isAhead)
    return `${other} has recorded grants from or to ${member} that are missing from that member's own state; ${advice}`;
  const leaving = answer.leaving.filter(({ to }) => to !== member);
  const both = own.held.find((each) =>
    [...answer.held, ...leaving].some((piece) => meet(each, piece)),
  );
  return both && `both ${member} and ${other} own ${both.prefix} of pool ${both.pool}; ${advice}`;
}

function meet(one: Piece, other: Piece): boolean {
  return one.pool === other.pool && overlaps(prefixOf(one.prefix), prefixOf(other.prefix));
}
