/**
 * Processes what a silent or departed member's register says about this node: which of this node's grants it accepted,
 * and which transfers to this node are in its outbox. This node read the register itself, or through a guardian.
 */

import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/names.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Estate } from '../../estate/index.ts';
import {
  certify,
  type DecidedCell,
  encodeCertificate,
  silentHeartbeats,
} from '../../register/index.ts';
import { isPublishing, publishProof } from '../guarding/index.ts';
import { isAway, isOwnSealed, silentMs } from '../members/index.ts';
import { isInSet } from '../replication/index.ts';
import { estateOf, sliceOf, type Turn } from '../state/index.ts';
import { intend, isAcknowledging } from '../writes/index.ts';
import type { NextStep } from './cases.ts';
import { collect, ensureInSet } from './takeIn.ts';

/** A register as a quorum of its guardians decided it. */
export interface Read {
  readonly owner: MemberId;
  readonly epoch: number;
  readonly decided: DecidedCell<Estate>;
}

/**
 * True for an owner that is in contact again, and so finishes its own grants and replaces its own guardians. A
 * connection is not enough: an owner in quarantine is connected, but sends nothing and does neither.
 */
export function isBack(turn: Turn, owner: MemberId): boolean {
  const { heartbeatMs } = turn.state.tuning;
  const isInContact = silentMs(turn, owner) < silentHeartbeats * heartbeatMs;
  return isInContact && !isAway(turn, owner) && !turn.env.replica.registers.isGone(owner);
}

/** Records which grants the owner has accepted. Those from this node are published, and dropped from its outbox. */
export function noteAccepted(turn: Turn, { owner, decided }: Read): void {
  const { member } = turn.state;
  const { value } = decided.cell;
  // A sealed register's counters are final, and are kept with the proof in `endedRegisters` instead.
  if (!value.sealed) sliceOf(turn.state, 'recovery').accepted.set(owner, value.in);
  const accepted = value.in[member] ?? 0;
  const entries = estateOf(turn.state).outbox.filter(
    (entry) => entry.to === owner && entry.counter <= accepted,
  );
  if (entries.length === 0 || isAcknowledging(turn.state, owner, accepted)) return;
  for (const { record } of entries) ensureInSet(turn, record);
  const change = { kind: 'acknowledged' as const, to: owner, counter: accepted };
  intend(turn, { kind: 'change', change });
}

/**
 * Accepts the transfers to this node in the register's outbox. An owner that is back delivers its own grants, so only
 * reclaims need fetching. A sealed node accepts nothing: other guardians finish those grants by reading the sealed
 * node's register.
 */
export function fetchOurs(turn: Turn, read: Read): NextStep | undefined {
  const { owner, decided } = read;
  const { member } = turn.state;
  const entries = decided.cell.value.outbox.filter(({ to }) => to === member);
  const isIts = isBack(turn, owner) && entries.every(({ record }) => record.body.kind === 'grant');
  if (entries.length === 0 || isIts || isOwnSealed(turn)) return undefined;
  const withVotes = (record: SignedRecord): SignedRecord => certified(read, record);
  const left = collect(turn, owner, entries, withVotes);
  const counter = estateOf(turn.state).in[owner] ?? 0;
  const accepted = entries.filter((entry) => entry.counter <= counter);
  const isDone = accepted.every(({ record }) => isInSet(turn, withVotes(record)));
  if (left !== undefined && (accepted.length === 0 || !isDone)) {
    return { kind: 'wait', reason: left };
  }
  return { kind: 'write', changes: [{ kind: 'acknowledged', to: member, counter }] };
}

/** Attaches the guardians' votes to a reclaim record, as its proof. A grant needs only its signature. */
export function certified({ owner, epoch, decided }: Read, record: SignedRecord): SignedRecord {
  if (record.body.kind !== 'reclaim' || decided.votes === undefined) return record;
  const { ballot, cell, votes } = decided;
  const certificate = certify(owner, epoch, { ballot, cell, votes }, recordId(record.body));
  return certificate === undefined
    ? record
    : { ...record, certificate: encodeCertificate(certificate) };
}

/** Records the final grant counters of a sealed register, and publishes the proof of its seal. */
export function noteEnd(turn: Turn, { owner, epoch, decided }: Read): void {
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
  if (env.replica.registers.isGone(owner) || isPublishing(state, owner)) return;
  publishProof(turn, owner, bytes);
}
