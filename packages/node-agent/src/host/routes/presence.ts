// By which agents of several clusters on one host know of each other: each holds a socket named after each of its pools. Abstract
// names belong to a network namespace, as routes do, need no directory that all see, and end with their process however it ends.

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { type Prefix, parsePrefix } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';

const start = 'hedgerow-pool/';

/** The sockets of one agent. */
interface Presence {
  /** These pools are looked after from now on; those named before still are. */
  show(pools: readonly Pick<Pool, 'prefix'>[]): void;
  stop(): void;
}

/** Shows nothing yet. Where such sockets cannot be, others may take this agent for one that is down: they only say so. */
export function createPresence(): Presence {
  // Two agents of one cluster may be in one namespace.
  const own = randomBytes(4).toString('hex');
  const servers = new Map<string, Server>();
  return {
    show(pools) {
      for (const { prefix } of pools) {
        if (servers.has(prefix)) continue;
        const server = createServer((socket) => socket.destroy());
        servers.set(prefix, server);
        server.on('error', () => undefined);
        server.listen(`\0${start}${prefix}/${own}`).unref();
      }
    },
    stop() {
      for (const server of servers.values()) server.close();
      servers.clear();
    },
  };
}

/** Pools of all agents that run in this network namespace. Throws where the kernel does not tell. */
export function presentPools(
  table: string = readFileSync('/proc/net/unix', 'utf8'),
): readonly Prefix[] {
  const names = table.matchAll(new RegExp(`@${start}([0-9a-f.:]+/\\d+)/\\w+$`, 'gm'));
  return [...names].flatMap(([, text = '']) => {
    const prefix = parsePrefix(text);
    return prefix.ok ? [prefix.value] : [];
  });
}
