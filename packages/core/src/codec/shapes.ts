// The shape and the bounds of every direct message. Unknown types and unknown keys are refused: a new
// meaning gets a new protocol id, never a field that old members silently drop.

import * as z from 'zod';
import { handoverRefusals, maxVmChars } from '../claims/allocation/handover.ts';
import { maxNames } from '../claims/messages/namesFile.ts';
import { maxVmAddresses } from '../claims/messages/vmLookups.ts';
import type {
  Errand,
  ErrandResult,
  Message,
  NameBinding,
  RefusalReason,
} from '../cluster/contract/index.ts';
import {
  maxCensusItems,
  maxCooldowns,
  maxDisownedStarts,
  maxHoldDowns,
  maxOfferedBlocks,
  maxSurveyExclusions,
} from '../cluster/contract/index.ts';
import { digestLength, toHex } from '../crypto/index.ts';
import { maxDrainMembers } from '../entries/drainOrder.ts';
import type { MembershipEntry } from '../entries/index.ts';
import { decodeEntry } from '../entries/index.ts';
import type { RecordId, SignedRecord } from '../entries/types.ts';
import { durableFields, generation, order, promisedTo } from './estateShapes.ts';
import {
  counter,
  hash,
  maxPayloadBytes,
  member,
  nonce,
  payload,
  pool,
  prefix,
  signature,
} from './fields.ts';
import { ballot, decidedCell, registerAnswer, registerRequest } from './registerShapes.ts';

/** Most ids in one `syncIds` message. */
export const maxSyncIds: number = Math.floor(maxPayloadBytes / digestLength);

/** The length limit of human-readable text in a message. */
export const maxTextLength = 1000;

const grantRefusalReasons = [
  'no-reserve',
  'too-fast',
  'quota',
  'rolled-back',
  'unknown-pool',
  'not-ready',
] as const satisfies readonly RefusalReason[];

const disownedStarts = z
  .array(z.strictObject({ member, start: nonce, signature: z.string().regex(/^[0-9a-f]{128}$/) }))
  .max(2 * maxDisownedStarts);
const network = z.string().regex(/^sha256:[0-9a-f]{64}$/, 'a network id');
const hexPrefix = z.string().regex(/^[0-9a-f]{0,64}$/, 'up to 64 hex digits');
const donorHint = z.strictObject({ left: counter, better: z.array(member).max(3) });

const record = payload.transform((bytes, context): SignedRecord => {
  const entry = decodeEntry(bytes);
  if (entry.ok && entry.value.type === 'ownership') return entry.value;
  context.addIssue(entry.ok ? 'not a record of ownership' : entry.error.message);
  return z.NEVER;
});

const membershipProofEntry = payload.transform((bytes, context): MembershipEntry => {
  const entry = decodeEntry(bytes);
  if (entry.ok && (entry.value.type === 'admission' || entry.value.type === 'authorities'))
    return entry.value;
  context.addIssue(entry.ok ? 'not a proof of membership' : entry.error.message);
  return z.NEVER;
});

const packedRecordIds = payload
  .refine((bytes) => bytes.length % digestLength === 0, 'not a whole number of ids')
  .transform((bytes): readonly RecordId[] => {
    const count = bytes.length / digestLength;
    return Array.from({ length: count }, (_, i) =>
      toHex(bytes.subarray(i * digestLength, (i + 1) * digestLength)),
    );
  });

/** The most members that one census force-forgets, and the most whose registers it restores. */
const maxOwners = 256;
const lostQuorumStatement = z.strictObject({ member, epoch: counter, store: nonce, signature });
const forceForgetOrder = z.strictObject({ member, heir: member, by: member, signature });
const censusFields = {
  owners: z.array(member).max(maxOwners),
  stuck: z.array(lostQuorumStatement).max(maxOwners),
};
const prefixFields = { pool, prefix };

const forwardedRequest: z.ZodType<Errand> = z.discriminatedUnion('want', [
  z.strictObject({ want: z.literal('read'), accepted: counter }),
  z.strictObject({
    want: z.literal('forget'),
    now: z.boolean(),
    order: z.exactOptional(order),
    releaseDurable: z.exactOptional(counter),
    anyway: z.exactOptional(z.literal(true)),
  }),
]);
const messageText = z.string().max(maxTextLength);
const forwardedResult: z.ZodType<ErrandResult> = z.union([
  decidedCell,
  z.strictObject({ outcome: z.literal('forgotten'), heir: z.exactOptional(member) }),
  z.strictObject({
    outcome: z.literal('refused'),
    message: messageText,
    cause: z.exactOptional(z.string().max(64)),
  }),
  z.strictObject({ outcome: z.literal('failed'), message: messageText }),
]);

const nameKey = z.string().regex(/^[0-9a-f]{0,8}$/, 'up to 8 hex digits');
const vmText = z.string().max(maxVmChars);
const vmAddress = z.strictObject({ ...prefixFields, network: vmText, ifname: vmText });

/** The schema of a list of sticky name bindings: a node's whole table, or a part of it. */
export const bindingsShape: z.ZodType<readonly NameBinding[]> = z
  .array(
    z.strictObject({
      ...prefixFields,
      version: z.int().min(1),
      key: nameKey,
      sinceMs: counter,
      releasedAtMs: z.exactOptional(counter),
      isHeldDown: z.exactOptional(z.literal(true)),
    }),
  )
  .max(maxNames);

/** Validates a decoded CBOR value, and converts it to a `Message`. */
export const messageShape: z.ZodType<Message> = z.discriminatedUnion('type', [
  z.strictObject({
    type: z.literal('hello'),
    network,
    bootNonce: nonce,
    hash,
    about: z.strictObject({
      epoch: counter,
      taken: counter,
      given: counter,
      durableSerial: z.exactOptional(counter),
    }),
    proof: z.exactOptional(payload),
    isSmall: z.exactOptional(z.literal(true)),
    asks: z.exactOptional(z.literal(true)),
    isCopied: z.exactOptional(z.literal(true)),
    awaitsOperator: z.exactOptional(z.literal(true)),
    disowned: z.exactOptional(disownedStarts),
    checkpoint: z.exactOptional(hash),
  }),
  z.strictObject({
    type: z.literal('request'),
    pool,
    length: z.int().min(0).max(128),
    needed: z.boolean(),
    inCounter: counter,
    denies: z.exactOptional(counter),
    block: z.exactOptional(prefix),
    isWaiting: z.exactOptional(z.literal(true)),
    isRequested: z.exactOptional(z.literal(true)),
    batch: z.exactOptional(z.enum(['more', 'last'])),
    floor: generation,
  }),
  z.strictObject({ type: z.literal('handOut'), pool, block: prefix }),
  z.strictObject({
    type: z.literal('survey'),
    pool,
    id: counter,
    excluded: z.array(prefix).max(maxSurveyExclusions),
  }),
  z.strictObject({
    type: z.literal('stock'),
    pool,
    id: counter,
    reserve: z.array(prefix).max(maxOfferedBlocks),
    idle: z.array(prefix).max(maxOfferedBlocks),
    moving: counter,
    cooling: counter,
    cooldownMs: counter,
    stranded: counter,
    held: counter,
    owned: counter,
  }),
  z.strictObject({
    type: z.literal('grant'),
    record,
    counter,
    generation,
    promisedTo,
    ...durableFields,
    rest: z.literal(true).exactOptional(),
    isLeaving: z.literal(true).exactOptional(),
  }),
  z.strictObject({
    type: z.literal('refusal'),
    pool,
    reason: z.enum(grantRefusalReasons),
    message: z.string().max(maxTextLength),
    hint: donorHint,
    acknowledged: z.exactOptional(counter),
    cause: z.exactOptional(z.string().max(64)),
    block: z.exactOptional(prefix),
  }),
  z.strictObject({
    type: z.literal('ack'),
    counter,
    update: z.exactOptional(payload),
    isLeaving: z.literal(true).exactOptional(),
  }),
  z.strictObject({ type: z.literal('resend'), after: counter }),
  z.strictObject({ type: z.literal('syncHash'), hash, checkpoint: z.exactOptional(hash) }),
  z.strictObject({
    type: z.literal('syncVector'),
    hash,
    vector: payload,
    checkpoint: z.exactOptional(hash),
    reply: z.boolean(),
  }),
  z.strictObject({ type: z.literal('syncUpdate'), update: payload, more: z.boolean() }),
  z.strictObject({
    type: z.literal('syncSlice'),
    slice: hexPrefix,
    hashes: z.array(z.string().max(64)).length(16),
    checkpoint: z.exactOptional(hash),
  }),
  z.strictObject({
    type: z.literal('syncIds'),
    slice: hexPrefix,
    ids: packedRecordIds,
    reply: z.boolean(),
    checkpoint: z.exactOptional(hash),
  }),
  z.strictObject({
    type: z.literal('checkpoint'),
    generation: counter,
    id: z.union([hash, z.literal('')]),
    proof: z.array(membershipProofEntry).max(64),
  }),
  z.strictObject({ type: z.literal('checkpointRequest'), id: hash, offset: counter }),
  z.strictObject({
    type: z.literal('checkpointPart'),
    id: hash,
    offset: counter,
    total: counter,
    bytes: payload,
  }),
  z.strictObject({ type: z.literal('register'), ask: registerRequest }),
  z.strictObject({ type: z.literal('registerAnswer'), answer: registerAnswer }),
  z.strictObject({ type: z.literal('heartbeat'), bootNonce: nonce, isLast: z.boolean() }),
  z.strictObject({ type: z.literal('heartbeatReply'), bootNonce: nonce }),
  z.strictObject({ type: z.literal('disowned'), disowned: disownedStarts }),
  z.strictObject({ type: z.literal('collect'), owner: member }),
  z.strictObject({ type: z.literal('stillHeard'), owner: member }),
  z.strictObject({ type: z.literal('stillUsed'), ...prefixFields }),
  z.strictObject({
    type: z.literal('holdDown'),
    owner: member,
    blocks: z
      .array(z.strictObject({ record: z.string().regex(/^[0-9a-f]{16}$/), leftMs: counter }))
      .max(maxHoldDowns),
  }),
  z.strictObject({ type: z.literal('pins'), id: hash, members: hash }),
  z.strictObject({ type: z.literal('pinsStored'), id: hash }),
  z.strictObject({ type: z.literal('standDown') }),
  z.strictObject({
    type: z.literal('drains'),
    order: z.strictObject({
      sequence: counter,
      draining: z.array(member).max(maxDrainMembers),
      deleted: z.array(member).max(maxDrainMembers),
      by: member,
      signature,
    }),
    leftMs: counter,
  }),
  z.strictObject({
    type: z.literal('cooldowns'),
    blocks: z.array(z.strictObject({ pool, prefix, leftMs: counter })).max(maxCooldowns),
  }),
  z.strictObject({ type: z.literal('errand'), owner: member, errand: forwardedRequest }),
  z.strictObject({ type: z.literal('errandDone'), owner: member, result: forwardedResult }),
  z.strictObject({
    type: z.literal('census'),
    ...censusFields,
    orders: z.array(forceForgetOrder).max(maxOwners),
  }),
  z.strictObject({
    type: z.literal('censusAnswer'),
    ...censusFields,
    isShut: z.boolean(),
    own: z.exactOptional(lostQuorumStatement),
    consent: z.exactOptional(signature),
    held: z.array(z.strictObject(prefixFields)).max(maxCensusItems),
    leaving: z.array(z.strictObject({ ...prefixFields, to: member })).max(maxCensusItems),
    additions: z.array(z.strictObject({ record, epoch: counter, ballot })).max(maxOwners),
    dealings: z
      .array(z.strictObject({ member, out: counter, given: counter, taken: counter }))
      .max(maxCensusItems),
    owned: z.string().regex(/^([0-9a-f]{64})?$/, '64 hex digits, or nothing'),
    problem: z.exactOptional(z.string().max(maxTextLength)),
  }),
  z.strictObject({
    type: z.literal('names'),
    bindings: bindingsShape,
    hash: z.exactOptional(hash),
  }),
  z.strictObject({ type: z.literal('findVm'), id: hexPrefix, key: nameKey, vm: vmText }),
  z.strictObject({
    type: z.literal('vmFound'),
    id: hexPrefix,
    addresses: z.array(vmAddress).max(maxVmAddresses),
    bindings: bindingsShape,
  }),
  z.strictObject({
    type: z.literal('handover'),
    ...prefixFields,
    id: nonce,
    step: z.discriminatedUnion('kind', [
      z.strictObject({ kind: z.literal('request'), vm: z.string().min(1).max(maxVmChars) }),
      z.strictObject({ kind: z.literal('refused'), reason: z.enum(handoverRefusals) }),
      z.strictObject({ kind: z.enum(['promised', 'reminder', 'released']) }),
    ]),
  }),
]);
