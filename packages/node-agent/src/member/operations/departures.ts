/** The operations that remove members. */

import { ok, type Result, refuse } from '@hedgerow/core';
import {
  alarmsOf,
  awaitedConfirmations,
  knownDurableCount,
  mayChangeDurable,
  previewForget,
  type Waiting,
  waitingOf,
} from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import {
  type GiveUpOrder,
  isGiveUpOrdered,
  isLeaveOrdered,
  isOrdered,
  type Order,
  signLeaveOrder,
} from '@hedgerow/core/internal/entries';
import { isReleaseConfirmed } from '@hedgerow/core/internal/estate';
import { silentHeartbeats } from '@hedgerow/core/internal/register';
import type {
  DepartureMethods,
  ForgetOptions,
  ForgetReport,
  LeaveOptions,
  LeaveReport,
  RemovalReport,
  RemovalRequest,
  Unsafe,
} from '../../contract/departures.ts';
import type { NamedMember } from '../../contract/members.ts';
import { detach } from '../../support/bugs.ts';
import { checkOptionNames, checkStrictOptions, optional, required } from '../../support/options.ts';
import { formatList, plural, shortId } from '../../support/text.ts';
import { durablePoolViews } from '../addresses/durablePoolViews.ts';
import { alarmFor } from '../audience.ts';
import type { DurableBindings } from '../feature.ts';
import type { ForgottenEvent, Parts } from '../runtime/parts.ts';
import { durablePools } from '../runtime/poolKinds.ts';
import { reportedSize } from '../status/mapReport.ts';
import { queryKind } from '../status/memberKind.ts';
import { releasePinsCommand } from '../status/offline.ts';
import { msSinceContact, namedMember } from '../status/peers.ts';
import { commandLineName, removalReport } from '../status/recovery.ts';
import { type StatusSources, statusOf, withMemberNames } from '../status/reports.ts';
import { answeringMembers } from '../status/waiting.ts';
import { voteOf } from '../vote.ts';
import { findMember } from './findMember.ts';
import { type MethodContext, parseFlags } from './guard.ts';
import {
  isRevokedUnstarted,
  isUnstarted,
  removeIfUnstarted,
  unstartedRevoker,
} from './unstarted.ts';

/** The parts that `forget` and `leave` use. */
export type DepartureDeps = StatusSources &
  Pick<Parts, 'blocks' | 'departures' | 'events' | 'features' | 'log' | 'options'>;

const missingOrdersMessage =
  'forget: `unsafe` needs `orders`, because only an authority may force-forget a host. Nothing was changed. Sign an order for each lost host with `signGiveUp` of @hedgerow/core/entries.';

const forgetOptionSchemas = {
  now: optional.boolean,
  unsafe: optional.object,
  order: optional.object,
  releaseDurable: optional.number,
  isRetry: optional.boolean,
} as const;

/** Creates the agent's methods for `forget` and `leave`. */
export function departureMethods({ parts, guard }: MethodContext): DepartureMethods {
  const guardedForget = guard(forget, { member: required.string, ...forgetOptionSchemas });
  return {
    planRemoval: guard(planRemoval, { request: optional.object }),
    aboutForget: guard(describeForget, { member: required.string }),
    forget(member: string, ...flags: readonly unknown[]) {
      const parsedFlags = parseFlags<ForgetOptions>(flags, forgetOptionSchemas);
      if (!parsedFlags.ok) return parsedFlags;
      const { now = false, unsafe, order, releaseDurable, isRetry } = parsedFlags.value;
      if (unsafe instanceof Object && !Array.isArray(unsafe.orders))
        return refuse('input', missingOrdersMessage);
      const unsafeCheck = checkOptionNames(unsafe ?? {}, ['orders', 'allDestroyed'], 'unsafe');
      if (!unsafeCheck.ok) return unsafeCheck;
      return guardedForget(member, now, unsafe, order, releaseDurable, isRetry);
    },
    leave: guard(leave, { options: optional.object }),
    orderLeave: guard(orderLeave, { member: required.string, order: optional.object }),
    leaving: () => leaveReport(parts),
  };
}

/** The note that marks a `leave` in progress, so that the next start resumes it. */
const leavingNoteName = 'leaving';
/** The note `leavingNoteName` has this value until the leaving node has stopped being a voter of the name log. */
const stillVotingValue = 'voting';

/** Records and reports the outcome of a `forget`. */
export function onForgotten(parts: DepartureDeps, event: ForgottenEvent): void {
  parts.departures.forgets.set(event.member, event);
  const { member, outcome } = event;
  const gapLogFields = { code: 'allocation-gap', cause: 'forget', member };
  if (outcome === 'done')
    parts.log.info(gapLogFields, 'all addresses of a forgotten host are released or inherited');
  parts.events.emit('forgotten', event);
}

function planRemoval(parts: DepartureDeps, request: RemovalRequest = {}): Result<RemovalReport> {
  const optionsCheck = checkStrictOptions(request, { lost: optional.strings });
  return optionsCheck.ok ? ok(removalReport(parts, request)) : optionsCheck;
}

/** See `Agent.aboutForget`. */
export function describeForget(parts: DepartureDeps, text: string): Result<ForgetReport> {
  const found = findMember(parts, text);
  if (!found.ok) return found;
  const report = forgetReport(parts, found.value);
  if (report.isGone) return ok(report);
  return ok({ ...report, preview: forgetPreview(parts, found.value) });
}

function forgetPreview(
  parts: DepartureDeps,
  member: MemberId,
): NonNullable<ForgetReport['preview']> {
  const { shell, env } = parts;
  const running = otherVersionObstacle(parts, [member]);
  const { obstacle, forceObstacle, forceWith, hasGuardians, contactLeftMs } = previewForget(
    shell.state,
    env,
    member,
    parts.tasks.contacts.unknownMembers(),
  );
  return {
    ...(obstacle &&
      !unstartedRevoker(parts, member) && { obstacle: withMemberNames(parts, obstacle) }),
    ...(forceObstacle && { forceObstacle: withMemberNames(parts, forceObstacle) }),
    ...(running && { obstacle: running, forceObstacle: running }),
    forceWith: forceWith.map((each) => commandLineName(env.replica.members, each)),
    hasGuardians,
    ...(isUnstarted(parts, member) && { isUnstarted: true }),
    ...(contactLeftMs > 0 && { contactLeftMs }),
  };
}

/**
 * Says why these members must not be forgotten, if one of them runs a release that cannot connect to this one. The
 * reducer cannot tell such a member from a dead one.
 */
function otherVersionObstacle(
  parts: DepartureDeps,
  members: readonly MemberId[],
): string | undefined {
  const running = members.find((member) => parts.transport.runsOtherVersion(member));
  if (running === undefined) return undefined;
  return withMemberNames(
    parts,
    `${running} is still running, with a release of Hedgerow that cannot connect to this one, so its addresses may be in use. Upgrade the older of the two. To remove it instead, power it off and try again after a minute.`,
  );
}

/** See `Agent.forget`. */
export function forget(
  parts: DepartureDeps,
  text: string,
  now: boolean,
  unsafe?: Unsafe,
  order?: Order,
  releaseDurable?: number,
  isRetry?: boolean,
): Result<ForgetReport> {
  if (releaseDurable !== undefined && releaseDurable !== releaseDurable >>> 0)
    return refuse('bad-option', '`releaseDurable` must be a whole number of addresses.');
  const found = findMember(parts, text);
  if (!found.ok) return found;
  const member = found.value;
  const unknownMemberIds = parts.tasks.contacts.unknownMembers();
  if (unknownMemberIds.length > 0)
    return refuse(
      'refused',
      `The cluster has running hosts that this host does not know yet (${formatList(unknownMemberIds.map(shortId))}), so a removal could split it. Nothing was changed. Repair the network to them. If they are destroyed, see docs/reference/membership.md#a-token-on-a-member.`,
    );
  const forcedMembers = unsafe?.orders.map((each) => each.member) ?? [];
  const obstacle = otherVersionObstacle(parts, [member, ...forcedMembers]);
  if (obstacle !== undefined) return refuse('refused', obstacle);
  if (unsafe === undefined && removeIfUnstarted(parts, member)) {
    onForgotten(parts, {
      type: 'forgotten',
      member,
      outcome: 'done',
      message: 'it never started, and is revoked',
    });
    return ok(forgetReport(parts, member));
  }
  if (unsafe !== undefined) {
    const startResult = forceForget(parts, member, now, unsafe, releaseDurable);
    return startResult.ok ? ok(forgetReport(parts, member)) : startResult;
  }
  if (
    order !== undefined &&
    !isOrdered(parts.state.store.identity.network, orderVerifier(parts), member, order)
  ) {
    return refuseUnauthorized(order.by);
  }
  parts.departures.forgets.set(member, undefined);
  const orderField = order === undefined ? {} : { order };
  parts.shell.dispatch({ type: 'forget', member, now, releaseDurable, isRetry, ...orderField });
  return ok(forgetReport(parts, member));
}

/** Returns the dependencies with which `isOrdered` verifies an order's signature and its signer's role. */
function orderVerifier({ env }: DepartureDeps): Parameters<typeof isOrdered>[1] {
  return { admissions: env.replica.admissions, verify: env.verify };
}

function forgetReport(parts: DepartureDeps, member: MemberId): ForgetReport {
  const { env, shell, departures } = parts;
  const { view, registers } = env.replica;
  const finalEvent = departures.forgets.get(member);
  const isRequested = departures.forgets.has(member);
  const stillAnswersText = answeringMembers(parts).get(member)?.message;
  const waitingEntry = waitingOf(shell.state, env).find(
    (waiting) => waiting.code === 'forget' && waiting.member === member,
  );
  const durableCount = knownDurableCount(shell.state, env, member);
  const pins = env.replica.pins.inForce().find((each) => each.member === member);
  const outcome =
    finalEvent?.outcome === 'done' && voteOf(parts).isCounted(member)
      ? 'running'
      : finalEvent?.outcome;
  const message = forgetMessage(parts, finalEvent, waitingEntry);
  return {
    ...namedMember(env, member),
    isGone: registers.isGone(member) || isRevokedUnstarted(parts, member),
    isConnected: shell.state.peers.get(member)?.connected === true,
    lastHeardMs: msSinceContact(parts, member),
    ...revokedContactFields(parts, member),
    ...(stillAnswersText === undefined ? {} : { answers: stillAnswersText }),
    owned: [...view.ownedBy(member)].map(({ pool, prefix }) => ({
      pool,
      prefix,
      size: reportedSize(prefix),
    })),
    ...(durableCount > 0 && { durable: durableCount }),
    ...(durableCount > 0 && { keepsDurable: true }),
    ...(pins && { pinnedBlocks: pins.blocks.length }),
    ...heldDownForField(parts, member),
    restMs: shell.state.tuning.forgetRestMs,
    state: outcome ?? (isRequested ? 'running' : 'none'),
    ...(finalEvent?.hasRestarted && { hasRestarted: true }),
    ...(finalEvent?.cause === 'still-running' && {
      contactEndsWithinMs: (silentHeartbeats + 1) * shell.state.tuning.heartbeatMs,
    }),
    ...(message === undefined ? {} : { message: withMemberNames(parts, message) }),
    ...(finalEvent?.heir === undefined ? {} : { heir: namedMember(env, finalEvent.heir) }),
  };
}

function heldDownForField(
  parts: DepartureDeps,
  member: MemberId,
): Pick<ForgetReport, 'heldDownFor'> {
  const { shell, env } = parts;
  // A checkpoint drops the origin of each prefix, so further confirmations would free none of this member's space.
  if (env.replica.checkpoint?.base.ended.has(member)) return {};
  const heldDownFor = awaitedConfirmations(shell.state, env, member).map((each) => ({
    ...namedMember(env, each),
    command: releasePinsCommand(parts, each),
  }));
  return heldDownFor.length > 0 ? { heldDownFor } : {};
}

/** How a `forget` ended, or else what it waits for. */
function forgetMessage(
  { audience }: DepartureDeps,
  end: ForgottenEvent | undefined,
  waiting: Waiting | undefined,
): string | undefined {
  if (end === undefined) return waiting && audience.explain('waiting', waiting).message;
  return audience.forgetRefusal(end.cause ?? '', end.member) ?? end.message;
}

/** For a revoked member: how long ago it last tried to connect to this node. */
function revokedContactFields(
  { shell, env }: DepartureDeps,
  member: MemberId,
): Pick<ForgetReport, 'triedMs' | 'isRevoked'> {
  if (!env.replica.admissions.isRevoked(member)) return {};
  const atMs = shell.state.refusedDialsAtMs.get(member);
  const lastAttemptField = atMs === undefined ? {} : { triedMs: Math.round(env.nowMs - atMs) };
  return { isRevoked: true, ...lastAttemptField };
}

/** See `Agent.leave`. */
export function leave(parts: DepartureDeps, options: LeaveOptions = {}): Result<LeaveReport> {
  const optionsCheck = checkStrictOptions(options, { releaseDurable: optional.number });
  if (!optionsCheck.ok) return optionsCheck;
  for (const feature of parts.features) {
    const featureCheck = feature.checkLeave?.();
    if (featureCheck?.ok === false) return featureCheck;
  }
  cancelLeaveIfLastMember(parts);
  const { shell, state, departures } = parts;
  const { durable } = parts.blocks;
  const ownCount = durable ? remainingCount(durable) : 0;
  // The last member also counts the names of `durable=only` pools, because they are lost when it leaves.
  const count = ownCount + (isAlone(parts) ? sharedNameCount(parts) : 0);
  const mustRelease = count > 0 && (Boolean(options.releaseDurable) || isAlone(parts));
  if (mustRelease && !isReleaseConfirmed(count, options.releaseDurable))
    return refuseDurableRelease(count);
  // Refuse with `alone` only after the durable addresses were checked above. On that refusal `hedgerow down` ends the
  // cluster, which would lose those addresses without a confirmation.
  if (isAlone(parts)) return refusal('alone', 'leave', {});
  if (shell.state.quarantined) return refuse('quarantined', quarantineMessage(parts));
  if (mustRelease && (durable?.pending.size || !mayChangeDurable(shell.state)))
    return refuse(
      'durable',
      'The durable addresses of this host are changing or unconfirmed. Nothing was changed; try again.',
    );
  if (departures.leaveState === 'no') {
    const noteResult = state.store.putNotes({
      [leavingNoteName]: voteOf(parts).isInUse() ? stillVotingValue : 'yes',
    });
    if (!noteResult.ok) return noteResult;
    departures.leaveState = 'leaving';
    detach(Promise.resolve(parts.blocks.scan()).then(() => handOverVoteAndSpace(parts)));
  }
  if (mustRelease) durable?.releaseAll();
  return ok(leaveReport(parts));
}

/** How many durable addresses this node has once its pending changes are stored. */
function remainingCount({ bound, pending }: DurableBindings): number {
  const ids = new Set([...bound.keys(), ...pending.keys()]);
  return [...ids].filter((id) => pending.get(id)?.kind !== 'unbindDurable').length;
}

function sharedNameCount(parts: DepartureDeps): number {
  return durablePools(parts).reduce(
    (sum, { name }) => sum + durablePoolViews(parts).nameCount(name),
    0,
  );
}

function isAlone({ env, state }: DepartureDeps): boolean {
  const { members, registers } = env.replica;
  return [...members.keys()].every(
    (member) => member === state.key.member || registers.isGone(member),
  );
}

function refuseDurableRelease(count: number): Result<never> {
  return refuse(
    'durable',
    `This host has ${plural(count, 'durable address')}, which leaving would release. Nothing was changed. Once their holders no longer use them, leave with \`releaseDurable\` ${count}.`,
  );
}

/** The refusal for a quarantined node. It may hand over nothing, because others may already own its space. */
function quarantineMessage(parts: DepartureDeps): string {
  const activeAlarms = alarmsOf(parts.shell.state);
  const alarms = activeAlarms.map((each) => withMemberNames(parts, alarmFor(parts, each).message));
  const isForgotten = activeAlarms.some(({ code }) => code === 'forgotten');
  return parts.audience.leaveRefusal({ detail: alarms.join('; '), isForgotten });
}

/** Hands over this node's vote on the names of `durable=only` pools, and then its space. */
function handOverVoteAndSpace(parts: DepartureDeps): void {
  const { state, shell, events } = parts;
  const vote = voteOf(parts);
  vote.handOver(() => {
    // If this write fails, the next start only checks again that this node is no longer a voter.
    state.store.putNotes({ [leavingNoteName]: 'yes' });
    shell.dispatch({ type: 'leave' });
  });
  const onMembersChanged = (): void => {
    cancelLeaveIfLastMember(parts);
    if (!vote.isHandingOver()) events.off('members', onMembersChanged);
  };
  events.on('members', onMembersChanged);
  onMembersChanged();
}

/**
 * Cancels this node's leave if all others have departed first, as when all leave at once. The name log keeps its last
 * voter, so the node has handed over nothing.
 */
function cancelLeaveIfLastMember(parts: DepartureDeps): void {
  const { state, departures, log } = parts;
  const vote = voteOf(parts);
  if (!vote.isHandingOver() || !isAlone(parts)) return;
  // If this write fails, the next start cancels the leave again.
  state.store.putNotes({ [leavingNoteName]: undefined });
  vote.cancelHandOver();
  departures.leaveState = 'no';
  log.warn({}, 'this host does not leave, because it has become the last host');
}

/** Resumes a `leave` that a stop or a crash interrupted. Returns true if the reducer may continue it at once. */
export function resumeLeave(parts: DepartureDeps): boolean {
  const { state, log, departures } = parts;
  const noteResult = state.store.note(leavingNoteName);
  if (!noteResult.ok || noteResult.value === undefined) return false;
  log.info({}, 'resuming the leave that was ordered before this start');
  departures.leaveState = 'leaving';
  const isVoting = noteResult.value === stillVotingValue;
  if (isVoting) handOverVoteAndSpace(parts);
  else voteOf(parts).handOver();
  return !isVoting;
}

/** The waiting codes that can delay a `leave`. The others no longer matter to a leaving node. */
const leaveBlockingCodes: ReadonlySet<string> = new Set([
  'leaving',
  'acknowledgement',
  'names',
  'quorum',
  'start',
  'storage',
]);

/** See `Agent.leaving`. */
export function leaveReport(parts: DepartureDeps): LeaveReport {
  const { leaveState } = parts.departures;
  const durableField = Boolean(parts.blocks.durable?.bound.size) &&
    !isAlone(parts) && { keepsDurable: true as const };
  if (leaveState !== 'leaving') return { state: leaveState, waiting: [], ...durableField };
  if (parts.shell.state.quarantined)
    return { state: 'quarantined', waiting: [], message: quarantineMessage(parts) };
  const waiting = statusOf(parts).waiting.filter(({ code }) => leaveBlockingCodes.has(code));
  return { state: leaveState, waiting, ...durableField };
}

/**
 * Starts the force-forget of `member` and of the other members that the orders name. Codes: `not-authority`, and those
 * of `findMember`.
 */
function forceForget(
  parts: DepartureDeps,
  member: MemberId,
  now: boolean,
  { orders, allDestroyed }: Unsafe,
  releaseDurable?: number,
): Result<void> {
  const mainOrder = orders.find((order) => order.member === member);
  if (mainOrder === undefined) return refuseUnauthorized(orders[0]?.by);
  for (const order of orders) {
    const found = findMember(parts, order.member);
    if (!found.ok) return found;
    if (found.value !== order.member || !isValidOrderForSelf(parts, order))
      return refuseUnauthorized(order.by);
  }
  for (const each of orders) parts.departures.forgets.set(each.member, undefined);
  const others = orders.filter((order) => order !== mainOrder);
  parts.shell.dispatch({
    type: 'giveUp',
    orders: [mainOrder, ...others],
    now,
    allDestroyed: allDestroyed === true,
    releaseDurable,
  });
  return ok(undefined);
}

/**
 * True if the order names this node as heir and a current authority signed it. The ownership view also accepts the
 * orders of former authorities, but a new force-forget must not.
 */
function isValidOrderForSelf({ env, state }: DepartureDeps, order: GiveUpOrder): boolean {
  const authorities = new Set(env.replica.admissions.authorities.current);
  const trust = { authorities, verify: env.verify };
  const { network } = state.store.identity;
  return order.heir === state.key.member && isGiveUpOrdered(network, trust, order);
}

/** Returns the refusal `not-authority`, for an order that lacks a valid signature of an authority. */
function refuseUnauthorized(
  by: string = 'that signed',
): ReturnType<typeof refuse<'not-authority'>> {
  return refuse(
    'not-authority',
    `The key ${by} is not an authority of this cluster, or signed a different order. Specify the ` +
      'correct file with `authorityKey`. Nothing was changed.',
  );
}

/** A leave order travels as its signature, followed by the id of its signer. Any member may forward it. */
const signatureBytes = 64;

/** See `Agent.orderLeave`. */
async function orderLeave(
  parts: DepartureDeps,
  text: string,
  suppliedOrder?: Order,
): Promise<Result<NamedMember>> {
  const found = findMember(parts, text);
  if (!found.ok) return found;
  const { env, state, transport } = parts;
  const member = found.value;
  const { network } = state.store.identity;
  const order = suppliedOrder ?? signLeaveOrder(network, env.signer, member);
  if (!isLeaveOrdered(network, orderVerifier(parts), member, order)) {
    if (suppliedOrder !== undefined) return refuseUnauthorized(suppliedOrder.by);
    return refuse(
      'not-authority',
      'Only an operator or an authority may order another host to leave: run this on an operator host, or specify an authority key with `authorityKey`. Nothing was changed.',
    );
  }
  const name = env.replica.members.get(member)?.name ?? '';
  // A peer ignores the order while it has ranges, and pins each of them.
  if (
    env.replica.pins.of(member)?.blocks.length &&
    (await queryKind(parts, member))?.kind === 'peer'
  )
    return refuse(
      'ranges',
      `${name || member} is a peer of openRanges, and only its program knows whether its ranges are in use. Nothing was changed. That program must call leave().`,
    );
  const bytes = Buffer.concat([order.signature, Buffer.from(order.by)]);
  if (await transport.orderLeave(member, bytes)) return ok({ member, name });
  return refuse(
    'not-connected',
    `Cannot send the leave order: ${name || member} is unreachable. Nothing was changed. Retry in a few seconds, or run "hedgerow leave" on that host. If it is permanently off, use "hedgerow forget".`,
  );
}

/** Handles an order to leave. Ignores one that has an unauthorized signer, or names another node. */
export function handleLeaveOrder(parts: DepartureDeps, bytes: Uint8Array): void {
  const { state, log } = parts;
  const signature = bytes.subarray(0, signatureBytes);
  const order = { by: Buffer.from(bytes.subarray(signatureBytes)).toString(), signature };
  const { network } = state.store.identity;
  if (!isLeaveOrdered(network, orderVerifier(parts), state.key.member, order)) {
    return log.warn({ by: order.by }, 'ignored a leave order from an unauthorized sender');
  }
  const startResult = leave(parts);
  if (startResult.ok) log.info({ by: order.by }, 'this host was ordered to leave');
  else
    log.warn(
      { by: order.by },
      `this host was ordered to leave, but cannot: ${startResult.error.message}`,
    );
}
