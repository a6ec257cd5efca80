// Answers status queries between members. The requester opens a stream, and receives one frame. A member sends its
// status only on request, and replies never decide ownership.

import { lpStream, RateLimiter } from '@libp2p/utils';
import type { Libp2p } from 'libp2p';
import { statusRules } from './exchanges.ts';
import type { MembershipCheck } from './membershipCheck.ts';

const { streams, rate, timeoutMs } = statusRules;

/** Answers members' queries on `protocol` with the result of `answer`. */
export async function handleStatusQueries(
  node: Libp2p,
  protocol: string,
  membership: MembershipCheck,
  answer: () => Uint8Array | undefined | Promise<Uint8Array | undefined>,
): Promise<void> {
  const limiter = new RateLimiter(rate);
  await node.handle(
    protocol,
    async (stream, { remotePeer }) => {
      try {
        const requester = remotePeer.toString();
        if (!membership.admits(requester)) throw new Error('the peer is not a member');
        limiter.consume(requester);
        const reply = await answer();
        if (reply === undefined) throw new Error('there is no report to send');
        const signal = AbortSignal.timeout(timeoutMs);
        await lpStream(stream).write(reply, { signal });
        await stream.close({ signal });
      } catch (error) {
        stream.abort(error as Error);
      }
    },
    { maxInboundStreams: streams },
  );
}
