/** Waiting for a block, and the wording of a failed allocation: what the plugin and the agent share. */
export { shorten } from '../claims/shorten.ts';
export { type BlockStock, blockStock, freeForWish } from '../claims/stock.ts';
export {
  Asker,
  parseTicketName,
  type Ticket,
  type TicketName,
  ticketsPath,
} from '../claims/tickets.ts';
export { type FoundWish, wishId } from '../claims/wanted.ts';
export { agentSocketPath, isLasting, noSpaceMessage, shortageFor } from '../claims/whyNoSpace.ts';
