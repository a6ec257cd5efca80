/**
 * The options that flags, environment and configuration file share: one table, so that the three
 * cannot differ. An option `log-level` is the flag `--log-level`, the variable HEDGEROW_LOG_LEVEL
 * and the key `log-level` of the file.
 */
import { poolSettings, settingsHelp } from '@hedgerow/core/internal/pool';

/** How an option's text becomes a value. */
type OptionKind = 'text' | 'list' | 'count' | 'switch';

/** One option. `key` is its name in kebab case. */
export interface OptionSpec {
  readonly key: string;
  readonly kind: OptionKind;
  /** Placeholder of the value in help texts; a switch has none. */
  readonly value?: string;
  readonly help: string;
  /** What counts where nobody says anything and no fixed value does: `the host name`. */
  readonly otherwise?: string;
  /** Between the entries of a list in an environment variable. Default: a comma. */
  readonly separator?: string;
  /** The key of the option of which this one is a second name. */
  readonly sameAs?: string;
}

/** Options that every command takes. */
export const commonOptions: readonly OptionSpec[] = [
  {
    key: 'state',
    kind: 'text',
    value: 'dir',
    help: 'state directory: node key, genesis and database (mode 0700)',
  },
  { key: 'run', kind: 'text', value: 'dir', help: 'run directory, shared with the CNI plugin' },
  { key: 'log-level', kind: 'text', value: 'level', help: 'debug, info, warn, error or silent' },
  { key: 'json', kind: 'switch', help: 'print the result as JSON' },
];

/** Options that say what a new cluster is. */
export const initOptions: readonly OptionSpec[] = [
  {
    key: 'pool',
    kind: 'list',
    value: 'spec',
    help: `a pool, as NAME=CIDR[,KEY=VALUE...] (repeatable). Keys: ${settingsHelp(poolSettings)}`,
    separator: ' ',
  },
  { key: 'cluster', kind: 'text', value: 'name', help: 'display name of the cluster' },
  {
    key: 'founders',
    kind: 'text',
    value: 'file',
    help: 'the founding nodes and their initial space, as a YAML list of {member, prefixes: [{pool, prefix}]}',
    otherwise: 'this node alone',
  },
  {
    key: 'members',
    kind: 'count',
    value: 'n',
    help: 'expected number of nodes; warns if a pool is too small for them',
  },
  {
    key: 'authority',
    kind: 'list',
    value: 'key',
    help: 'an additional authority key, as printed by "hedgerow authority create" (repeatable)',
  },
];

/** Options that say how a node is reached. */
export const nodeOptions: readonly OptionSpec[] = [
  {
    key: 'listen',
    kind: 'list',
    value: 'multiaddr',
    help: 'address to listen on for other nodes, as HOST:PORT or a multiaddr (repeatable)',
  },
  {
    key: 'advertise',
    kind: 'list',
    value: 'multiaddr',
    help: 'address that other nodes connect to and tokens contain, as HOST:PORT or a multiaddr (repeatable)',
    otherwise: 'every routable address of this host',
  },
  {
    key: 'name',
    kind: 'text',
    value: 'name',
    help: 'display name of this node',
    otherwise: 'the host name',
  },
  { key: 'zone', kind: 'text', value: 'zone', help: 'failure domain of this node' },
  {
    key: 'node-address',
    kind: 'list',
    value: 'address',
    help: 'address of this host that other nodes use as the next hop to its containers (repeatable)',
    otherwise: 'detected from the interfaces',
  },
];

/** Options of the running daemon only. */
export const daemonOptions: readonly OptionSpec[] = [
  {
    key: 'peer',
    kind: 'list',
    value: 'multiaddr',
    help: 'address of a member to connect to if all known addresses are outdated, as HOST:PORT or a multiaddr (repeatable)',
  },
  {
    key: 'routes',
    kind: 'text',
    value: 'mode',
    help: 'none, or host-gw to install a route to each prefix of another node',
  },
  {
    key: 'preserve-source',
    kind: 'text',
    value: 'mode',
    help: 'on or off: exempt traffic between routed pools from masquerading; needs nft',
    otherwise: 'leave the firewall alone',
  },
  {
    key: 'leak-collection',
    kind: 'text',
    value: 'mode',
    help: 'on or off: release addresses whose network namespace no longer exists',
  },
  {
    key: 'probe-addresses',
    kind: 'text',
    value: 'mode',
    help: 'on or off: before a block on a host network opens, look for other machines on its addresses with ARP or NDP',
    otherwise: 'off',
  },
  {
    key: 'hold-down-probe',
    kind: 'text',
    value: 'mode',
    help: "on or off: before a hold-down ends, probe the forgotten member's addresses, and keep those that answer held",
    otherwise: 'on',
  },
  {
    key: 'http',
    kind: 'text',
    value: 'host:port',
    help: 'serve /healthz, /readyz and /metrics on this address, or off',
  },
  {
    key: 'ui',
    kind: 'text',
    value: 'host:port',
    help: 'serve the live map on this address (such as 127.0.0.1:4711), or off; the agent logs its secret URL',
  },
  {
    key: 'low-free',
    kind: 'count',
    value: 'n',
    help: 'open another block when fewer addresses of a pool are free; overrides the pool property',
  },
  {
    key: 'high-free',
    kind: 'count',
    value: 'n',
    help: 'close empty blocks when more addresses of a pool are free; overrides the pool property',
  },
  {
    key: 'reserve-blocks',
    kind: 'count',
    value: 'n',
    help: 'spare blocks of each pool to keep in reserve; overrides the pool property',
  },
  {
    key: 'offline-blocks',
    kind: 'count',
    value: 'n',
    help: 'blocks of each pool to keep open and to use after a reboot without reaching any member, for half the hold-down. Can duplicate addresses if this node is forgotten or cloned, or its disk is restored from before a leave or from before n was lowered',
    otherwise: '0',
  },
  {
    key: 'rejoin',
    kind: 'text',
    value: 'file',
    help: 'if this node is forgotten, rejoin with the token in this file once its containers have stopped',
  },
  {
    key: 'heartbeat',
    kind: 'text',
    value: 'time',
    help: 'interval between heartbeats to the guardians of this node',
  },
  {
    key: 'reclaim-delay',
    kind: 'text',
    value: 'time',
    help: 'how long a node may be unreachable before other nodes reclaim its reserve',
  },
  {
    key: 'forget-after',
    kind: 'text',
    value: 'time',
    help: 'stop allocating after this long without a quorum; on an operator node, also forget members that have been unreachable for this long, which is unsafe if they still run containers',
    otherwise: 'off',
  },
  {
    key: 'hold-down',
    kind: 'text',
    value: 'time',
    help: 'how long the addresses of a forgotten node are not allocated again',
    sameAs: 'rest',
  },
  {
    key: 'rest',
    kind: 'text',
    value: 'time',
    help: 'another name for hold-down',
  },
  {
    key: 'checkpoint-entries',
    kind: 'count',
    value: 'n',
    help: 'a checkpoint is due at this many log entries plus one per member, and at least four per member; at most 1000000',
  },
  {
    key: 'checkpoint-interval',
    kind: 'text',
    value: 'time',
    help: 'the shortest time between two checkpoints; at least 1s',
  },
];

/** All of them: what a configuration file may say. */
export const allOptions: readonly OptionSpec[] = [
  ...commonOptions,
  ...initOptions,
  ...nodeOptions,
  ...daemonOptions,
];

/** The environment variable of an option. */
export function variableOf(key: string): string {
  return `HEDGEROW_${key.toUpperCase().replaceAll('-', '_')}`;
}
