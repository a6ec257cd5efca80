import { createHash, randomBytes } from 'node:crypto';
import { deflateRawSync } from 'node:zlib';
import { encodeEntry } from '@hedgerow/core/internal/entries';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { buildDictionary, Compressor } from './compression.ts';
import { directProtocol, gossipTopic } from './protocols.ts';

const network = `sha256:${'7e'.repeat(32)}`;
const squeezer = new Compressor(network);
const most = 1 << 20;

describe('message compression', () => {
  it('is lossless, and adds at most one byte', async () => {
    const bytes = fc.oneof(
      fc.uint8Array({ maxLength: 2000 }),
      fc.array(fc.constantFrom(1, 2), { maxLength: 4000 }).map((each) => Uint8Array.from(each)),
    );
    await fc.assert(
      fc.property(bytes, (message) => {
        const frame = squeezer.compress(message);
        expect(frame.length).toBeLessThanOrEqual(message.length + 1);
        expect(Buffer.from(squeezer.decompress(frame, most) ?? [])).toEqual(Buffer.from(message));
      }),
    );
  });

  // With a 16 KB buffer for each message, the first members of a cluster of 50 used 15 MB more.
  it('keeps no large buffer in memory for a short message', () => {
    const frames = Array.from({ length: 200 }, () =>
      squeezer.compress(Buffer.from(randomBytes(300).toString('hex'))),
    );
    const buffers = new Set(frames.map((frame) => squeezer.decompress(frame, most)?.buffer));
    const keptBytes = [...buffers].reduce((sum, each) => sum + (each?.byteLength ?? Number.NaN), 0);
    expect(keptBytes / frames.length).toBeLessThan(4_096);
  });

  it('shrinks an entry to less than half, because its dictionary has the field names and the cluster id', () => {
    const member = `12D3KooW${randomBytes(33).toString('base64url')}`;
    const body = { network, member, sequence: 1, name: 'birch', zone: '', store: 'ab'.repeat(16) };
    const signature = randomBytes(64);
    const announcement = { ...body, nodeAddresses: ['192.0.2.7'], dial: [] };
    const entry = encodeEntry({
      type: 'member',
      body: announcement,
      writer: member,
      signature,
    });
    expect(squeezer.compress(entry).length).toBeLessThan(entry.length / 2);
  });

  it('rejects a malformed frame, and one that expands beyond the limits', () => {
    for (const frame of [[], [1], [2, 0], [1, 0xff, 0xff]])
      expect(squeezer.decompress(Uint8Array.from(frame), most)).toBeUndefined();
    const message = Buffer.concat(
      Array.from({ length: 9 }, () => randomBytes(300)).flatMap((each) => [each, each]),
    );
    const frame = squeezer.compress(message);
    expect(squeezer.decompress(frame, most)).toHaveLength(message.length);
    expect(squeezer.decompress(Uint8Array.of(...frame, 0), most)).toBeUndefined();
    const long = squeezer.compress(new Uint8Array(randomBytes(600)));
    expect(squeezer.decompress(long, 599)).toBeUndefined();
    const bomb = Uint8Array.of(1, ...deflateRawSync(new Uint8Array(most / 2)));
    expect(squeezer.decompress(bomb, most)).toBeUndefined();
    const zeros = new Uint8Array(most / 2);
    expect(squeezer.decompress(squeezer.compress(zeros), most)).toHaveLength(zeros.length);
  });

  it('has a dictionary that cannot change without new protocol versions', () => {
    const sum = createHash('sha256').update(buildDictionary(network)).digest('hex').slice(0, 16);
    const versions = [directProtocol(network).slice(27), gossipTopic];
    expect([sum, ...versions]).toEqual(['99616b78b721d2f5', 'direct/18', 'e5']);
  });
});
