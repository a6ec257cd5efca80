// One bounded question to a member, and one bounded reply. No ownership is decided by either.
import type { MemberId } from '@hedgerow/core/crypto';
import { peerIdFromString } from '@libp2p/peer-id';
import { lpStream, RateLimiter } from '@libp2p/utils';
import type { Libp2p } from 'libp2p';
import type { Gate } from './gate.ts';
import type { Transport, TransportOptions } from './types.ts';

const [maxQuestionBytes, maxReplyBytes] = [4096, 256 * 1024];
const streams = { maxInboundStreams: 16, maxOutboundStreams: 16 };
/** The time limit of a query. Together with 3 s for a dial, it stays below the 10 s that a command waits. */
const timeoutMs = 6000;

/** Answers each member up to 300 times in ten seconds. */
export async function handleQueries(
  node: Libp2p,
  protocol: string,
  gate: Gate,
  handlers: TransportOptions['handlers'],
): Promise<void> {
  const replies = new RateLimiter({ points: 300, duration: 10 });
  const handle: Parameters<Libp2p['handle']>[1] = async (stream, { remotePeer }) => {
    try {
      if (!gate.admits(remotePeer.toString())) throw new Error('the peer is not a member');
      replies.consume(remotePeer.toString());
      const signal = AbortSignal.timeout(timeoutMs);
      const frames = lpStream(stream, { maxDataLength: maxQuestionBytes });
      const question = (await frames.read({ signal })).subarray();
      const reply = await handlers.onQuery?.(question, remotePeer.toString());
      if (reply === undefined) throw new Error('the question is malformed');
      await frames.write(reply, { signal });
      await stream.close({ signal });
    } catch (error) {
      stream.abort(error as Error);
    }
  };
  await node.handle(protocol, handle, streams);
}

/** Asks a connected member. Never rejects. */
export async function query(
  node: Libp2p,
  protocol: string,
  member: MemberId,
  question: Uint8Array,
): ReturnType<Transport['query']> {
  const signal = AbortSignal.timeout(timeoutMs);
  let stream: Awaited<ReturnType<Libp2p['dialProtocol']>> | undefined;
  try {
    const [connection] = node.getConnections(peerIdFromString(member));
    stream = await connection?.newStream(protocol, { signal, ...streams });
    if (stream === undefined) return 'unreachable';
    const frames = lpStream(stream, { maxDataLength: maxReplyBytes });
    await frames.write(question, { signal });
    const reply = await frames.read({ signal });
    await stream.close({ signal });
    return reply.subarray();
  } catch (error) {
    stream?.abort(error as Error);
    return (error as Error).name === 'UnsupportedProtocolError' ? 'too-old' : 'unreachable';
  }
}
