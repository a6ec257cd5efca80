/** The part of the migration fence that plugins and allocators need, without the protocol. */
export { withoutFence } from '../claims/poolFile.ts';
