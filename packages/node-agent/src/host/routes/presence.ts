// Lets agents of several clusters on one host detect each other: each holds an abstract socket per pool. Such sockets belong to a
// network namespace, as routes do, need no shared directory, and close when their process ends.

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { type Prefix, parsePrefix } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';

const start = 'hedgerow-pool/';

/** The sockets of one agent. */
interface Presence {
  /** Adds sockets for these pools, and keeps the earlier ones. */
  show(pools: readonly Pick<Pool, 'prefix'>[]): void;
  stop(): void;
}

/** If a socket cannot be created, other agents may warn that this one is down, but change nothing. */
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

/** Pools of all agents that run in this network namespace. Throws if /proc cannot be read. */
export function presentPools(
  table: string = readFileSync('/proc/net/unix', 'utf8'),
): readonly Prefix[] {
  const names = table.matchAll(new RegExp(`@${start}([0-9a-f.:]+/\\d+)/\\w+$`, 'gm'));
  return [...names].flatMap(([, text = '']) => {
    const prefix = parsePrefix(text);
    return prefix.ok ? [prefix.value] : [];
  });
}
