/** What a valid configuration is. Keys are those of the file; `Config` is what the program reads. */

import { isAbsolute } from 'node:path';
import { formatAddress, parseAddress } from '@hedgerow/core/address';
import { defaultRunDir } from '@hedgerow/core/claims';
import { maxOfflineBlocks } from '@hedgerow/core/internal/defaults';
import { highestWatermarks, parseDuration } from '@hedgerow/core/pool';
import * as z from 'zod';
import { defaultListen, parseAgentAddress } from '../../transport/agentAddress.ts';
import { defaultStateDir } from './places.ts';
import { clashesOf, type Related } from './relations.ts';

/** How much the agent says on stderr. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'silent';

/** Whether the agent writes routes to remote prefixes into the kernel. */
type RouteMode = 'none' | 'host-gw';

/** Whether the agent frees addresses of containers that are gone. */
type LeakMode = 'on' | 'off';

/** All options, with defaults filled in. */
export interface Config {
  readonly state: string;
  readonly run: string;
  readonly logLevel: LogLevel;
  readonly json: boolean;
  /** What a new cluster is; nothing of it matters later. */
  readonly newCluster: NewCluster;
  /** Multiaddrs. */
  readonly listen: readonly string[];
  /** Multiaddrs; empty means: what we listen on. */
  readonly advertise: readonly string[];
  /** Empty means: the host name. */
  readonly name: string;
  readonly zone: string;
  /** Empty means: found from the interfaces. */
  readonly nodeAddress: readonly string[];
  /** Multiaddrs of members to dial beside the known ones. */
  readonly peer: readonly string[];
  readonly routes: RouteMode;
  /** Whether traffic between pools is exempt from masquerading. Absent: the agent leaves the firewall alone. */
  readonly preserveSource?: 'on' | 'off';
  readonly leakCollection: LeakMode;
  /** Absent means `off`. */
  readonly probeAddresses?: 'on' | 'off';
  readonly holdDownProbe?: 'on' | 'off';
  /** Listener for health checks, `host:port`. */
  readonly http: string | undefined;
  /** Listener for the live map, `host:port`. */
  readonly ui: string | undefined;
  /** A file with a token, for a node that was forgotten. */
  readonly rejoin: string | undefined;
  /** The time after which an operator node forgets an unreachable member. Absent: never. */
  readonly forgetAfterMs?: number;
  /** Absent means none. */
  readonly offlineBlocks?: number;
  readonly tuning: TuningConfig;
}

/** What `init` makes. */
interface NewCluster {
  /** As people write them: `default=10.244.0.0/16`. */
  readonly pools: readonly string[];
  readonly cluster: string;
  /** A file with them. */
  readonly founders?: string;
  /** So many nodes it is meant for. */
  readonly members?: number;
  /** Keys beside the one that `init` makes. */
  readonly authorities: readonly string[];
}

/** What differs from the defaults. Times in milliseconds. */
interface TuningConfig {
  readonly lowFree?: number;
  readonly highFree?: number;
  readonly reserveBlocks?: number;
  readonly heartbeatMs?: number;
  readonly reclaimMs?: number;
  readonly forgetRestMs?: number;
  readonly checkpointEntries?: number;
  readonly checkpointMs?: number;
}

/** Agents look at their run directory once a second: a plugin must not take that for silence. */
const minRestMs = 4_000;

/** unix(7): a path of 108 bytes with its end. The agent listens on `api.sock` in the run directory. */
const maxRunBytes = 107 - '/api.sock'.length;

function tooLongText({ input }: { readonly input?: unknown }): string {
  const length = Buffer.byteLength(String(input));
  return `is ${length} bytes long, and the limit is ${maxRunBytes} because the run directory contains the agent's Unix socket. Choose a shorter path`;
}

function isMultiaddr(text: string): boolean {
  try {
    parseAgentAddress(text);
    return true;
  } catch {
    return false;
  }
}

const directory = z.string().refine(isAbsolute, 'must be an absolute path');
const multiaddr = z
  .string()
  .max(256, 'must have at most 256 characters')
  .refine(
    isMultiaddr,
    'must be HOST:PORT or a multiaddr, such as 192.0.2.1:4710, [2001:db8::1]:4710 or /ip4/192.0.2.1/tcp/4710',
  );
/** Yields it as everybody writes it. */
const address = z.string().transform((text, context) => {
  const parsed = parseAddress(text);
  if (parsed.ok) return formatAddress(parsed.value);
  context.addIssue('must be an IP address without a prefix length');
  return z.NEVER;
});
/** Others take no more in an announcement. */
const announced = { most: 64, error: 'must have at most 64 entries' };
/** Without a host it means all interfaces. */
const endpoint = z
  .string()
  .regex(
    /^(\[[0-9a-f:]+\]|[^\s:]*):\d{1,5}$/i,
    'must be HOST:PORT (such as 127.0.0.1:9470), :PORT for all interfaces, or off',
  )
  .refine((text) => !(Number(text.split(':').at(-1)) > 65_535), 'must have a port from 0 to 65535');
/** Yields milliseconds. */
const duration = z.string('must be a duration, such as 5s').transform((text, context) => {
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= 1000) return ms;
  context.addIssue('must be a duration of at least 1s with a unit, such as 90s, 5m or 1h30m');
  return z.NEVER;
});
const label = z
  .string()
  .regex(/^[\w.-]{0,63}$/, 'must be at most 63 letters, digits, ".", "_" or "-"');
/** As long as the name of a host may be. */
const name = z
  .string()
  .regex(/^[\w.-]{0,253}$/, 'must be at most 253 letters, digits, ".", "_" or "-"');

const options = z.strictObject({
  state: directory.default(defaultStateDir),
  run: directory
    .refine((path) => Buffer.byteLength(path) <= maxRunBytes, { error: tooLongText })
    .default(defaultRunDir),
  'log-level': z.enum(['debug', 'info', 'warn', 'error', 'silent']).default('info'),
  json: z.boolean().default(false),
  pool: z.array(z.string()).default([]),
  cluster: z.string().default('hedgerow'),
  founders: z.string().optional(),
  members: z.int().min(1).max(1_000_000).optional(),
  authority: z.array(z.string()).default([]),
  listen: z
    .array(multiaddr, 'must be a list, such as [0.0.0.0:4710]')
    .min(1)
    .default([...defaultListen]),
  advertise: z.array(multiaddr).max(announced.most, announced.error).default([]),
  name: name.default(''),
  zone: label.default(''),
  'node-address': z.array(address).max(announced.most, announced.error).default([]),
  peer: z.array(multiaddr).default([]),
  routes: z.enum(['none', 'host-gw']).default('none'),
  'preserve-source': z.enum(['on', 'off']).optional(),
  'leak-collection': z.enum(['on', 'off']).default('on'),
  'probe-addresses': z.enum(['on', 'off']).optional(),
  'hold-down-probe': z.enum(['on', 'off']).optional(),
  http: endpoint.optional(),
  ui: endpoint.optional(),
  rejoin: z.string().optional(),
  // With 0 a node would wait for a first wish before it takes its first block, and never be ready.
  'low-free': z.int().min(1).max(highestWatermarks.lowFree).optional(),
  'high-free': z.int().min(0).max(highestWatermarks.highFree).optional(),
  'reserve-blocks': z.int().min(0).max(highestWatermarks.reserveBlocks).optional(),
  'offline-blocks': z.int().min(0).max(maxOfflineBlocks).optional(),
  heartbeat: duration.optional(),
  'reclaim-delay': duration.optional(),
  'forget-after': duration.optional(),
  'checkpoint-entries': z.int().min(1).max(1_000_000).optional(),
  'checkpoint-interval': duration.optional(),
  rest: duration
    .refine(
      (ms) => ms >= minRestMs,
      `must be at least ${minRestMs / 1000}s: the plugin stops allocating when the agent has been silent for half of the hold-down`,
    )
    .optional(),
});

/** The options by their file keys. Unknown keys are found before this is applied. */
export const fileSchema: z.ZodType<FileConfig> = options.superRefine((file, context) => {
  for (const { key, message } of clashesOf(file)) {
    context.addIssue({ code: 'custom', path: [key], message });
  }
});

/** What `fileSchema` yields. */
interface FileConfig extends Related {
  readonly state: string;
  readonly run: string;
  readonly 'log-level': LogLevel;
  readonly json: boolean;
  readonly pool: readonly string[];
  readonly cluster: string;
  readonly founders?: string | undefined;
  readonly members?: number | undefined;
  readonly authority: readonly string[];
  readonly listen: readonly string[];
  readonly advertise: readonly string[];
  readonly name: string;
  readonly zone: string;
  readonly 'node-address': readonly string[];
  readonly peer: readonly string[];
  readonly routes: RouteMode;
  readonly 'preserve-source'?: 'on' | 'off' | undefined;
  readonly 'leak-collection': LeakMode;
  readonly 'hold-down-probe'?: 'on' | 'off' | undefined;
  readonly 'probe-addresses'?: 'on' | 'off' | undefined;
  readonly http?: string | undefined;
  readonly ui?: string | undefined;
  readonly rejoin?: string | undefined;
  readonly 'reserve-blocks'?: number | undefined;
  readonly 'offline-blocks'?: number | undefined;
  /** Milliseconds. */
  readonly rest?: number | undefined;
  readonly 'checkpoint-entries'?: number | undefined;
  /** Milliseconds. */
  readonly 'checkpoint-interval'?: number | undefined;
}

/** Renames the file's keys to the program's. */
export function toConfig(file: FileConfig): Config {
  return {
    state: file.state,
    run: file.run,
    logLevel: file['log-level'],
    json: file.json,
    newCluster: {
      pools: file.pool,
      cluster: file.cluster,
      ...(file.founders === undefined ? {} : { founders: file.founders }),
      ...(file.members === undefined ? {} : { members: file.members }),
      authorities: file.authority,
    },
    listen: file.listen,
    advertise: file.advertise,
    name: file.name,
    zone: file.zone,
    nodeAddress: file['node-address'],
    peer: file.peer,
    routes: file.routes,
    ...(file['preserve-source'] === undefined ? {} : { preserveSource: file['preserve-source'] }),
    leakCollection: file['leak-collection'],
    ...(file['hold-down-probe'] === undefined ? {} : { holdDownProbe: file['hold-down-probe'] }),
    ...(file['probe-addresses'] === undefined ? {} : { probeAddresses: file['probe-addresses'] }),
    http: file.http,
    ui: file.ui,
    rejoin: file.rejoin,
    ...(file['forget-after'] === undefined ? {} : { forgetAfterMs: file['forget-after'] }),
    ...(file['offline-blocks'] === undefined ? {} : { offlineBlocks: file['offline-blocks'] }),
    tuning: tuningOf(file),
  };
}

function tuningOf(file: FileConfig): TuningConfig {
  const all: Record<keyof TuningConfig, number | undefined> = {
    lowFree: file['low-free'],
    highFree: file['high-free'],
    reserveBlocks: file['reserve-blocks'],
    heartbeatMs: file.heartbeat,
    reclaimMs: file['reclaim-delay'],
    forgetRestMs: file.rest,
    checkpointEntries: file['checkpoint-entries'],
    checkpointMs: file['checkpoint-interval'],
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}
