/** Types for a simulated agent's surroundings: its start options, its crash points, and its machine's containers. */

/** The inputs of an agent's start that do not come from its disk. */
export interface StartWords {
  /** Why the store suspects a rollback. */
  readonly suspicion?: string;
  /** The operator's confirmation that no other member is left to contact. */
  readonly isAlone?: boolean;
  /** The operator's confirmation that no other machine runs with this disk. */
  readonly isAdopted?: boolean;
}

/** Steps that the operator failed to take on a machine. */
export interface Neglect {
  /** The machine stays on after its node was forgotten, left or was quarantined. */
  isLeftOn: boolean;
  /** True if the runtime keeps starting containers while the node leaves, or after it must have stopped allocating. */
  keepsContainers: boolean;
}

/** The point at which an agent is killed next. */
export interface Armed {
  /**
   * When the agent is killed: before a write is durable (`tornWrite`: halfway through), after it is durable, or during
   * the effects that follow.
   */
  readonly point: 'beforePersist' | 'tornWrite' | 'afterPersist' | 'afterSend';
  /** How many writes, or effects after a write, complete before the crash. */
  skip: number;
  /** Virtual milliseconds until the agent starts again. */
  readonly downMs: number;
  /** Whether writes that were not flushed are lost. */
  readonly losesUnflushed: boolean;
  /** Restricts the crash to writes caused by this type of message or input. */
  readonly aim?: string;
  /** Repeats the crash in the first write after the restart. */
  readonly again?: true;
  /** Called at a `tornWrite`. True if the database is corrupted, rather than only missing the torn write. */
  readonly damages?: () => boolean;
}

/** A cache that survives an agent's restart, because rereading the whole disk at each start would be too slow. */
export interface Memory {
  /** The number of restarts at which the disk lacked updates that the previous process had seen. */
  readonly losses: number;
  /** Discards the cache, because the disk was rolled back or replaced. */
  forget(): void;
}

/** A container and the addresses that the plugin returned for it. */
export interface Container {
  /** Unique in the cluster. A restarted container gets a new id. */
  readonly id: string;
  /** The container's addresses, one from each pool, as the numbers that `Space` assigns. */
  readonly addresses: readonly number[];
  /** The container's sticky name, if it has one. */
  readonly name?: string;
}

/**
 * The containers of one machine. A `pick` is a non-negative integer that selects a running container, modulo their number. If none
 * is running, the call does nothing.
 */
export interface Containers {
  /** Containers whose ADD succeeded and that have not been stopped. */
  readonly running: readonly Container[];
  /** The ids of the last few containers that stopped or failed. */
  readonly stopped: readonly string[];
  /** The number of ADDs that ended without an address. */
  readonly failures: number;
  /** The run directory was deleted, so the addresses of running containers are not recorded. */
  isWiped: boolean;
  /** The container with this id, if it runs. */
  find(id: string): Container | undefined;
  /**
   * ADD for a new container. Where no address is free it waits up to 5 s of virtual time for a block, then fails.
   * `name` is the container's sticky name. A name that begins with `virt-launcher-` marks the pod of a VM.
   */
  add(name?: string): void;
  /** @internal ADD for a new container that requests this address. The built-in model of the run directory ignores the request. */
  request(address: number): void;
  /** @internal For `Checker.claimed`: true if the container requested this address. */
  isRequested(address: number): boolean;
  /** Repeats the ADD of a running container. It is refused, and the container keeps its addresses. */
  addAgain(pick: number): void;
  /** DEL of a running container. Returns its id, or undefined if none is running. */
  del(pick: number): string | undefined;
  /** Repeats the DEL of a stopped container. */
  delAgain(pick: number): void;
  /** The runtime abandons a container and restarts it under a new id. */
  retry(pick: number): void;
  /** Reports to the checkers which addresses each running container still holds. */
  lookAtAll(): void;
  /** Simulates a reboot of the machine, which ends all its containers. */
  reboot(): void;
}
