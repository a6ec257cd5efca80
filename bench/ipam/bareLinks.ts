// The two ways in which the replicas of `bareHost.ts` exchange messages.

import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { must } from '@hedgerow/core';
import type { Message } from '../../packages/core/src/nameLog/messages.ts';
import { decodeMessage, encodeMessage } from '../../packages/core/src/nameLog/wire.ts';
import { startPeer } from '../../packages/node-agent/src/member/transport/testPeers.ts';

export type Send = (message: Message) => void;

export interface Link {
  readonly address: string;
  /** Returns a function that sends a message to all these addresses. */
  connect(addresses: readonly string[]): Promise<Send>;
}

/** Lines of JSON, which are neither encrypted nor validated. */
async function tcp(receive: Send): Promise<Link> {
  const server = createServer((socket) =>
    createInterface(socket).on('line', (line) => receive(JSON.parse(line))),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    address: String((server.address() as AddressInfo).port),
    async connect(ports) {
      const sockets = ports.map((port) => connect(Number(port), '127.0.0.1').setNoDelay());
      await Promise.all(sockets.map((socket) => once(socket, 'connect')));
      return (message) => {
        const line = `${JSON.stringify(message)}\n`;
        for (const socket of sockets) socket.write(line);
      };
    },
  };
}

/** The agent's transport and the name log's codec. */
async function libp2p(receive: Send, replica: number): Promise<Link> {
  const { transport } = await startPeer(replica, {
    handlers: {
      onConnected: () => {},
      onDisconnected: () => {},
      onMessage: () => {},
      onKeys: () => {},
      rejectionReason: () => '',
      checkGossip: () => 'ignore',
      onJoin: () => ({ kind: 'refused', code: 'closed', message: 'This is a benchmark.' }),
      onNameLog: (_, frame) => receive(decodeMessage(frame) as Message),
    },
  });
  return {
    address: String(transport.addresses()[0]),
    async connect(addresses) {
      for (const address of addresses) must(await transport.dial([address]));
      const members = addresses.map((address) => address.replace(/.*\//, ''));
      return (message) => {
        const frame = encodeMessage(message);
        for (const member of members) transport.sendNameLog(member, frame);
      };
    },
  };
}

export type LinkName = 'tcp' | 'libp2p';

export const links: Record<LinkName, typeof libp2p> = { tcp, libp2p };
