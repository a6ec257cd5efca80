// Lets agents of several clusters on one host detect each other: each holds an abstract socket per pool. Such sockets belong to a
// network namespace, as routes do, need no shared directory, and close when their process ends.

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { type Prefix, parsePrefix } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';

const socketPrefix = 'hedgerow-pool/';

/** The abstract sockets, one per pool, by which an agent shows other agents on this host that it runs. */
interface PresenceSockets {
  /** Opens an abstract socket for each of these pools, so that other agents see this one. Earlier sockets stay open. */
  advertise(pools: readonly Pick<Pool, 'prefix'>[]): void;
  stop(): void;
}

/**
 * Creates an agent's `PresenceSockets`. If a socket cannot be opened, other agents may warn that this one is down, but they
 * change nothing.
 */
export function createPresenceSockets(): PresenceSockets {
  // Make the socket names unique, because two agents of one cluster may share a network namespace.
  const instanceId = randomBytes(4).toString('hex');
  const servers = new Map<string, Server>();
  return {
    advertise(pools) {
      for (const { prefix } of pools) {
        if (servers.has(prefix)) continue;
        const server = createServer((socket) => socket.destroy());
        servers.set(prefix, server);
        server.on('error', () => undefined);
        server.listen(`\0${socketPrefix}${prefix}/${instanceId}`).unref();
      }
    },
    stop() {
      for (const server of servers.values()) server.close();
      servers.clear();
    },
  };
}

/** Pools of all agents that run in this network namespace. Throws if /proc cannot be read. */
export function poolsOfRunningAgents(
  table: string = readFileSync('/proc/net/unix', 'utf8'),
): readonly Prefix[] {
  const names = table.matchAll(new RegExp(`@${socketPrefix}([0-9a-f.:]+/\\d+)/\\w+$`, 'gm'));
  return [...names].flatMap(([, text = '']) => {
    const prefix = parsePrefix(text);
    return prefix.ok ? [prefix.value] : [];
  });
}
