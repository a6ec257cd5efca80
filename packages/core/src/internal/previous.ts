/** Exports the record of previous addresses, which the agent and the Docker driver maintain beside the plugin. */
export { targetOf } from '../claims/layout/access.ts';
export {
  formatReuseOrder,
  keysIn,
  noKey,
  previousOf,
  previousPath,
  probeNetwork,
  remember,
  reuseOrderPath,
} from '../claims/layout/previous.ts';
