/**
 * Answers a forwarded request about this node's own register. If the node stores it alone, no other member can.
 *
 * Guarantee: it answers only with a decided value and its votes, which the requester verifies like those of any guardian.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { ErrandResult, Message } from '../contract/index.ts';
import { onAck } from '../exchange/index.ts';
import { guardiansOf, readOwnRegister, storesRegisterAlone } from '../register/index.ts';
import { isCompleteRecord, isPublished } from '../replication/index.ts';
import { estateOf, type NodeState, type Turn } from '../state/index.ts';

type Errand = Extract<Message, { type: 'errand' }>['errand'];
type ProvenValue = NonNullable<NodeState['register']['proven']>;

/** Serves a donor that asks which grants this node accepted before its seal, or the recipient of an unfinished reclaim. */
export function serveOwnRegister(turn: Turn, from: MemberId, errand: Errand): ErrandResult {
  const { state } = turn;
  const { proven } = state.register;
  if (proven?.decided.cell.value.sealed === true) return readResult(proven);
  const reclaims = estateOf(state).outbox.filter(
    ({ to, record }) => to === from && !isCompleteRecord(record),
  );
  const isSoleGuardian = state.booted && !state.quarantined && storesRegisterAlone(state);
  if (errand.want !== 'read' || reclaims.length === 0 || !isSoleGuardian)
    return { outcome: 'failed', message: `${state.member} has not left or been forgotten` };
  // The guardians were replaced before the recipient had collected its reclaim, so this node finishes their work.
  const accepted = reclaims.filter(({ counter }) => counter <= errand.accepted);
  if (accepted.every(({ record }) => isPublished(turn, record)))
    onAck(turn, from, { type: 'ack', counter: errand.accepted });
  if (proven?.epoch === guardiansOf(state).epoch) return readResult(proven);
  readOwnRegister(turn);
  return { outcome: 'failed', message: `${state.member} is still reading its register` };
}

function readResult({ epoch, decided }: ProvenValue): ErrandResult {
  const { ballot, cell, votes = [] } = decided;
  return { outcome: 'read', epoch, ballot, cell, votes };
}
