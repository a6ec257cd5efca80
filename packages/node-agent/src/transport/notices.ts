// One-way notices between members, apart from the reducer's messages: one frame on its own stream, and no answer.

import type { MemberId } from '@hedgerow/core/crypto';
import { peerIdFromString } from '@libp2p/peer-id';
import { lpStream } from '@libp2p/utils';
import type { Libp2p } from 'libp2p';
import { call } from './call.ts';
import type { Gate } from './gate.ts';
import { allowedMs } from './protocols.ts';

const maxBytes = 1024;
const timeoutMs = allowedMs(2);

/** Receives members' notices on this protocol. */
export async function takeNotices(
  node: Libp2p,
  protocol: string,
  gate: Gate,
  onNotice: (from: MemberId, told: Uint8Array) => void,
): Promise<void> {
  await node.handle(protocol, async (stream, { remotePeer }) => {
    const from = remotePeer.toString();
    try {
      if (!(await gate.awaits(from))) throw new Error('the peer is not a member');
      const signal = AbortSignal.timeout(timeoutMs);
      const told = (
        await lpStream(stream, { maxDataLength: maxBytes }).read({ signal })
      ).subarray();
      await stream.close({ signal });
      call(() => onNotice(from, told));
    } catch (error) {
      stream.abort(error as Error);
    }
  });
}

/** Sends a notice. False if the member is not connected, does not know the protocol, or is too slow. */
export async function tellNotice(
  node: Libp2p,
  protocol: string,
  to: MemberId,
  told: Uint8Array,
): Promise<boolean> {
  const [connection] = node.getConnections(peerIdFromString(to));
  if (connection === undefined) return false;
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    const stream = await connection.newStream(protocol, { signal });
    await lpStream(stream).write(told, { signal });
    await stream.close({ signal });
    return true;
  } catch {
    return false;
  }
}
