/** Test helpers that run a recovery case on a given estate, and describe its next step as a short string. */

import type { MemberId } from '../../crypto/types.ts';
import { signOrder } from '../../entries/order.ts';
import { type Estate, firstEstate } from '../../estate/index.ts';
import type { DecidedCell } from '../../register/index.ts';
import type { RecoveryCase, RecoveryKind, Turn } from '../state/index.ts';
import { startRecovery } from './cases.ts';
import { nextRecoveryCaseStep } from './nextStep.ts';

/** The owner of the register under test. */
export const owner: MemberId = 'x';

/** Builds a decided cell with the initial estate of `x`, overridden by the fields in `overrides`. */
export function decidedCell(overrides: Partial<Estate> = {}): DecidedCell<Estate> {
  const ballot = { counter: 5, proposer: owner, bootNonce: 'n' };
  const value = { ...firstEstate(owner, []), ...overrides };
  return { ballot, digest: 'd', cell: { version: 5, mark: '', value }, votes: [] };
}

/** Opens a recovery case of this kind. Returns false if the owner has no guardians to ask. */
export function openCase(turn: Turn, kind: RecoveryKind): boolean {
  const order = signOrder(turn.state.network, turn.env.signer, owner);
  return startRecovery(turn, owner, kind, { order });
}

/** The kind of the case that is open. */
export function openCaseKind({ state }: Turn): RecoveryKind | undefined {
  return state.recoveries.get(owner)?.kind;
}

/**
 * Describes the case's next step, such as "write seal", "wait: ..." or "done". `inContact` lists the guardians that
 * report contact with the owner.
 */
export function describeNextStep(
  turn: Turn,
  kind: RecoveryKind,
  decided: DecidedCell<Estate>,
  inContact: readonly MemberId[] = [],
): string {
  if (!openCase(turn, kind)) throw new Error('nobody is known who keeps this register');
  const recovery = turn.state.recoveries.get(owner) as RecoveryCase;
  for (const { member } of recovery.proposing.proposer.set.members) {
    recovery.hearing.set(member, { isHeard: inContact.includes(member), atMs: turn.env.nowMs });
  }
  const next = nextRecoveryCaseStep(turn, recovery, decided);
  switch (next.kind) {
    case 'write':
      return `write ${next.changes.map((change) => change.kind).join()}`;
    case 'move':
      return `move to ${next.members.map(({ member }) => member).join()}`;
    case 'done':
      return next.heir === undefined ? 'done' : `done, ${next.heir} has it`;
    case 'refused':
      return `refused: ${next.reason.message}`;
    default:
      return `${next.kind}: ${next.reason}`;
  }
}
