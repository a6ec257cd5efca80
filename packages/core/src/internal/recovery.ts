/** The recovery plan of a node, for `status` and `doctor`. */
export {
  holdDownLeftMs,
  isHeldForPin,
  isHoldDownExtended,
  isServing,
  wantedForProbe,
} from '../cluster/blocks/index.ts';
export { hasSynchronized, seemsAlive } from '../cluster/members/index.ts';
export { heldDownFor } from '../cluster/recovery/index.ts';
export {
  dueForProbe,
  planRemoval,
  previewForget,
  remediesOf,
  settleMs,
  unattendedSteps,
  waitingForHoldDowns,
} from '../cluster/reducer/index.ts';
export {
  guardedFrom,
  hasConfirmedQuorum,
  isIsolated,
  storesRegisterAlone,
} from '../cluster/register/index.ts';
