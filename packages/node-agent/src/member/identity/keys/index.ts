export {
  type AgentKey,
  createKey,
  keyFromBytes,
  keyFromSeed,
  keyToBytes,
  seedOf,
  signerOf,
} from './agentKey.ts';
export {
  encryptKeyFile,
  loadAuthorityKey,
  loadKey,
  parseAuthorityKey,
  writeKey,
} from './keyFile.ts';
export { type KeyRing, readKeyRing, signKeyRing } from './keyRing.ts';
export { createVerify, isMemberId, verify } from './verify.ts';
