/**
 * The bounded, validated encoding of messages and stored data.
 * @module
 */
export { maxFrameBytes } from './fields.ts';
export {
  bytesOf,
  decodeMessage,
  encodeMessage,
  TooLongError,
} from './message.ts';
export { bindingsShape, maxSyncIds } from './shapes.ts';
export { checkAcceptorRecord, checkVersioned } from './stored.ts';
