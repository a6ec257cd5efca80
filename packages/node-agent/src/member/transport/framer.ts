// Turns the reducer's messages into frames, and reuses the latest frame for an equal message.
//
// A node often sends one message to several peers in a row, such as a write to its guardians. A peer can also request
// the same large answer again and again, which is then compressed only once.
import type { Message } from '@hedgerow/core/internal/cluster';
import type { Compressor } from './compression.ts';
import type { DirectProtocolVersion } from './directVersions.ts';

/** Returns the frame of a message, or undefined if the version cannot express it. Throws what `encode` throws. */
export type Framer = (message: Message, version: DirectProtocolVersion) => Uint8Array | undefined;

interface CachedFrame {
  readonly message: Message;
  readonly version: DirectProtocolVersion;
  readonly bytes: Uint8Array;
  readonly frame: Uint8Array;
}

/** Creates a framer. It does not encode the same message object twice in a row, because messages are immutable. */
export function createFramer(compressor: Compressor): Framer {
  let lastFrame: CachedFrame | undefined;
  return (message, version) => {
    if (lastFrame?.message === message && lastFrame.version === version) return lastFrame.frame;
    const bytes = version.encode(message);
    if (bytes === undefined) return undefined;
    const frame =
      lastFrame && Buffer.compare(lastFrame.bytes, bytes) === 0
        ? lastFrame.frame
        : compressor.compress(bytes);
    lastFrame = { message, version, bytes, frame };
    return frame;
  };
}
