import { expect, it, vi } from 'vitest';
import { createKey, signerOf, verify } from '../identity/keys/index.ts';
import { withRecentSignatures } from './recentSignatures.ts';

const [own, peer] = [signerOf(createKey()), signerOf(createKey())];
const bytes = Uint8Array.of(1, 2, 3);

function cached(capacity?: number) {
  const checks = vi.fn(verify);
  return { checks, ...withRecentSignatures({ signer: own, verify: checks }, capacity) };
}

it("the signature cache verifies a peer's signature only once, and never verifies this node's own", () => {
  const { signer, verify, checks } = cached();
  expect(verify(own.member, bytes, signer.sign(bytes))).toBe(true);
  expect(checks).not.toHaveBeenCalled();
  for (const copy of [bytes, bytes.slice()])
    expect(verify(peer.member, copy, peer.sign(bytes))).toBe(true);
  expect(checks).toHaveBeenCalledTimes(1);
});

it('rejects every variation of a cached signature, also when it is repeated', () => {
  const { signer, verify } = cached();
  const signature = signer.sign(bytes);
  for (let round = 0; round < 2; round += 1) {
    expect(verify(peer.member, bytes, signature)).toBe(false);
    expect(verify(own.member, Uint8Array.of(1, 2, 4), signature)).toBe(false);
    expect(verify(own.member, bytes, peer.sign(bytes))).toBe(false);
    expect(verify(own.member, bytes.subarray(1), Uint8Array.of(...signature, 1))).toBe(false);
  }
});

it('verifies the oldest signature again once the cache has overflowed', () => {
  const { signer, verify, checks } = cached(2);
  const oldest = signer.sign(bytes);
  for (const byte of [1, 2]) signer.sign(Uint8Array.of(byte));
  expect(verify(own.member, bytes, oldest)).toBe(true);
  expect(checks).toHaveBeenCalledTimes(1);
});
