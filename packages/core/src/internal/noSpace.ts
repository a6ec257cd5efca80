/** Waiting for a block, and the wording of a failed allocation: what the plugin and the agent share. */

export { requestChain } from '../claims/allocation/choose.ts';
export {
  type BlockStock,
  countFreeByBlock,
  countFreeForRequest,
} from '../claims/allocation/freeAddresses.ts';
export { type SearchPause, WaitBudget } from '../claims/allocation/waitBudget.ts';
export {
  agentSocketPath,
  excludeFewerAdvice,
  noSpaceMessage,
  noSpaceNotes,
} from '../claims/allocation/whyNoSpace.ts';
export { shorten } from '../claims/messages/agentFile.ts';
export { exclusionsHash, type ListedBlockRequest } from '../claims/messages/blockRequests.ts';
export { startWaitMs, wasJustStarted } from '../claims/messages/starting.ts';
export {
  BlockRequester,
  parseTicketName,
  type TicketName,
  type WakeupTicket,
  wakeupTicketsPath,
} from '../claims/messages/tickets.ts';
export { addAddressesAdvice, extendPoolAdvice } from '../diagnostics/fullPool.ts';
