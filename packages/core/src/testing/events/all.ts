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
  dieDespiteQuorum,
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
import { join, revoke } from './membership.ts';
import { migrate } from './migration.ts';
import { migrateVm, moveName } from './names.ts';
import { connectionLimit, disconnect, flood, oneWay, partition, refuseDials } from './networks.ts';
import { nonMemberEvent } from './nonMember.ts';
import { rebootCutOff, setOffline } from './offline.ts';
import { announce, deleteRunDirLinks, resolveDisputesEvent, wipeRunDir } from './operators.ts';
import { addPool, exclude, growPool, restrict } from './pools.ts';
import { machineIdChangeEvent, startAloneEvent, stop, upgrade } from './starts.ts';
import { clockFreeze, clockJump, clockSkew, pause, slow } from './times.ts';
import { withhold } from './withhold.ts';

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
  partition,
  oneWay,
  disconnect,
  flood,
  join,
  slow,
  pause,
  clockSkew,
  clockFreeze,
  clockJump,
  forge,
  oversize,
  replayRecord,
  requestFloodEvent,
  falseMessageEvent,
  otherClusterEvent,
  announce,
  wipeRunDir,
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
  deleteRunDirLinks,
  stop,
  startAloneEvent,
  machineIdChangeEvent,
  leaveWithContainers,
  runAfterRemoval,
  revive,
  dieDespiteQuorum,
  forgetUnsafe,
  forgedControlEvent,
  revoke,
  exclude,
  addPool,
  nonMemberEvent,
  resolveDisputesEvent,
  requestAddressEvent,
  refuseDials,
  connectionLimit,
  migrate,
  rebootCutOff,
  setOffline,
  churn,
  flap,
  withhold,
  restrict,
  growPool,
  moveName,
  falseProposal,
  voteTwice,
  falseCheckpoint,
  migrateVm,
  outage,
  upgrade,
];
