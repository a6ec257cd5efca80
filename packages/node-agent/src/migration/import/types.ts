/** The types of an import: the addresses that another allocator allocated on this machine, and the plan for them. */
import type { Result } from '@hedgerow/core';
import type { Cidr } from '@hedgerow/core/address';
import type { Allocator } from '../../containers/allocator/index.ts';
import type { Sandbox } from '../../containers/leaks/index.ts';

/** An address that another allocator allocated to a container. */
export interface ForeignLease {
  /** The address in canonical notation. */
  readonly address: string;
  /** The network name that the runtime will pass when it releases the address. */
  readonly network: string;
  /** The id of the container that has the address, or '' if it is unknown. */
  readonly container: string;
  readonly interface: string;
  /** The name of the pod or container that has the address. */
  readonly name?: string;
}

/**
 * What an import does with one address, by `state`:
 * - `adopt`: its container runs here, and the address becomes an ordinary allocation.
 * - `adopted`: an earlier run did that.
 * - `hold`: it may be in use here but cannot become an allocation, so it stays fenced until its container has ended.
 * - `held`: an earlier run did that.
 * - `gone`: no container of this machine has it.
 * - `refused`: the operator must resolve something first.
 */
export interface Step extends ForeignLease {
  readonly state: 'adopt' | 'adopted' | 'hold' | 'held' | 'gone' | 'refused';
  readonly reason?: string;
  /** The pool that contains the address. */
  readonly pool?: string;
  /** The node that must grant the address's block first. */
  readonly from?: string;
  /** Where the container's namespace is mounted; '' where that is not known. */
  readonly netns: string;
  /** The name under which the pod gets this address again. */
  readonly stickyName?: string;
  /** For an address that is on no interface: the sandboxes that may use it. */
  readonly sandboxes?: readonly Sandbox[];
  /** Set if none of `sandboxes` is known to belong to this container. */
  readonly isUncertain?: true;
}

/** The part of one pool in which the old allocator allocates on this machine. */
export interface PoolRange {
  readonly pool: string;
  readonly range: readonly Cidr[];
}

/** What an import will do, as the operator reads it beforehand. */
export interface ImportPlan {
  readonly steps: readonly Step[];
  /** The network's file, with its new contents. */
  readonly file?: { readonly path: string; readonly text: string; readonly ipam: object };
  /** Reasons why the network cannot switch to Hedgerow. */
  readonly objections: readonly string[];
  /** Notes for the operator on settings whose meaning the import changes, and on data that it did not find. */
  readonly notes: readonly string[];
  readonly ranges: readonly PoolRange[];
  /** The subnets of the old allocator that become this host's ranges. */
  readonly hostRanges?: readonly Cidr[];
  /** Addresses of routers and other devices that the pools must exclude permanently. */
  readonly exclusions: readonly { readonly pool: string; readonly address: string }[];
  /** True when this machine's configuration no longer uses the old allocator. */
  readonly isSwitched: boolean;
  /** What the operator must do, before a second run, to stop the old allocator. Missing where writing `file` stops it. */
  readonly manualStep?: string;
  /** The network's names. The first identifies it, and the others appear in the runtime's cache and the IPPools. */
  readonly names?: readonly string[];
  /** Other networks of an old allocator in the fenced range. This node's import is unfinished while there are any. */
  readonly otherNetworks?: readonly string[];
  /** Addresses that two containers have, or may have, already. */
  readonly duplicates?: readonly string[];
}

/** The node on which an import runs, with the operations that the import needs there. */
export interface ImportSite {
  readonly runDir: string;
  readonly stateDir: string;
  /** Networks that the operator has confirmed not to allocate in the fenced range. */
  readonly ignoredNetworks?: readonly string[] | undefined;
  /** Opens an allocator for a network. It may allocate fenced addresses. */
  readonly allocatorOf: (network: string) => Result<Allocator>;
  /** Replaces a file atomically. */
  readonly installFile: (path: string, contents: Uint8Array, mode: number) => Result<void>;
}

/** One network of another allocator. */
export interface ImportSource {
  /**
   * How the old allocator's ranges are spread over the nodes:
   * - `per-node`: each node has a range of its own, which Hedgerow may use as soon as that node has switched.
   * - `shared`: all nodes allocate from one range.
   * - `unknown`: other nodes have ranges that cannot be seen from here, and they may overlap this one.
   */
  readonly ranges: 'per-node' | 'shared' | 'unknown';
  /** True if the import plan also lists the addresses of other machines. */
  readonly listsAllNodes?: boolean;
  /** Reads the present state and changes nothing. */
  plan(): Promise<Result<ImportPlan>>;
  /** Stores what `--undo` and later runs need. It is called before the network switches to Hedgerow. */
  saveUndoData(plan: ImportPlan): Result<void>;
}
