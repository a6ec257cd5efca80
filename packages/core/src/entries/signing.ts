/**
 * Signs the changes that an agent has planned, and orders to remove a member, with an authority's key.
 * @module
 */

export {
  signAddition,
  signAuthorities,
  signProperties,
  signRevocation,
  signRuling,
} from './clusterEntry.ts';
export { encodeEntry } from './entryCodec.ts';
export { signGiveUp, signLeaveOrder, signOrder } from './order.ts';
