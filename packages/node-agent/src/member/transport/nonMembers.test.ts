// What a non-member may do on a connection, and how the node responds.
import { must } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/internal/cluster';
import { afterEach, describe, expect, it } from 'vitest';
import {
  bytes,
  closeAll,
  connect,
  network,
  type Peer,
  resend,
  startPeer,
  until,
} from './testPeers.ts';

afterEach(closeAll);

const about = { epoch: 0, taken: 0, given: 0 };
const hello: Message = { type: 'hello', network, bootNonce: 'n', hash: '0'.repeat(64), about };

/** A node with a list of members of its own. */
async function knowing(members: Set<string>): Promise<Peer> {
  return startPeer(1, { admits: (member) => members.has(member) });
}

async function dial(from: Peer, to: Peer): Promise<void> {
  must(await from.transport.dial(to.transport.addresses()));
}

describe('a non-member', () => {
  it('that sends anything but hello is disconnected, and is told why', async () => {
    const a = await knowing(new Set());
    const b = await startPeer(2);
    await dial(b, a);
    b.transport.send(a.member, resend(1));
    await until(() => b.transport.dials().some(({ refusal }) => refusal !== undefined));
    expect(b.transport.dials()).toMatchObject([
      { connected: false, refusal: { code: 'not-admitted', message: `${b.member} is no member` } },
    ]);
    expect(a.messages).toEqual([]);
    expect(a.transport.connected()).toEqual([]);
    expect(b.events.at(-1)).toBe(`-${a.member}`);
  });

  it('stays connected if it is admitted after its hello, and loses no message', async () => {
    const members = new Set<string>();
    const a = await knowing(members);
    const b = await startPeer(2);
    await dial(b, a);
    b.transport.send(a.member, hello);
    b.transport.send(a.member, resend(1));
    await until(() => a.messages.length === 1);
    expect(a.messages).toEqual([{ from: b.member, message: hello }]);
    members.add(b.member);
    await until(() => a.messages.length === 2);
    expect(a.transport.connected()).toEqual([b.member]);
  });

  it('whose hello proves no membership is told why it is refused, at each attempt', async () => {
    const a = await knowing(new Set());
    for (const name of ['first', 'again']) {
      const b = await startPeer(2);
      await dial(b, a);
      b.transport.send(a.member, hello);
      await until(() => b.transport.dials().some(({ refusal }) => refusal !== undefined));
      expect(b.transport.dials(), name).toMatchObject([{ refusal: { code: 'not-admitted' } }]);
      await b.transport.stop();
    }
  });

  it('receives no gossip, and its own gossip is ignored', async () => {
    const members = new Set<string>();
    const a = await knowing(members);
    const friend = await startPeer(2);
    const nonMember = await startPeer(3);
    members.add(friend.member);
    await connect(a, friend);
    await dial(nonMember, a);
    nonMember.transport.gossip(bytes('strange'));
    a.transport.gossip(bytes('secret'));
    friend.transport.gossip(bytes('news'));
    await until(() => friend.gossip.length > 0 && a.gossip.length > 0);
    expect({ a: a.gossip, stranger: nonMember.gossip }).toEqual({ a: ['news'], stranger: [] });
    expect(nonMember.messages).toEqual([]);
  });

  it('is not sent the pre-shared keys until it is admitted', async () => {
    const members = new Set<string>();
    const a = await knowing(members);
    const [late, nonMember] = [await startPeer(2), await startPeer(3)];
    for (const each of [nonMember, late]) {
      await dial(each, a);
      await until(() => a.events.includes(`+${each.member}`));
      a.transport.sendKeys(bytes('keys'), each.member);
    }
    members.add(late.member);
    nonMember.transport.send(a.member, resend(1));
    await until(() => late.messages.length === 1 && nonMember.events.at(-1) === `-${a.member}`);
    expect(nonMember.messages).toEqual([]);
  });

  it('that is a guest stays connected, and may send only hello and checkpoint messages', async () => {
    const a = await startPeer(1, { admits: () => false, isGuest: () => true });
    const b = await startPeer(2);
    await dial(b, a);
    const request: Message = { type: 'checkpointRequest', id: '0'.repeat(64), offset: 0 };
    for (const message of [hello, resend(1), request]) b.transport.send(a.member, message);
    await until(() => a.messages.length === 2);
    expect(a.messages.map(({ message }) => message)).toEqual([hello, request]);
    expect(b.events).toEqual([`+${a.member}`]);
    expect(a.transport.connected()).toEqual([]);
  });

  it('that has just lost its membership is disconnected at its next message', async () => {
    const b = await startPeer(2);
    const members = new Set([b.member]);
    const a = await knowing(members);
    await dial(b, a);
    b.transport.send(a.member, resend(1));
    await until(() => a.messages.length === 1);
    members.clear();
    b.transport.send(a.member, resend(2));
    await until(() => b.events.at(-1) === `-${a.member}`);
    expect(a.messages).toHaveLength(1);
  });
});
