/**
 * Owns: how members go: `forget` for another one, by command or after a set time, `leave` for this node, and its notes of both.
 * May call: parts, status.
 * Tells by: the events `forgotten` and `left`.
 * Never: take or hand over an address: that is the reducer's.
 */
export {
  aboutForget,
  checkNotLeft,
  endOf,
  forget,
  lastWords,
  leave,
  leaveReport,
  type MemberEnd,
  noteEnd,
  onForgotten,
  onLeft,
  resumeLeave,
} from './departures.ts';
export { findMember } from './findMember.ts';
export { checkForgetAfter, watchUnreachable } from './forgetAfter.ts';
export { watchIsolation } from './isolation.ts';
export { obeyLeave, orderLeave } from './orderLeave.ts';
export { probeHoldDowns } from './probeHoldDowns.ts';
