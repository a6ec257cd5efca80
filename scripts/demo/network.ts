// A network on loopback that can be partitioned without root. Each agent advertises the port of a TCP relay in this
// process, so every connection between agents passes through here.

import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { freePort } from '../../tests/support/freePort.ts';
import type { Node } from './cluster.ts';

/** The relays of all nodes. */
export interface Network {
  /** Starts the relay of a node, and returns the multiaddrs for its agent. */
  attach(name: string): Promise<{ readonly listen: string; readonly advertise: string }>;
  /** Closes all connections from and to this node, and each new one until `heal`. */
  cutOff(node: Node): void;
  heal(): void;
}

const host = '127.0.0.1';

/** A network without nodes. */
export function createNetwork(cleanup: Cleanup): Network {
  /** Each accepted connection, with the name of the node that it leads to. */
  const connections = new Map<Socket, string>();
  let isolated: Node | undefined;

  function isCut(client: Socket, to: string): boolean {
    if (isolated === undefined) return false;
    return to === isolated.place.name || mayComeFrom(client, isolated.agent.pid);
  }

  function accept(client: Socket, to: string, port: number): void {
    if (isCut(client, to)) {
      client.destroy();
      return;
    }
    connections.set(client, to);
    client.on('close', () => connections.delete(client));
    const agent = connect({ host, port, noDelay: true });
    forward(client, agent);
    forward(agent, client);
  }

  return {
    async attach(name) {
      const [agentPort, relayPort] = [await freePort(), await freePort()];
      const relay = createServer({ noDelay: true }, (client) => accept(client, name, agentPort));
      await once(relay.listen(relayPort, host), 'listening');
      cleanup.add(`relay of ${name}`, () => void relay.close());
      return {
        listen: `/ip4/${host}/tcp/${agentPort}`,
        advertise: `/ip4/${host}/tcp/${relayPort}`,
      };
    },
    cutOff(node) {
      isolated = node;
      for (const [client, to] of connections) if (isCut(client, to)) client.destroy();
    },
    heal() {
      isolated = undefined;
    },
  };
}

function forward(from: Socket, to: Socket): void {
  from.pipe(to);
  from.on('error', () => to.destroy());
  from.on('close', () => to.destroySoon());
}

/** False if the other end of a connection is not in this process. All agents have one address, so only the kernel can tell. */
function mayComeFrom({ remotePort, localPort }: Socket, pid: number): boolean {
  const portOf = (endpoint = ''): number => Number.parseInt(endpoint.slice(-4), 16);
  for (const row of readFileSync('/proc/net/tcp', 'utf8').split('\n')) {
    const { 1: source, 2: destination, 9: inode } = row.trim().split(/\s+/);
    if (portOf(source) === remotePort && portOf(destination) === localPort)
      return openFiles(pid).includes(`socket:[${inode}]`);
  }
  return true;
}

function openFiles(pid: number): readonly string[] {
  const folder = `/proc/${pid}/fd`;
  return readOrEmpty(() => readdirSync(folder)).flatMap((fd) =>
    readOrEmpty(() => [readlinkSync(`${folder}/${fd}`)]),
  );
}

/** A process may close a file, or end, while its files are listed. */
function readOrEmpty(read: () => readonly string[]): readonly string[] {
  try {
    return read();
  } catch {
    return [];
  }
}
