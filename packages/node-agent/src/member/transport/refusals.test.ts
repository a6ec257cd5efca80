import { randomBytes } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { encodeMessage } from '@hedgerow/core/internal/codec';
import { multiaddr } from '@multiformats/multiaddr';
import { afterEach, describe, expect, it } from 'vitest';
import { gossipService } from './gossip.ts';
import { answerJoin } from './joinExchange.ts';
import { MembershipCheck } from './membershipCheck.ts';
import { createNode, defaultLimits } from './node.ts';
import { directProtocol, gossipTopic } from './protocols.ts';
import {
  anyLoopbackPort,
  bytes,
  closeAll,
  closeLater,
  connect,
  keyOf,
  network,
  networkOf,
  type Peer,
  peer,
  psk,
  resend,
  startPeer,
  until,
  wrongPsk,
} from './testPeers.ts';

afterEach(closeAll);

describe('connection failures:', () => {
  const dialled = async (from: Peer, addresses: readonly string[]) => {
    const result = await from.transport.dial(addresses);
    return result.ok ? { code: 'ok', message: '' } : result.error;
  };

  it('both sides report a wrong pre-shared key', async () => {
    const a = await startPeer(1);
    for (let n = 2; n < 8; n += 1) {
      const b = await startPeer(n, { psk: wrongPsk });
      const refusal = await dialled(b, a.transport.addresses());
      expect(refusal.code).toBe('wrong-key');
      expect(refusal.message).toMatch(/^wrong key/);
      await b.transport.stop();
    }
    expect(a.log.some((line) => line.startsWith('warn wrong key: rejected /ip4/127.0.0.1'))).toBe(
      true,
    );
    expect(a.events).toEqual([]);
  });

  it('a node of another cluster with the same pre-shared key is refused, with its cluster id', async () => {
    const other = bytes('another genesis');
    const a = await startPeer(1);
    const b = await startPeer(2, { genesis: other, network: networkOf(other) });
    const refusal = await dialled(b, a.transport.addresses());
    expect(refusal.code).toBe('other-network');
    expect(refusal.message).toContain(network.slice(0, 23));
    expect([...a.events, ...b.events]).toEqual([]);
  });

  it('a member without a common protocol version is reported, with advice to upgrade', async () => {
    const newer = await rawNode(7, anyLoopbackPort, 1000);
    await newer.handle('/hedgerow/join/2', (stream) => {
      void answerJoin(stream, () => ({ kind: 'refused', code: 'member', message: 'you are one' }));
    });
    const refusal = await dialled(await startPeer(1), newer.getMultiaddrs().map(String));
    expect(refusal.code).toBe('other-version');
    expect(refusal.message).toContain('Upgrade the older of the two');
  });

  it('a wrong identity, a dial to itself, a closed port and a bad address each have their own code', async () => {
    const a = await startPeer(1);
    const [address = ''] = a.transport.addresses();
    const place = address.replace(/\/p2p.*/, '');
    const b = await startPeer(2);
    expect((await dialled(b, [`${place}/p2p/${keyOf(9).member}`])).code).toBe('wrong-identity');
    expect((await dialled(a, [place])).code).toBe('self');
    expect((await dialled(b, ['/ip4/127.0.0.1/tcp/1'])).code).toBe('refused');
    expect((await dialled(b, ['127.0.0.1:4710'])).code).toBe('bad-address');
    expect((await dialled(b, [])).code).toBe('bad-address');
  });

  it('a port that speaks something else is not taken for a member', async () => {
    const server: Server = createServer((socket) => {
      socket.on('error', () => {}).resume();
      socket.end('220 mail ready\r\n');
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    closeLater(() => new Promise((resolve) => server.close(resolve)));
    const address = server.address();
    const port = typeof address === 'object' ? address?.port : undefined;
    const b = await startPeer(2);
    expect((await dialled(b, [`/ip4/127.0.0.1/tcp/${port}`])).code).toBe('not-hedgerow');
  });

  it('a handshake that times out is not blamed on a firewall', async () => {
    const server: Server = createServer((socket) => socket.on('error', () => {}).resume());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    closeLater(() => new Promise((resolve) => server.close(resolve)));
    const { port } = server.address() as { port: number };
    const { code, message } = await dialled(await startPeer(2), [`/ip4/127.0.0.1/tcp/${port}`]);
    expect(code).toBe('no-answer');
    expect(message).toMatch(
      /accepted the connection, but .* round trip may exceed the supported 2 s/,
    );
    expect(message).not.toContain('firewall');
  });

  it('the transport refuses to start on a port in use, or on a foreign or malformed address', async () => {
    const a = await startPeer(1);
    const listen = a.transport.addresses().map((address) => address.replace(/\/p2p.*/, ''));
    const refused = await (await peer(2, { listen })).transport.start();
    expect(refused).toMatchObject({ ok: false, error: { code: 'address-in-use' } });
    expect(refused).toMatchObject({
      error: { message: expect.stringContaining(String(listen[0])) },
    });
    const foreign = await (await peer(3, { listen: ['/ip4/192.0.2.1/tcp/0'] })).transport.start();
    expect(foreign).toMatchObject({ error: { code: 'address-unknown' } });
    const nonsense = await (await peer(4, { listen: ['here'] })).transport.start();
    expect(nonsense).toMatchObject({ error: { code: 'bad-address' } });
  });

  it('a peer that breaks the protocol is temporarily banned, and other peers are unaffected', async () => {
    const a = await startPeer(1);
    const frames = [
      Uint8Array.of(3, 0xff, 0xff, 0xff),
      Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0x7f),
      Uint8Array.of(encodeMessage(resend(1)).length + 2, 0, ...encodeMessage(resend(1)), 0),
      Uint8Array.of(3, 1, 0xff, 0xff),
    ];
    for (const [n, frame] of frames.entries()) {
      const node = await rawNode(5 + n);
      const places = a.transport.addresses().map((each) => multiaddr(each));
      const connection = await node.dial(places);
      const stream = await connection.newStream(directProtocol(network));
      const ended = new Promise((resolve) => connection.addEventListener('close', resolve));
      stream.send(frame);
      await ended;
      const again = await node.dial(places).catch(() => undefined);
      await until(() => again === undefined || again.status !== 'open');
    }
    expect(a.messages).toEqual([]);
    expect(a.log.filter((line) => line.includes('violated the protocol')).length).toBe(4);
    const b = await startPeer(2);
    await connect(a, b);
    b.transport.send(a.member, resend(2));
    await until(() => a.messages.length === 1);
  });
});

it('gossip that cannot be decoded is rejected as a protocol violation', async () => {
  const a = await startPeer(1);
  const node = await rawNode(9);
  const topic = gossipTopic;
  node.services.gossip.subscribe(topic);
  await node.dial(a.transport.addresses().map((each) => multiaddr(each)));
  await until(() => {
    void node.services.gossip.publish(topic, Uint8Array.of(2, ...randomBytes(9))).catch(() => {});
    return a.log.some((line) => line.includes('violated the protocol'));
  });
  expect(a.gossip).toEqual([]);
  expect(a.transport.stats().rejected).toBeGreaterThan(0);
});

/** A node that speaks libp2p and one version of the direct protocol, and says what the test wants. */
async function rawNode(
  n: number,
  listen: readonly string[] = [],
  version?: number,
): ReturnType<typeof createNode> {
  const node = await createNode(
    {
      key: keyOf(n),
      keys: () => [psk],
      listen,
      advertise: [],
      limits: defaultLimits,
      onWrongKey: () => {},
    },
    gossipService(new MembershipCheck(() => true)),
  );
  closeLater(async () => node.stop());
  await node.handle(directProtocol(network, version), () => {});
  await node.start();
  return node;
}
