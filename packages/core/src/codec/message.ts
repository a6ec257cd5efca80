// Encodes and decodes direct messages, each as one CBOR map (RFC 8949) with the keys of `Message`. Decoding never
// throws: it returns a message whose fields are all validated and bounded, or a refusal. The code that acts on a record
// checks its signature.
import { decode, encode } from 'cborg';
import type { Message } from '../cluster/contract/index.ts';
import { concat, fromHex } from '../crypto/index.ts';
import { encodeEntry, strictCbor } from '../entries/index.ts';
import type { Update, Vector } from '../replica/types.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import { maxFrameBytes } from './fields.ts';
import { maxTextLength, messageShape } from './shapes.ts';

/** Why a received message was rejected. */
export type MessageFault = 'message-too-long' | 'message-malformed';

/**
 * A message exceeds the frame limit. Data that other members put into registers or the replicated set can cause this.
 */
export class TooLongError extends Error {}

/** Encodes a message as one frame, truncating human-readable text. Throws `TooLongError` if it still does not fit. */
export function encodeMessage(message: Message): Uint8Array {
  const bytes = encode(toWireValue(message), { ignoreUndefinedProperties: true });
  if (bytes.length <= maxFrameBytes) return bytes;
  throw new TooLongError(
    `a ${message.type} message of ${bytes.length} bytes is over ${maxFrameBytes}`,
  );
}

/** Decodes and validates the message in a frame. Codes: `message-too-long`, `message-malformed`. */
export function decodeMessage(bytes: Uint8Array): Result<Message, Refusal<MessageFault>> {
  if (bytes.length > maxFrameBytes) {
    return refuse(
      'message-too-long',
      `a message of ${bytes.length} bytes, over the limit of ${maxFrameBytes}`,
    );
  }
  let decoded: unknown;
  try {
    decoded = decode(bytes, strictCbor);
  } catch (error) {
    return refuse('message-malformed', `a message that is not CBOR: ${(error as Error).message}`);
  }
  const parsed = messageShape.safeParse(decoded);
  if (parsed.success) return ok(parsed.data);
  const issue = parsed.error.issues[0];
  const fieldPath =
    issue === undefined || issue.path.length === 0 ? 'message' : issue.path.join('.');
  return refuse('message-malformed', `a malformed message, at ${fieldPath}: ${issue?.message}`);
}

/** Returns an update or state vector as bytes. Throws for those of the plain replica, which is for simulations only. */
export function bytesOf(data: Update | Vector): Uint8Array {
  if (data instanceof Uint8Array) return data;
  throw new Error('an update or vector of the plain replica cannot be stored or sent');
}

/** Prepares a message for CBOR: records become their encoded bytes, and lists of ids one byte string. */
function toWireValue(message: Message): unknown {
  switch (message.type) {
    case 'hello':
      return message.proof === undefined ? message : { ...message, proof: bytesOf(message.proof) };
    case 'ack':
      return message.update === undefined
        ? message
        : { ...message, update: bytesOf(message.update) };
    case 'syncUpdate':
      return { ...message, update: bytesOf(message.update) };
    case 'syncVector':
      return { ...message, vector: bytesOf(message.vector) };
    case 'checkpoint':
      return { ...message, proof: message.proof.map(encodeEntry) };
    case 'grant':
      return { ...message, record: encodeEntry(message.record) };
    case 'censusAnswer': {
      const additions = message.additions.map((each) => ({
        ...each,
        record: encodeEntry(each.record),
      }));
      return { ...message, additions };
    }
    case 'refusal':
      return { ...message, message: truncateText(message.message) };
    case 'errandDone':
      return 'message' in message.result
        ? {
            ...message,
            result: { ...message.result, message: truncateText(message.result.message) },
          }
        : message;
    case 'syncIds':
      return { ...message, ids: concat(...message.ids.map(hashBytes)) };
    default:
      return message;
  }
}

function truncateText(text: string): string {
  return text.slice(0, maxTextLength);
}

function hashBytes(id: string): Uint8Array {
  const bytes = fromHex(id);
  if (bytes === undefined) throw new Error(`an entry id that is not hex: ${id}`);
  return bytes;
}
