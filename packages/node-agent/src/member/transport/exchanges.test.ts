// Notices and queries between real transports: many at once, and over a connection that opens slowly.
import { once } from 'node:events';
import { type AddressInfo, createConnection, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { afterEach, expect, it } from 'vitest';
import { bytes, closeAll, closeLater, connect, type Peer, startPeer, until } from './testPeers.ts';

afterEach(closeAll);

const well = bytes('well');
const requests = Array.from({ length: 80 }, (_, at) => bytes(`${at}`));

/** A member that echoes queries, and collects notices. */
function answering(notices: Uint8Array[] = []): Promise<Peer> {
  return startPeer(2, {
    handlers: {
      onConnected: () => {},
      onDisconnected: () => {},
      onMessage: () => {},
      rejectionReason: () => '',
      checkGossip: () => 'ignore',
      onJoin: () => ({ kind: 'refused', code: 'no', message: 'no' }),
      onKeys: (_, notice) => notices.push(notice),
      onLeaveOrder: (notice) => notices.push(notice),
      onStatusQuery: () => well,
      onAlarmsQuery: () => well,
      onRoutesQuery: () => well,
      onScanRequest: async () => well,
      onQuery: async (question) => question,
    },
  });
}

it('80 concurrent queries and notices of each kind all succeed', async () => {
  const notices: Uint8Array[] = [];
  const [requester, other] = [await startPeer(1), await answering(notices)];
  await connect(requester, other);
  const [{ transport }, { member }] = [requester, other];
  expect(await Promise.all(requests.map((each) => transport.query(member, each)))).toEqual(
    requests,
  );
  for (const method of ['queryStatus', 'queryAlarms', 'queryRoutes', 'requestScan'] as const) {
    const replies = await Promise.all(requests.map(() => transport[method](member)));
    expect(replies).toEqual(requests.map(() => well));
  }
  const delivered = await Promise.all(requests.map((each) => transport.orderLeave(member, each)));
  expect(delivered).not.toContain(false);
  for (const each of requests) transport.sendKeys(each, member);
  await until(() => notices.length === 2 * requests.length);
});

/** Returns an address that leads to the peer, where a connection stalls for 3.2 s at first. */
async function slowPathTo({ transport }: Peer): Promise<string> {
  const port = Number(transport.addresses()[0]?.split('/')[4]);
  const proxy = createServer((socket) => {
    setTimeout(() => pipeline(socket, createConnection(port, '127.0.0.1'), socket, () => {}), 3200);
  });
  closeLater(async () => proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return `/ip4/127.0.0.1/tcp/${(proxy.address() as AddressInfo).port}`;
}

it.each(['on-demand', 'permanent'])(
  'a first query waits for a slow %s connection',
  async (kind) => {
    const other = await answering();
    const dial = [await slowPathTo(other)];
    const { transport } = await startPeer(
      1,
      kind === 'on-demand' ? { lookUpAddresses: () => dial } : {},
    );
    if (kind === 'permanent') transport.setPeers([{ member: other.member, dial }]);
    expect(await transport.query(other.member, well)).toEqual(well);
  },
);

it('a query to a stopped member ends when the dial fails', async () => {
  const [{ transport }, other] = [await startPeer(1), await answering()];
  const dial = other.transport.addresses();
  await other.transport.stop();
  transport.setPeers([{ member: other.member, dial }]);
  expect(await transport.query(other.member, well)).toBe('unreachable');
  expect(transport.dials()[0]?.failures).toBeLessThan(4);
});
