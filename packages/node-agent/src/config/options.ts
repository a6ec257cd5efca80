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
}

/** Options that every command takes. */
export const commonOptions: readonly OptionSpec[] = [
  { key: 'state', kind: 'text', value: 'dir', help: 'key, genesis and database (0700)' },
  { key: 'run', kind: 'text', value: 'dir', help: 'run directory, which the CNI plugin reads' },
  { key: 'log-level', kind: 'text', value: 'level', help: 'debug, info, warn, error or silent' },
  { key: 'json', kind: 'switch', help: 'answer in JSON' },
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
  { key: 'cluster', kind: 'text', value: 'name', help: 'name of the cluster, for people' },
  {
    key: 'founders',
    kind: 'text',
    value: 'file',
    help: 'YAML list of {member, prefixes: [{pool, prefix}]}',
    otherwise: 'this node alone',
  },
  {
    key: 'members',
    kind: 'count',
    value: 'n',
    help: 'how many nodes it is meant for: warns when pools are too small',
  },
  {
    key: 'authority',
    kind: 'list',
    value: 'key',
    help: 'another authority, as "hedgerow authority create" prints it (repeatable)',
  },
];

/** Options that say how a node is reached. */
export const nodeOptions: readonly OptionSpec[] = [
  { key: 'listen', kind: 'list', value: 'multiaddr', help: 'address to listen on (repeatable)' },
  {
    key: 'advertise',
    kind: 'list',
    value: 'multiaddr',
    help: 'address others dial, as tokens name it (repeatable)',
    otherwise: 'each address of this host that others can reach',
  },
  {
    key: 'name',
    kind: 'text',
    value: 'name',
    help: 'name of this node, for people',
    otherwise: 'the host name',
  },
  { key: 'zone', kind: 'text', value: 'zone', help: 'failure domain of this node' },
  {
    key: 'node-address',
    kind: 'list',
    value: 'address',
    help: 'address of this host that other nodes route pods to (repeatable)',
    otherwise: 'found from the interfaces',
  },
];

/** Options of the running daemon only. */
export const daemonOptions: readonly OptionSpec[] = [
  {
    key: 'peer',
    kind: 'list',
    value: 'multiaddr',
    help: 'address of a member to dial, when all known ones are out of date (repeatable)',
  },
  {
    key: 'routes',
    kind: 'text',
    value: 'mode',
    help: 'none, or host-gw: a route per remote prefix',
  },
  {
    key: 'leak-collection',
    kind: 'text',
    value: 'mode',
    help: 'on, or off: free addresses whose container’s namespace is gone',
  },
  {
    key: 'http',
    kind: 'text',
    value: 'host:port',
    help: 'serve /healthz, /readyz and /metrics here',
  },
  {
    key: 'ui',
    kind: 'text',
    value: 'host:port',
    help: 'serve the live map here, to browsers that know its address (127.0.0.1:4711)',
  },
  {
    key: 'low-free',
    kind: 'count',
    value: 'n',
    help: 'get a block when fewer addresses of a pool are free; goes before what the pool says',
  },
  {
    key: 'high-free',
    kind: 'count',
    value: 'n',
    help: 'give empty blocks back above this many free; goes before what the pool says',
  },
  {
    key: 'reserve-blocks',
    kind: 'count',
    value: 'n',
    help: 'blocks of each pool to keep at hand in reserve; goes before what the pool says',
  },
  {
    key: 'rejoin',
    kind: 'text',
    value: 'file',
    help: 'once this node was forgotten and its containers have ended, join again by the token in this file',
  },
  {
    key: 'heartbeat',
    kind: 'text',
    value: 'time',
    help: 'pause between signs of life to the guardians of this node',
  },
  {
    key: 'reclaim-delay',
    kind: 'text',
    value: 'time',
    help: 'silence after which a node loses what it has in reserve',
  },
  {
    key: 'rest',
    kind: 'text',
    value: 'time',
    help: 'how long the addresses of a forgotten node rest',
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
