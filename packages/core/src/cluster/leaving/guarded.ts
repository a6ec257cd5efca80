/**
 * The last step of a leave: this node stays while other members' registers need its vote.
 *
 * Guarantee: it waits without a time limit only for a member that it names in `awaitedByLeave`.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Estate, OutboxEntry } from '../../estate/index.ts';
import { type AcceptorRecord, quorumOf, silentHeartbeats } from '../../register/index.ts';
import { currentAcceptor } from '../guarding/index.ts';
import { seemsAlive } from '../members/index.ts';
import { isPublished } from '../replication/index.ts';
import { sliceOf, type Turn } from '../state/index.ts';

type GuardedRegister = AcceptorRecord<Estate>;

/** Records the members that this node waits for, and returns true while it must stay as a guardian. */
export function staysAsGuardian(turn: Turn): boolean {
  const { state, env } = turn;
  const slice = sliceOf(state, 'leaving');
  const guarded = guardedRegisters(turn);
  const members = [
    ...new Set(guarded.flatMap((register) => awaitedMembers(turn, register))),
  ].sort();
  if (slice.awaitedByLeave === undefined || slice.awaitedByLeave.members.join() !== members.join())
    slice.awaitedByLeave = { members, sinceMs: env.nowMs };
  if (members.length > 0) return true;
  // Only delivered transfers remain, so no address depends on this node. Give a quorum some time to drop them from the
  // outbox, or the other guardians would keep trying.
  const waitedMs = env.nowMs - slice.awaitedByLeave.sinceMs;
  if (waitedMs >= silentHeartbeats * state.tuning.heartbeatMs) return false;
  return guarded.some((register) => seemsQuorumAlive(turn, register));
}

/**
 * The registers that this node guards in their latest epoch. That of a departed member counts while its outbox is not
 * empty, because completing or taking back those grants needs its guardians' votes.
 */
function guardedRegisters(turn: Turn): readonly GuardedRegister[] {
  const { state } = turn;
  const { registers } = turn.env.replica;
  return [...state.keptEpochs.keys()]
    .flatMap((owner) => currentAcceptor(turn, owner)?.record ?? [])
    .filter((register) => {
      if (register.owner === state.member) return false;
      if (!registers.isGone(register.owner)) return true;
      const canVote = register.abstains === undefined && !registers.isOverridden(register.owner);
      return canVote && outboxOf(register).length > 0;
    });
}

/**
 * The members on which a register's need for this node depends. A living owner must replace this guardian. The
 * recipients of a departed owner must accept its space; without a quorum, that owner must be force-forgotten instead.
 */
function awaitedMembers(turn: Turn, register: GuardedRegister): readonly MemberId[] {
  const { registers } = turn.env.replica;
  const { owner } = register;
  if (!registers.isGone(owner)) return [owner];
  const pending = outboxOf(register).filter((entry) => !isDelivered(turn, owner, entry));
  return pending.map(({ to }) =>
    seemsQuorumAlive(turn, register) && !registers.isGone(to) ? to : owner,
  );
}

/** True if the view shows that a transfer has taken effect, and that it is not about to be taken back. */
function isDelivered(turn: Turn, donor: MemberId, { to, record }: OutboxEntry): boolean {
  const { view, registers } = turn.env.replica;
  const owner = view.lookup(record.body.pool, record.body.prefix)?.owner;
  const mayReturn = owner === to && registers.isGone(to);
  return isPublished(turn, record) && owner !== donor && !mayReturn;
}

function seemsQuorumAlive(turn: Turn, { set }: GuardedRegister): boolean {
  return set.members.filter(({ member }) => seemsAlive(turn, member)).length >= quorumOf(set);
}

function outboxOf({ accepted }: GuardedRegister): readonly OutboxEntry[] {
  return accepted?.cell.value.outbox ?? [];
}
