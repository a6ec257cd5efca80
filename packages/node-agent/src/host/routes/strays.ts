/**
 * Routes that an agent wrote for a cluster of which no agent runs here. Nobody can tell whether it is down for a moment, while its
 * containers live, or gone with its state for ever: so they stay, and an operator is told.
 */

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import {
  covers,
  formatPrefix,
  halves,
  overlaps,
  type Prefix,
  parsePrefix,
  prefixOf,
  supernet,
} from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';
import { createRouteTable, type RouteTable } from './kernel.ts';

/** So many groups are told; the next ones when these are gone. */
const maxTold = 3;
/** What is further apart than this is hardly one cluster's. */
const widest = { 4: 16, 6: 48 } as const;

/** One sentence for each group of such routes, with the command that removes it. */
export async function strayWarnings(
  pools: readonly Pick<Pool, 'prefix'>[],
  table: RouteTable = createRouteTable(),
  present: readonly Prefix[] = presentPools(),
): Promise<readonly string[]> {
  const kept = [...pools.map(({ prefix }) => prefixOf(prefix)), ...present];
  const strays = (await table.list())
    .map(({ prefix }) => prefixOf(prefix))
    .filter((prefix) => !kept.some((pool) => overlaps(pool, prefix)));
  const groups = ([4, 6] as const).flatMap((family) =>
    grouped(
      strays.filter((prefix) => prefix.family === family),
      kept,
    ),
  );
  return groups.slice(0, maxTold).map(strayText);
}

function strayText(group: Prefix): string {
  const text = formatPrefix(group);
  const command = `ip ${group.family === 6 ? '-6 ' : ''}route flush root ${text} proto 104`;
  return (
    `routes into ${text} belong to another cluster, whose agent is not running here: packets to that ` +
    `prefix go to hosts of that cluster. If that agent will not return, run: ${command}`
  );
}

/** The smallest prefixes that hold all of these, none of them too wide and none with an address of `kept`. */
function grouped(prefixes: readonly Prefix[], kept: readonly Prefix[]): readonly Prefix[] {
  const [first, ...others] = prefixes;
  if (first === undefined) return [];
  const around = others.reduce(joined, first);
  const isNarrow =
    around.length >= widest[around.family] && !kept.some((pool) => overlaps(pool, around));
  const isOne = isNarrow || prefixes.some((prefix) => covers(prefix, around));
  const parts = isOne ? undefined : halves(around);
  if (parts === undefined) return [around];
  return parts.flatMap((half) =>
    grouped(
      prefixes.filter((prefix) => covers(half, prefix)),
      kept,
    ),
  );
}

function joined(one: Prefix, other: Prefix): Prefix {
  let around = one;
  while (!covers(around, other)) around = supernet(around) ?? other;
  return around;
}

// By which agents of several clusters on one host know of each other: each holds a socket named after each of its pools. Abstract
// names belong to a network namespace, as routes do, need no directory that all see, and end with their process however it ends.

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
