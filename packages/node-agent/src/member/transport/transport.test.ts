import { must } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/internal/cluster';
import { afterEach, describe, expect, it } from 'vitest';
import { type GossipVerdict, maxGossipBytes } from './index.ts';
import { bytes, closeAll, connect, resend, startPeer, until } from './testPeers.ts';

afterEach(closeAll);

describe('two members', () => {
  it('talk both ways, in order, over one connection', async () => {
    const a = await startPeer(1);
    const b = await startPeer(2, { bootstrap: a.transport.addresses() });
    await until(() => a.transport.connected().length + b.transport.connected().length === 2);
    for (let i = 0; i < 200; i += 1) b.transport.send(a.member, resend(i));
    const large: Message = { type: 'syncUpdate', update: new Uint8Array(1_000_000), more: false };
    a.transport.send(b.member, large);
    await until(() => a.messages.length === 200 && b.messages.length === 1);
    expect(a.messages).toEqual(
      Array.from({ length: 200 }, (_, i) => ({ from: b.member, message: resend(i) })),
    );
    expect(b.messages).toEqual([{ from: a.member, message: large }]);
    expect(a.events).toEqual([`+${b.member}`]);
  });

  it('report a connection before its first message, and a disconnection after its last', async () => {
    const order: string[] = [];
    const a = await startPeer(1, {
      handlers: {
        onConnected: () => order.push('connected'),
        onDisconnected: () => order.push('disconnected'),
        onJoin: () => ({ kind: 'elsewhere', dial: [] }),
        onMessage: () => order.push('message'),
        rejectionReason: () => '',
        onKeys: () => {},
        checkGossip: () => 'ignore',
      },
    });
    const b = await startPeer(2);
    must(await b.transport.dial(a.transport.addresses()));
    b.transport.send(a.member, resend(1));
    await until(() => order.includes('message'));
    await b.transport.stop();
    await until(() => order.includes('disconnected'));
    expect(order).toEqual(['connected', 'message', 'disconnected']);
    expect(a.transport.connected()).toEqual([]);
  });

  it('deliver the messages that one sends just before it stops', async () => {
    const a = await startPeer(1);
    const b = await startPeer(2);
    await connect(a, b);
    const large: Message = { type: 'syncUpdate', update: new Uint8Array(300_000), more: false };
    b.transport.send(a.member, large);
    b.transport.send(a.member, resend(7));
    await b.transport.stop();
    await until(() => a.events.includes(`-${b.member}`));
    expect(a.messages.map(({ message }) => message)).toEqual([large, resend(7)]);
  });

  it('find each other again after one restarted on the same port', async () => {
    const a = await startPeer(1);
    const listen = a.transport.addresses().map((address) => address.replace(/\/p2p.*/, ''));
    const b = await startPeer(2, { bootstrap: listen });
    await until(() => b.transport.connected().length === 1);
    await a.transport.stop();
    await until(() => b.transport.connected().length === 0);
    const again = await startPeer(1, { listen });
    await until(() => again.transport.connected().length === 1);
    again.transport.send(b.member, resend(7));
    await until(() => b.messages.length === 1);
    expect(b.events).toEqual([`+${a.member}`, `-${a.member}`, `+${a.member}`]);
  });

  it('dial the peers that they are given, and drop messages for an unconnected member', async () => {
    const a = await startPeer(1);
    const b = await startPeer(2);
    b.transport.send(a.member, resend(1));
    expect(b.transport.stats()).toMatchObject({ sent: 0, dropped: 1 });
    const dial = ['/ip4/127.0.0.1/udp/1', '/unix/tmp/socket', ...a.transport.addresses()];
    b.transport.setPeers([{ member: a.member, dial }]);
    await until(() => b.transport.connected().includes(a.member));
    expect(b.transport.dials()).toMatchObject([{ member: a.member, connected: true, failures: 0 }]);
  });

  it('connect on demand for a message, and disconnect when idle', async () => {
    const a = await startPeer(1);
    const b = await startPeer(2);
    const places = new Map([[a.member, a.transport.addresses()]]);
    const c = await startPeer(3, {
      lookUpAddresses: (member) => places.get(member),
      limits: { idleMs: 400 },
    });
    c.transport.send(a.member, resend(1));
    c.transport.send(a.member, resend(2));
    c.transport.send(b.member, resend(3));
    await until(() => a.messages.length === 2);
    expect(a.messages.map(({ message }) => message)).toEqual([resend(1), resend(2)]);
    expect(c.transport.stats()).toMatchObject({ dropped: 1 });
    await until(() => c.events.includes(`-${a.member}`));
    c.transport.send(a.member, resend(4));
    await until(() => a.messages.length === 3);
    // A chosen peer stays connected while idle.
    c.transport.setPeers([{ member: a.member, dial: a.transport.addresses() }]);
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    expect(c.transport.connected()).toEqual([a.member]);
  });

  it('limit the bytes that are queued for a peer, and drop further messages', async () => {
    const a = await startPeer(1);
    const b = await startPeer(2, { limits: { maxQueuedBytes: 1_000_000 } });
    await connect(a, b);
    const large: Message = { type: 'syncUpdate', update: new Uint8Array(600_000), more: true };
    for (let i = 0; i < 20; i += 1) b.transport.send(a.member, large);
    expect(b.transport.stats().dropped).toBeGreaterThan(0);
    expect(b.transport.stats().sent + b.transport.stats().dropped).toBe(20);
    await until(() => a.messages.length === b.transport.stats().sent);
    const { dropped } = b.transport.stats();
    b.transport.send(a.member, { ...large, update: new Uint8Array(2 ** 20) });
    expect(b.transport.stats().dropped).toBe(dropped + 1);
    b.transport.send(a.member, resend(1));
    await until(() => a.messages.at(-1)?.message.type === 'resend');
  });
});

describe('gossip', () => {
  it('reaches indirectly connected members exactly once', async () => {
    const a = await startPeer(1);
    const b = await startPeer(2);
    const c = await startPeer(3);
    await connect(a, b);
    await connect(a, c);
    let i = 0;
    while (c.gossip.length === 0 || b.gossip.length === 0) {
      const from = i % 2 === 0 ? b : c;
      from.transport.gossip(bytes(`warm ${i++}`));
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    b.transport.gossip(bytes('news'));
    b.transport.gossip(bytes('news'));
    b.transport.gossip(bytes('later'));
    await until(() => c.gossip.includes('later') && a.gossip.includes('later'));
    expect(c.gossip.filter((words) => words === 'news')).toEqual(['news']);
    expect(b.gossip).not.toContain('news');
  });

  it('is not passed on when the validator refuses it', async () => {
    const check = (words: string): GossipVerdict => (words.startsWith('bad') ? 'reject' : 'accept');
    const a = await startPeer(1, {}, check);
    const b = await startPeer(2);
    const c = await startPeer(3);
    await connect(a, b);
    await connect(a, c);
    let i = 0;
    while (c.gossip.length === 0) {
      b.transport.gossip(bytes(`bad ${i}`));
      b.transport.gossip(bytes(`good ${i++}`));
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    expect(a.transport.stats().rejected).toBeGreaterThan(0);
    expect([...a.gossip, ...c.gossip].filter((words) => words.startsWith('bad'))).toEqual([]);
  });

  it('logs no warning for an oversized update, which anti-entropy carries, or when there is no peer', async () => {
    const a = await startPeer(1);
    a.transport.gossip(new Uint8Array(maxGossipBytes + 1));
    a.transport.gossip(bytes('alone'));
    await until(() => a.log.some((line) => line.includes('to 0 peers')));
    expect(a.log.filter((line) => line.startsWith('warn'))).toEqual([]);
  });
});
