export type { AttachmentName } from '../contract/addresses.ts';
export type { Agent, AgentEvents, AgentOptions, MachineIds } from '../contract/agent.ts';
export type { Unsafe } from '../contract/departures.ts';
export type { Log } from '../contract/log.ts';
export type { Prepared } from '../contract/tokens.ts';
export { createAgent } from './createAgent.ts';
export { renewMember } from './operations/members.ts';
export type { Born } from './setup/born.ts';
export {
  authorityKeyPath,
  type Founded,
  foundAside,
  foundingPath,
  type InitOptions,
  initCluster,
  initWithKey,
  settleFounding,
} from './setup/initCluster.ts';
export { finishReplacing, joinAnew, livingHere, memberIn } from './setup/joinAnew.ts';
export { type JoinOptions, joinCluster } from './setup/joinCluster.ts';
export { openLoss } from './setup/openLoss.ts';
