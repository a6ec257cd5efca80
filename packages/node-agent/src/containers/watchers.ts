/** The tasks of a host that other code calls. */
import type { LocalAllocations } from '../member/addresses/localAllocations.ts';
import type { FeatureTasks } from '../member/feature.ts';
import type { Host } from './host.ts';
import type { OwnerHints } from './tasks/ownerHints.ts';
import type { StickyNameWatch } from './tasks/stickyNames.ts';
import type { NetworkWatch } from './tasks/watchHost.ts';
import type { KernelWatch } from './tasks/watchKernel.ts';
import type { LanWatch } from './tasks/watchLan.ts';

/** The tasks that watch the run directory and the machine. */
export interface Watchers {
  readonly kernel: KernelWatch;
  readonly hints: OwnerHints;
  readonly lan: LanWatch;
  readonly names: StickyNameWatch;
  readonly networks: NetworkWatch;
  readonly allocations: LocalAllocations;
  /** Creates the host's remaining tasks, and orders all but `kernel`. */
  order(): Required<FeatureTasks>;
}

/** A host and its watchers. */
export interface WatchedHost extends Host {
  readonly watchers: Watchers;
}
