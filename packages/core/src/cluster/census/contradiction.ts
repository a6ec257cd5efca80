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
export function findContradiction(
  view: OwnershipView,
  stuck: readonly Stuck[],
  answers: ReadonlyMap<MemberId, CensusAnswer>,
): { readonly member: MemberId; readonly problem: string } | undefined {
  for (const { member } of stuck) {
    const ownAnswer = answers.get(member);
    if (ownAnswer === undefined) continue;
    for (const [other, answer] of answers) {
      if (other === member) continue;
      const problem = findConflictBetweenAnswers(member, ownAnswer, other, answer);
      if (problem !== undefined) return { member, problem };
    }
    const unreportedPiece = findUnreportedPiece(view, member, answers);
    if (unreportedPiece === undefined) continue;
    const description = `${member} has accepted ${unreportedPiece.prefix} of pool ${unreportedPiece.pool}, which is missing from its own state`;
    return { member, problem: `${description}; ${recoveryAdvice(member)}` };
  }
  return undefined;
}

/**
 * Finds a piece that the ownership view assigns to this member, but that no census answer lists. If the piece's donor
 * is gone, only the published record shows that the member accepted the piece.
 */
function findUnreportedPiece(
  view: OwnershipView,
  member: MemberId,
  answers: ReadonlyMap<MemberId, CensusAnswer>,
): Piece | undefined {
  const reportedPieces = [...answers.values()]
    .flatMap(({ held, leaving: outgoingGrants }) => [...held, ...outgoingGrants])
    .map(({ pool, prefix }) => ({ pool, range: prefixOf(prefix) }));
  return [...view.ownedBy(member)].find(({ pool, prefix, disputed }) => {
    const range = prefixOf(prefix);
    return (
      !disputed && !reportedPieces.some((each) => each.pool === pool && overlaps(each.range, range))
    );
  });
}

function recoveryAdvice(member: MemberId): string {
  return `its register has lost its quorum and cannot be recovered: stop ${member} and forget it with \`unsafe\` as well`;
}

function findConflictBetweenAnswers(
  member: MemberId,
  ownAnswer: CensusAnswer,
  other: MemberId,
  answer: CensusAnswer,
): string | undefined {
  const peerCounters = answer.dealings.find((each) => each.member === member);
  const ownCounters = ownAnswer.dealings.find((each) => each.member === other);
  const arePeerCountersAhead =
    (peerCounters?.taken ?? 0) > (ownCounters?.out ?? 0) ||
    (peerCounters?.given ?? 0) > (ownCounters?.taken ?? 0);
  const advice = recoveryAdvice(member);
  if (arePeerCountersAhead)
    return `${other} has recorded grants from or to ${member} that are missing from that host's own state; ${advice}`;
  const outgoingGrants = answer.leaving.filter(({ to }) => to !== member);
  const sharedPiece = ownAnswer.held.find((each) =>
    [...answer.held, ...outgoingGrants].some((piece) => piecesOverlap(each, piece)),
  );
  return (
    sharedPiece &&
    `both ${member} and ${other} own ${sharedPiece.prefix} of pool ${sharedPiece.pool}; ${advice}`
  );
}

function piecesOverlap(one: Piece, other: Piece): boolean {
  return one.pool === other.pool && overlaps(prefixOf(one.prefix), prefixOf(other.prefix));
}
