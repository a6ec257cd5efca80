/**
 * The simulator: many nodes in virtual time, with faults, invariant checkers, replay and shrinking.
 *
 * @module
 */
export {
  checkFaults,
  diskFaults,
  faultNames,
  faultTable,
  isSpecial,
  mixFaults,
  Random,
} from './chance/index.ts';
export { allCheckers } from './checkers/index.ts';
export type {
  Action,
  Argument,
  Armed,
  BlockRange,
  Chance,
  Checker,
  CheckpointLog,
  CheckpointPace,
  ClusterOptions,
  Container,
  Containers,
  DailyEvent,
  Disk,
  EventName,
  FaultEvent,
  FaultName,
  FaultShape,
  Faults,
  Incidents,
  Links,
  Machine,
  Neglect,
  NetFault,
  NetFaultKind,
  News,
  Parcel,
  Past,
  Quiet,
  RangeProgram,
  ReplicaParts,
  RunDir,
  RunDirParts,
  RunEvent,
  RunOptions,
  Script,
  Snapshot,
  Space,
  StartWords,
  TakenCheckpoint,
  Violation,
  World,
} from './contract/index.ts';
export {
  action,
  actionText,
  allFaultEvents,
  nodeAt,
  type RangeEventName,
  rateOf,
  survivableFaultEvents,
  tellForget,
  tellGiveUp,
} from './events/index.ts';
export { bury, SimNode } from './machine/index.ts';
export {
  type Checked,
  type CheckOptions,
  check,
  followAdvice,
  type Outcome,
  type Preset,
  type ShrinkLimits,
  type Shrunk,
  shippedOptions,
  shrink,
  simulate,
  ViolationError,
} from './run/index.ts';
export type { Clock } from './time/index.ts';
export {
  Cluster,
  Coverage,
  defaultPools,
  estateText,
  type History,
  memberName,
} from './world/index.ts';
