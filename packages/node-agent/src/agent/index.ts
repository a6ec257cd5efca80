export type {
  Agent,
  AgentEvents,
  AgentOptions,
  AttachmentName,
  MachineIds,
  Prepared,
  Unsafe,
} from '../contract/agent.ts';
export type { Log } from '../contract/log.ts';
export { createAgent } from './createAgent.ts';
export { renewMember } from './operations/renewMember.ts';
export type { Born } from './setup/born.ts';
export { foundAside, foundingPath, settleFounding } from './setup/foundAside.ts';
export {
  authorityKeyPath,
  type Founded,
  type InitOptions,
  initCluster,
  initWithKey,
} from './setup/initCluster.ts';
export { finishReplacing, joinAnew, memberIn } from './setup/joinAnew.ts';
export { type JoinOptions, joinCluster } from './setup/joinCluster.ts';
export { livingHere } from './setup/livingHere.ts';
export { openLoss } from './setup/openLoss.ts';
