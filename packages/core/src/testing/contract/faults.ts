/** Names and shapes of what can go wrong, in a cluster and with single messages. */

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
  | 'addPool'
  | 'rule'
  | 'stranger'
  | 'seek'
  | 'refuseDials'
  | 'connectionLimit'
  | 'migrate';

/** What happens on a normal day. */
export type DailyEvent = 'add' | 'del' | 'addAgain' | 'delAgain' | 'retry' | 'announce';

/** Everything that can be done to a cluster at a time, by name: not what befalls single messages and writes. */
export type EventName = Exclude<FaultName, NetFaultKind | 'writeError'> | DailyEvent;

/** Rate of each fault. What is not named does not happen. */
export type Faults = Partial<Readonly<Record<FaultName, number>>>;

/** What a fault is, and how often it may strike. */
export interface FaultShape {
  /** `share`: of messages, of writes, or of crashes. `hourly`: times a node and hour. */
  readonly unit: 'share' | 'hourly';
  /** Highest rate, in that unit. */
  readonly most: number;
  /** What happens, in one line. */
  readonly says: string;
  /**
   * True: a self-register is documented not to survive it, or it breaks what it says on purpose, or a node is of no
   * use after it until it reboots. Such faults are on only where a run asks for them.
   */
  readonly special?: true;
}

/** What went wrong with one message: the n-th from one node to another. */
export interface NetFault {
  /** Number of the sender. */
  readonly from: number;
  /** Number of the receiver. */
  readonly to: number;
  /** How many messages went this way before it. */
  readonly n: number;
  /** What went wrong. */
  readonly kind: NetFaultKind;
  /** Milliseconds: how late it is, or how much later its copy arrives. */
  readonly byMs: number;
}

/** Faults of single messages, as `faultTable` names them. */
export type NetFaultKind =
  | 'lose'
  | 'duplicate'
  | 'reorder'
  | 'delay'
  | 'delayHours'
  | 'staleReplay';

/** Decides about messages. */
export interface Fates {
  /** What goes wrong with this message, if anything. */
  of(from: number, to: number, n: number): NetFault | undefined;
}
