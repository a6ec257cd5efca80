/**
 * Owns: what is said to somebody who asks to come in, the pre-shared keys in front of it all, how much a member may
 * publish, and which versions may share a cluster.
 * May call: contract, machine, shell.
 * Tells by: answers, and admissions for the set.
 * Never: let anybody in before the use of the token is on the disk.
 */

export { createAllowance } from './allowance.ts';
export { answerJoin, type Entrance, whyNot } from './answerJoin.ts';
export { Guests } from './guests.ts';
export { checkLevel, outdatedMembers } from './levels.ts';
export { tellRevoked } from './parting.ts';
export { PreSharedKeys, renewKey } from './preSharedKeys.ts';
export { calledEachSecond, createRollCall, type RollCall } from './rollCall.ts';
