/** Exports the record of previous addresses, which the agent and the Docker driver maintain beside the plugin. */
export { readLinkTarget } from '../claims/layout/access.ts';
export {
  formatReuseOrder,
  previousAddressPath,
  probeNetwork,
  readPreviousAddress,
  rememberHolder,
  reuseOrderPath,
  splitKeys,
  unnamedHolderKey,
} from '../claims/layout/previous.ts';
