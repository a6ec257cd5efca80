/**
 * Pins: the blocks from which members may allocate at any time, even after they were forgotten. Statements and
 * confirmations travel in envelopes (`entries/envelope.ts`). See docs/explanation/protocol/pins.md.
 *
 * Guarantee: a member's pins end only by its own later statement or, once it has departed, by an operator's
 * confirmation. A revocation or a retirement ends none, because the member may not know of it.
 */
import { encode } from 'cborg';
import * as z from 'zod';
import type { Cidr } from '../address/types.ts';
import type { MemberId, NetworkId, Signer, Verify } from '../crypto/types.ts';
import { bytesField, readEnvelope, signEnvelope } from '../entries/envelope.ts';
import { entryId } from '../entries/idsAndSignatures.ts';
import { isOrdered, type Order } from '../entries/order.ts';
import { memberShape } from '../entries/shapeFields.ts';
import type { RecordId, SignedRegister } from '../entries/types.ts';
import { isCanonicalPrefix } from '../pool/table.ts';
import type { Admissions } from './admissions.ts';

/** The most blocks in a statement, and the most prefixes in a confirmation. That many always fit into an entry. */
export const maxPins = 128;

/** One pinned block. */
export interface Pin {
  readonly pool: string;
  readonly prefix: Cidr;
}

/** All blocks that a member pins. The statement with the highest sequence counts. */
export interface PinStatement {
  readonly id: RecordId;
  readonly member: MemberId;
  readonly sequence: number;
  readonly blocks: readonly Pin[];
  /** The peers that the member has replaced without being sure of their last statement. Each takes the place of a block. */
  readonly doubted: readonly MemberId[];
}

/** A prefix whose hold-down may end while its owner has it by this record. `record` is the start of the record's id. */
export interface HoldDownWaiver {
  readonly prefix: Cidr;
  readonly record: string;
}

/** An operator's confirmation that a departed member's disk will never boot again. */
export interface PinsEndedConfirmation {
  readonly member: MemberId;
  /** The order to forget the member. The heir of a force-forget needs none. */
  readonly order: Order | undefined;
  readonly waivers: readonly HoldDownWaiver[];
}

/** What `Pins` needs to know about the members. */
interface MembershipFacts {
  readonly admissions: Pick<Admissions, 'mayOrder' | 'wasAdmitted'>;
  readonly registers: {
    isGone(member: MemberId): boolean;
    overriddenWith(member: MemberId): readonly MemberId[];
    readonly overridden: ReadonlyMap<MemberId, { readonly heir: MemberId }>;
  };
  readonly verify: Verify;
}

const statementEnvelopeOwner = 'pins';
const confirmationEnvelopeOwner = 'pins-ended';

/** A doubted member travels as a block of a pool that cannot exist, which 0.8.0 stores and ignores. */
const doubtPoolPrefix = 'doubted ';
/** The only waiver of a replacement's confirmation. It matches no record, so 0.8.0 too ends only the pins. */
const replacedWaiver: HoldDownWaiver = { prefix: '0.0.0.0/32', record: 'peer-is-replaced' };

const prefix = z.string().refine(isCanonicalPrefix);
const statementShape = z.tuple([
  z.int().min(1),
  z.array(z.tuple([z.string(), prefix])).max(maxPins),
]);
const confirmationShape = z.tuple([
  z.string(),
  z.tuple([z.string().regex(memberShape), bytesField]).nullable(),
  z.array(z.tuple([prefix, z.string().min(16)])).max(maxPins),
]);

function signingBytes(network: NetworkId, owner: string, fields: readonly unknown[]): Uint8Array {
  return encode([`hedgerow/${owner}/1`, network, fields]);
}

function signPinEntry(
  signer: Signer,
  network: NetworkId,
  owner: string,
  fields: readonly unknown[],
): SignedRegister {
  return signEnvelope(signer, { network, owner }, fields, signingBytes(network, owner, fields));
}

/** Signs the statement that follows `previous`, the signer's latest. */
export function signPins(
  signer: Signer,
  network: NetworkId,
  previous: PinStatement | undefined,
  blocks: readonly Pin[],
  doubted: readonly MemberId[] = [],
): SignedRegister {
  const pairs = [
    ...blocks.map(({ pool, prefix }) => [pool, prefix]),
    ...doubted.map((member) => [doubtPoolPrefix + member, replacedWaiver.prefix]),
  ].slice(0, maxPins);
  return signPinEntry(signer, network, statementEnvelopeOwner, [
    (previous?.sequence ?? 0) + 1,
    pairs,
  ]);
}

/** True for the empty statement with which a peer of `openRanges` begins. A first start that succeeds replaces it. */
export function isFirstStatement({ sequence, blocks }: PinStatement): boolean {
  return sequence === 1 && blocks.length === 0;
}

/** Signs a confirmation with at most `maxPins` waivers. */
export function signPinsEnded(
  signer: Signer,
  network: NetworkId,
  { member, order, waivers }: PinsEndedConfirmation,
): SignedRegister {
  const orderFields = order === undefined ? null : [order.by, order.signature];
  const pairs = waivers.map(({ prefix, record }) => [prefix, record.slice(0, 16)]);
  return signPinEntry(signer, network, confirmationEnvelopeOwner, [member, orderFields, pairs]);
}

/** Signs the confirmation with which a replacement ends the pins of its former peer, and no hold-down. */
export function signReplaced(
  signer: Signer,
  network: NetworkId,
  member: MemberId,
  order: Order | undefined,
): SignedRegister {
  return signPinsEnded(signer, network, { member, order, waivers: [replacedWaiver] });
}

function isByReplacement({ waivers }: PinsEndedConfirmation): boolean {
  return waivers[0]?.record === replacedWaiver.record;
}

/** True for an entry that carries a pin statement, valid or not. */
export function isPinStatement({ body }: SignedRegister): boolean {
  return body.owner === statementEnvelopeOwner;
}

/** True for an entry that carries a pin statement or a confirmation, valid or not. */
export function isPinEntry(entry: SignedRegister): boolean {
  return isPinStatement(entry) || entry.body.owner === confirmationEnvelopeOwner;
}

/** Returns the member whose pins a statement lists, without verifying the signature. */
export function memberOfPinStatement({ body }: SignedRegister): MemberId | undefined {
  return readEnvelope(body.certificate, statementShape)?.member;
}

/** Returns the member that an entry confirms as permanently off, if it is a confirmation. It verifies no signature. */
export function memberOfConfirmation({ body }: SignedRegister): MemberId | undefined {
  if (body.owner !== confirmationEnvelopeOwner) return undefined;
  return readEnvelope(body.certificate, confirmationShape)?.fields[0];
}

/** Tracks each member's pins. The answers depend only on which entries were added, not on their order. */
export class Pins {
  readonly #membership: MembershipFacts;
  readonly #statements = new Map<MemberId, PinStatement>();
  readonly #confirmations: (PinsEndedConfirmation & { readonly signer: MemberId })[] = [];

  constructor(membership: MembershipFacts) {
    this.#membership = membership;
  }

  /** A member's latest statement, whether or not its pins have ended. */
  of(member: MemberId): PinStatement | undefined {
    return this.#statements.get(member);
  }

  /** The statements whose pins have not ended. */
  inForce(): readonly PinStatement[] {
    return this.#inForce(({ blocks }) => blocks.length > 0);
  }

  /** The replaced peers that may have had ranges which no statement lists, and for which no operator has given `--now`. */
  doubted(): readonly MemberId[] {
    const listed = this.#inForce(({ doubted }) => doubted.length > 0).flatMap(
      (each) => each.doubted,
    );
    if (listed.length === 0) return listed;
    const confirmed = new Set(this.confirmations().map(({ member }) => member));
    return [...new Set(listed)]
      .filter((member) => this.#membership.registers.isGone(member) && !confirmed.has(member))
      .sort();
  }

  #inForce(isWanted: (statement: PinStatement) => boolean): readonly PinStatement[] {
    const { admissions, registers } = this.#membership;
    const membersWithEndedPins = new Set(this.#validConfirmations().map(({ member }) => member));
    return [...this.#statements.values()].filter(
      (each) =>
        isWanted(each) &&
        !membersWithEndedPins.has(each.member) &&
        (admissions.wasAdmitted(each.member) || registers.isGone(each.member)),
    );
  }

  /** True if an operator or a replacement has ended the member's pins. */
  haveEnded(member: MemberId): boolean {
    return this.#validConfirmations().some((each) => each.member === member);
  }

  /** The confirmations of `forget --now` that count. */
  confirmations(): readonly PinsEndedConfirmation[] {
    return this.#validConfirmations().filter((each) => !isByReplacement(each));
  }

  /**
   * The confirmations that count: their member has departed, and an operator ordered that. They outlast that operator's
   * revocation, because other members may use the blocks by then.
   */
  #validConfirmations(): readonly PinsEndedConfirmation[] {
    const { admissions, registers } = this.#membership;
    return this.#confirmations.filter(
      ({ member, order, signer }) =>
        registers.isGone(member) &&
        ((order !== undefined && admissions.mayOrder(order.by, 'ever')) ||
          registers.overridden.get(member)?.heir === signer),
    );
  }

  /** The members that were force-forgotten together with this one, and have no confirmation. */
  unconfirmedWith(member: MemberId): readonly MemberId[] {
    const others = this.#membership.registers.overriddenWith(member);
    if (others.length === 0) return others;
    const confirmed = new Set(this.confirmations().map((each) => each.member));
    return others.filter((each) => !confirmed.has(each));
  }

  /**
   * The waivers that count. Members that one census removed may have granted each other space that no record shows. Until
   * all of them have a confirmation, only the waivers for a confirmed member's pinned blocks count.
   */
  waivers(): readonly HoldDownWaiver[] {
    return this.confirmations().flatMap(({ member, waivers }) => {
      if (waivers.length === 0 || this.unconfirmedWith(member).length === 0) return waivers;
      const pinned = new Set(this.of(member)?.blocks.map(({ prefix }) => prefix));
      return waivers.filter(({ prefix }) => pinned.has(prefix));
    });
  }

  /**
   * True if a checkpoint must keep this statement. That includes a living member's empty statement, whose sequence
   * overrides the earlier ones.
   */
  isNeeded(entry: SignedRegister): boolean {
    const latest = this.#statements.get(memberOfPinStatement(entry) ?? '');
    if (latest?.id !== entryId(entry)) return false;
    const { admissions, registers } = this.#membership;
    const { member, blocks, doubted } = latest;
    if (!registers.isGone(member)) return admissions.wasAdmitted(member);
    return blocks.length + doubted.length > 0 && !this.haveEnded(member);
  }

  /** Adds a statement or a confirmation. Ignores one that is malformed or forged. */
  add(entry: SignedRegister): void {
    if (isPinStatement(entry)) this.#addStatement(entry);
    else this.#addConfirmation(entry);
  }

  #addStatement(entry: SignedRegister): void {
    const envelope = this.#verifyEnvelope(entry, statementShape);
    if (envelope === undefined) return;
    const { member, fields } = envelope;
    const [sequence, pairs] = fields;
    const id = entryId(entry);
    const previous = this.#statements.get(member) ?? { sequence: 0, id };
    // A rolled-back member may use a sequence twice. The ids then decide, so that all nodes choose the same statement.
    if (sequence < previous.sequence || (sequence === previous.sequence && id < previous.id))
      return;
    const listed = pairs.map(([pool, prefix]) => ({ pool, prefix }));
    const isDoubt = ({ pool }: Pin): boolean => pool.startsWith(doubtPoolPrefix);
    const blocks = listed.filter((each) => !isDoubt(each));
    const doubted = listed.filter(isDoubt).map(({ pool }) => pool.slice(doubtPoolPrefix.length));
    this.#statements.set(member, { id, member, sequence, blocks, doubted });
  }

  #addConfirmation(entry: SignedRegister): void {
    const envelope = this.#verifyEnvelope(entry, confirmationShape);
    if (envelope === undefined) return;
    const [member, orderFields, pairs] = envelope.fields;
    const claimedOrder =
      orderFields === null ? undefined : { by: orderFields[0], signature: orderFields[1] };
    // Check only the order's signature here, because its signer's role may change.
    const trustInAnySigner = {
      admissions: { mayOrder: () => true },
      verify: this.#membership.verify,
    };
    const order = isOrdered(entry.body.network, trustInAnySigner, member, claimedOrder)
      ? claimedOrder
      : undefined;
    const waivers = pairs.map(([prefix, record]) => ({ prefix, record }));
    this.#confirmations.push({ member, order, waivers, signer: envelope.member });
  }

  #verifyEnvelope<Fields extends readonly unknown[]>(
    { body: { network, owner, certificate } }: SignedRegister,
    shape: z.ZodType<Fields>,
  ): { readonly member: MemberId; readonly fields: Fields } | undefined {
    const envelope = readEnvelope(certificate, shape);
    if (envelope === undefined) return undefined;
    const signedBytes = signingBytes(network, owner, envelope.fields);
    return this.#membership.verify(envelope.member, signedBytes, envelope.signature)
      ? envelope
      : undefined;
  }
}
