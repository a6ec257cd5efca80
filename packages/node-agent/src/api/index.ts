export {
  type CallArguments,
  callAgent,
  checkAgentVersion,
  followEvents,
  type OutputOf,
  sendImport,
} from './client.ts';
export type { DiskConfirmation } from './handle.ts';
export { type AgentHandle, apiSocketPath } from './handle.ts';
export type { WithBase64Signature } from './operation.ts';
export type { TokenRequest } from './tokens.ts';
