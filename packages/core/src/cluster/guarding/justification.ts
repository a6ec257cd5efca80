/**
 * The conditions under which this node votes for a change that a guardian proposes to another member's register. They
 * keep one Byzantine guardian from doing anything that an honest one could not.
 *
 * Guarantee: a justified proposal is only delayed. Its proposer repeats it, and by then this node has learned the same
 * facts.
 */

import { prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { isOrdered } from '../../entries/order.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Change, Estate, GuardianSet } from '../../estate/index.ts';
import { smallGuardianSetSize } from '../../register/guardians.ts';
import {
  type AcceptorState,
  type Ask,
  isGuardian,
  quorumOf,
  silentHeartbeats,
} from '../../register/index.ts';
import {
  isMemberDeleted,
  isUnreachableFor,
  mayGuard,
  probeContact,
  silentMs,
  unreachableMs,
} from '../members/index.ts';
import { isValidlySignedRecord } from '../replication/index.ts';
import type { Turn } from '../state/index.ts';
import { mayChangeGuardiansForDrain, provesNoContainers } from './drained.ts';
import { changesOf } from './sealVeto.ts';

/** The most reserve blocks that a guardian may reclaim in one write without waiting for the reclaim delay. */
export const maxPartialReclaimBlocks = 32;

/** True if a member other than the owner proposes a change that this node sees no justification for. */
export function isUnjustified(
  turn: Turn,
  from: MemberId,
  request: Ask<Estate, Change>,
  acceptor: AcceptorState<Estate, Change>,
): boolean {
  if (request.type !== 'accept' || from === request.owner) return false;
  const next = request.body.kind === 'keep' ? undefined : request.body.step?.next;
  if (next && !mayReconfigure(turn, acceptor, next)) return true;
  // A record with an invalid signature can never be published, so the space that it transfers would be lost.
  const isBadlySigned = (record: SignedRecord): boolean => !isValidlySignedRecord(turn, record);
  return changesOf(request.body).some(
    (change) =>
      !isJustified(turn, acceptor.record, change) || recordsOf(change).some(isBadlySigned),
  );
}

function mayReconfigure(
  turn: Turn,
  acceptor: AcceptorState<Estate, Change>,
  next: GuardianSet,
): boolean {
  const { owner, set } = acceptor.record;
  return (
    isAnyGuardianLost(turn, acceptor) ||
    isValidGuardianSubstitution(turn, set, next) ||
    mayChangeGuardiansForDrain(turn, owner, set)
  );
}

/** The records that a change puts into the register, to be published later. */
function recordsOf(change: Change): readonly SignedRecord[] {
  if (change.kind === 'reclaim' || change.kind === 'seal') return change.records;
  if (change.kind !== 'takeBack') return [];
  return change.onward === undefined ? [change.record] : [change.record, change.onward.record];
}

/**
 * True if this guardian may vote for these records, which reclaim single blocks before the reclaim delay has passed. It
 * does so only if it cannot reach the owner itself.
 */
function mayReclaimBlocks(
  turn: Turn,
  { owner }: GuardedRegister,
  records: readonly SignedRecord[],
): boolean {
  const isBlock = ({ body }: SignedRecord): boolean =>
    prefixOf(body.prefix).length === turn.state.pools.get(body.pool)?.blockLength;
  if (records.length > maxPartialReclaimBlocks || !records.every(isBlock)) return false;
  return probeContact(turn, owner) === 'absent';
}

type GuardedRegister = Pick<AcceptorState<Estate, Change>['record'], 'owner' | 'set' | 'accepted'>;

function isJustified(turn: Turn, guarded: GuardedRegister, change: Change): boolean {
  const { owner, accepted } = guarded;
  const { state, env } = turn;
  switch (change.kind) {
    case 'reclaim':
      if (change.isPartial) return mayReclaimBlocks(turn, guarded, change.records);
      if (isMemberDeleted(state, owner)) return true;
      // Vote only if this node too has had no contact with the owner for the reclaim delay. Unlike the proposer, a
      // voter need not reach most of its peers. Voters have other peers, so that condition could block the reclaim
      // forever.
      return silentMs(turn, owner) >= state.tuning.reclaimMs;
    case 'seal':
      if (!change.now && accepted && provesNoContainers(turn, accepted.cell.value)) return true;
      return isOrdered(
        state.network,
        { admissions: env.replica.admissions, verify: env.verify },
        owner,
        change.order,
      );
    case 'takeBack':
      // Allow a take-back only from a departed recipient. A current member may have accepted the grant, and then both
      // it and the donor would own the space.
      return env.replica.registers.isGone(change.to);
    default:
      return true;
  }
}

/**
 * True if `next` replaces only a minority of the guardians, which this node cannot reach either, and is still large
 * enough to survive a rollback. The proposer waits one heartbeat longer than this check, so that the voters agree.
 */
function isValidGuardianSubstitution(turn: Turn, set: GuardianSet, next: GuardianSet): boolean {
  const { length } = set.members;
  const dropped = set.members.filter((each) => !isGuardian(next, each));
  const nextSize = new Set(next.members.map(({ member }) => member)).size;
  if (
    nextSize !== next.members.length ||
    (nextSize !== length && nextSize !== smallGuardianSetSize)
  )
    return false;
  if (nextSize > length || dropped.length === 0 || length - dropped.length < quorumOf(set))
    return false;
  return dropped.every(({ member }) => isUnreachableFor(turn, member, silentHeartbeats - 1));
}

/**
 * True if a current guardian of the register has departed, is not admitted, may no longer guard, or was unreachable for
 * the reclaim delay. Only then may a guardian freely choose the next guardians. Otherwise a Byzantine guardian could
 * move a healthy register to dead members.
 */
function isAnyGuardianLost(turn: Turn, { record }: AcceptorState<Estate, Change>): boolean {
  const { state, env } = turn;
  const { registers, admissions } = env.replica;
  return record.set.members.some(
    ({ member }) =>
      registers.isGone(member) ||
      !admissions.isAdmitted(member) ||
      !mayGuard(turn, member, record.owner) ||
      (member !== state.member && unreachableMs(turn, member) >= state.tuning.reclaimMs),
  );
}
