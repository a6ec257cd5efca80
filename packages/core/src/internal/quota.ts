/** Whether a pool's quota applies, for the agent's reports. */
export { isQuotaWaived } from '../cluster/exchange/index.ts';
