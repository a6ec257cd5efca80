// Answers queries between members, each with one size-limited question and reply. Queries never decide ownership.

import { lpStream, RateLimiter } from '@libp2p/utils';
import type { Libp2p } from 'libp2p';
import { queryRules } from './exchanges.ts';
import type { MembershipCheck } from './membershipCheck.ts';
import type { TransportOptions } from './types.ts';

const maxQuestionBytes = 4096;
const { streams, rate, timeoutMs } = queryRules;

/** Answers members' queries on `protocol`. */
export async function handleQueries(
  node: Libp2p,
  protocol: string,
  membership: MembershipCheck,
  handlers: TransportOptions['handlers'],
): Promise<void> {
  const limiter = new RateLimiter(rate);
  const handle: Parameters<Libp2p['handle']>[1] = async (stream, { remotePeer }) => {
    try {
      if (!membership.admits(remotePeer.toString())) throw new Error('the peer is not a member');
      limiter.consume(remotePeer.toString());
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
  await node.handle(protocol, handle, { maxInboundStreams: streams });
}
