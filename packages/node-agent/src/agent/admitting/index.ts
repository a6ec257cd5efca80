/**
 * Owns: what operators do about who belongs, about pools, and about disputes: tokens, the list of members, what authorities sign.
 * May call: contract, departures, entrance, machine, parts.
 * Tells by: what it returns, and entries for the set.
 * Never: have the key of an authority.
 */
export { planAddition } from './addition.ts';
export { listAuthorities, planAuthorities } from './authorities.ts';
export { listDisputes, planRuling } from './disputes.ts';
export { planGrowth } from './growth.ts';
export { changeKey, repeatKeys } from './keyChange.ts';
export { hearRevocation, listMembers, planRevocation, publishMembership } from './members.ts';
export { listPools, planPool } from './pools.ts';
export { pruneTokens } from './pruneTokens.ts';
export { renewMember } from './renewMember.ts';
export { createToken, invitation, listTokens, makeToken, revokeToken } from './tokens.ts';
