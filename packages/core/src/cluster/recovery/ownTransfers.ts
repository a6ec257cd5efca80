/**
 * Processes what a silent or departed member's register says about this node: which of this node's grants it accepted,
 * and which transfers to this node are in its outbox. This node read the register itself, or through a guardian.
 */

import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Estate } from '../../estate/index.ts';
import {
  certify,
  type DecidedCell,
  encodeCertificate,
  silentHeartbeats,
} from '../../register/index.ts';
import { isPublishingProof, publishProof } from '../guarding/index.ts';
import { isAbsentDuringDrain, isOwnRegisterSealed, silentMs } from '../members/index.ts';
import { isInReplica } from '../replication/index.ts';
import { estateOf, sliceOf, type Turn } from '../state/index.ts';
import { isAcknowledgementPending, queueIntent } from '../writes/index.ts';
import { acceptTransfers, ensureInReplica } from './acceptTransfers.ts';
import type { RecoveryCaseStep } from './cases.ts';

/** A register as a quorum of its guardians decided it. */
export interface RegisterRead {
  readonly owner: MemberId;
  readonly epoch: number;
  readonly decided: DecidedCell<Estate>;
}

/**
 * True for an owner that is in contact again, and so finishes its own grants and replaces its own guardians. A
 * connection is not enough: an owner in quarantine is connected, but sends nothing and does neither.
 */
export function isOwnerBack(turn: Turn, owner: MemberId): boolean {
  const { heartbeatMs } = turn.state.tuning;
  const isInContact = silentMs(turn, owner) < silentHeartbeats * heartbeatMs;
  return (
    isInContact && !isAbsentDuringDrain(turn, owner) && !turn.env.replica.registers.isGone(owner)
  );
}

/** Records which grants the owner has accepted. Those from this node are published, and dropped from its outbox. */
export function recordAcceptedGrants(turn: Turn, { owner, decided }: RegisterRead): void {
  const { member } = turn.state;
  const { value } = decided.cell;
  // A sealed register's counters are final, and are kept with the proof in `endedRegisters` instead.
  if (!value.sealed) sliceOf(turn.state, 'recovery').accepted.set(owner, value.in);
  const accepted = value.in[member] ?? 0;
  const entries = estateOf(turn.state).outbox.filter(
    (entry) => entry.to === owner && entry.counter <= accepted,
  );
  if (entries.length === 0 || isAcknowledgementPending(turn.state, owner, accepted)) return;
  for (const { record } of entries) ensureInReplica(turn, record);
  const change = { kind: 'acknowledged' as const, to: owner, counter: accepted };
  queueIntent(turn, { kind: 'change', change });
}

/**
 * Accepts the transfers to this node in the register's outbox. An owner that is back delivers its own grants, so only
 * reclaims need fetching. A sealed node accepts nothing: other guardians finish those grants by reading the sealed
 * node's register.
 */
export function collectOwnTransfers(turn: Turn, read: RegisterRead): RecoveryCaseStep | undefined {
  const { owner, decided } = read;
  const { member } = turn.state;
  const entries = decided.cell.value.outbox.filter(({ to }) => to === member);
  const ownerDelivers =
    isOwnerBack(turn, owner) && entries.every(({ record }) => record.body.kind === 'grant');
  if (entries.length === 0 || ownerDelivers || isOwnRegisterSealed(turn)) return undefined;
  const attachVotes = (record: SignedRecord): SignedRecord => withCertificate(read, record);
  const waitReason = acceptTransfers(turn, owner, entries, attachVotes);
  const counter = estateOf(turn.state).in[owner] ?? 0;
  const accepted = entries.filter((entry) => entry.counter <= counter);
  const isDone = accepted.every(({ record }) => isInReplica(turn, attachVotes(record)));
  if (waitReason !== undefined && (accepted.length === 0 || !isDone)) {
    return { kind: 'wait', reason: waitReason };
  }
  return { kind: 'write', changes: [{ kind: 'acknowledged', to: member, counter }] };
}

/** Attaches the guardians' votes to a reclaim record, as its proof. A grant needs only its signature. */
export function withCertificate(
  { owner, epoch, decided }: RegisterRead,
  record: SignedRecord,
): SignedRecord {
  if (record.body.kind !== 'reclaim' || decided.votes === undefined) return record;
  const { ballot, cell, votes } = decided;
  const certificate = certify(owner, epoch, { ballot, cell, votes }, recordId(record.body));
  return certificate === undefined
    ? record
    : { ...record, certificate: encodeCertificate(certificate) };
}

/** Records the final grant counters of a sealed register, and publishes the proof of its seal. */
export function recordSeal(turn: Turn, { owner, epoch, decided }: RegisterRead): void {
  const { state, env } = turn;
  const { ballot, cell, votes = [] } = decided;
  const certificate = certify(owner, epoch, { ballot, cell, votes });
  if (certificate === undefined) return;
  const bytes = encodeCertificate(certificate);
  if (!state.endedRegisters.has(owner)) {
    const { in: counters, generations = {}, floor = 0 } = cell.value;
    sliceOf(state, 'recovery').endedRegisters.set(owner, {
      in: counters,
      generations,
      floor,
      certificate: bytes,
    });
  }
  if (env.replica.registers.isGone(owner) || isPublishingProof(state, owner)) return;
  publishProof(turn, owner, bytes);
}
