import type { Message } from '@hedgerow/core/internal/cluster';
import { describe, expect, it, vi } from 'vitest';
import { Compressor } from './compression.ts';
import { directProtocolVersions } from './directVersions.ts';
import { createFramer } from './framer.ts';

const squeezer = new Compressor(`sha256:${'7e'.repeat(32)}`);
const [newest] = directProtocolVersions;
const request: Message = {
  type: 'request',
  pool: 'default',
  length: 32,
  needed: true,
  inCounter: 0,
  block: '10.0.0.1/32',
  batch: 'last',
};

function messageIn(frame: Uint8Array | undefined) {
  const decoded = newest.decode(squeezer.decompress(frame as Uint8Array, 1 << 20) as Uint8Array);
  return decoded.ok ? decoded.value : decoded.error;
}

describe('the framer', () => {
  it('encodes a message once for several peers, and the next message anew', () => {
    const version = { ...newest, encode: vi.fn(newest.encode) };
    const frameOf = createFramer(squeezer);
    const next: Message = { ...request, inCounter: 1 };
    const frames = [request, request, next].map((message) => frameOf(message, version));
    expect(frames.map(messageIn)).toEqual([request, request, next]);
    expect(version.encode).toHaveBeenCalledTimes(2);
  });

  it('gives each peer the frame of its own protocol version', () => {
    const frameOf = createFramer(squeezer);
    const { batch: _, ...withoutBatch } = request;
    const older = { ...newest, encode: () => newest.encode(withoutBatch) };
    expect(messageIn(frameOf(request, newest))).toHaveProperty('batch');
    expect(messageIn(frameOf(request, older))).not.toHaveProperty('batch');
    expect(frameOf(request, { ...newest, encode: () => undefined })).toBeUndefined();
  });

  it('reuses one frame for identical anti-entropy replies, even long ones', () => {
    const frameOf = createFramer(squeezer);
    const answer = (byte: number): Message & { update: Uint8Array } => {
      return { type: 'syncUpdate', update: new Uint8Array(256 * 1024).fill(byte), more: false };
    };
    const [first, equal, other] = [1, 1, 2].map((byte) => frameOf(answer(byte), newest));
    expect(equal).toBe(first);
    const message = messageIn(other) as ReturnType<typeof answer>;
    expect(Buffer.compare(message.update, answer(2).update)).toBe(0);
  });
});
