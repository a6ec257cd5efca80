/** The shapes of answers about single addresses, for the OpenAPI description. */
import * as z from 'zod';
import type {
  AddressDetail,
  AddressHolder,
  BlockReport,
  DroppedName,
  GcReport,
  LossReport,
  ReleaseReport,
} from '../contract/addresses.ts';
import { count } from './schemas.ts';

const holder: z.ZodType<AddressHolder> = z.object({
  network: z.string(),
  container: z.string(),
  interface: z.string(),
  claim: z.string(),
  pod: z.string().exactOptional(),
  since: z.string().exactOptional(),
  netns: z.string().exactOptional(),
  netnsState: z.enum(['present', 'gone', 'unknown']),
});

/** `GET /v1/address` */
export const addressDetailSchema: z.ZodType<AddressDetail> = z.object({
  address: z.string(),
  pool: z.string().exactOptional(),
  block: z.string().exactOptional(),
  blockState: z.enum(['open', 'draining', 'absent']).exactOptional(),
  reserved: z.string().exactOptional(),
  holder: holder.exactOptional(),
  holdDownLeftMs: count.exactOptional(),
  holdDownExtended: z.literal(true).exactOptional(),
  restLeftMs: count.exactOptional(),
  keptLeftMs: count.exactOptional(),
  keptFor: z.string().exactOptional(),
  owner: z
    .object({
      member: z.string(),
      name: z.string(),
      prefix: z.string(),
      version: count,
      disputed: z.boolean(),
      isSelf: z.boolean(),
    })
    .exactOptional(),
});

/** `GET /v1/block` */
export const blockSchema: z.ZodType<BlockReport> = z.object({
  pool: z.string(),
  block: z.string(),
  addresses: z.array(
    z.object({
      address: z.string(),
      state: z.enum(['used', 'resting', 'reserved']),
      reason: z.string().exactOptional(),
      holder: z
        .object({
          network: z.string(),
          container: z.string(),
          interface: z.string(),
          pod: z.string().exactOptional(),
        })
        .exactOptional(),
    }),
  ),
});

/** `POST /v1/address/release` */
export const releaseSchema: z.ZodType<ReleaseReport> = z.object({
  address: z.string(),
  pool: z.string(),
  probeExempt: z.literal(true).exactOptional(),
  foreignMac: z.string().exactOptional(),
  holder,
});

/** `POST /v1/address/drop-name` */
export const droppedNameSchema: z.ZodType<DroppedName> = z.object({
  address: z.string(),
  pool: z.string(),
  wasInUse: z.boolean(),
});

/** `POST /v1/gc` */
export const gcSchema: z.ZodType<GcReport> = z.object({
  dryRun: z.boolean(),
  leaks: z.array(
    z.object({
      address: z.string().exactOptional(),
      pool: z.string().exactOptional(),
      network: z.string(),
      container: z.string(),
      interface: z.string(),
      netns: z.string(),
      state: z.enum(['freed', 'due', 'waiting', 'kept']),
      reason: z.string(),
    }),
  ),
  swept: z.object({ entries: count, leftovers: count }),
});

/** `GET` and `POST /v1/run-dir/loss` */
export const lossSchema: z.ZodType<LossReport> = z.object({
  lost: z.array(
    z.object({
      pool: z.string(),
      prefix: z.string(),
      lost: z.enum(['block', 'entries', 'notes', 'record']),
    }),
  ),
  inUse: z.string().exactOptional(),
  unseen: z.string().exactOptional(),
});
