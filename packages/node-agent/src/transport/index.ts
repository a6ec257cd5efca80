export { defaultListen } from './agentAddress.ts';
export { createTransport, preloadLibp2p } from './createTransport.ts';
export { ownAddresses } from './dial.ts';
export { maxGossipBytes } from './gossip.ts';
export { requestJoin } from './requestJoin.ts';
export type { JoinAnswer, JoinQuestion, Transport, TransportOptions, Verdict } from './types.ts';
