/**
 * Owns: the registers that this node guards, and the proofs about registers.
 * May call: blocks, members, replication, writes.
 * Never: answer before the state that it reports is stored.
 */
export {
  acceptorKey,
  addAcceptor,
  currentAcceptor,
  dropUnusedAcceptor,
  isBarredByCensus,
  latestAcceptor,
  onProposerRequest,
  retryDeferredEnlist,
  stepAcceptor,
  stepAcceptors,
} from './acceptors.ts';
export {
  onBlockStillUsed,
  onDepartedContact,
  reportBlocksInUse,
  reportDepartedContact,
} from './departedContact.ts';
export { mayChangeGuardiansForDrain, provesNoContainers } from './drained.ts';
export { countDurableAtRisk, knownDurableCount } from './durable.ts';
export { onHeartbeat, onOwnerDisconnected, recordOwnerContact } from './heartbeats.ts';
export {
  dropHoldDowns,
  forwardHoldDownReport,
  inheritHoldDown,
  onHoldDownReport,
  ownHoldDownReport,
} from './holdDowns.ts';
export { maxPartialReclaimBlocks } from './justification.ts';
export {
  isPublishingProof,
  publishOverdueSeedProofs,
  publishProof,
  publishSeedProof,
  registerRules,
} from './proofs.ts';
export { pruneAcceptors } from './pruning.ts';
export { reportedContact } from './sealVeto.ts';
