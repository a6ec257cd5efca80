export { defaultListen } from './agentAddress.ts';
export { createTransport, preloadLibp2p } from './createTransport.ts';
export { ownAddresses } from './dial.ts';
export { maxGossipBytes } from './gossip.ts';
export { requestJoin, requestJoinWithRetries } from './requestJoin.ts';
export type {
  GossipVerdict,
  JoinAnswer,
  JoinQuestion,
  MemberKind,
  Transport,
  TransportOptions,
} from './types.ts';
