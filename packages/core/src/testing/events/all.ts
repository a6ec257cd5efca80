/** Lists all events that a run can apply to a cluster. */
import type { FaultEvent } from '../contract/index.ts';
import { churn, flap } from './churn.ts';
import { add, addAgain, del, delAgain, retry, seek, surge } from './containers.ts';
import {
  crash,
  crashAfterPersist,
  crashAfterSend,
  crashBeforePersist,
  down,
  outage,
  reboot,
  tornWrite,
} from './crashes.ts';
import { clone, diskFull, lostTail, lostWrite, restore, rollback, wipe } from './disks.ts';
import {
  die,
  dieBeyond,
  forget,
  forgetUnsafe,
  leave,
  leaveLive,
  linger,
  revive,
  wrongForget,
} from './ends.ts';
import { falseCheckpoint, falseProposal, voteTwice } from './falseCheckpoints.ts';
import { falseMessageEvent, initTwice } from './lies.ts';
import { equivocate, forge, greedy, oversize, replayRecord } from './malice.ts';
import { join, revoke } from './membership.ts';
import { migrate } from './migration.ts';
import { migrateVm, moveName } from './names.ts';
import { connectionLimit, disconnect, flood, oneWay, partition, refuseDials } from './networks.ts';
import { rebootCutOff, setOffline } from './offline.ts';
import { announce, rule, tidyRun, wipeRun } from './operators.ts';
import { addPool, exclude, growPool, restrict } from './pools.ts';
import { forgedControlEvent } from './slander.ts';
import { alone, stop, suspect, upgrade } from './starts.ts';
import { nonMemberEvent } from './stranger.ts';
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
  down,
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
  greedy,
  falseMessageEvent,
  initTwice,
  announce,
  wipeRun,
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
  tidyRun,
  stop,
  alone,
  suspect,
  leaveLive,
  linger,
  revive,
  dieBeyond,
  forgetUnsafe,
  forgedControlEvent,
  revoke,
  exclude,
  addPool,
  nonMemberEvent,
  rule,
  seek,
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
