/**
 * Reads the members from a replicated set that release 0.1.0 stored. The updates come from a node's own database, so
 * their signatures were checked before they were stored. Nothing here uses today's codecs, which may change.
 */
import { decode } from 'cborg';
import { ContentBinary, decodeUpdate, Item } from 'yjs';
import * as z from 'zod';
import { ok, type Result, refuse } from '../result.ts';

/** The members according to a replicated set that release 0.1.0 stored. */
export interface V010Members {
  /** Names by member id; '' for an owner that never announced itself. */
  readonly names: ReadonlyMap<string, string>;
  /** Members that left or were forgotten. */
  readonly gone: ReadonlySet<string>;
}

const bytesSchema = z.instanceof(Uint8Array);
const envelopeSchema = z.tuple([z.string(), z.string(), bytesSchema, bytesSchema]);
const entrySchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('member'),
    body: z.object({ member: z.string(), sequence: z.number(), name: z.string() }),
  }),
  z.object({ type: z.literal('ownership'), body: z.object({ owner: z.string() }) }),
  z.object({
    type: z.literal('register'),
    body: z.object({ owner: z.string(), certificate: bytesSchema }),
  }),
]);
/**
 * Parses a certificate or an override into true if it ends its register. A seal does, and so does an override without
 * `next`. An override with `next` returns the register to its owner.
 */
const isRegisterEndedSchema = z.union([
  z.object({ head: z.object({ sealed: z.boolean() }) }).transform(({ head }) => head.sealed),
  z
    .object({ kind: z.literal('override'), next: z.unknown().optional() })
    .transform(({ next }) => next === undefined),
]);

/**
 * Reads the members from the updates that release 0.1.0 stored. Refuses with `malformed-entry` if it cannot decode an
 * update.
 */
export function readV010Members(updates: readonly Uint8Array[]): Result<V010Members> {
  const announcements = new Map<string, { readonly sequence: number; readonly name: string }>();
  const departed = new Set<string>();
  try {
    for (const { type, body } of updates.flatMap(entriesIn)) {
      if (type === 'register' && isRegisterEndedSchema.parse(decode(body.certificate)))
        departed.add(body.owner);
      const [member, announcement] =
        type === 'member' ? [body.member, body] : [body.owner, { sequence: 0, name: '' }];
      if (announcement.sequence >= (announcements.get(member)?.sequence ?? 0))
        announcements.set(member, announcement);
    }
  } catch (error) {
    return refuse('malformed-entry', `an update is not understood: ${(error as Error).message}`);
  }
  return ok({
    names: new Map([...announcements].map(([member, { name }]) => [member, name])),
    gone: departed,
  });
}

function entriesIn(update: Uint8Array): readonly z.infer<typeof entrySchema>[] {
  return decodeUpdate(update).structs.flatMap((struct) => {
    // Skip structs without content, which Yjs writes for gaps in a publisher's clocks.
    if (!(struct instanceof Item)) return [];
    if (!(struct.content instanceof ContentBinary)) throw new Error('it holds no entry');
    const [, , , payload] = envelopeSchema.parse(decode(struct.content.content));
    return [entrySchema.parse(decode(payload))];
  });
}
