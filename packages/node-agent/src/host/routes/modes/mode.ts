/** What a value of the option `routes` means. Other code asks for these properties, and never compares names. */
import type { KernelInputs, KernelOptions, RoutingState } from '../state.ts';

/** One way to reach the containers of other nodes. */
export interface RouteMode {
  readonly name: NonNullable<KernelOptions['routes']>;
  /** The agent writes routes of some kind, so the host must forward packets. */
  readonly writesRoutes: boolean;
  /** The agent writes the routes to other members, so it can also route a probe to a former one. */
  readonly routesToPeers: boolean;
  readonly hasTunnel: boolean;
  /**
   * True if a routing daemon announces this node's blackhole routes, so that a block is unreachable until it has one.
   */
  readonly exportsBlocks: boolean;
  desired(inputs: KernelInputs): RoutingState;
}
