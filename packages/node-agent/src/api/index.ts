export type { TokenAnswer } from './admittingSchemas.ts';
export { askAgent, checkAgentVersion, followAgent } from './client.ts';
export { type AgentHandle, apiSocketPath, streamPath } from './handle.ts';
