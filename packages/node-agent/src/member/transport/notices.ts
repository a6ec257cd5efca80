// One-way notices between members, apart from the reducer's messages: one frame on its own stream, and no answer.

import type { MemberId } from '@hedgerow/core/internal/crypto';
import { lpStream } from '@libp2p/utils';
import type { Libp2p } from 'libp2p';
import { callReportingBugs } from '../../support/bugs.ts';
import { noticeRules } from './exchanges.ts';
import type { MembershipCheck } from './membershipCheck.ts';

const maxNoticeBytes = 1024;
const { streams, timeoutMs } = noticeRules;

/** Receives members' notices on this protocol. */
export async function handleNotices(
  node: Libp2p,
  protocol: string,
  membership: MembershipCheck,
  onNotice: (from: MemberId, notice: Uint8Array) => void,
): Promise<void> {
  await node.handle(
    protocol,
    async (stream, { remotePeer }) => {
      const from = remotePeer.toString();
      try {
        if (!(await membership.waitForMember(from))) throw new Error('the peer is not a member');
        const signal = AbortSignal.timeout(timeoutMs);
        const notice = (
          await lpStream(stream, { maxDataLength: maxNoticeBytes }).read({ signal })
        ).subarray();
        await stream.close({ signal });
        callReportingBugs(() => onNotice(from, notice));
      } catch (error) {
        stream.abort(error as Error);
      }
    },
    { maxInboundStreams: streams },
  );
}
