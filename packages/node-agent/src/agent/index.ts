export { renewMember } from './admitting/renewMember.ts';
export type { Born } from './birth/born.ts';
export { foundAside, foundingPath, settleFounding } from './birth/foundAside.ts';
export {
  authorityKeyPath,
  type Founded,
  type InitOptions,
  initCluster,
  initWithKey,
} from './birth/initCluster.ts';
export { type JoinOptions, joinCluster } from './birth/joinCluster.ts';
export type { Log } from './contract/log.ts';
export type {
  Agent,
  AgentEvents,
  AgentOptions,
  AttachmentName,
  Prepared,
  Unsafe,
} from './contract/types.ts';
export { openLoss } from './loss/openLoss.ts';
export type { MachineIds } from './machine/machine.ts';
export { finishReplacing, joinAnew, memberIn } from './returning/joinAnew.ts';
export { livingHere } from './returning/livingHere.ts';
export { createAgent } from './start/createAgent.ts';
