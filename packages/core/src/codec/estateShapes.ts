// The shapes of estates and of what changes them, as they travel to guardians and lie on disks. What passes
// equals what was written, field by field: the hash that names an estate does not change on the way.
import * as z from 'zod';
import type { Order } from '../entries/order.ts';
import type { Change, Numbered } from '../estate/changes.ts';
import type {
  Estate,
  Guardian,
  GuardianSet,
  HandoverTarget,
  Holding,
  OutboxEntry,
  Stamped,
} from '../estate/types.ts';
import {
  counter,
  hash,
  lastNonce,
  maxGuardians,
  member,
  nonce,
  pool,
  prefix,
  record,
  signature,
} from './fields.ts';

export const guardian: z.ZodType<Guardian> = z.strictObject({ member, store: nonce });

/** Nobody means the owner's own store. */
export const guardianSet: z.ZodType<GuardianSet> = z.strictObject({
  epoch: counter,
  members: z.array(guardian).max(maxGuardians),
});

const target: z.ZodType<HandoverTarget> = z.strictObject({ member, id: nonce });
/** Of an address in a handover. */
export const promisedTo: z.ZodExactOptional<z.ZodType<HandoverTarget>> = z.exactOptional(target);

const holding: z.ZodType<Holding> = z.strictObject({
  pool,
  prefix,
  version: counter,
  record: hash,
  use: z.enum(['reserve', 'committed', 'resting']),
  durableKeys: z.exactOptional(z.string().regex(/^(?:[0-9a-v]{12}:[0-9a-f]{1,32}(?: (?!$)|$))+$/)),
  promisedTo,
});

const numbered = { to: member, counter, record };
const rest = z.exactOptional(z.literal(true));
/** Of a grant or a floor. 0 is written by leaving it out. */
export const generation: z.ZodExactOptional<z.ZodType<number>> = z.exactOptional(z.int().min(1));
const outboxEntry: z.ZodType<OutboxEntry> = z.strictObject({
  ...numbered,
  rest,
  generation,
  promisedTo,
});
const counters = z.record(member, counter);

/** All that one member owns. */
export const estate: z.ZodType<Estate> = z.strictObject({
  member,
  holdings: z.array(holding),
  out: counters,
  in: counters,
  generations: z.exactOptional(z.record(member, z.strictObject({ floor: counter, last: counter }))),
  floor: generation,
  durableSerial: z.exactOptional(counter),
  outbox: z.array(outboxEntry),
  guardians: guardianSet,
  bootNonce: lastNonce,
  sealed: z.exactOptional(z.literal(true)),
  shut: z.exactOptional(z.array(member).min(1)),
  unpublished: z.exactOptional(z.array(record).min(1)),
});

/** An operator's word that a member is forgotten. */
export const order: z.ZodType<Order> = z.strictObject({ by: member, signature });

const onward: z.ZodType<Numbered & Stamped> = z.strictObject({ ...numbered, generation });
const heir = { to: member, counter, records: z.array(record), generation };
const block = { pool, block: prefix };

/** One change of an estate. Whether it applies is `applyChange`'s question. */
export const change: z.ZodType<Change> = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('boot'), bootNonce: nonce }),
  z.strictObject({ kind: z.literal('commit'), ...block }),
  z.strictObject({ kind: z.literal('release'), ...block }),
  z.strictObject({ kind: z.literal('yield'), pool, prefix }),
  z.strictObject({ kind: z.literal('grant'), ...numbered, generation, promisedTo }),
  z.strictObject({
    kind: z.literal('accept'),
    from: member,
    counter,
    record,
    rest,
    generation,
    promisedTo,
  }),
  z.strictObject({
    kind: z.enum(['promise', 'cancelPromise']),
    ...block,
    promisedTo: target,
    rest,
  }),
  z.strictObject({
    kind: z.enum(['bindDurable', 'unbindDurable']),
    ...block,
    key: z.string().regex(/^[0-9a-v]{12}$/),
    offset: z.string().regex(/^(?:0|[1-9a-f][0-9a-f]{0,31})$/),
  }),
  z.strictObject({ kind: z.literal('acknowledged'), to: member, counter }),
  z.strictObject({ kind: z.literal('addPool'), record }),
  z.strictObject({ kind: z.literal('coalesce'), record }),
  z.strictObject({
    kind: z.literal('reclaim'),
    ...heir,
    isPartial: z.exactOptional(z.literal(true)),
  }),
  z.strictObject({
    kind: z.literal('seal'),
    ...heir,
    now: z.exactOptional(z.literal(true)),
    order: z.exactOptional(order),
    releaseDurable: z.exactOptional(counter),
  }),
  z.strictObject({ kind: z.literal('takeBack'), ...numbered, onward: z.exactOptional(onward) }),
  z.strictObject({ kind: z.literal('rested'), pool, prefix }),
  z.strictObject({ kind: z.literal('prune'), member }),
  z.strictObject({ kind: z.literal('dropCounter'), member }),
  z.strictObject({ kind: z.literal('shut'), member }),
  z.strictObject({
    kind: z.literal('inherit'),
    from: member,
    counter,
    records: z.array(record).min(1),
    rest,
  }),
  z.strictObject({ kind: z.literal('published'), records: z.array(hash) }),
]);
