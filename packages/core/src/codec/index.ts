/**
 * The bounded, validated encoding of messages and stored data.
 * @module
 */
export {
  maxFrameBytes,
  maxPayloadBytes,
} from './fields.ts';
export {
  bytesOf,
  decodeMessage,
  encodeMessage,
  type MessageFault,
  TooLongError,
} from './message.ts';
export { bindingsShape, maxSyncIds, maxTextLength } from './shapes.ts';
export { checkAcceptorRecord, checkVersioned } from './stored.ts';
