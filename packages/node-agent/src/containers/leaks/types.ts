/** The interfaces of leak collection. */
import type { LeakReport } from '../../contract/addresses.ts';

/**
 * A directory of mounted network namespaces. `id` is its device and inode. A name that is missing from it is missing in
 * every mount namespace that sees the same directory.
 */
export interface NamespaceDirectory {
  readonly id: string;
  readonly names: ReadonlySet<string>;
}

/** Why something could not be inspected. */
export interface InspectionFailure {
  readonly problem: string;
}

/** The machine's network namespaces. */
export interface Namespaces {
  directory(path: string): NamespaceDirectory | InspectionFailure;
  /** The inode of the namespace mounted at the path. Undefined if there is none, or the path is unreadable. */
  inodeAt(path: string): string | undefined;
  /** True only if the path certainly does not exist. */
  isAbsent(path: string): boolean;
  /** Inodes of all network namespaces that a process is in, or that are mounted somewhere. */
  inUse(): Promise<ReadonlySet<string> | InspectionFailure>;
}

/** Releases the claims of containers that ended without a DEL. */
export interface LeakCollector {
  /**
   * Checks every attachment's namespace, and releases the claims whose namespace was gone in two checks. With `isDryRun`,
   * it only reports what it would release. Checks never overlap.
   */
  check(isDryRun: boolean): Promise<readonly LeakReport[]>;
  /** Like `check(false)`, without the cost of building reports. */
  release(): Promise<void>;
}
