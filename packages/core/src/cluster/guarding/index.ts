/**
 * Owns: the registers that this node guards, and the proofs about registers.
 * May call: blocks, members, replication, writes.
 * Never: answer before the state that it reports is stored.
 */
export {
  acceptorKey,
  answerEarly,
  currentAcceptor,
  dropUntouched,
  feed,
  feedAll,
  isBarredByCensus,
  latestAcceptor,
  onProposerRequest,
  takeUp,
} from './acceptors.ts';
export { isVacated, mayMoveForDrain } from './drained.ts';
export { endangeredDurable, knownDurable } from './durable.ts';
export { reportedContact } from './endsHeard.ts';
export {
  dropHoldDowns,
  inheritHoldDown,
  onHoldDown,
  ownHoldDown,
  passOnHoldDown,
} from './holdDowns.ts';
export { maxPartialReclaim, readsPartialReclaims } from './othersChanges.ts';
export { dropOver } from './over.ts';
export { isPublishing, publishProof, publishSeed, rulesOf, seedsDue } from './proofs.ts';
export { onHeartbeat, onOwnerLost, onSign } from './signs.ts';
export {
  onDepartedContact,
  onStillUsed,
  reportBlocksInUse,
  reportDepartedContact,
} from './stillHeard.ts';
