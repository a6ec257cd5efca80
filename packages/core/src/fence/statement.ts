/** Encodes and signs fence statements. Each travels in an envelope: see `entries/envelope.ts`. */
import { decode, encode } from 'cborg';
import * as z from 'zod';
import { bitsOf, enclosingPrefix, type Family, type Prefix } from '../address/index.ts';
import { concat, utf8 } from '../crypto/bytes.ts';
import type { MemberId, NetworkId, Signer, Verify } from '../crypto/types.ts';
import { maxCertificateBytes } from '../entries/entryShape.ts';
import { bytesField, readEnvelope, signEnvelope } from '../entries/envelope.ts';
import { poolShape } from '../entries/propertiesShape.ts';
import { maxVersion } from '../entries/shapeFields.ts';
import type { SignedEntry, SignedRegister } from '../entries/types.ts';

/** A node's progress in a migration. `returned` means that its old allocator runs again after an undo. */
type MigrationStage = 'none' | 'importing' | 'imported' | 'returned';

/** Pairs of a member's short id (`shortMemberId`) and a counter. */
export type MemberCounters = readonly (readonly [tag: string, count: number])[];

/** A member's complete migration state for one pool. Its statement with the highest sequence replaces all others. */
export interface Statement {
  readonly pool: string;
  /** The pool's epoch, which tells it from a removed pool of the same name. Absent for 0. */
  readonly epoch?: number;
  readonly sequence: number;
  /** Counts the migrations of the pool, from 1. */
  readonly generation: number;
  /**
   * The prefixes that the member fences for the old allocator. A member sets them both to begin a migration and to
   * confirm one.
   */
  readonly range: readonly Prefix[];
  /**
   * The part of `range` that stays fenced even if members had allocations in the pool before the migration. Other
   * members obey this field only in an operator's statement.
   */
  readonly ordered: readonly Prefix[];
  /** True if the migration has ended. Other members accept this only from an operator. */
  readonly isEnded: boolean;
  /** The member had allocations in the pool before it learned of any migration. */
  readonly isInUse: boolean;
  readonly stage: MigrationStage;
  /** Ranges that only this node's old allocator used. This node alone allocates there until the migration ends. */
  readonly own: readonly Prefix[];
  /** Single addresses that are live on this node without a claim. */
  readonly held: readonly Prefix[];
  /**
   * The short ids of members that this node has granted space to, and that had not confirmed the fence. Other nodes may
   * not know these members yet.
   */
  readonly recipients: readonly string[];
  /** How often this node has returned to its old allocator. */
  readonly returns: number;
  /**
   * In an operator's statement, how often it has seen each other member return to its old allocator. This shows such a
   * member that the operator will not end the migration unaware of that return.
   */
  readonly returnsSeen: MemberCounters;
  /**
   * In an operator's statement that ends a migration, the other members that have held addresses, each with the
   * sequence number of its fence statement. A node lifts the fence on the range only once it has those statements.
   */
  readonly holders: MemberCounters;
  /**
   * In an operator's statement, the short ids (`shortMemberId`) of departed members whose held addresses are no longer fenced.
   */
  readonly dropped: readonly string[];
}

/** Maximum number of addresses in a statement's `held`. */
export const maxHeldAddresses = 800;
/** Most prefixes in a range. */
export const maxRangePrefixes = 256;
/**
 * How often one member may undo its migration of one pool. Each undo makes every operator publish a fence statement.
 */
const maxUndosPerMember = 1000;

const fenceEnvelopeOwner = 'migration-fence';
const signingTag = utf8('hedgerow/fence-statement/1\n');

/**
 * A member's short id: the end of its member id. A thousand fit into one statement, yet an attacker cannot generate a
 * key that matches one.
 */
export function shortMemberId(member: MemberId): string {
  return member.slice(-10);
}

/** True for an entry that carries a fence statement, valid or not. */
export function isFenceStatementEntry(entry: SignedEntry): boolean {
  return entry.type === 'register' && entry.body.owner === fenceEnvelopeOwner;
}

/** Each prefix as its family, its length and its address, most significant byte first. */
function packPrefixes(prefixes: readonly Prefix[]): Uint8Array {
  const bytes: number[] = [];
  for (const { family, length, value } of prefixes) {
    bytes.push(family, length);
    for (let shift = bitsOf(family) - 8; shift >= 0; shift -= 8)
      bytes.push(Number((value >> BigInt(shift)) & 0xffn));
  }
  return Uint8Array.from(bytes);
}

function unpackPrefixes(bytes: Uint8Array): readonly Prefix[] | undefined {
  const prefixes: Prefix[] = [];
  for (let at = 0; at < bytes.length;) {
    const [family, length = 0] = [bytes[at] as Family, bytes[at + 1]];
    if (family !== 4 && family !== 6) return undefined;
    const end = at + 2 + bitsOf(family) / 8;
    if (end > bytes.length || length > bitsOf(family)) return undefined;
    const value = bytes.subarray(at + 2, end).reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
    prefixes.push(enclosingPrefix({ family, value }, length));
    at = end;
  }
  return prefixes;
}

const positiveCountShape = z.int().min(1).max(maxVersion);
const shortMemberIdShape = z.string().max(10);

function prefixList(maxLength: number, isValid: (prefix: Prefix) => boolean = () => true) {
  return bytesField
    .transform(unpackPrefixes)
    .pipe(z.custom<readonly Prefix[]>(Array.isArray))
    .refine((list) => list.length <= maxLength && list.every(isValid));
}

/** Fields that a later version adds are ignored. */
const statementShape: z.ZodType<Statement> = z.object({
  pool: z.string().regex(poolShape),
  epoch: positiveCountShape.exactOptional(),
  sequence: positiveCountShape,
  generation: positiveCountShape,
  range: prefixList(maxRangePrefixes),
  ordered: prefixList(maxRangePrefixes),
  isEnded: z.boolean(),
  isInUse: z.boolean(),
  stage: z.enum(['none', 'importing', 'imported', 'returned']),
  own: prefixList(maxRangePrefixes),
  held: prefixList(maxHeldAddresses, ({ family, length }) => length === bitsOf(family)),
  returns: z.int().min(0).max(maxUndosPerMember),
  returnsSeen: z.array(z.tuple([shortMemberIdShape, positiveCountShape])),
  holders: z.array(z.tuple([shortMemberIdShape, positiveCountShape])),
  dropped: z.array(shortMemberIdShape),
  recipients: z.array(shortMemberIdShape),
});

const fieldsShape = z.tuple([bytesField]);

function encodeStatement(statement: Statement): Uint8Array {
  const { range, ordered, own, held } = statement;
  const packed = {
    range: packPrefixes(range),
    ordered: packPrefixes(ordered),
    own: packPrefixes(own),
    held: packPrefixes(held),
  };
  return encode({ ...statement, ...packed });
}

function signingBytes(network: NetworkId, body: Uint8Array): Uint8Array {
  return concat(signingTag, concat(utf8(network), body));
}

/** Room for the writer's id, the signature and the CBOR around them. Bytes. */
const envelopeBytes = 256;

/** True where other members would accept the statement, and one entry has room for it. */
export function fitsInEntry(statement: Statement): boolean {
  const body = encodeStatement(statement);
  return (
    body.length + envelopeBytes <= maxCertificateBytes &&
    statementShape.safeParse(decode(body)).success
  );
}

/** Signs a fence statement as an entry of the replicated set. Check `fitsInEntry` first. */
export function signStatement(
  signer: Signer,
  network: NetworkId,
  statement: Statement,
): SignedRegister {
  const body = encodeStatement(statement);
  return signEnvelope(
    signer,
    { network, owner: fenceEnvelopeOwner },
    [body],
    signingBytes(network, body),
  );
}

/** Cache of parsed statements. Evaluating a proposed checkpoint reads the same entries again. */
const statementCache = new WeakMap<Uint8Array, Statement>();

/** The statement in an entry and the member that signed it. Undefined for anything malformed or forged. */
export function readStatement(
  { body: { network, certificate } }: SignedRegister,
  verify: Verify,
): { readonly writer: MemberId; readonly statement: Statement } | undefined {
  const envelope = readEnvelope(certificate, fieldsShape);
  if (envelope === undefined) return undefined;
  const { member: writer, signature } = envelope;
  const [body] = envelope.fields;
  try {
    if (!verify(writer, signingBytes(network, body), signature)) return undefined;
    const statement =
      statementCache.get(certificate) ?? statementShape.parse(decode(body, { strict: true }));
    statementCache.set(certificate, statement);
    return { writer, statement };
  } catch {
    return undefined;
  }
}
