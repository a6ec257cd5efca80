/**
 * Recovers the records of grants from force-forgotten donors. A node that crashes while it accepts a grant may own the
 * space but lack the record, which a dead donor cannot resend. The donor's guardians have it in their copies of its outbox.
 *
 * Guarantee: only the recipient publishes such a record, and only if its register already holds the space by it.
 */
import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { OutboxEntry } from '../../estate/index.ts';
import { latestAcceptor } from '../guarding/index.ts';
import { mayBeReachable } from '../members/index.ts';
import { ensureInReplica } from '../recovery/index.ts';
import { estateOf, send, type Turn } from '../state/index.ts';

function outboxOf({ state }: Turn, donor: MemberId): readonly OutboxEntry[] {
  return latestAcceptor(state, donor)?.record.accepted?.cell.value.outbox ?? [];
}

function publishIfOwned(turn: Turn, record: SignedRecord): void {
  const id = recordId(record.body);
  if (estateOf(turn.state).holdings.some((each) => each.record === id))
    ensureInReplica(turn, record);
}

/** Publishes the records of grants that this node accepted from `donor`, from its own copy of the donor's register. */
export function publishAcceptedGrants(turn: Turn, donor: MemberId): void {
  for (const { record } of outboxOf(turn, donor)) publishIfOwned(turn, record);
}

/** Sends each recipient the grants whose space is still listed under a force-forgotten donor. Call it once per heartbeat. */
export function relayGrants(turn: Turn): void {
  const { registers, view } = turn.env.replica;
  for (const donor of registers.overridden.keys()) {
    for (const { to, counter, record } of outboxOf(turn, donor)) {
      const { kind, pool, prefix } = record.body;
      if (kind !== 'grant' || to === turn.state.member || registers.isGone(to)) continue;
      const viewEntry = view.lookup(pool, prefix);
      if (viewEntry?.owner === donor && !viewEntry.disputed && mayBeReachable(turn, to))
        send(turn, to, { type: 'grant', counter, record });
    }
  }
}

/** Handles a grant that a member other than its donor has sent. */
export function onRelayedGrant(turn: Turn, record: SignedRecord): void {
  if (turn.env.replica.registers.isOverridden(record.writer)) publishIfOwned(turn, record);
}
