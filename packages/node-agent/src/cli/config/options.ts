/**
 * The options that flags, environment and configuration file share: one table, so that the three
 * cannot differ. An option `log-level` is the flag `--log-level`, the variable HEDGEROW_LOG_LEVEL
 * and the key `log-level` of the file.
 */

import { defaultRunDir } from '@hedgerow/core/internal/claims';
import type { Tuning } from '@hedgerow/core/internal/cluster';
import {
  checkpointTuning,
  defaultTuning,
  maxOfflineBlocks,
} from '@hedgerow/core/internal/cluster/contract';
import { durationText, highestWatermarks } from '@hedgerow/core/internal/pool';
import * as z from 'zod';
import type { AgentOptions } from '../../contract/agent.ts';
import {
  defaultExportTable,
  defaultTunnelPort,
  routeModes,
  routingLimits,
} from '../../contract/routing.ts';
import { defaultListen } from '../../member/transport/agentAddress.ts';
import { defaultStateDir } from './paths.ts';
import * as types from './values.ts';

/** The agent's options that have the same name in `Config`, and have a default. `AgentKeyWithoutDefault` lists those without one. */
type AgentKeyWithDefault =
  'listen' | 'advertise' | 'name' | 'zone' | 'routes' | 'leakCollection' | 'tuning';
type AgentKeyWithoutDefault =
  | 'ephemeral'
  | 'preserveSource'
  | 'forwarding'
  | 'masqueradeNetwork'
  | 'dns'
  | 'probeAddresses'
  | 'holdDownProbe'
  | 'pinBlocks'
  | 'forgetAfterMs';

/** All options, with defaults filled in. An empty string or list leaves the choice to the agent. */
export interface Config
  extends Required<Pick<AgentOptions, AgentKeyWithDefault>>,
    Pick<AgentOptions, AgentKeyWithoutDefault | keyof typeof routingLimits> {
  readonly state: string;
  readonly run: string;
  readonly logLevel: types.LogLevel;
  readonly json: boolean;
  readonly offlineBlocks?: number | 'auto';
  readonly newCluster: NewClusterOptions;
  readonly nodeAddress: readonly string[];
  readonly range?: readonly string[];
  readonly peer: readonly string[];
  readonly http: string | undefined;
  readonly ui: string | undefined;
  readonly rejoin: string | undefined;
  readonly containerNode?: 'on' | 'off';
  /** True if `routes` was given as `installed`. */
  readonly hasInstalledRoutes?: true;
}

/** What `init` creates. */
interface NewClusterOptions {
  readonly pools: readonly string[];
  readonly cluster: string;
  readonly founders?: string;
  readonly members?: number;
  readonly authorities: readonly string[];
}

/**
 * Ties an option to one field of `Group`, so that the compiler checks the option's value type and default against that
 * field. A list option is empty by default.
 */
type OptionFieldBinding<Group, Path extends string = ''> = {
  [Name in keyof Group & string]: types.ValueType<Group[Name]> & {
    readonly field: `${Path}${Name}`;
    readonly default?: Group[Name];
  };
}[keyof Group & string];

/** One option. `key` is its name in kebab case, and `field` its place in `Config`. */
export type OptionSpec = {
  readonly key: string;
  readonly help: string;
  /** The help text's description of a default that other code applies, such as `the host name`. */
  readonly otherwise?: string;
  /** A key that users have stored. Files and the environment may still use it, but no flag has it. */
  readonly formerKey?: string;
  /** The option of `createAgent` that gets the value. `tuning` is passed as a whole. */
  readonly agent?: keyof AgentOptions;
} & (
  | OptionFieldBinding<Config>
  | OptionFieldBinding<NewClusterOptions, 'newCluster.'>
  | OptionFieldBinding<Tuning, 'tuning.'>
);

const maxHostNameLength = 253;

/** Options that every command takes. */
export const commonOptions: readonly OptionSpec[] = [
  {
    key: 'state',
    ...types.stateDirType,
    help: 'state directory: host key, genesis and database (mode 0700)',
    default: defaultStateDir,
    field: 'state',
    agent: 'stateDir',
  },
  {
    key: 'run',
    ...types.runDirType,
    help: 'run directory, shared with the CNI plugin',
    default: defaultRunDir,
    field: 'run',
    agent: 'runDir',
  },
  {
    key: 'log-level',
    ...types.logLevelType,
    help: 'debug, info, warn, error or silent',
    default: 'info',
    field: 'logLevel',
  },
  {
    key: 'json',
    kind: 'switch',
    schema: z.boolean(),
    help: 'print the result as JSON',
    default: false,
    field: 'json',
  },
];

/** Options that define a new cluster. */
export const initOptions: readonly OptionSpec[] = [
  {
    key: 'pool',
    ...types.listType('spec', z.array(z.string())),
    help: 'a pool, as NAME=CIDR[,KEY=VALUE...] (repeatable); "hedgerow pool add --help" lists the keys',
    separator: ' ',
    field: 'newCluster.pools',
  },
  {
    key: 'cluster',
    ...types.singleValueType('name', z.string()),
    help: 'display name of the cluster',
    default: 'hedgerow',
    field: 'newCluster.cluster',
  },
  {
    key: 'founders',
    ...types.singleValueType('file', z.string()),
    help: 'the founding hosts and their initial space, as a YAML list of {member, prefixes: [{pool, prefix}]}',
    otherwise: 'this host alone',
    field: 'newCluster.founders',
  },
  {
    key: 'members',
    ...types.countType(1, 1_000_000),
    help: 'expected number of hosts; warns if a pool is too small for them',
    field: 'newCluster.members',
  },
  {
    key: 'authority',
    ...types.listType('key', z.array(z.string())),
    help: 'an additional authority key, as printed by "hedgerow authority create" (repeatable)',
    field: 'newCluster.authorities',
  },
];

/** Options that say how a node is reached. */
export const nodeOptions: readonly OptionSpec[] = [
  {
    key: 'listen',
    ...types.listType(
      'multiaddr',
      z.array(types.multiaddrSchema, 'must be a list, such as [0.0.0.0:4710]').min(1),
    ),
    help: 'address to listen on for other hosts, as HOST:PORT or a multiaddr (repeatable)',
    default: defaultListen,
    field: 'listen',
    agent: 'listen',
  },
  {
    key: 'advertise',
    ...types.announcedListType('multiaddr', types.multiaddrSchema),
    help: 'address that other hosts connect to and tokens contain, as HOST:PORT or a multiaddr (repeatable)',
    otherwise: 'every routable address of this host',
    field: 'advertise',
    agent: 'advertise',
  },
  {
    key: 'name',
    ...types.labelType('name', maxHostNameLength),
    help: 'display name of this host',
    otherwise: 'the host name',
    default: '',
    field: 'name',
    agent: 'name',
  },
  {
    key: 'zone',
    ...types.labelType('zone', 63),
    help: 'failure domain of this host',
    default: '',
    field: 'zone',
    agent: 'zone',
  },
  {
    key: 'node-address',
    ...types.announcedListType('address', types.address),
    help: 'address of this host that other hosts use as the next hop to its containers (repeatable)',
    otherwise: 'with a tunnel, the advertised address; otherwise detected from the interfaces',
    field: 'nodeAddress',
    agent: 'nodeAddresses',
  },
];

/** Options of a join. The member keeps them for life, so `up` does not store them. */
export const joinOptions: readonly OptionSpec[] = [
  {
    key: 'ephemeral',
    kind: 'switch',
    schema: z.boolean(),
    help: 'join as a host that may vanish at any time: it has no vote on pools, and guards no other host while three lasting ones exist. It stays ephemeral until it leaves',
    field: 'ephemeral',
    agent: 'ephemeral',
  },
];

/** Options of the running daemon only. */
export const daemonOptions: readonly OptionSpec[] = [
  {
    key: 'peer',
    ...types.listType('multiaddr', z.array(types.multiaddrSchema)),
    help: 'address of a host to connect to if all known addresses are outdated, as HOST:PORT or a multiaddr (repeatable)',
    field: 'peer',
    agent: 'peers',
  },
  {
    key: 'routes',
    ...types.singleValueType('mode', z.enum(routeModes)),
    normalize: (text) => (types.parseBoolean(text) === false ? 'none' : text.toLowerCase()),
    help: 'how containers of other hosts are reached: none, host-gw (routes on one link), vxlan (an unencrypted tunnel across subnets), wireguard (an encrypted tunnel), or export (a kernel table for a BGP daemon)',
    default: 'none',
    field: 'routes',
    agent: 'routes',
  },
  {
    key: 'tunnel-port',
    ...types.countType(...routingLimits.tunnelPort),
    help: 'with routes vxlan or wireguard: the UDP port, the same on all hosts',
    otherwise: String(defaultTunnelPort),
    field: 'tunnelPort',
    agent: 'tunnelPort',
  },
  {
    key: 'tunnel-mtu',
    ...types.countType(...routingLimits.tunnelMtu),
    help: 'with routes vxlan or wireguard: the MTU of the tunnel device',
    otherwise: "the uplink's MTU less the headers",
    field: 'tunnelMtu',
    agent: 'tunnelMtu',
  },
  {
    key: 'export-table',
    ...types.countType(...routingLimits.exportTable),
    help: 'with routes export: the kernel table that lists the blocks of this host',
    otherwise: String(defaultExportTable),
    field: 'exportTable',
    agent: 'exportTable',
  },
  {
    key: 'preserve-source',
    ...types.onOffType,
    help: 'on or off: exempt traffic between routed pools from masquerading; needs nft',
    otherwise: 'leave the firewall alone',
    field: 'preserveSource',
    agent: 'preserveSource',
  },
  {
    key: 'forwarding',
    ...types.forwardingType,
    help: 'on, accept or off: turn on IP forwarding, let routed pools through the firewall, and masquerade their outbound traffic; accept only lets packets from and to them through; needs iptables',
    otherwise: 'leave the firewall alone',
    field: 'forwarding',
    agent: 'forwarding',
  },
  {
    key: 'masquerade-network',
    ...types.singleValueType('file', z.string()),
    help: 'with forwarding accept: masquerade the pools of this CNI network file if it has ipMasq; install then turns ipMasq off in its copy of that file',
    field: 'masqueradeNetwork',
    agent: 'masqueradeNetwork',
  },
  {
    key: 'dns',
    ...types.onOffType,
    help: 'on or off: resolve containers as NAME.hedgerow.internal; needs iptables and dnsmasq',
    otherwise: 'off',
    field: 'dns',
    agent: 'dns',
  },
  {
    key: 'leak-collection',
    ...types.onOffType,
    help: 'on or off: release addresses whose network namespace no longer exists',
    default: 'on',
    field: 'leakCollection',
    agent: 'leakCollection',
  },
  {
    key: 'probe-addresses',
    ...types.onOffType,
    help: 'on or off: before a block on a host network opens, look for other machines on its addresses with ARP or NDP',
    otherwise: 'off',
    field: 'probeAddresses',
    agent: 'probeAddresses',
  },
  {
    key: 'hold-down-probe',
    ...types.onOffType,
    help: "on or off: before a hold-down ends, probe the forgotten host's addresses, and extend it for blocks that answer",
    otherwise: 'on',
    field: 'holdDownProbe',
    agent: 'holdDownProbe',
  },
  {
    key: 'http',
    ...types.listenEndpointType,
    help: 'serve /healthz, /readyz and /metrics on this address, or off',
    field: 'http',
  },
  {
    key: 'ui',
    ...types.listenEndpointType,
    // Add a host to a bare port, because the agent prints the URL of the live map.
    normalize: (text) =>
      types.listenEndpointType.normalize?.(text)?.replace(/^:(?=\d+$)/, '0.0.0.0:'),
    help: 'serve the live map on this address (such as 127.0.0.1:4711), or off; the agent logs its secret URL',
    field: 'ui',
  },
  {
    key: 'low-free',
    // The minimum is 1. With 0, a node would open its first block only on request, and so never be ready.
    ...types.countType(1, highestWatermarks.lowFree),
    help: 'open another block when fewer addresses of a pool are free; overrides the pool property',
    otherwise: `${defaultTuning.lowFree}`,
    field: 'tuning.lowFree',
  },
  {
    key: 'high-free',
    ...types.countType(0, highestWatermarks.highFree),
    help: 'close empty blocks when more addresses of a pool are free; overrides the pool property',
    otherwise: `${defaultTuning.highFree}`,
    field: 'tuning.highFree',
  },
  {
    key: 'reserve-blocks',
    ...types.countType(0, highestWatermarks.reserveBlocks),
    help: 'spare blocks of each pool to keep in reserve; overrides the pool property',
    otherwise: `${defaultTuning.reserveBlocks}`,
    field: 'tuning.reserveBlocks',
  },
  {
    key: 'range',
    ...types.listType('cidr', z.array(z.string())),
    help: "this host's range in a pool with subnet=block. The host then takes only the named ranges of that pool (repeatable)",
    otherwise: 'any free range',
    field: 'range',
    agent: 'ranges',
  },
  {
    key: 'offline-blocks',
    ...types.countOrAutoType(maxOfflineBlocks),
    help: 'blocks of each pool to keep open and to use after a reboot without reaching any host, for half the hold-down unless they are pinned. "auto" keeps as many as the containers of this host have needed, and none of a small pool or with forget-after. Can duplicate addresses if this host is forgotten or cloned, or its disk is restored from before a leave or from before n was lowered',
    otherwise: '0; "up" sets auto on a new host',
    field: 'offlineBlocks',
    agent: 'offlineBlocks',
  },
  {
    key: 'pin-blocks',
    ...types.onOffType,
    help: 'on or off: pin the offline blocks, so that this host uses them with no time limit and whatever its clock says. If it is forgotten, they stay unused until "forget --now". Implies offline-blocks auto unless that is set. No effect with forget-after',
    otherwise: 'off; "up" sets on for a new host',
    field: 'pinBlocks',
    agent: 'pinBlocks',
  },
  {
    key: 'rejoin',
    ...types.singleValueType('file', z.string()),
    normalize: types.undefinedIfOff,
    help: 'if this host is forgotten, rejoin with the token in this file once its containers have stopped',
    field: 'rejoin',
  },
  {
    key: 'container-node',
    ...types.onOffType,
    help: 'on or off: this host is itself a container, as in kind. Each start accepts a new machine id, and a lost run directory unless a container still has one of its addresses. A copy of this host is then not detected by its machine id',
    otherwise: 'off',
    field: 'containerNode',
  },
  {
    key: 'heartbeat',
    ...types.durationType,
    help: 'interval between heartbeats to the guardians of this host',
    otherwise: durationText(defaultTuning.heartbeatMs),
    field: 'tuning.heartbeatMs',
  },
  {
    key: 'reclaim-delay',
    ...types.durationType,
    help: 'how long a host may be unreachable before other hosts reclaim its reserve',
    otherwise: durationText(defaultTuning.reclaimMs),
    field: 'tuning.reclaimMs',
  },
  {
    key: 'forget-after',
    ...types.durationType,
    normalize: types.undefinedIfOff,
    help: 'stop allocating after this long without a quorum; on an operator host, also forget hosts that have been unreachable for this long, which is unsafe if they still run containers',
    otherwise: 'off',
    field: 'forgetAfterMs',
    agent: 'forgetAfterMs',
  },
  {
    key: 'hold-down',
    ...types.holdDownType,
    help: 'how long the addresses of a forgotten host are not allocated again',
    formerKey: 'rest',
    otherwise: durationText(defaultTuning.forgetRestMs),
    field: 'tuning.forgetRestMs',
  },
  {
    key: 'checkpoint-entries',
    ...types.countType(1, 1_000_000),
    help: 'a checkpoint is due at this many log entries plus one per host, and at least four per host; at most 1000000',
    otherwise: `${checkpointTuning({}).checkpointEntries}`,
    field: 'tuning.checkpointEntries',
  },
  {
    key: 'checkpoint-interval',
    ...types.durationType,
    help: 'the shortest time between two checkpoints, unless ephemeral hosts depart; at least 1s',
    otherwise: durationText(checkpointTuning({}).checkpointMs),
    field: 'tuning.checkpointMs',
  },
];

/** All options. A configuration file may set any of them. */
export const allOptions: readonly OptionSpec[] = [
  ...commonOptions,
  ...initOptions,
  ...joinOptions,
  ...nodeOptions,
  ...daemonOptions,
];

/** The keys under which a file or the environment may set an option. */
export function keysOf({ key, formerKey }: OptionSpec): readonly string[] {
  return formerKey === undefined ? [key] : [key, formerKey];
}

/** The environment variable of an option. */
export function envVariableName(key: string): string {
  return `HEDGEROW_${key.toUpperCase().replaceAll('-', '_')}`;
}

/** The default of an option as help texts show it, if it has one: `/run/hedgerow`, `60s`. */
export function defaultText({ default: value, otherwise }: OptionSpec): string | undefined {
  const text = Array.isArray(value) ? value.join(', ') : String(value ?? '');
  return otherwise ?? (text === '' || value === false ? undefined : text);
}
