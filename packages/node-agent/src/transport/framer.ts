// Turns the reducer's messages into frames. A node often sends one message to several peers in a row, such as a write
// to its guardians, so the latest frame is reused.
import type { Message } from '@hedgerow/core/cluster';
import type { DirectVersion } from './directVersions.ts';
import type { Squeezer } from './squeeze.ts';

/** The size limit, in bytes, of a message that stays in memory for reuse. */
const maxReusedBytes = 16 * 1024;

/** Returns the frame of a message, or undefined if the version cannot express it. Throws what `encode` throws. */
export type Framer = (message: Message, version: DirectVersion) => Uint8Array | undefined;

/** Creates a framer. It recognizes a repeated message by identity, which is safe because messages are immutable. */
export function createFramer(squeezer: Squeezer): Framer {
  let latest: { message: Message; version: DirectVersion; frame: Uint8Array } | undefined;
  return (message, version) => {
    if (latest?.message === message && latest.version === version) return latest.frame;
    const bytes = version.encode(message);
    if (bytes === undefined) return undefined;
    const frame = squeezer.squeeze(bytes);
    if (bytes.length <= maxReusedBytes) latest = { message, version, frame };
    return frame;
  };
}
