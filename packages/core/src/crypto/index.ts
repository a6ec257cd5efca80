/**
 * Hashes and the signer interface. Real keys are in the agent.
 * @module
 */
export {
  compareBytes,
  concat,
  digestLength,
  equalBytes,
  fromHex,
  sha256Bytes,
  sha256Hex,
  signatureLength,
  toHex,
  utf8,
} from './bytes.ts';
export { type Digest, fakeDigest, fakeSigner, fakeVerify } from './fakeSigner.ts';
export type { MemberId, NetworkId, Signer, Verify } from './types.ts';
