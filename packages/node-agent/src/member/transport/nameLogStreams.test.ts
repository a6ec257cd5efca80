import { afterEach, expect, it } from 'vitest';
import { bytes, closeAll, connect, type Peer, startPeer, until } from './testPeers.ts';

afterEach(closeAll);

/** A member that records the frames that it receives. */
function receiver(frames: string[], admits: (peer: string) => boolean): Promise<Peer> {
  const handlers = {
    onConnected: () => {},
    onDisconnected: () => {},
    onMessage: () => {},
    rejectionReason: () => '',
    onKeys: () => {},
    checkGossip: () => 'ignore' as const,
    onJoin: () => ({ kind: 'refused', code: 'no', message: 'no' }) as const,
    onNameLog: (_: string, frame: Uint8Array) => frames.push(Buffer.from(frame).toString()),
  };
  return startPeer(2, { handlers, admits });
}

it('a name log message opens an on-demand connection, even after a disconnection', async () => {
  const frames: string[] = [];
  const to = await receiver(frames, () => true);
  const { transport } = await startPeer(1, { lookUpAddresses: () => to.transport.addresses() });
  for (const text of ['before', 'after']) {
    await until(() => {
      transport.sendNameLog(to.member, bytes(text));
      return frames.includes(text);
    });
    await transport.disconnect(to.member);
  }
  expect([...new Set(frames)]).toEqual(['before', 'after']);
});

it('an open stream delivers nothing once its sender is no longer a member', async () => {
  const frames: string[] = [];
  const from = await startPeer(1);
  const to = await receiver(frames, () => frames.length === 0);
  await connect(from, to);
  for (const text of ['member', 'revoked']) from.transport.sendNameLog(to.member, bytes(text));
  await until(() => frames.length > 0);
  // This round trip follows both frames on the connection.
  await from.transport.queryStatus(to.member);
  expect(frames).toEqual(['member']);
});
