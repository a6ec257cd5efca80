// Gossip goes over every connection of two members, however it came about and whatever was before it.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '@libp2p/interface';
import { afterEach, expect, it, vi } from 'vitest';
import { Compressor } from './compression.ts';
import { gossipService, startGossip } from './gossip.ts';
import { MembershipCheck } from './membershipCheck.ts';
import { createNode, defaultLimits } from './node.ts';
import {
  anyLoopbackPort,
  bytes,
  closeAll,
  closeLater,
  keyOf,
  network,
  psk,
  until,
} from './testPeers.ts';

afterEach(closeAll);

/** A node with gossip and nothing else: no direct message makes up for it. */
async function gossiper(n: number, admits: () => boolean = () => true) {
  const where = {
    listen: anyLoopbackPort,
    advertise: [],
    limits: defaultLimits,
    onWrongKey: () => {},
  };
  const options = { key: keyOf(n), keys: () => [psk], ...where };
  const node = await createNode(options, gossipService(new MembershipCheck(admits)));
  closeLater(async () => node.stop());
  await node.start();
  const heard: string[] = [];
  const publish = startGossip(node.services.gossip, new Compressor(network), (_from, update) => {
    heard.push(new TextDecoder().decode(update));
    return heard.at(-1) === 'ignored' ? 'ignore' : 'accept';
  });
  return { node, heard, publish };
}

type Gossiper = Awaited<ReturnType<typeof gossiper>>;

let told = 0;

async function expectHeard(from: Gossiper, to: Gossiper): Promise<void> {
  const before = to.heard.length;
  const tell = async (): Promise<number> => {
    await from.publish(bytes(`news ${told++}`));
    return to.heard.length;
  };
  await expect.poll(tell, { interval: 10 }).toBeGreaterThan(before);
}

// gossipsub kept a stream that had ended while it was opened, and all that was sent over the next connection was lost.
it('gossip works again after a connection that closed while its gossip stream was opening', async () => {
  const [a, b] = [await gossiper(1), await gossiper(2)];
  let isOver = false;
  const cutShort = ({ detail: connection }: CustomEvent<Connection>): void => {
    const open = connection.newStream.bind(connection);
    connection.newStream = async (...given) => {
      const stream = await open(...given);
      await connection.close();
      await until(() => [a, b].every(({ node }) => node.getConnections().length === 0));
      isOver = true;
      return stream;
    };
  };
  a.node.addEventListener('connection:open', cutShort, { once: true });
  await a.node.dial(b.node.getMultiaddrs());
  await until(() => isOver);
  await a.node.dial(b.node.getMultiaddrs());
  await expectHeard(a, b);
});

it('gossip starts between connected nodes that learn only seconds later that both are members', async () => {
  let areMembers = false;
  const [a, b] = [await gossiper(1, () => areMembers), await gossiper(2, () => areMembers)];
  await a.node.dial(b.node.getMultiaddrs());
  await sleep(4_000);
  expect(await a.publish(bytes('too early'))).toEqual(new Set());
  areMembers = true;
  await expectHeard(a, b);
});

it('a node under load forwards batches, whose updates arrive in order and are validated one by one', async () => {
  const [a, b, c] = [await gossiper(1), await gossiper(2), await gossiper(3)];
  for (const end of [a, c]) await end.node.dial(b.node.getMultiaddrs());
  await expectHeard(a, c);
  const receiving = c.node.services.gossip as unknown as {
    handleReceivedRpc(from: unknown, rpc: { readonly messages: readonly unknown[] }): unknown;
  };
  const received = vi.spyOn(receiving, 'handleReceivedRpc');
  // More than a peer decodes of one message.
  const updates = Array.from({ length: 600 }, (_, at) => `burst ${at}`);
  await Promise.all([...updates, 'ignored', 'burst end'].map((text) => a.publish(bytes(text))));
  const heard = (): readonly string[] => c.heard.filter((text) => !text.startsWith('news'));
  await until(() => heard().length > updates.length);
  expect(heard()).toEqual([...updates, 'burst end']);
  const sizes = received.mock.calls.map(([, { messages }]) => messages.length);
  expect(Math.max(...sizes)).toBeGreaterThan(1);
});
