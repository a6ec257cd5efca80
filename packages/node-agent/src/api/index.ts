export type { TokenRequest } from './admitting.ts';
export type { Encoded } from './base64.ts';
export {
  type Call,
  callAgent,
  checkAgentVersion,
  followEvents,
  type OutputOf,
} from './client.ts';
export { type AgentHandle, apiSocketPath } from './handle.ts';
export { type Endpoint, endpointOf, listenOn } from './listen.ts';
