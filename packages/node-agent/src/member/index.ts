export type { Agent, AgentEvents, AgentOptions } from '../contract/agent.ts';
export type { Log } from '../contract/log.ts';
export type { Prepared } from '../contract/tokens.ts';
export { applyTokenToMember } from './operations/members.ts';
export { reconnectAtStart } from './operations/reconnect.ts';
export type { Born } from './setup/createMember.ts';
export {
  type Founded,
  initCluster,
  initStagedCluster,
  initWithKey,
  resolveStagedCluster,
  stagedClusterPath,
} from './setup/initCluster.ts';
export { joinCluster } from './setup/joinCluster.ts';
export { joinAsNewMember } from './setup/rejoin.ts';
export { archiveMember, finishStateReplacement } from './setup/storedMember.ts';
export { authorityKeyPath } from './store/index.ts';
