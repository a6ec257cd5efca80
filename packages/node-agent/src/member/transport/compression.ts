// Compresses messages, which consist mostly of field names and repeated ids.
//
// A frame's first byte says whether the rest is deflated (RFC 1951). A preset dictionary of common strings halves even
// a short message, or the first on a connection. Both sides must use the same dictionary.
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import type { NetworkId } from '@hedgerow/core/internal/crypto';
import { encode } from 'cborg';

const [plainTag, deflatedTag] = [0, 1];

/** The size in bytes below which a message is not worth compressing. */
const minCompressBytes = 384;

/**
 * The highest accepted compression ratio, so that a small frame cannot cost the receiver much memory and time. A
 * message that compresses better is sent uncompressed.
 */
const maxCompressionRatio = 64;

/** zlib settings that use little memory, because allocating it takes most of the time for a short message. */
const zlibOptions = { windowBits: 13, memLevel: 5, level: 4 } as const;

/** What zlib returns with `info: true`, which its types do not cover. */
interface ZlibResult {
  readonly buffer: Uint8Array;
  /** `bytesWritten` is the number of input bytes that zlib consumed. */
  readonly engine: { readonly bytesWritten: number; _outBuffer: unknown };
}

/**
 * Removes the engine's reference to its output. Only a full garbage collection frees an engine, so a burst of messages would
 * otherwise hold tens of megabytes, which the C library then keeps.
 */
function releaseOutputBuffer(zlibOutput: unknown): ZlibResult {
  const result = zlibOutput as ZlibResult;
  result.engine._outBuffer = null;
  return result;
}

/** Compresses and decompresses frames with the dictionary of one cluster. */
export class Compressor {
  readonly #dictionary: Uint8Array;

  constructor(network: NetworkId) {
    this.#dictionary = buildDictionary(network);
  }

  /** Returns the frame for a message, which is compressed if that is worthwhile. */
  compress(bytes: Uint8Array): Uint8Array {
    if (bytes.length < minCompressBytes) return buildFrame(plainTag, bytes);
    const dictionary = this.#dictionary;
    const options = { ...zlibOptions, dictionary, info: true, ...chunkOptions(bytes.length) };
    const compressed = releaseOutputBuffer(deflateRawSync(bytes, options)).buffer;
    const isWorthwhile =
      compressed.length < bytes.length && compressed.length * maxCompressionRatio >= bytes.length;
    return isWorthwhile ? buildFrame(deflatedTag, compressed) : buildFrame(plainTag, bytes);
  }

  /** The message in a frame. Undefined if the frame is malformed or the message exceeds `maxBytes`. */
  decompress(frame: Uint8Array, maxBytes: number): Uint8Array | undefined {
    const bytes = frame.subarray(1);
    if (frame[0] === plainTag) return bytes.length <= maxBytes ? bytes : undefined;
    if (frame[0] !== deflatedTag || bytes.length === 0) return undefined;
    const maxOutputLength = Math.min(maxBytes, bytes.length * maxCompressionRatio);
    const dictionary = this.#dictionary;
    const options = { dictionary, maxOutputLength, info: true, ...chunkOptions(3 * bytes.length) };
    try {
      const inflated = releaseOutputBuffer(inflateRawSync(bytes, options));
      // Reject trailing bytes, which would let a peer make any number of distinct frames from one message.
      return inflated.engine.bytesWritten === bytes.length ? inflated.buffer : undefined;
    } catch {
      return undefined;
    }
  }
}

/** Sizes zlib's output buffer. The result retains that whole buffer, by default 16 KB even for a short message. */
function chunkOptions(expectedBytes: number): { readonly chunkSize: number } {
  return { chunkSize: Math.min(constants.Z_DEFAULT_CHUNK, constants.Z_MIN_CHUNK + expectedBytes) };
}

function buildFrame(kind: number, bytes: Uint8Array): Uint8Array {
  const frame = new Uint8Array(1 + bytes.length);
  frame[0] = kind;
  frame.set(bytes, 1);
  return frame;
}

/**
 * The compression dictionary: typical encoded messages, the most frequent last. It is part of the protocol, so a change
 * needs new numbers in `directProtocolVersions` and `gossipTopic`.
 */
export function buildDictionary(network: NetworkId): Uint8Array {
  const key = '12D3KooW';
  const signature = new Uint8Array(0);
  const signatureFields = { writer: key, signature };
  const guardian = { store: '', member: key };
  const guardianSet = { epoch: 2, members: [guardian, guardian] };
  const digest = '';
  const ballot = { counter: 6, proposer: key, bootNonce: '' };
  const head = {
    mark: '',
    next: guardianSet,
    estate: digest,
    sealed: false,
    records: digest,
    version: 6,
  };
  const samples = [
    {
      type: 'registerAnswer',
      answer: { type: 'accepted', of: 'accept', owner: key, epoch: 2, guardian },
    },
    { type: 'register', ask: { type: 'accept', owner: key, epoch: 2, ballot, changes: [] } },
    { type: 'syncUpdate', more: false, update: signature },
    { type: 'hello', zone: '', hash: digest, proof: signature },
    { head, epoch: 1, owner: key, votes: [{ guardian, signature }], ballot },
    { body: { owner: key, network, certificate: signature }, type: 'register', ...signatureFields },
    {
      body: { role: 'member', salt: '', member: key, network, sequence: 1, nodeAddresses: [] },
      type: 'admission',
      ...signatureFields,
    },
    {
      body: {
        dial: ['/ip4/10.0.0.1/tcp/4710'],
        name: '',
        zone: '',
        store: '',
        member: key,
        network,
        sequence: 1,
        nodeAddresses: ['10.0.0.1'],
      },
      type: 'member',
      ...signatureFields,
    },
    {
      body: {
        kind: 'grant',
        pool: 'default',
        owner: key,
        prefix: '10.0.0.0/26',
        network,
        version: 2,
        predecessors: [digest],
      },
      type: 'ownership',
      ...signatureFields,
    },
  ];
  return Buffer.concat(samples.map((each) => encode(each)));
}
