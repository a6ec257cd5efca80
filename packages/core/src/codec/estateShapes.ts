// Schemas of estates and their changes, on the wire and on disk. Parsing preserves every field exactly, so an estate's
// hash does not change in transit.
import * as z from 'zod';
import type { Order } from '../entries/order.ts';
import type { Change, NumberedGrant } from '../estate/changes.ts';
import type {
  DurableFields,
  Estate,
  Guardian,
  GuardianSet,
  HandoverTarget,
  Holding,
  OutboxEntry,
  Stamped,
} from '../estate/types.ts';
import {
  bootNonceOrEmpty,
  counter,
  hash,
  maxGuardians,
  member,
  nonce,
  pool,
  prefix,
  record,
  signature,
} from './fields.ts';

export const guardian: z.ZodType<Guardian> = z.strictObject({ member, store: nonce });

/** The schema of a set of guardians. An empty `members` means that only the owner's database stores the register. */
export const guardianSet: z.ZodType<GuardianSet> = z.strictObject({
  epoch: counter,
  members: z.array(guardian).max(maxGuardians),
});

const handoverTarget: z.ZodType<HandoverTarget> = z.strictObject({ member, id: nonce });
/** The recipient of an address that is in a handover. */
export const promisedTo: z.ZodExactOptional<z.ZodType<HandoverTarget>> =
  z.exactOptional(handoverTarget);

/** The durable addresses of a block. */
export const durableFields: Record<keyof DurableFields, z.ZodExactOptional<z.ZodString>> = {
  durableKeys: z.exactOptional(
    z.string().regex(/^(?:[0-9a-v]{12}(?:-\d{1,5})?:[0-9a-f]{1,32}(?: (?!$)|$))+$/),
  ),
  durableNames: z.exactOptional(z.string()),
};

const holding: z.ZodType<Holding> = z.strictObject({
  pool,
  prefix,
  version: counter,
  record: hash,
  use: z.enum(['reserve', 'committed', 'resting']),
  ...durableFields,
  promisedTo,
});

const grantFields = { to: member, counter, record };
const holdDownFlag = z.exactOptional(z.literal(true));
/** The checkpoint generation of a grant or a floor. 0 is encoded by omitting the field. */
export const generation: z.ZodExactOptional<z.ZodType<number>> = z.exactOptional(z.int().min(1));
const outboxEntry: z.ZodType<OutboxEntry> = z.strictObject({
  ...grantFields,
  rest: holdDownFlag,
  generation,
  promisedTo,
  ...durableFields,
});
const counters = z.record(member, counter);

/** The schema of an estate. */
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
  bootNonce: bootNonceOrEmpty,
  sealed: z.exactOptional(z.literal(true)),
  shut: z.exactOptional(z.array(member).min(1)),
  unpublished: z.exactOptional(z.array(record).min(1)),
});

/** An operator's signed order to forget a member. */
export const order: z.ZodType<Order> = z.strictObject({ by: member, signature });

const forwardedGrant: z.ZodType<NumberedGrant & Stamped> = z.strictObject({
  ...grantFields,
  generation,
});
const heirFields = { to: member, counter, records: z.array(record), generation };
const blockFields = { pool, block: prefix };

/** One change of an estate. `applyChange` checks whether it is allowed. */
export const change: z.ZodType<Change> = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('boot'), bootNonce: nonce }),
  z.strictObject({ kind: z.literal('commit'), ...blockFields }),
  z.strictObject({ kind: z.literal('release'), ...blockFields }),
  z.strictObject({ kind: z.literal('yield'), pool, prefix }),
  z.strictObject({
    kind: z.literal('grant'),
    ...grantFields,
    rest: holdDownFlag,
    generation,
    promisedTo,
    ...durableFields,
  }),
  z.strictObject({
    kind: z.literal('accept'),
    from: member,
    counter,
    record,
    rest: holdDownFlag,
    generation,
    promisedTo,
    ...durableFields,
  }),
  z.strictObject({
    kind: z.enum(['promise', 'cancelPromise']),
    ...blockFields,
    promisedTo: handoverTarget,
    rest: holdDownFlag,
  }),
  z.strictObject({
    kind: z.enum(['bindDurable', 'unbindDurable', 'nameDurable']),
    ...blockFields,
    key: z.string().regex(/^[0-9a-v]{12}(?:-\d{1,5})?$/),
    durableName: z.exactOptional(z.string().regex(/^[^ ]{1,768}$/)),
    offset: z.string().regex(/^(?:0|[1-9a-f][0-9a-f]{0,31})$/),
  }),
  z.strictObject({ kind: z.literal('acknowledged'), to: member, counter }),
  z.strictObject({ kind: z.literal('addPool'), record }),
  z.strictObject({ kind: z.literal('coalesce'), record }),
  z.strictObject({
    kind: z.literal('reclaim'),
    ...heirFields,
    isPartial: z.exactOptional(z.literal(true)),
  }),
  z.strictObject({
    kind: z.literal('seal'),
    ...heirFields,
    now: z.exactOptional(z.literal(true)),
    order: z.exactOptional(order),
    releaseDurable: z.exactOptional(counter),
    keepsDurable: z.exactOptional(z.literal(true)),
  }),
  z.strictObject({
    kind: z.literal('takeBack'),
    ...grantFields,
    onward: z.exactOptional(forwardedGrant),
  }),
  z.strictObject({ kind: z.literal('rested'), pool, prefix }),
  z.strictObject({ kind: z.literal('prune'), member }),
  z.strictObject({ kind: z.literal('dropCounter'), member }),
  z.strictObject({ kind: z.literal('shut'), member }),
  z.strictObject({
    kind: z.literal('inherit'),
    from: member,
    counter,
    records: z.array(record).min(1),
    rest: holdDownFlag,
  }),
  z.strictObject({ kind: z.literal('published'), records: z.array(hash) }),
]);
