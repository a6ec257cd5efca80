export { renewMember } from './admitting/index.ts';
export {
  authorityKeyPath,
  type Born,
  type Founded,
  foundAside,
  foundingPath,
  type InitOptions,
  initCluster,
  initWithKey,
  type JoinOptions,
  joinCluster,
  settleFounding,
} from './birth/index.ts';
export type {
  Agent,
  AgentEvents,
  AgentOptions,
  AttachmentName,
  Log,
  Prepared,
  Unsafe,
} from './contract/index.ts';
export { openLoss } from './loss/index.ts';
export type { MachineIds } from './machine/index.ts';
export { finishReplacing, joinAnew, livingHere, memberIn } from './returning/index.ts';
export { createAgent } from './start/index.ts';
