// The versions of the direct protocol. Each stream has one, the newest that both agents speak, and every message on it is
// written and read by that version. A cluster upgrades node by node, so the last released version stays beside a new one.
import { ok } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/internal/cluster';
import { decodeMessage, encodeMessage } from '@hedgerow/core/internal/codec';
import type { Change } from '@hedgerow/core/internal/estate';
import { withCause, withoutCause } from './legacyRefusals.ts';

/** How one version puts the reducer's messages on the wire. */
export interface DirectProtocolVersion {
  readonly version: number;
  /** Encodes a message. Returns undefined if this version cannot express it, because the peer would disconnect. */
  encode(message: Message): Uint8Array | undefined;
  decode(bytes: Uint8Array): ReturnType<typeof decodeMessage>;
}

/** The message types of 0.1.1. Do not change them: a new type or field needs a new protocol version. */
const typesOfVersion9: ReadonlySet<string> = new Set([
  'hello',
  'request',
  'grant',
  'refusal',
  'ack',
  'resend',
  'syncHash',
  'syncVector',
  'syncUpdate',
  'syncSlice',
  'syncIds',
  'register',
  'registerAnswer',
  'heartbeat',
  'heartbeatReply',
  'collect',
  'stillHeard',
  'stillUsed',
  'errand',
  'errandDone',
  'census',
  'censusAnswer',
]);

/** Returns the message without the fields that protocol versions after 9 added. */
function toVersion9(message: Message): Message {
  if (message.type !== 'request') return message;
  const { isWaiting: _, ...request } = message;
  return request;
}

/** Removes the field `awaitsOperator` from a `hello`, because version 14 lacks it. */
function toVersion14(message: Message): Message {
  if (message.type !== 'hello') return message;
  const { awaitsOperator: _, ...hello } = message;
  return hello;
}

/** Removes what a `hello` says about clones and copied state directories, because version 13 lacks those fields. */
function toVersion13(message: Message): Message {
  if (message.type !== 'hello') return message;
  const { isCopied: _, disowned: __, ...hello } = message;
  return toVersion14(hello);
}

/**
 * Removes the field `batch` from a request for space, because version 12 lacks it. An older donor then grants each
 * block as its request arrives.
 */
function toVersion12(message: Message): Message {
  if (message.type !== 'request') return toVersion13(message);
  const { batch: _, ...request } = message;
  return request;
}

function toVersion10(message: Message): Message {
  if (message.type === 'refusal') {
    const { cause: _, ...refusal } = message;
    return refusal;
  }
  if (message.type !== 'request') return toVersion13(message);
  const { isRequested: _, ...request } = message;
  return toVersion12(request);
}

/** True for a register write that contains a change for which `matches` is true. */
function writesChange(message: Message, matches: (change: Change) => boolean): boolean {
  if (message.type !== 'register' || message.ask.type !== 'accept') return false;
  const { body } = message.ask;
  return body.kind !== 'keep' && body.step?.changes.some(matches) === true;
}

const isPartialReclaim = (change: Change): boolean =>
  change.kind === 'reclaim' && change.isPartial === true;
const isAfterVersion9 = (change: Change): boolean =>
  change.kind === 'coalesce' || isPartialReclaim(change);

/**
 * True if the message names a checkpoint. Version 9 drops it instead of removing the field, because the peer would then
 * assume that both nodes have the same history.
 */
function mentionsCheckpoint(message: Message): boolean {
  return 'checkpoint' in message && message.checkpoint !== undefined;
}

/** An encoded message that contains one of these CBOR strings involves a handover or a durable allocation. */
const handoverOrDurableStrings = [
  'promisedTo',
  'durableSerial',
  'bindDurable',
  'unbindDurable',
  'releaseDurable',
].map(cborText);

/** The CBOR encodings of the field names that show that a message carries durable names, or passes them to an heir. */
const durableNameFieldStrings = ['durableName', 'durableNames', 'keepsDurable'].map(cborText);

function cborText(text: string): Buffer {
  return Buffer.from(String.fromCharCode(0x60 + text.length) + text);
}

function dropIfContains(texts: readonly Buffer[], bytes: Uint8Array): Uint8Array | undefined {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return texts.some((text) => buffer.includes(text)) ? undefined : bytes;
}

/**
 * Drops a message that mentions a handover or a durable allocation. Without those fields, an older agent would treat
 * the address as free space.
 */
function dropHandoverOrDurable(bytes: Uint8Array): Uint8Array | undefined {
  return dropIfContains([...handoverOrDurableStrings, ...durableNameFieldStrings], bytes);
}

function decodeLegacy(bytes: Uint8Array): ReturnType<typeof decodeMessage> {
  const decoded = decodeMessage(bytes);
  return decoded.ok ? ok(withCause(decoded.value)) : decoded;
}

/** The direct protocol of release 0.1.1. */
export const version9: DirectProtocolVersion = {
  version: 9,
  encode: (message) =>
    typesOfVersion9.has(message.type) &&
    !writesChange(message, isAfterVersion9) &&
    !isAfterVersion13(message) &&
    !mentionsCheckpoint(message)
      ? dropHandoverOrDurable(encodeMessage(toVersion9(toVersion10(withoutCause(message)))))
      : undefined,
  decode: decodeLegacy,
};

/** The message types of 0.1.2. Do not change them. */
const typesOfVersion10: ReadonlySet<string> = new Set([
  ...typesOfVersion9,
  'survey',
  'stock',
  'names',
  'holdDown',
  'checkpoint',
  'checkpointRequest',
  'checkpointPart',
]);

/** The direct protocol of 0.1.2. It adds `request.isWaiting`, the change `coalesce`, and the fields of checkpoints. */
export const version10: DirectProtocolVersion = {
  version: 10,
  encode: (message) =>
    typesOfVersion10.has(message.type) &&
    !writesChange(message, isPartialReclaim) &&
    !isAfterVersion13(message)
      ? dropHandoverOrDurable(encodeMessage(toVersion10(withoutCause(message))))
      : undefined,
  decode: decodeLegacy,
};

/** The message types of 0.2.0. Do not change them. */
const typesOfVersion11: ReadonlySet<string> = new Set([...typesOfVersion10, 'handover', 'handOut']);

/** The direct protocol of 0.2.0. Like earlier versions, it does not carry the cause of a refused `forget`. */
export const version11: DirectProtocolVersion = {
  version: 11,
  encode: (message) =>
    typesOfVersion11.has(message.type) && !isAfterVersion13(message)
      ? dropIfContains(durableNameFieldStrings, encodeMessage(toVersion12(withoutCause(message))))
      : undefined,
  decode: decodeLegacy,
};

/** True for a message about drains, which version 14 cannot express. */
function isAfterVersion14({ type }: Message): boolean {
  return type === 'drains' || type === 'cooldowns';
}

/** True for a message that version 13 cannot express: it is about clones, pins or drains. */
function isAfterVersion13(message: Message): boolean {
  if (isAfterVersion14(message)) return true;
  if (message.type === 'grant') return message.rest === true;
  if (writesChange(message, (change) => change.kind === 'grant' && change.rest === true))
    return true;
  return message.type === 'disowned' || message.type === 'pins' || message.type === 'pinsStored';
}

/** The direct protocol of 0.2.1. */
const version12: DirectProtocolVersion = {
  version: 12,
  encode: (message) =>
    isAfterVersion13(message)
      ? undefined
      : dropIfContains(durableNameFieldStrings, encodeMessage(toVersion12(message))),
  decode: decodeMessage,
};

/** The direct protocol of 0.3.0. */
const version13: DirectProtocolVersion = {
  version: 13,
  encode: (message) =>
    isAfterVersion13(message) ? undefined : encodeMessage(toVersion13(message)),
  decode: decodeMessage,
};

/** The direct protocol of 0.4.0. */
const version14: DirectProtocolVersion = {
  version: 14,
  encode: (message) =>
    isAfterVersion14(message) ? undefined : encodeMessage(toVersion14(message)),
  decode: decodeMessage,
};

/** The direct protocol of 0.5.0 and 0.6.0. */
const version15: DirectProtocolVersion = {
  version: 15,
  encode: encodeMessage,
  decode: decodeMessage,
};

/**
 * The current version, with all messages. The older encoders must remove any field that it adds to their messages. It
 * adds none to version 15, and only shows that an agent can announce feature level 7.
 */
const version16: DirectProtocolVersion = { ...version15, version: 16 };

/** At least one version, the newest first. */
export type DirectProtocolVersions = readonly [DirectProtocolVersion, ...DirectProtocolVersion[]];

/** The versions that this program speaks. */
export const directProtocolVersions: DirectProtocolVersions = [
  version16,
  version15,
  version14,
  version13,
  version12,
  version11,
  version10,
  version9,
];
