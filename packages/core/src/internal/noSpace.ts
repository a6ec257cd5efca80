/** Waiting for a block, and the wording of a failed allocation: what the plugin and the agent share. */

export { shorten } from '../claims/agentFile.ts';
export { chainOf } from '../claims/choose.ts';
export { Patience, type Pause } from '../claims/patience.ts';
export { type BlockStock, blockStock, freeForWish } from '../claims/stock.ts';
export {
  Asker,
  parseTicketName,
  type Ticket,
  type TicketName,
  ticketsPath,
} from '../claims/tickets.ts';
export { type FoundWish, wishId } from '../claims/wanted.ts';
export { agentSocketPath, noSpaceMessage, noSpaceNotes } from '../claims/whyNoSpace.ts';
