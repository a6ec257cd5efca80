/** The shapes of all answers, for the OpenAPI description. Their types are those of the reports. */

import { alarms } from '@hedgerow/core/internal/diagnostics';
import * as z from 'zod';
import type { AddressReport } from '../contract/addresses.ts';
import type { CheckpointReport } from '../contract/checkpoints.ts';
import type { MigrationReport } from '../contract/migrations.ts';
import type { MapReport, Status, StatusAlarm } from '../contract/status.ts';

/** What every refusal of the API says. */
interface ErrorAnswer {
  readonly code: string;
  readonly message: string;
}

const alarmCodes = Object.keys(alarms) as readonly StatusAlarm['code'][];

/** What an alarm and a waiting entry have beside code and message. */
const diagnostic = {
  cause: z.string().exactOptional(),
  args: z.record(z.string(), z.unknown()).exactOptional(),
  title: z.string().exactOptional(),
  severity: z.enum(['critical', 'warning', 'info']).exactOptional(),
  impact: z.string().exactOptional(),
  steps: z.array(z.string()).exactOptional(),
  runbook: z.string().exactOptional(),
};

/** How many of something. */
export const count: z.ZodType<number> = z.int().min(0);

/** What a node waits for, and why. */
export const waiting: z.ZodType<Status['waiting']> = z.array(
  z.object({
    code: z.string(),
    pool: z.string().exactOptional(),
    member: z.string().exactOptional(),
    message: z.string(),
    ...diagnostic,
  }),
);

const phase = z.enum(['joining', 'ready', 'isolated', 'quarantined', 'leaving']);

const holding = z.object({
  prefix: z.string(),
  version: count,
  use: z.enum(['reserve', 'committed', 'resting']),
  used: count,
  size: count,
  usable: count.exactOptional(),
  closed: z.boolean().exactOptional(),
});

const poolStatus = z.object({
  name: z.string(),
  prefix: z.string(),
  blockLength: count,
  holdings: z.array(holding),
  free: z.object({ committed: count, reserve: count }),
  disabled: z.literal(true).exactOptional(),
  holdDownLeftMs: count.exactOptional(),
  holdDownExtended: z.literal(true).exactOptional(),
});

/** One of `GET /v1/migrations`. */
export const migrationSchema: z.ZodType<MigrationReport> = z.object({
  pool: z.string(),
  state: z.enum(['open', 'ended']),
  generation: count,
  range: z.array(z.string()),
  fenced: z.array(z.string()),
  fencedAddresses: count,
  members: z.array(
    z.object({
      member: z.string(),
      name: z.string(),
      stage: z.enum(['none', 'importing', 'imported', 'returned']),
      isConfirmed: z.boolean(),
      isGone: z.boolean(),
      own: z.array(z.string()),
      held: z.array(z.string()),
      heldByHost: z.array(z.string()).exactOptional(),
    }),
  ),
});

const named = z.array(z.object({ member: z.string(), name: z.string() }));

/** `POST /v1/checkpoint/take` */
export const checkpointSchema: z.ZodType<CheckpointReport> = z.object({
  generation: count,
  id: z.string().exactOptional(),
  entries: count,
  dueAt: count,
  isOverdue: z.boolean(),
  waitsFor: named,
  offered: z.object({ generation: count, id: z.string(), members: named }).exactOptional(),
});

/** `GET /v1/status` */
export const statusSchema: z.ZodType<Status> = z.object({
  member: z.string(),
  name: z.string(),
  cluster: z.string(),
  network: z.string(),
  zone: z.string(),
  version: z.string(),
  upMs: count,
  listen: z.array(z.string()),
  routes: z.enum(['none', 'host-gw']),
  state: phase,
  pools: z.array(poolStatus),
  foreign: z
    .array(
      z.object({
        address: z.string(),
        pool: z.string(),
        mac: z.string(),
        device: z.string(),
        lastSeen: z.string().exactOptional(),
        container: z.string().exactOptional(),
      }),
    )
    .exactOptional(),
  offline: z
    .object({
      wanted: count,
      blocks: z.array(z.object({ pool: z.string(), prefix: z.string() })),
      state: z.enum(['standby', 'in-use', 'expired', 'clock-behind', 'unconfirmed']),
      until: z.string().exactOptional(),
    })
    .exactOptional(),
  guardians: z.object({
    epoch: count,
    members: z.array(z.string()),
    quorum: count,
    reachable: count,
    connections: z.array(
      z.object({ member: z.string(), name: z.string(), connected: z.boolean() }),
    ),
  }),
  peers: z.array(
    z.object({
      member: z.string(),
      name: z.string(),
      connected: z.boolean(),
      lastHeardMs: z.number().nullable(),
      gone: z.boolean().exactOptional(),
      apart: z.boolean().exactOptional(),
      revoked: z.boolean().exactOptional(),
      forgetInMs: z.number().exactOptional(),
    }),
  ),
  waiting,
  alarms: z.array(
    z.object({
      code: z.enum(alarmCodes),
      message: z.string(),
      records: z.array(z.string()).exactOptional(),
      ...diagnostic,
    }),
  ),
  warnings: z.array(z.string()).exactOptional(),
  membershipWarnings: z.array(z.string()).exactOptional(),
  migrations: z.array(migrationSchema).exactOptional(),
  checkpoint: checkpointSchema.exactOptional(),
});

const poolMap = z.object({
  name: z.string(),
  prefix: z.string(),
  blockLength: count,
  range: z.array(z.string()).exactOptional(),
  pieces: z.array(
    z.object({
      prefix: z.string(),
      version: count,
      owner: z.string(),
      disputed: z.boolean(),
    }),
  ),
  shares: z.array(
    z.object({
      member: z.string(),
      name: z.string(),
      addresses: count,
      share: z.number().min(0).max(1),
    }),
  ),
});

/** `GET /v1/map` */
export const mapSchema: z.ZodType<MapReport> = z.object({
  network: z.string(),
  member: z.string(),
  pools: z.array(poolMap),
});

/** `GET /v1/addresses` */
export const addressesSchema: z.ZodType<readonly AddressReport[]> = z.array(
  z.object({
    address: z.string(),
    pool: z.string(),
    block: z.string(),
    network: z.string(),
    container: z.string(),
    interface: z.string(),
    pod: z.string().exactOptional(),
  }),
);

/** Every 4xx and 5xx. */
export const errorSchema: z.ZodType<ErrorAnswer> = z.object({
  code: z.string(),
  message: z.string(),
});
