/** Lists all events that a run can apply to a cluster. */
import type { FaultEvent } from '../contract/index.ts';
import { equivocate, forge, oversize, replayRecord, requestFloodEvent } from './byzantine.ts';
import { churn, flap } from './churn.ts';
import { add, addAgain, del, delAgain, requestAddressEvent, retry, surge } from './containers.ts';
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
  die,
  dieEvenIfQuorumIsLost,
  forget,
  forgetUnsafe,
  leave,
  leaveWithContainers,
  revive,
  runAfterRemoval,
  wrongForget,
} from './departures.ts';
import { clone, diskFull, lostTail, lostWrite, restore, rollback, wipe } from './disks.ts';
import { falseCheckpoint, falseProposal, voteTwice } from './falseCheckpoints.ts';
import { falseMessageEvent, otherClusterEvent } from './falseMessages.ts';
import { forgedControlEvent } from './forgedControl.ts';
import { joinEvent, revokeEvent } from './membership.ts';
import { migrate } from './migration.ts';
import { migrateVmEvent, moveStickyNameEvent } from './names.ts';
import {
  connectionLimitEvent,
  disconnect,
  flood,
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
import { machineIdChangeEvent, startAloneEvent, stop, upgradeEvent } from './starts.ts';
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
  add,
  del,
  addAgain,
  delAgain,
  retry,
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
  flood,
  joinEvent,
  slowNodeEvent,
  pauseEvent,
  clockSkewEvent,
  clockFreezeEvent,
  clockJumpEvent,
  forge,
  oversize,
  replayRecord,
  requestFloodEvent,
  falseMessageEvent,
  otherClusterEvent,
  addressChangeEvent,
  wipeRunDirEvent,
  equivocate,
  lostWrite,
  rollback,
  wipe,
  clone,
  tornWrite,
  surge,
  die,
  forget,
  restore,
  lostTail,
  leave,
  wrongForget,
  deleteRunDirLinksEvent,
  stop,
  startAloneEvent,
  machineIdChangeEvent,
  leaveWithContainers,
  runAfterRemoval,
  revive,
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
  flap,
  withholdEvent,
  restrictPoolEvent,
  growPoolEvent,
  moveStickyNameEvent,
  falseProposal,
  voteTwice,
  falseCheckpoint,
  migrateVmEvent,
  outage,
  upgradeEvent,
];
