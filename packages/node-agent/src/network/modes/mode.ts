/**
 * Defines the properties of a route mode, which the option `routes` selects. Other code tests these properties instead
 * of the mode's name.
 */
import type { KernelInputs, KernelOptions, RoutingState } from '../state.ts';

/** One way to reach the containers of other nodes. */
export interface RouteMode {
  readonly name: NonNullable<KernelOptions['routes']>;
  /** True if the agent writes any routes in this mode, so that the host must forward packets. */
  readonly writesRoutes: boolean;
  /**
   * True if the agent writes the routes to other members. It can then also route a hold-down probe to a forgotten
   * member.
   */
  readonly routesToPeers: boolean;
  readonly hasTunnel: boolean;
  /** True if traffic to other members is encrypted or dropped. */
  readonly encrypts: boolean;
  /**
   * True if a routing daemon announces this node's blackhole routes, so that a block is unreachable until it has one.
   */
  readonly exportsBlocks: boolean;
  desired(inputs: KernelInputs): RoutingState;
}
