/**
 * Chooses the next step for the register of a silent or departed member. The cases are tried in this order. Each leads
 * to one write or one wait, after which the register is read again:
 *
 * 1. It was read only to learn which grants its owner accepted: done.
 * 2. This node takes all space of an owner that an operator forgets, the reserve of a silent one, or the requested
 *   reserve blocks of an unreachable one.
 * 3. Records that the owner wrote but may not have published are published.
 * 4. Transfers to this node are accepted here, and then dropped from the outbox. A leaving peer of `openRanges` then
 *   moves the register to other guardians.
 * 5. The owner's grants to other silent members are completed or taken back.
 * 6. Guardians that are themselves departed or silent are replaced.
 * 7. The register of a deleted owner without an open block is sealed.
 */

import type { MemberId } from '../../crypto/types.ts';
import { signRecord } from '../../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../../entries/types.ts';
import { durableAddressCount, isReleaseConfirmed } from '../../estate/durable.ts';
import { applyChange, type Change, type Estate, reclaimBodies } from '../../estate/index.ts';
import { estateBytes } from '../../register/estateBytes.ts';
import { maxEstateBytes } from '../../register/estateRules.ts';
import { type DecidedCell, silentHeartbeats } from '../../register/index.ts';
import { generationStamp, hasCapacityFor } from '../exchange/index.ts';
import { inheritHoldDown } from '../guarding/index.ts';
import { isLongSilent, isOwnRegisterSealed } from '../members/index.ts';
import {
  hasOwnQuorum,
  planGuardianReplacement,
  planGuardianSubstitution,
} from '../register/index.ts';
import { isPublished } from '../replication/index.ts';
import { estateOf, type RecoveryCase, type Turn } from '../state/index.ts';
import { reclaimRequestedBlocks } from './blockReclaim.ts';
import { maxBackoffMs, type RecoveryCaseStep } from './cases.ts';
import { mayReclaimFromDeletedMember, maySealDeletedMember } from './duringDrain.ts';
import { planHandOver } from './duringLeave.ts';
import {
  awaitedGuardians,
  forgetRefusal,
  hasValidOrder,
  missingOrderRefusal,
  sealProblem,
} from './forgetProblems.ts';
import { laterStartRefusal } from './knownStarts.ts';
import {
  collectOwnTransfers,
  isOwnerBack,
  recordAcceptedGrants,
  withCertificate,
} from './ownTransfers.ts';
import { settleGrants } from './settleGrants.ts';
import { publishUnpublishedRecords } from './unpublished.ts';

/** Returns the next step of a recovery case. Also queues the writes that the case needs on this node. */
export function nextRecoveryCaseStep(
  turn: Turn,
  recovery: RecoveryCase,
  decided: DecidedCell<Estate>,
): RecoveryCaseStep {
  const read = { owner: recovery.owner, epoch: recovery.proposing.proposer.set.epoch, decided };
  recordAcceptedGrants(turn, read);
  if (recovery.kind === 'lookUp') return { kind: 'done' };
  const { value } = decided.cell;
  const reclaimStep =
    sealOrReclaim(turn, recovery, value) ?? reclaimRequestedBlocks(turn, recovery, value);
  const reclaimOrPublishStep = reclaimStep ?? publishPendingRecords(turn, value);
  if (reclaimOrPublishStep !== undefined) return reclaimOrPublishStep;
  const collectStep = collectOwnTransfers(turn, read);
  if (collectStep?.kind === 'write') return collectStep;
  const successors = planHandOver(turn, recovery.owner, recovery.proposing.proposer.set);
  if (successors !== undefined) return { kind: 'move', members: successors };
  const attachVotes = (record: SignedRecord): SignedRecord => withCertificate(read, record);
  const settleGrantsToOthers = (): RecoveryCaseStep | undefined => {
    const settleStep = settleGrants(turn, value, attachVotes);
    if (settleStep?.kind === 'write') return settleStep;
    // Replace unreachable guardians first: the register could lose its quorum while a grant is waited for.
    const substitution =
      collectStep === undefined ? substituteGuardians(turn, recovery, value) : undefined;
    if (substitution !== undefined) return substitution;
    // Stop waiting for unfinished grants once the backoff has reached its limit. This node may never learn whether
    // their recipients accepted them, and must still replace guardians that want to leave.
    const isWaitExhausted = settleStep?.kind === 'wait' && recovery.pauseMs >= maxBackoffMs(turn);
    return settleStep !== undefined && !isWaitExhausted
      ? settleStep
      : (replaceGuardians(turn, recovery) ?? settleStep);
  };
  const next = isOwnerBack(turn, recovery.owner) ? undefined : settleGrantsToOthers();
  // Finish other grants and replace guardians (cases 5 and 6) before waiting for a transfer to this node. That transfer
  // may depend on a record in the same outbox that is addressed to another member.
  if (collectStep !== undefined && (next === undefined || next.kind === 'wait')) return collectStep;
  return (
    next ??
    waitForHeir(turn, recovery, value) ??
    sealDeletedMember(turn, recovery, value) ?? { kind: 'done', ...heirOf(turn, recovery, decided) }
  );
}

/**
 * Keeps a repeated forget waiting until the heir has accepted the space. The space is unusable until then, so the
 * forget must not report success.
 */
function waitForHeir(
  turn: Turn,
  recovery: RecoveryCase,
  { outbox }: Estate,
): RecoveryCaseStep | undefined {
  const { registers } = turn.env.replica;
  if (recovery.kind !== 'forget') return undefined;
  // A published record was accepted, even if it is still in the outbox.
  const heir = outbox.find(
    ({ to, record }) =>
      to !== turn.state.member && !registers.isGone(to) && !isPublished(turn, record),
  )?.to;
  if (heir === undefined) return undefined;
  // Each read outbids the heir, whose retries back off as fast as these reads. So leave it time for several.
  recovery.pauseMs = Math.max(recovery.pauseMs, turn.state.tuning.registerMaxMs / 4);
  return { kind: 'wait', reason: `${heir} has not yet taken over its space` };
}

/** Returns the step that seals the register of a member being forgotten, or reclaims a silent member's reserve. */
function sealOrReclaim(
  turn: Turn,
  recovery: RecoveryCase,
  estate: Estate,
): RecoveryCaseStep | undefined {
  const { state, env } = turn;
  if (estate.sealed) return undefined;
  const isForget = recovery.kind === 'forget';
  const isOwnerSilent = recovery.kind === 'reclaim' && isLongSilent(turn, recovery.owner);
  const mayReclaim = isOwnerSilent && hasOwnQuorum(state) && !isOwnRegisterSealed(turn);
  if (!isForget && !mayReclaim && !mayReclaimFromDeletedMember(turn, recovery.owner))
    return undefined;
  const problem = isForget
    ? (laterStartRefusal(turn, estate) ?? sealProblem(turn, recovery))
    : undefined;
  if (problem !== undefined) return { kind: 'refused', reason: problem };
  const awaitReportsStep = isForget ? awaitContactReports(turn, recovery) : undefined;
  if (awaitReportsStep !== undefined) return awaitReportsStep;
  if (isForget && !hasValidOrder(turn, recovery))
    return { kind: 'refused', reason: missingOrderRefusal(turn, recovery.owner) };
  const durableCount = isForget ? durableAddressCount(estate) : 0;
  const keepsDurable = durableCount > 0 && !recovery.releaseDurable;
  if (!keepsDurable && !isReleaseConfirmed(durableCount, recovery.releaseDurable))
    return {
      kind: 'refused',
      reason: forgetRefusal('durable', { members: [recovery.owner], count: durableCount }),
    };
  const kind = isForget ? 'seal' : 'reclaim';
  const bodies = reclaimBodies(estate, state.network, state.member, kind);
  if (!isForget && bodies.length === 0) return undefined;
  if (isForget) inheritHoldDown(turn, estate, bodies);
  const change: Change = {
    kind,
    to: state.member,
    counter: (estate.out[state.member] ?? 0) + 1,
    records: bodies.map((body) => signRecord(env.signer, body)),
    ...generationStamp(turn),
    ...(durableCount > 0 && (keepsDurable ? { keepsDurable } : { releaseDurable: durableCount })),
    ...(recovery.now ? { now: true } : {}),
    ...(recovery.order === undefined ? {} : { order: recovery.order }),
  };
  if (keepsDurable && !durableAddressesFit(turn, estate, change)) {
    const args = { member: recovery.owner, heir: state.member, count: durableCount };
    return { kind: 'refused', reason: forgetRefusal('heir-full', args) };
  }
  return { kind: 'write', changes: [change] };
}

/** Returns the step that removes a deleted member that has no container. Its blocks in hold-down stay in hold-down. */
function sealDeletedMember(
  turn: Turn,
  recovery: RecoveryCase,
  estate: Estate,
): RecoveryCaseStep | undefined {
  const { state, env } = turn;
  if (!maySealDeletedMember(turn, estate) || sealProblem(turn, recovery) !== undefined)
    return undefined;
  const waitStep = awaitContactReports(turn, recovery);
  if (waitStep !== undefined) return waitStep;
  const bodies = reclaimBodies(estate, state.network, state.member, 'seal');
  inheritHoldDown(turn, estate, bodies);
  const seal: Change = {
    kind: 'seal',
    to: state.member,
    counter: (estate.out[state.member] ?? 0) + 1,
    records: bodies.map((body) => signRecord(env.signer, body)),
    ...generationStamp(turn),
  };
  return { kind: 'write', changes: [seal] };
}

/** True if the durable addresses fit both the sealed register's outbox and this node's register. */
function durableAddressesFit({ state }: Turn, estate: Estate, seal: Change): boolean {
  const sealed = applyChange(estate, seal);
  if (sealed.ok && estateBytes(sealed.value).length > maxEstateBytes) return false;
  return hasCapacityFor(estateOf(state), estate.holdings);
}

/**
 * Waits until every reachable guardian has said whether it is in contact with the owner. After three heartbeats, the
 * rest count as hung.
 */
function awaitContactReports(turn: Turn, recovery: RecoveryCase): RecoveryCaseStep | undefined {
  const { state, env } = turn;
  const missing = awaitedGuardians(turn, recovery);
  recovery.waitsSinceMs = missing.length > 0 ? (recovery.waitsSinceMs ?? env.nowMs) : undefined;
  const { waitsSinceMs, owner } = recovery;
  if (waitsSinceMs === undefined) return undefined;
  if (env.nowMs - waitsSinceMs >= silentHeartbeats * state.tuning.heartbeatMs) return undefined;
  // Keep the pause short, because an operator is waiting.
  recovery.pauseMs = Math.min(recovery.pauseMs, state.tuning.registerMaxMs / 2);
  const reason = `${missing.join(', ')} must first report whether ${owner} is reachable`;
  return { kind: 'wait', reason };
}

/** Publishes the estate's unpublished records, then drops them from the register. */
function publishPendingRecords(turn: Turn, estate: Estate): RecoveryCaseStep | undefined {
  if (estate.unpublished === undefined) return undefined;
  const change = publishUnpublishedRecords(turn, estate);
  if (change !== undefined) return { kind: 'write', changes: [change] };
  return {
    kind: 'wait',
    reason: 'the records that its owner had not published must be stored first',
  };
}

/**
 * Returns the step that replaces unreachable guardians before the reclaim delay has passed. A `forget` skips this step,
 * because it needs only a quorum of the current guardians.
 */
function substituteGuardians(
  turn: Turn,
  recovery: RecoveryCase,
  estate: Estate,
): RecoveryCaseStep | undefined {
  const { kind, owner, proposing } = recovery;
  if (kind === 'forget' || (estate.sealed && estate.outbox.length === 0)) return undefined;
  const members = planGuardianSubstitution(turn, owner, proposing.proposer.set);
  return members === undefined ? undefined : { kind: 'move', members };
}

/** Returns the step that replaces departed or long-unreachable guardians. It needs a quorum of the current ones. */
function replaceGuardians(
  turn: Turn,
  { owner, proposing }: RecoveryCase,
): RecoveryCaseStep | undefined {
  const members = planGuardianReplacement(turn, owner, proposing.proposer.set);
  return members === undefined ? undefined : { kind: 'move', members };
}

/**
 * Returns this node as the heir of a `forget` if the register shows transfers to this node. Otherwise returns an empty
 * object.
 */
export function heirOf(
  turn: Turn,
  { kind }: Pick<RecoveryCase, 'kind'>,
  decided: DecidedCell<Estate>,
): { readonly heir?: MemberId } {
  const { state } = turn;
  if (kind !== 'forget') return {};
  const isSelfHeir = (decided.cell.value.out[state.member] ?? 0) > 0;
  return isSelfHeir ? { heir: state.member } : {};
}
