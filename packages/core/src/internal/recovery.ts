/** The recovery plan of a node, for `status` and `doctor`. */
export {
  holdDownLeftMs,
  isHeldForPin,
  isHoldDownExtended,
  isServing,
  prefixesToProbeFirst,
} from '../cluster/blocks/index.ts';
export { hasSynchronized, seemsAlive } from '../cluster/members/index.ts';
export { holdDownFormerOwners } from '../cluster/recovery/index.ts';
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
  minGuardedMembers,
  storesRegisterAlone,
} from '../cluster/register/index.ts';
