/** The input and the results of the packet probe, as plain data. */

/** The configuration of the CNI plugin that creates a container's interface. */
export interface InterfacePluginConfig {
  readonly type: string;
  readonly ipam?: object | undefined;
  readonly [key: string]: unknown;
}

/**
 * A network to which the packet probe attaches: through `plugin` if it has one, and otherwise as a port of `bridge`.
 */
export interface ProbedNetwork {
  /** The network's name in messages, such as "the Docker network". */
  readonly label: string;
  readonly pools: readonly string[];
  readonly plugin?: InterfacePluginConfig | undefined;
  readonly bridge?: string | undefined;
  /** The prefix of the pool of a runtime's bridge. The bridge has only a part of it if the pool has grown since. */
  readonly poolPrefix?: string;
  /** The network's name in Docker. */
  readonly dockerName?: string;
  /** The values of `--ip-range`, outside which a container gets no address. */
  readonly ipRanges?: readonly string[];
  /** True if the network's containers are not meant to reach outside addresses. */
  readonly isInternal?: boolean;
  /** True if the runtime creates `bridge` only with the network's first container. */
  readonly createsBridgeLate?: boolean;
  /** What the user should do if the network cannot attach a container. */
  readonly repair: string;
}

/** What happened to the packets for one member, in one address family. */
export interface MemberPath {
  readonly name: string;
  readonly addresses: readonly string[];
  /** Those of `addresses` that belong to containers. */
  readonly containers: readonly string[];
  readonly answered: readonly string[];
  /** True if the member answers packets from this host, but not those from the probe's namespace. */
  readonly answersOnlyHost: boolean;
  /** The host's interface towards the member. */
  readonly device: string;
  /** The size of a full packet in bytes. */
  readonly fullSize: number;
  /** The largest packet size that reaches the member, in bytes. It is set only if packets of `fullSize` are lost. */
  readonly maxPacketBytes?: number | undefined;
}

/** What happened to the packets for the host's default gateway. */
export type EgressResult =
  | { readonly outcome: 'no-gateway' }
  | {
      readonly outcome: 'answers' | 'answers-only-host' | 'silent';
      readonly gateway: string;
      readonly device: string;
    };

/** The results of the packet probe from one of its source addresses. */
export interface ProbedPaths {
  readonly source: string;
  readonly hasDefaultRoute: boolean;
  readonly members: readonly MemberPath[];
  /** The result of the packets for the default gateway. Undefined unless the agent manages outbound traffic. */
  readonly egress?: EgressResult | undefined;
}

/** The result of a test DNS lookup in `hedgerow.internal`. `failure` is absent if the lookup succeeded. */
export interface DnsLookupResult {
  readonly failure?: string;
}

/** The result of the packet probe for one network. */
export interface PacketFacts extends Pick<ProbedNetwork, 'label' | 'repair'> {
  /** Why the packet probe could not run, if that is no fault of the network. */
  readonly skipped?: string;
  /** Why the packet probe's namespace could not be attached to the network. */
  readonly failure?: string;
  /** The network's pools, if it failed because it has used up its part of them. */
  readonly fullIn?: readonly string[];
  /** The network's pools, if the probe got its addresses. */
  readonly attachedIn?: readonly string[];
  readonly paths: readonly ProbedPaths[];
  readonly lookup?: DnsLookupResult | undefined;
}
