/**
 * Owns: the interfaces of machines and the world, and the types of scripts, fault events, checkers and options.
 * May call: no other module.
 * Never: have side effects.
 */
export type { Armed, Container, Containers, Memory, Neglect, StartWords } from './agent.ts';
export type { Checker } from './checker.ts';
export type { Disk, Snapshot } from './disk.ts';
export type { Argument, Chance, FaultEvent } from './faultEvent.ts';
export type {
  DailyEvent,
  EventName,
  Fates,
  FaultName,
  FaultShape,
  Faults,
  NetFault,
  NetFaultKind,
} from './faults.ts';
export type { GivenUp, Incidents, Piece, WentBack } from './incidents.ts';
export { type Limit, limitNames } from './limits.ts';
export type {
  CheckpointPace,
  ClusterOptions,
  Parcel,
  Past,
  ReplicaParts,
  RunOptions,
} from './options.ts';
export type { PoolCall, RangeProgram } from './rangeProgram.ts';
export type { RunDir, RunDirParts, RunEvent } from './runDir.ts';
export type { Action, Quiet, Script, Violation } from './script.ts';
export { type BlockRange, liesIn, Space } from './space.ts';
export type {
  CheckpointLog,
  Links,
  Machine,
  News,
  Registers,
  Replicas,
  TakenCheckpoint,
  World,
} from './world.ts';
