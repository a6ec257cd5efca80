/** Lists all events that a run can apply to a cluster. */
import type { FaultEvent } from '../contract/index.ts';
import {
  equivocate,
  forgeRecordEvent,
  oversizedRecordEvent,
  replayRecord,
  requestFloodEvent,
} from './byzantine.ts';
import { churn, flappingLinksEvent } from './churn.ts';
import {
  addContainersEvent,
  containerSurgeEvent,
  delContainersEvent,
  recreateContainerEvent,
  repeatAddEvent,
  repeatDelEvent,
  requestAddressEvent,
} from './containers.ts';
import {
  agentDownEvent,
  crash,
  crashAfterPersist,
  crashAfterSend,
  crashBeforePersist,
  outage,
  reboot,
  tornWrite,
} from './crashes.ts';
import {
  dieEvenIfQuorumIsLost,
  forget,
  forgetUnsafe,
  leave,
  leaveWithContainers,
  nodeDeathEvent,
  reviveNodeEvent,
  runAfterRemoval,
  wrongForgetEvent,
} from './departures.ts';
import {
  cloneMachineEvent,
  diskFull,
  lostLastWritesEvent,
  lostWrite,
  restoreDatabaseEvent,
  rollback,
  wipeDatabaseEvent,
} from './disks.ts';
import { falseCheckpoint, falseProposal, voteTwice } from './falseCheckpoints.ts';
import { falseMessageEvent, otherClusterEvent } from './falseMessages.ts';
import { forgedControlEvent } from './forgedControl.ts';
import { joinEvent, revokeEvent } from './membership.ts';
import { migrate } from './migration.ts';
import { migrateVmEvent, moveStickyNameEvent } from './names.ts';
import {
  connectionLimitEvent,
  disconnect,
  messageFloodEvent,
  oneWayLossEvent,
  partitionEvent,
  refuseDials,
} from './networks.ts';
import { nonMemberEvent } from './nonMember.ts';
import { rebootCutOffEvent, setOfflineBlocksEvent } from './offline.ts';
import {
  addressChangeEvent,
  deleteRunDirLinksEvent,
  resolveDisputesEvent,
  wipeRunDirEvent,
} from './operators.ts';
import { addPoolEvent, growPoolEvent, restrictPoolEvent, setExclusionsEvent } from './pools.ts';
import { cleanRestartEvent, machineIdChangeEvent, startAloneEvent } from './starts.ts';
import {
  clockFreezeEvent,
  clockJumpEvent,
  clockSkewEvent,
  pauseEvent,
  slowNodeEvent,
} from './times.ts';
import { withholdEvent } from './withhold.ts';

/** All events, starting with the normal workload. */
export const allFaultEvents: readonly FaultEvent[] = [
  addContainersEvent,
  delContainersEvent,
  repeatAddEvent,
  repeatDelEvent,
  recreateContainerEvent,
  crash,
  crashBeforePersist,
  crashAfterPersist,
  crashAfterSend,
  reboot,
  agentDownEvent,
  diskFull,
  partitionEvent,
  oneWayLossEvent,
  disconnect,
  messageFloodEvent,
  joinEvent,
  slowNodeEvent,
  pauseEvent,
  clockSkewEvent,
  clockFreezeEvent,
  clockJumpEvent,
  forgeRecordEvent,
  oversizedRecordEvent,
  replayRecord,
  requestFloodEvent,
  falseMessageEvent,
  otherClusterEvent,
  addressChangeEvent,
  wipeRunDirEvent,
  equivocate,
  lostWrite,
  rollback,
  wipeDatabaseEvent,
  cloneMachineEvent,
  tornWrite,
  containerSurgeEvent,
  nodeDeathEvent,
  forget,
  restoreDatabaseEvent,
  lostLastWritesEvent,
  leave,
  wrongForgetEvent,
  deleteRunDirLinksEvent,
  cleanRestartEvent,
  startAloneEvent,
  machineIdChangeEvent,
  leaveWithContainers,
  runAfterRemoval,
  reviveNodeEvent,
  dieEvenIfQuorumIsLost,
  forgetUnsafe,
  forgedControlEvent,
  revokeEvent,
  setExclusionsEvent,
  addPoolEvent,
  nonMemberEvent,
  resolveDisputesEvent,
  requestAddressEvent,
  refuseDials,
  connectionLimitEvent,
  migrate,
  rebootCutOffEvent,
  setOfflineBlocksEvent,
  churn,
  flappingLinksEvent,
  withholdEvent,
  restrictPoolEvent,
  growPoolEvent,
  moveStickyNameEvent,
  falseProposal,
  voteTwice,
  falseCheckpoint,
  migrateVmEvent,
  outage,
];
