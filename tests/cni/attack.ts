// A node under attack: its run directory on a real file system, the agent's part played by this process, and
// an oracle. Preparing and clearing away are done by this process too; what attacks and what is attacked
// is the real executable.

import { lutimesSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { nodeFiles } from '@hedgerow/cni';
import { formatAddress, prefixOf } from '@hedgerow/core/address';
import {
  detach,
  drainBlock,
  listEntries,
  ownerOf,
  removeDrained,
  sweep,
} from '@hedgerow/core/internal/claims';
import { attachInProcess } from './attachInProcess.ts';
import { callSync, type PluginCall, type PluginResult } from './callPlugin.ts';
import { ids, type NodeEvent } from './nodeEvent.ts';
import { createOracle, type Oracle } from './oracle.ts';
import { makeRunDirectory, type PublishedPool, type RunDirectory } from './runDirectory.ts';

const firstBlock = '10.244.1.0/29';
const pools: readonly PublishedPool[] = [
  {
    name: 'default',
    prefix: '10.244.0.0/16',
    blockLength: 29,
    blocks: [firstBlock, '10.244.1.8/29'],
  },
  { name: 'six', prefix: 'fd00::/64', blockLength: 125, blocks: ['fd00::8/125'] },
];
const prefixLengthByIsIpv6: ReadonlyMap<boolean, number> = new Map([
  [false, 16],
  [true, 64],
]);

export interface Node {
  readonly oracle: Oracle;
  /** Does it in this process. Only for ADD, `lose` and `closeFirstBlock`. */
  prepare(event: NodeEvent): void;
  /** What the plugin is to be called with; takes note that the call begins. Only for calls of the plugin. */
  begin(event: NodeEvent): PluginCall;
  /** True when the container holds an address of each pool. */
  hasAll(id: string): boolean;
  /** Does it from beginning to end. */
  call(event: NodeEvent): PluginResult | undefined;
  /** Undoes everything and sweeps; what is left over then. */
  repair(): readonly string[];
  remove(): void;
}

/** A fresh node whose run directory lies below `base`. */
export function createNode(base: string): Node {
  const run = makeRunDirectory(pools, { base });
  const oracle = createOracle(run);
  const begin = (event: NodeEvent): PluginCall => {
    if (event === 'GC') backdateClaims(run, oracle.adding());
    if (event === 'late GC') backdateClaims(run, new Set());
    oracle.begins(event);
    return buildCall(run, event, oracle.live());
  };
  return {
    oracle,
    begin,
    prepare(event) {
      const [verb, id = ''] = event.split(' ');
      if (verb === 'ADD') oracle.keep(id, attachInProcess(run, pools, id).map(formatAddress));
      else if (verb === 'lose') oracle.lose(id);
      else closeFirstBlock(run);
    },
    call(event) {
      if (event === 'sweep') sweep(nodeFiles, run.place, { wallMs: Date.now() });
      else if (event === 'drain') closeFirstBlock(run);
      else if (event === 'withdraw') withdraw(run);
      else {
        const result = callSync(begin(event));
        oracle.ended(event, result);
        return result;
      }
      return undefined;
    },
    hasAll: (id) =>
      [...listEntries(nodeFiles, run.place)].filter(
        (entry) => ownerOf(nodeFiles, run.place, entry)?.containerId === id,
      ).length === pools.length,
    repair() {
      for (const containerId of ids)
        detach(nodeFiles, run.place, { network: 'pods', containerId, ifname: 'eth0' });
      sweep(nodeFiles, run.place, { wallMs: Date.now() });
      return run.remains().map((leftover) => `left over: ${leftover}`);
    },
    remove: () => run.remove(),
  };
}

function closeFirstBlock({ place }: RunDirectory): void {
  drainBlock(nodeFiles, place, 'default', prefixOf(firstBlock));
}

/** The agent takes the block out as soon as it is empty, now or never. */
function withdraw(run: RunDirectory): void {
  closeFirstBlock(run);
  removeDrained(nodeFiles, run.place, 'default', prefixOf(firstBlock));
}

function buildCall(
  run: RunDirectory,
  event: NodeEvent,
  live: ReadonlyMap<string, readonly string[]>,
): PluginCall {
  const [verb = '', id = ''] = event === 'late GC' ? ['GC'] : event.split(' ');
  const ipam = { type: 'hedgerow-ipam', runDir: run.root, waitMs: 0, pools: ['default', 'six'] };
  const ips = (live.get(id) ?? []).map((address) => ({
    address: `${address}/${prefixLengthByIsIpv6.get(address.includes(':'))}`,
  }));
  const input = JSON.stringify({
    cniVersion: '1.1.0',
    name: 'pods',
    ipam,
    prevResult: { cniVersion: '1.1.0', ips, routes: [], dns: {} },
    'cni.dev/valid-attachments': [...live.keys()].map((containerID) => ({
      containerID,
      ifname: 'eth0',
    })),
  });
  return { verb, id, input };
}

/** Lets every claim but those of some look two minutes old, so that GC takes it. */
function backdateClaims({ place }: RunDirectory, exceptIds: ReadonlySet<string>): void {
  const pastSeconds = Date.now() / 1000 - 120;
  const network = join(place.boot, 'attachments', 'pods');
  for (const name of statSync(network, { throwIfNoEntry: false }) ? readdirSync(network) : []) {
    if (exceptIds.has(name.replace(/:.*/, ''))) continue;
    for (const claim of readdirSync(join(network, name)))
      if (!claim.endsWith('.new'))
        lutimesSync(join(network, name, claim), pastSeconds, pastSeconds);
  }
}
