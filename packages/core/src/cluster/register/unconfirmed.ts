/**
 * Begins and ends the state of an unconfirmed state directory: its files were copied, its machine id changed, or one of its
 * starts was disowned. Peers can confirm the first case (copied.ts). In the others the original may still run, so the
 * node is also quarantined until an operator confirms the directory.
 *
 * Guarantees: the node withholds its votes, but discards none. A restart does not end the state.
 */
import { alarm } from '../../diagnostics/index.ts';
import { seedBallot } from '../../register/index.ts';
import { quarantine } from '../blocks/index.ts';
import type { Alarm, CloneRecord, Input } from '../contract/index.ts';
import { type NodeState, sliceOf, type Turn } from '../state/index.ts';

/** Decides whether this start's state directory is unconfirmed, and who can confirm it. */
export function checkForCopiedState(turn: Turn, input: Extract<Input, { type: 'start' }>): void {
  const { isClone, isUnconfirmed } = turn.state.clones.record;
  if (isClone) awaitOperator(turn, alarm('clone', 'disowned', {}));
  else if (input.suspicion !== undefined)
    awaitOperator(turn, alarm('clone', 'machine-changed', { detail: input.suspicion }));
  else if (input.isAlone) markCopyConfirmed(turn);
  else if (input.isCopied || isUnconfirmed)
    withholdVotes(turn, {
      needsOperator: false,
      needsVoucher: input.isCopied === true && hasBlocks(turn.state),
    });
}

/** Stops this node until an operator confirms its state directory. If a later start lacks the evidence, peers confirm it. */
export function awaitOperator(turn: Turn, evidence: Alarm): void {
  const { record } = turn.state.clones;
  if (!record.isUnconfirmed) storeCloneRecord(turn, { ...record, isUnconfirmed: true });
  withholdVotes(turn, { needsOperator: true, needsVoucher: false });
  quarantine(turn, '', evidence);
}

/** False if all pools have `durable=only`. The name log has a check of its own. */
function hasBlocks({ pools }: NodeState): boolean {
  return [...pools.values()].some(({ durable }) => !durable);
}

function withholdVotes(
  { state }: Turn,
  needs: { needsOperator: boolean; needsVoucher: boolean },
): void {
  const ballots = new Map(
    [...state.acceptors].map(([key, { record }]) => [key, record.accepted?.ballot ?? seedBallot]),
  );
  sliceOf(state, 'register').copied = {
    ...needs,
    isCopyBySender: new Map(),
    hasEnoughHellos: false,
    ballots,
  };
}

/** Records that the state directory is confirmed. */
export function markCopyConfirmed(turn: Turn): void {
  sliceOf(turn.state, 'register').copied = undefined;
  const { isUnconfirmed, ...record } = turn.state.clones.record;
  if (isUnconfirmed) storeCloneRecord(turn, record);
}

/** Has the shell store what later starts must know about copies. */
export function storeCloneRecord(turn: Turn, record: CloneRecord): void {
  sliceOf(turn.state, 'register').clones.record = record;
  turn.effects.push({ type: 'event', event: { type: 'clones', record } });
}

/** True if only an operator can confirm this node's state directory. */
export function needsOperator(state: NodeState): boolean {
  return state.copied?.needsOperator === true;
}

/** True if a changed machine id is the only reason for this node's quarantine. */
export function isQuarantinedForMachineId(state: NodeState): boolean {
  if (!needsOperator(state) || state.clones.record.isClone) return false;
  return [...state.alarms.values()].every(
    ({ countsLive, cause }) => !countsLive || cause === 'machine-changed',
  );
}
