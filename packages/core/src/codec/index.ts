/**
 * The bounded, validated encoding of messages and stored data.
 * @module
 */
export {
  maxFrameBytes,
  /** @deprecated `encodeMessage` and `decodeMessage` enforce this limit. */
  maxPayloadBytes,
} from './fields.ts';
export {
  bytesOf,
  decodeMessage,
  encodeMessage,
  type MessageFault,
  TooLongError,
} from './message.ts';
export {
  maxSyncIds,
  /** @deprecated `decodeMessage` enforces this limit. */
  maxTextLength,
} from './shapes.ts';
export { checkAcceptorRecord, checkVersioned } from './stored.ts';
