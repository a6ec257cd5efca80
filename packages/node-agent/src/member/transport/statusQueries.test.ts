// The queries in which members report their usage and alarms.
import { lpStream } from '@libp2p/utils';
import { multiaddr } from '@multiformats/multiaddr';
import { afterEach, expect, it } from 'vitest';
import { Exchanges } from './exchanges.ts';
import { gossipService } from './gossip.ts';
import { MembershipCheck } from './membershipCheck.ts';
import { createNode, defaultLimits } from './node.ts';
import { exchangeProtocol } from './protocols.ts';
import {
  bytes,
  closeAll,
  closeLater,
  connect,
  keyOf,
  network,
  type Peer,
  psk,
  startPeer,
} from './testPeers.ts';

afterEach(closeAll);

const about = exchangeProtocol(network, 'about');

/** A member that answers with `told`, or not at all. */
async function telling(n: number, told: string | undefined, admits = true): Promise<Peer> {
  const handlers = {
    onConnected: () => {},
    onDisconnected: () => {},
    onMessage: () => {},
    rejectionReason: () => '',
    onKeys: () => {},
    checkGossip: () => 'ignore' as const,
    onJoin: () => ({ kind: 'refused', code: 'no', message: 'no' }) as const,
    onAlarmsQuery: () => (told === undefined ? undefined : bytes('no alarms')),
    onStatusQuery: () => (told === undefined ? undefined : bytes(told)),
  };
  return startPeer(n, { handlers, admits: () => admits });
}

it("a usage query returns a connected member's reply, and nothing for a silent or unknown member", async () => {
  const requester = await startPeer(1);
  const well = await telling(2, 'I am well');
  const silent = await telling(3, undefined);
  await connect(requester, well);
  await connect(requester, silent);
  expect(await requester.transport.queryStatus(well.member)).toEqual(bytes('I am well'));
  expect(await requester.transport.queryStatus(silent.member)).toBeUndefined();
  expect(await requester.transport.queryStatus(keyOf(9).member)).toBeUndefined();
});

it('a node of a large cluster connects to a member on demand to query its alarms', async () => {
  const well = await telling(2, 'I am well');
  const requester = await startPeer(1, { lookUpAddresses: () => well.transport.addresses() });
  await expect
    .poll(() => requester.transport.queryAlarms(well.member), { timeout: 30_000 })
    .toEqual(bytes('no alarms'));
});

it('a member that exceeds the rate limit gets no reply, and others still do', async () => {
  const [greedy, modest] = [await bareNode(1), await startPeer(3)];
  const well = await telling(2, 'I am well');
  await greedy.dial(well.transport.addresses().map((address) => multiaddr(address)));
  await connect(modest, well);
  // A new queue for each request knows nothing of the earlier ones.
  const ask = () => new Exchanges(greedy, network, () => 0).send('about', well.member);
  expect(await ask()).toEqual(bytes('I am well'));
  let answers: readonly unknown[] = [];
  while (!answers.includes('unreachable')) answers = await Promise.all([ask(), ask()]);
  expect(await modest.transport.queryStatus(well.member)).toEqual(bytes('I am well'));
});

/** A libp2p node without handlers. */
async function bareNode(n: number): ReturnType<typeof createNode> {
  const places = { listen: ['/ip4/127.0.0.1/tcp/0'], advertise: [] };
  const node = await createNode(
    { key: keyOf(n), keys: () => [psk], ...places, limits: defaultLimits, onWrongKey: () => {} },
    gossipService(new MembershipCheck(() => true)),
  );
  closeLater(async () => node.stop());
  await node.start();
  return node;
}

it('queries that timed out close their streams, and do not block later ones', async () => {
  const [requester, slow] = [await bareNode(5), await bareNode(6)];
  let isSlow = true;
  await slow.handle(about, async (stream) => {
    if (!isSlow) await lpStream(stream).write(bytes('I am well'));
  });
  const connection = await requester.dial(slow.getMultiaddrs());
  const exchanges = new Exchanges(requester, network, () => 0);
  const ask = () => exchanges.send('about', slow.peerId.toString());
  expect(await Promise.all([1, 2, 3, 4].map(ask))).toEqual(Array(4).fill('late'));
  expect(connection.streams.filter(({ protocol }) => protocol === about)).toHaveLength(0);
  isSlow = false;
  await expect.poll(ask, { timeout: 30_000 }).toEqual(bytes('I am well'));
});
