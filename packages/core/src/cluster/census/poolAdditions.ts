/**
 * Pool additions that a force-forgotten member wrote to its register but never published, so only its guardians know of
 * them. The heir publishes them; otherwise the same addresses could be added again as another pool.
 */
import { entryId } from '../../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../../entries/types.ts';
import { compareBallots } from '../../register/index.ts';
import type { CensusScope, ReportedPoolAddition } from '../contract/index.ts';
import { latestAcceptor } from '../guarding/index.ts';
import { isValidlySignedRecord } from '../replication/index.ts';
import type { Census, NodeState, Turn } from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';

/** The unpublished pool additions in this node's copies of the registers of the members being force-forgotten. */
export function unpublishedPoolAdditions(
  state: NodeState,
  { owners }: CensusScope,
): readonly ReportedPoolAddition[] {
  return owners.flatMap((owner) => {
    const { accepted, set } = latestAcceptor(state, owner)?.record ?? {};
    const record = accepted?.cell.value.unpublished?.find(({ body }) => body.kind === 'pool');
    if (accepted === undefined || set === undefined || record === undefined) return [];
    return [{ record, epoch: set.epoch, ballot: accepted.ballot }];
  });
}

/**
 * Publishes the pool additions that census answers report and the replicated set lacks. Returns true if there were any:
 * the members being force-forgotten then own more than the answers assumed, and the poll must be repeated.
 *
 * It may be unknowable whether a quorum decided an addition, but publishing an undecided one is harmless. Its owner can
 * decide nothing else any more. If it granted the keystone to a surviving member instead, that grant is in the set, and
 * `isPublishable` rejects the addition.
 */
export function publishPoolAdditions(turn: Turn, { answers, owners, added }: Census): boolean {
  const reported = [...answers.values()].flatMap(({ additions }) => additions);
  // Publish at most one pool addition for each member that is being force-forgotten, since a register holds only one at
  // a time. An attacker with such a member's key could otherwise prolong the census forever.
  const records = owners
    .filter((owner) => !added.has(owner))
    .flatMap((owner) => {
      const publishable = reported.filter(
        ({ record }) => record.body.owner === owner && isPublishable(turn, record),
      );
      return publishable.sort(byAge).at(-1)?.record ?? [];
    });
  for (const { body } of records) added.add(body.owner);
  if (records.length > 0) queueIntent(turn, { kind: 'publish', entries: records });
  return records.length > 0;
}

/**
 * True if the record is a valid, unpublished pool addition, and its predecessor is the keystone's current record in the
 * ownership view.
 */
function isPublishable(turn: Turn, record: SignedRecord): boolean {
  const { pool, prefix, owner, predecessors, kind } = record.body;
  const { replica } = turn.env;
  if (kind !== 'pool' || record.writer !== owner) return false;
  if (replica.has(entryId(record)) || !isValidlySignedRecord(turn, record)) return false;
  const viewEntry = replica.view.lookup(pool, prefix);
  return (
    viewEntry?.owner === owner && !viewEntry.disputed && predecessors.includes(viewEntry.record)
  );
}

function byAge(one: ReportedPoolAddition, other: ReportedPoolAddition): number {
  return one.epoch - other.epoch || compareBallots(one.ballot, other.ballot);
}
