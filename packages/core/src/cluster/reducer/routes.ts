/** Routes each input, and each message from another member, to its module. */

import type { MemberId } from '../../crypto/types.ts';
import {
  clearWipedAlarm,
  expireCooldowns,
  markLateBlocks,
  onCooldowns,
  onDurableChanges,
  onHoldDownProbed,
  onWithheldAddresses,
  startHoldDowns,
} from '../blocks/index.ts';
import {
  onCensus,
  onCensusAnswer,
  onForceForget,
  onRelayedGrant,
  recordOwnAnswer,
} from '../census/index.ts';
import {
  hasOtherCheckpoint,
  onCheckpointNotice,
  onCheckpointPart,
  onCheckpointRequest,
  onCheckpointStored,
  onTakeCheckpoint,
} from '../checkpoints/index.ts';
import { onPersisted, onPersistFailed } from '../commit/index.ts';
import { type Demand, demandOf, type Effect, type Input, type Message } from '../contract/index.ts';
import {
  expireDonorRequests,
  onAck,
  onGrant,
  onRefusal,
  onRequest,
  onSurvey,
  resendGrantsTo,
  resendOverdueGrants,
} from '../exchange/index.ts';
import { onMigration } from '../fences/index.ts';
import {
  acceptorKey,
  onBlockStillUsed,
  onDepartedContact,
  onHeartbeat,
  onHoldDownReport,
  onProposerRequest,
  stepAcceptor,
} from '../guarding/index.ts';
import { onHandover } from '../handover/index.ts';
import {
  beginLeaving,
  onDrainOrderMessage,
  orderDrains,
  reviewDrainGuardians,
} from '../leaving/index.ts';
import { onAnnounce, onMembership, recordContact, watchArrivals } from '../members/index.ts';
import { onFindVm, onNamesMessage, onStickyRefused, onVmFound } from '../names/index.ts';
import { nameRanges } from '../pools/index.ts';
import {
  onBlockReclaimRequest,
  onCollectNotice,
  onForget,
  onForwardedRequest,
  onForwardedResult,
  onRecoveryAnswer,
} from '../recovery/index.ts';
import {
  hasOwnQuorum,
  markCopyVouchedFor,
  onHeartbeatReply,
  onIsolated,
  onOwnRegisterAnswer,
  onStandDown,
  onSuspended,
  passesCloneCheck,
  sendLastHeartbeat,
  standDown,
  start,
  withholdsVote,
} from '../register/index.ts';
import {
  gossipUnsentIfDue,
  onSyncIds,
  onSyncSlice,
  onSyncUpdate,
  onSyncVector,
  receiveUpdate,
  scheduleSyncNotice,
  sendSyncNoticeIfDue,
  syncIfDifferent,
  syncIfDue,
  syncNextPeer,
} from '../replication/index.ts';
import {
  onAddressRequested,
  onDoubtPins,
  onEndKnownPins,
  onFreeRangeRefused,
  onInheritBlock,
  onRequestRefused,
} from '../requests/index.ts';
import { isClone, type LocalMessage, type Turn } from '../state/index.ts';
import {
  initOfflineState,
  onBlockPublished,
  onBlockUsage,
  onBlockWanted,
  onBlockWiped,
  onOfferRefused,
  onOfflineBlocksChosen,
  onOfflineRecordStored,
  onPinPollRequest,
  onPinsStored,
  onSurveyAnswer,
  onWithdrawnFromRunDir,
  repeatPinPoll,
  withdrawIdleBlocks,
} from '../supply/index.ts';
import {
  applyMembershipProof,
  onConnected,
  onDisconnected,
  onHello,
  repeatHelloAfterSync,
} from './connections.ts';
import { runRegisterTimers } from './timers.ts';

/** Passes an input to the module that handles it. */
export function routeInput(turn: Turn, input: Input): void {
  switch (input.type) {
    case 'start':
      return onStart(turn, input);
    case 'namedRanges':
      return nameRanges(turn, input.ranges);
    case 'chosen':
      return onOfflineBlocksChosen(turn, input);
    case 'offlineStored':
      return onOfflineRecordStored(turn, input.failure);
    case 'checkpointStored':
      return onCheckpointStored(turn, input);
    case 'takeCheckpoint':
      return onTakeCheckpoint(turn, input);
    case 'persisted':
      return onPersisted(turn, input);
    case 'persistFailed':
      return onPersistFailed(turn, input);
    case 'connected':
      return onConnected(turn, input.peer, input.roundTripMs);
    case 'disconnected':
      return onDisconnected(turn, input.peer, input.isSilent);
    case 'message':
      return onMessage(turn, input);
    case 'gossip':
      return onGossip(turn, input);
    case 'announce':
      return onAnnounce(turn, input);
    case 'membership':
      return onMembership(turn, input);
    case 'migration':
      return onMigration(turn, input);
    case 'acceptorPersisted':
    case 'acceptorPersistFailed':
      return onAcceptorWritten(turn, input);
    case 'forget':
      return onForget(turn, input);
    case 'giveUp':
      return onForceForget(turn, input);
    case 'leave':
      return beginLeaving(turn);
    case 'isolated':
      return onIsolated(turn, input.afterMs);
    case 'stoodStill':
      return onSuspended(turn);
    case 'stopping':
      return sendLastHeartbeat(turn);
    case 'tick':
      return onTick(turn);
    default:
      return onHostInput(turn, input);
  }
}

/** Routes the inputs that report what the agent observes in its run directory and on its networks, and what its user confirms. */
function onHostInput(turn: Turn, input: Input): void {
  switch (input.type) {
    case 'usage':
      return onBlockUsage(turn, input);
    case 'durable':
      return onDurableChanges(turn, input.changes);
    case 'withheld':
      return onWithheldAddresses(turn, input);
    case 'wanted':
    case 'rangeWanted':
      return onDemand(turn, demandOf(input));
    case 'inherit':
      return onInheritBlock(turn, input);
    case 'doubtPins':
      return onDoubtPins(turn, input);
    case 'endKnownPins':
      return onEndKnownPins(turn, input);
    case 'published':
    case 'rangeOpen':
      return onBlockPublished(turn, input);
    case 'withdrawn':
      return onWithdrawnFromRunDir(turn, input);
    case 'wiped':
      return onBlockWiped(turn, input);
    case 'probed':
      // Ignore the result of a hold-down probe while this node has no quorum. An unanswered probe may then mean that
      // this node is cut off.
      return hasOwnQuorum(turn.state) ? onHoldDownProbed(turn, input) : undefined;
    case 'orderDrains':
      return orderDrains(turn, input);
    case 'lossAccepted':
      return clearWipedAlarm(turn);
    case 'restoreConfirmed':
      return markCopyVouchedFor(turn);
    case 'standDown':
      return standDown(turn);
  }
}

function onDemand(turn: Turn, demand: Demand): void {
  if (demand.requested === undefined) onBlockWanted(turn, demand);
  else onAddressRequested(turn, demand.pool, demand.requested);
}

function onStart(turn: Turn, input: Extract<Input, { type: 'start' }>): void {
  if (input.isLeaving === true) beginLeaving(turn);
  initOfflineState(turn, input);
  if (input.chosenBlocks) watchArrivals(turn);
  startHoldDowns(turn, input.probesHoldDowns);
  start(turn, input);
}

function onAcceptorWritten(turn: Turn, input: Extract<Input, { epoch: number }>): void {
  const type = input.type === 'acceptorPersisted' ? 'persisted' : 'persistFailed';
  stepAcceptor(turn, acceptorKey(input.owner, input.epoch), { type });
}

/** Delivers the messages between this node's own proposers and acceptors, within the current step. */
export function deliverLocalMessages(turn: Turn): void {
  for (
    let next = turn.localMessages.shift();
    next !== undefined;
    next = turn.localMessages.shift()
  ) {
    onRegisterMessage(turn, turn.state.member, next);
  }
}

function onRegisterMessage(turn: Turn, from: MemberId, message: LocalMessage): void {
  if (message.type === 'register' && withholdsVote(turn, from, message.ask)) return;
  if (message.type === 'register') return onProposerRequest(turn, from, message.ask);
  if (message.answer.owner === turn.state.member)
    return onOwnRegisterAnswer(turn, from, message.answer);
  onRecoveryAnswer(turn, from, message.answer);
}

function onMessage(turn: Turn, input: Extract<Input, { type: 'message' }>): void {
  const { from, message } = input;
  if (isClone(turn.state)) return;
  if (message.type === 'hello') applyMembershipProof(turn, from, message);
  // Checkpoint messages skip the membership check below, and their handlers check the sender. A node with an old
  // checkpoint may not know the sender as a member yet.
  if (message.type === 'checkpoint') return onCheckpointNotice(turn, from, message);
  if (message.type === 'checkpointRequest') return onCheckpointRequest(turn, from, message);
  if (message.type === 'checkpointPart') return onCheckpointPart(turn, from, message);
  const isDropped = hasOtherCheckpoint(turn, from, message);
  if (!turn.env.replica.admissions.isAdmitted(from)) return;
  if (!passesCloneCheck(turn, from, message) || message.type === 'disowned') return;
  recordContact(turn, from);
  if (!isDropped) onMemberMessage(turn, input, message);
}

type MemberMessage = Exclude<Message, { type: `checkpoint${string}` | 'disowned' }>;
type MessageInput = Extract<Input, { type: 'message' }>;

function onMemberMessage(turn: Turn, input: MessageInput, message: MemberMessage): void {
  const { from } = input;
  switch (message.type) {
    case 'hello':
      return onHello(turn, from, message);
    case 'request':
    case 'grant':
    case 'refusal':
    case 'survey':
    case 'stock':
    case 'ack':
    case 'resend':
    case 'handOut':
      return onExchangeMessage(turn, input, message);
    case 'syncHash':
      return syncIfDifferent(turn, from, message.hash);
    case 'syncVector':
    case 'syncUpdate':
      return onSyncMessage(turn, from, message);
    case 'syncSlice':
      return onSyncSlice(turn, from, message);
    case 'syncIds':
      return onSyncIds(turn, from, message);
    case 'register':
    case 'registerAnswer':
      return onRegisterMessage(turn, from, message);
    case 'heartbeat':
      return onHeartbeat(turn, from, message);
    case 'heartbeatReply':
      return onHeartbeatReply(turn, from, message.bootNonce);
    case 'standDown':
      return onStandDown(turn, from);
    case 'collect':
      return onCollectNotice(turn, message.owner);
    case 'errand':
      return onForwardedRequest(turn, from, message);
    case 'errandDone':
      return onForwardedResult(turn, from, message);
    case 'holdDown':
      return onHoldDownReport(turn, from, message);
    case 'stillHeard':
      return onDepartedContact(turn, from, message.owner);
    case 'stillUsed':
      return onBlockStillUsed(turn, message);
    case 'census':
      return recordOwnAnswer(turn, onCensus(turn, from, message));
    case 'censusAnswer':
      return onCensusAnswer(turn, from, message);
    default:
      return onPinDrainOrCooldown(turn, from, message);
  }
}

/** Handles a step of a sync, and then repeats the questions that the member could not answer while the sets differed. */
function onSyncMessage(
  turn: Turn,
  from: MemberId,
  message: Extract<Message, { type: 'syncVector' | 'syncUpdate' }>,
): void {
  if (message.type === 'syncUpdate') onSyncUpdate(turn, from, message);
  else onSyncVector(turn, from, message);
  if (message.type === 'syncVector' && message.reply) repeatPinPoll(turn, from);
  repeatHelloAfterSync(turn, from);
}

type PinDrainOrCooldownMessage = Extract<
  Message,
  { type: 'pins' | 'pinsStored' | 'drains' | 'cooldowns' }
>;

function onPinDrainOrCooldown(
  turn: Turn,
  from: MemberId,
  message: PinDrainOrCooldownMessage | NameMessage,
): void {
  if (message.type === 'pins') onPinPollRequest(turn, from, message);
  else if (message.type === 'pinsStored') onPinsStored(turn, from, message.id);
  else if (message.type === 'drains') onDrainOrderMessage(turn, from, message);
  else if (message.type === 'cooldowns') onCooldowns(turn, message);
  else onNameMessage(turn, from, message);
}

type NameMessage = Extract<Message, { type: 'handover' | 'names' | 'findVm' | 'vmFound' }>;

function onNameMessage(turn: Turn, from: MemberId, message: NameMessage): void {
  switch (message.type) {
    case 'handover':
      return onHandover(turn, from, message);
    case 'names':
      return onNamesMessage(turn, from, message);
    case 'findVm':
      return onFindVm(turn, from, message);
    case 'vmFound':
      return onVmFound(turn, from, message);
  }
}

type ExchangeMessageType =
  'request' | 'grant' | 'refusal' | 'survey' | 'stock' | 'ack' | 'resend' | 'handOut';

function onExchangeMessage(
  turn: Turn,
  { from, blocks }: Extract<Input, { type: 'message' }>,
  message: Extract<Message, { type: ExchangeMessageType }>,
): void {
  switch (message.type) {
    case 'request':
      return onRequest(
        turn,
        from,
        message,
        blocks?.find(({ prefix }) => prefix === message.block),
      );
    case 'grant':
      if (message.record.writer !== from) return onRelayedGrant(turn, message.record);
      return onGrant(turn, from, message);
    case 'refusal':
      onRefusal(turn, from, message);
      onRequestRefused(turn, from, message);
      onFreeRangeRefused(turn, from, message);
      onStickyRefused(turn, from, message);
      return onOfferRefused(turn, from, message);
    case 'survey':
      return onSurvey(turn, from, message, blocks);
    case 'stock':
      return onSurveyAnswer(turn, from, message);
    case 'ack':
      return onAck(turn, from, message);
    case 'resend':
      return resendGrantsTo(turn, from, message.after);
    case 'handOut':
      return onBlockReclaimRequest(turn, from, message);
  }
}

function onTick(turn: Turn): void {
  expireCooldowns(turn);
  reviewDrainGuardians(turn);
  runRegisterTimers(turn);
  const { booted, startedAtMs, tuning } = turn.state;
  syncNextPeer(turn);
  gossipUnsentIfDue(turn);
  if (!booted) {
    // Sync even without booting: the quorum may be lost, and a census waits until all remaining members have the same
    // view.
    if (turn.env.nowMs - startedAtMs >= tuning.syncMs) syncIfDue(turn);
    return;
  }
  resendOverdueGrants(turn);
  expireDonorRequests(turn);
  markLateBlocks(turn);
  withdrawIdleBlocks(turn);
  syncIfDue(turn);
  sendSyncNoticeIfDue(turn);
}

/** Handles a gossiped update. One that a non-member forwarded is not read. */
function onGossip(turn: Turn, input: Extract<Input, { type: 'gossip' }>): void {
  const verdict = applyGossip(turn, input);
  if (verdict !== undefined) turn.effects.push(verdict);
}

/**
 * Applies a gossiped update, and returns the effect that rejects or ignores it, if any. A revoked sender is always
 * penalized. Other senders are penalized only for a malformed update, because an honest peer may learn of an admission
 * before this node does.
 */
function applyGossip(
  turn: Turn,
  { from, update }: Extract<Input, { type: 'gossip' }>,
): Effect | undefined {
  const { admissions } = turn.env.replica;
  if (admissions.isRevoked(from)) return { type: 'reject' };
  if (!admissions.isAdmitted(from)) return { type: 'ignore' };
  recordContact(turn, from);
  const { refused, update: newUpdate } = receiveUpdate(turn, from, update);
  if (newUpdate !== undefined) scheduleSyncNotice(turn, 'gossip');
  if (refused?.code === 'invalid') return { type: 'reject' };
  return refused?.code === 'stranger' ? { type: 'ignore' } : undefined;
}
