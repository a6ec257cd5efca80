/** Durable allocations in the run directory. */
export { durableNetwork } from '../claims/layout/attachment.ts';
