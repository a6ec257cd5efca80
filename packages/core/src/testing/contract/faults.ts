/** Defines the names and types of faults, both of a cluster and of single messages. */

/** Name of a fault. */
export type FaultName =
  | 'lose'
  | 'duplicate'
  | 'reorder'
  | 'delay'
  | 'delayHours'
  | 'staleReplay'
  | 'flood'
  | 'partition'
  | 'oneWay'
  | 'disconnect'
  | 'crash'
  | 'crashBeforePersist'
  | 'crashAfterPersist'
  | 'crashAfterSend'
  | 'reboot'
  | 'down'
  | 'slow'
  | 'pause'
  | 'join'
  | 'writeError'
  | 'diskFull'
  | 'clockSkew'
  | 'clockJump'
  | 'clockFreeze'
  | 'forge'
  | 'oversize'
  | 'replayRecord'
  | 'greedy'
  | 'lie'
  | 'equivocate'
  | 'lostWrite'
  | 'rollback'
  | 'wipe'
  | 'clone'
  | 'wipeRun'
  | 'initTwice'
  | 'tornWrite'
  | 'surge'
  | 'die'
  | 'forget'
  | 'restore'
  | 'lostTail'
  | 'leave'
  | 'wrongForget'
  | 'tidyRun'
  | 'stop'
  | 'alone'
  | 'suspect'
  | 'leaveLive'
  | 'linger'
  | 'revive'
  | 'dieBeyond'
  | 'forgetUnsafe'
  | 'slander'
  | 'revoke'
  | 'exclude'
  | 'restrict'
  | 'addPool'
  | 'growPool'
  | 'rule'
  | 'stranger'
  | 'seek'
  | 'refuseDials'
  | 'connectionLimit'
  | 'migrate'
  | 'rebootCutOff'
  | 'setOffline'
  | 'withhold'
  | 'churn'
  | 'flap'
  | 'moveName'
  | 'migrateVm'
  | 'outage'
  | 'falseProposal'
  | 'voteTwice'
  | 'falseCheckpoint';

/** The events of the normal workload. */
export type DailyEvent = 'add' | 'del' | 'addAgain' | 'delAgain' | 'retry' | 'announce';

/** The names of all events that can be scheduled. Faults of single messages and writes are not included. */
export type EventName = Exclude<FaultName, NetFaultKind | 'writeError'> | DailyEvent;

/** The rate of each fault. Omitted faults do not occur. */
export type Faults = Partial<Readonly<Record<FaultName, number>>>;

/** The description of a fault, and the bounds of its rate. */
export interface FaultShape {
  /** `share`: a fraction of messages, writes or crashes. `hourly`: occurrences per node and hour. */
  readonly unit: 'share' | 'hourly';
  /** The highest rate of the fault, in `unit`. */
  readonly most: number;
  /** What happens, in one line. */
  readonly says: string;
  /**
   * Marks a fault that occurs only if a run asks for it: a register without guardians is known not to survive it, it violates an
   * invariant on purpose, or it disables a node until a reboot.
   */
  readonly special?: true;
}

/** A fault of one message: the n-th from one node to another. */
export interface NetFault {
  /** The index of the node that sends the message. */
  readonly from: number;
  /** The index of the node that receives the message. */
  readonly to: number;
  /** How many earlier messages went from this sender to this receiver. */
  readonly n: number;
  /** The kind of fault that strikes the message. */
  readonly kind: NetFaultKind;
  /** The delay of the message or of its duplicate, in milliseconds. */
  readonly byMs: number;
}

/** Faults of single messages, as `faultTable` names them. */
export type NetFaultKind =
  'lose' | 'duplicate' | 'reorder' | 'delay' | 'delayHours' | 'staleReplay';

/** Decides which messages suffer a network fault. */
export interface Fates {
  /** What goes wrong with this message, if anything. */
  of(from: number, to: number, n: number): NetFault | undefined;
}
