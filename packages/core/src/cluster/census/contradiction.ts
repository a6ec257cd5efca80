/** Finds evidence that a member which lost its guardians has an outdated copy of its register. */

import { overlaps, prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { OwnershipView } from '../../ownership/index.ts';
import type { Stuck } from '../../register/index.ts';
import type { CensusAnswer, Piece } from '../contract/index.ts';

/**
 * Describes the first conflict between the census answer of a member that has lost its quorum and the other answers.
 * That member may not know of its register's last write, which others may have read and acted on before its guardians
 * were lost.
 */
export function contradiction(
  view: OwnershipView,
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
    const lost = unreported(view, member, answers);
    if (lost === undefined) continue;
    const what = `${member} has accepted ${lost.prefix} of pool ${lost.pool}, which is missing from its own state`;
    return { member, problem: `${what}; ${adviceFor(member)}` };
  }
  return undefined;
}

/**
 * Finds a piece that the ownership view assigns to this member, but that no census answer lists. If the piece's donor
 * is gone, only the published record shows that the member accepted the piece.
 */
function unreported(
  view: OwnershipView,
  member: MemberId,
  answers: ReadonlyMap<MemberId, CensusAnswer>,
): Piece | undefined {
  const listed = [...answers.values()]
    .flatMap(({ held, leaving }) => [...held, ...leaving])
    .map(({ pool, prefix }) => ({ pool, range: prefixOf(prefix) }));
  return [...view.ownedBy(member)].find(({ pool, prefix, disputed }) => {
    const range = prefixOf(prefix);
    return !disputed && !listed.some((each) => each.pool === pool && overlaps(each.range, range));
  });
}

function adviceFor(member: MemberId): string {
  return `its register has lost its quorum and cannot be recovered: stop ${member} and forget it with \`unsafe\` as well`;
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
  const advice = adviceFor(member);
  if (isAhead)
    return `${other} has recorded grants from or to ${member} that are missing from that host's own state; ${advice}`;
  const leaving = answer.leaving.filter(({ to }) => to !== member);
  const both = own.held.find((each) =>
    [...answer.held, ...leaving].some((piece) => meet(each, piece)),
  );
  return both && `both ${member} and ${other} own ${both.prefix} of pool ${both.pool}; ${advice}`;
}

function meet(one: Piece, other: Piece): boolean {
  return one.pool === other.pool && overlaps(prefixOf(one.prefix), prefixOf(other.prefix));
}
