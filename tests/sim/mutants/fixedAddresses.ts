// Situations for fixed addresses on nodes that choose and pin their offline blocks. Each says what is wrong, or nothing.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';
import { at, clusterOf, minute, separate, type Testing, tuning, wait } from './stage.ts';

const staticBlock = '10.96.15.0/26';
const ordinaryBlock = '10.96.13.64/26';
const pools = [
  {
    name: 'default',
    prefix: '10.96.0.0/20',
    blockLength: 26,
    subnet: 'pool',
    static: [staticBlock],
  },
] as const;

function stage(all: Testing): { cluster: Cluster; host: SimNode; other: SimNode } {
  const cluster = clusterOf(all, 7, 3, {
    offlineBlocks: 256,
    fitsOfflineBlocks: true,
    pinsBlocks: true,
    featureLevels: [5],
    pools,
    tuning: { ...tuning, withdrawAfterMs: 5 * minute },
    runDir: claimsRunDir,
  });
  return { cluster, host: at(cluster, 1), other: at(cluster, 2) };
}

/** True if a container gets a fixed address in the block at its first attempt. */
function starts({ cluster, containers }: SimNode, block: string): boolean {
  const address = (cluster.space.range('default', block).from << 8) + 9;
  // Start two, because every second container simulates an old plugin that refuses static addresses.
  containers.request?.(address);
  containers.request?.(address);
  wait(cluster, 20_000);
  return containers.running.some(({ addresses }) => addresses.includes(address));
}

function pins({ disk }: SimNode, block: string): boolean {
  return disk.offline?.pinned?.some(({ prefix }) => prefix === block) === true;
}

/** The address returns when its host boots alone, and moves once its container is removed. */
function returnsAndMoves(all: Testing, block: string): string | undefined {
  const { cluster, host, other } = stage(all);
  if (!starts(host, block)) return 'the situation does not come about: no container starts';
  for (const each of cluster.nodes) if (each !== host) separate(cluster, host, each);
  host.crash('reboot', true);
  host.containers.reboot();
  host.start();
  wait(cluster, 10_000);
  if (!starts(host, block)) return 'the address does not return';
  cluster.links.mendAll();
  wait(cluster, 3 * minute);
  if (starts(other, block)) return 'the address moves while it is in use';
  host.containers.del(0);
  wait(cluster, minute);
  if (!starts(other, block)) return cluster.violation?.message ?? 'the address does not move';
  if (pins(host, block) || !pins(other, block)) return 'the pin does not follow the address';
  return cluster.violation?.message;
}

/** An empty static block loses its pin, so that guardians can hand it out while its owner is off. */
function fixedAbandoned(all: Testing): string | undefined {
  const { cluster, host } = stage(all);
  if (!starts(host, staticBlock) || !pins(host, staticBlock)) return 'the block is not pinned';
  host.containers.del(0);
  wait(cluster, 7 * minute);
  return pins(host, staticBlock) ? 'the empty block stays pinned' : cluster.violation?.message;
}

/** Another node requests an address in the host's only pinned block. */
function fixedInFirstBlock(all: Testing): string | undefined {
  const { cluster, host, other } = stage(all);
  const [first] = host.disk.offline?.pinned ?? [];
  if (first === undefined) return 'the situation does not come about: no block is pinned';
  starts(other, first.prefix);
  return pins(host, first.prefix) ? cluster.violation?.message : 'the host loses its only pin';
}

export const fixedAddresses = {
  fixedInStaticBlock: (all: Testing): string | undefined => returnsAndMoves(all, staticBlock),
  fixedInOrdinaryBlock: (all: Testing): string | undefined => returnsAndMoves(all, ordinaryBlock),
  fixedAbandoned,
  fixedInFirstBlock,
};
