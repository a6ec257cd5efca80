// Status queries between members: the member that opens the stream receives one frame. There is no traffic unless one
// asks, and replies never decide ownership.
import type { MemberId } from '@hedgerow/core/crypto';
import { peerIdFromString } from '@libp2p/peer-id';
import { lpStream, RateLimiter } from '@libp2p/utils';
import type { Libp2p } from 'libp2p';
import type { Gate } from './gate.ts';

const maxBytes = 64 * 1024;
const timeoutMs = 1000;
/** The limit on concurrent queries per connection, in each direction. */
const maxStreams = 4;
/** The rate limit per member: after `maxAnswers`, it gets no answer until the window of `seconds` ends. */
const [maxAnswers, seconds] = [100, 10];

/** Answers members' queries on `protocol` with the result of `answer`. */
export async function handleAbout(
  node: Libp2p,
  protocol: string,
  gate: Gate,
  answer: () => Uint8Array | undefined | Promise<Uint8Array | undefined>,
): Promise<void> {
  const answers = new RateLimiter({ points: maxAnswers, duration: seconds });
  await node.handle(
    protocol,
    async (stream, { remotePeer }) => {
      try {
        const asker = remotePeer.toString();
        if (!gate.admits(asker)) throw new Error('the peer is not a member');
        answers.consume(asker);
        const told = await answer();
        if (told === undefined) throw new Error('nobody is told');
        const signal = AbortSignal.timeout(timeoutMs);
        await lpStream(stream).write(told, { signal });
        await stream.close({ signal });
      } catch (error) {
        stream.abort(error as Error);
      }
    },
    { maxInboundStreams: maxStreams, maxOutboundStreams: maxStreams },
  );
}

/** Queries a member. Undefined if it is not connected, is too slow, or runs a version without this protocol. */
export async function askAbout(
  node: Libp2p,
  protocol: string,
  member: MemberId,
  roundTripMs = 0,
  workMs = 0,
): Promise<Uint8Array | undefined> {
  const [connection] = node.getConnections(peerIdFromString(member));
  if (connection === undefined) return undefined;
  const signal = AbortSignal.timeout(timeoutMs + workMs + 2 * roundTripMs);
  const options = { signal, maxOutboundStreams: maxStreams };
  const stream = await connection.newStream(protocol, options).catch(() => undefined);
  if (stream === undefined) return undefined;
  try {
    const told = await lpStream(stream, { maxDataLength: maxBytes }).read({ signal });
    await stream.close({ signal });
    return told.subarray();
  } catch (error) {
    // A stream that stays open counts toward `maxStreams`, so a few slow answers would block all later questions.
    stream.abort(error as Error);
    return undefined;
  }
}
