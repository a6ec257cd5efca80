/** The recovery plan of a node, for `status` and `doctor`. */
export {
  holdDownLeftMs,
  isHoldDownExtended,
  isPinnedInHoldDown,
  isServingAddresses,
  prefixesToProbeFirst,
} from '../cluster/blocks/index.ts';
export { hasSynchronized, seemsAlive } from '../cluster/members/index.ts';
export { formerOwnersOfHoldDowns } from '../cluster/recovery/index.ts';
export {
  holdingsToProbe,
  minSilenceMs,
  planRemoval,
  previewForget,
  remediesOf,
  unattendedSteps,
  waitingForHoldDowns,
} from '../cluster/reducer/index.ts';
export {
  hasConfirmedQuorum,
  isIsolated,
  minMembersForGuardians,
  storesRegisterAlone,
} from '../cluster/register/index.ts';
export { lostMemberNamed, type NameHolder, resolveMemberName } from '../membership/memberNames.ts';
