import { addrGc, addrLs, addrRelease, addrShow } from './addr.ts';
import { agent } from './agent.ts';
import { authorityCreate, authorityLs, authoritySeal, authoritySet } from './authority.ts';
import { controller } from './controller.ts';
import { disputeEnd, disputeLs } from './dispute.ts';
import { docker } from './docker.ts';
import { doctor } from './doctor.ts';
import { events } from './events.ts';
import { forget } from './forget.ts';
import { importDocker, importHostLocal, importWhereabouts } from './import.ts';
import { import623671a } from './import623671a.ts';
import { init } from './init.ts';
import { install, uninstall } from './install.ts';
import { join } from './join.ts';
import { key, keyRenew, keyRotate } from './key.ts';
import { kubernetesInit, kubernetesRenew } from './kubernetes.ts';
import { leave } from './leave.ts';
import { map } from './map.ts';
import { memberLs, memberRevoke } from './member.ts';
import { migrationBegin, migrationEnd, migrationRelease, migrationStatus } from './migration.ts';
import { poolLs, poolSet } from './pool.ts';
import { poolAdd } from './poolAdd.ts';
import { rejoin } from './rejoin.ts';
import { acceptLoss } from './runDir.ts';
import { status } from './status.ts';
import { tokenCreate, tokenLs, tokenRevoke } from './token.ts';
import type { CommandSpec } from './types.ts';

/** All commands, in the order of the help text. */
export const commands: readonly CommandSpec[] = [
  init,
  agent,
  join,
  rejoin,
  key,
  keyRotate,
  keyRenew,
  tokenCreate,
  tokenLs,
  tokenRevoke,
  memberLs,
  memberRevoke,
  authorityLs,
  authorityCreate,
  authoritySeal,
  authoritySet,
  poolLs,
  poolAdd,
  poolSet,
  disputeLs,
  disputeEnd,
  status,
  map,
  doctor,
  events,
  addrLs,
  addrShow,
  addrRelease,
  addrGc,
  acceptLoss,
  install,
  uninstall,
  docker,
  kubernetesInit,
  kubernetesRenew,
  controller,
  importHostLocal,
  importWhereabouts,
  importDocker,
  import623671a,
  migrationStatus,
  migrationBegin,
  migrationEnd,
  migrationRelease,
  leave,
  forget,
];
