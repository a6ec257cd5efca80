// Situations for fixed addresses on nodes that choose and pin their offline blocks. Each says what is wrong, or nothing.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';
import { cutLink, minute, nodeAt, type Simulator, startCluster, tuning, wait } from './helpers.ts';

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

function setUp(sim: Simulator): { cluster: Cluster; host: SimNode; other: SimNode } {
  const cluster = startCluster(sim, 7, 3, {
    offlineBlocks: 256,
    fitsOfflineBlocks: true,
    pinsBlocks: true,
    featureLevels: [5],
    pools,
    tuning: { ...tuning, withdrawAfterMs: 5 * minute },
    runDir: claimsRunDir,
  });
  return { cluster, host: nodeAt(cluster, 1), other: nodeAt(cluster, 2) };
}

/** True if a container gets a fixed address in the block at its first attempt. */
function startsFixedAddress({ cluster, containers }: SimNode, block: string): boolean {
  const address = (cluster.space.range('default', block).from << 8) + 9;
  // Start two, because every second container simulates an old plugin that refuses static addresses.
  containers.request(address);
  containers.request(address);
  wait(cluster, 20_000);
  return containers.running.some(({ addresses }) => addresses.includes(address));
}

function isPinned({ disk }: SimNode, block: string): boolean {
  return disk.offline?.pinned?.some(({ prefix }) => prefix === block) === true;
}

/** The address returns when its host boots alone, and moves once its container is removed. */
function returnsAndMoves(sim: Simulator, block: string): string | undefined {
  const { cluster, host, other } = setUp(sim);
  if (!startsFixedAddress(host, block))
    return 'the situation does not come about: no container starts';
  for (const each of cluster.nodes) if (each !== host) cutLink(cluster, host, each);
  host.crash('reboot', true);
  host.containers.reboot();
  host.start();
  wait(cluster, 10_000);
  if (!startsFixedAddress(host, block)) return 'the address does not return';
  cluster.links.mendAll();
  wait(cluster, 3 * minute);
  if (startsFixedAddress(other, block)) return 'the address moves while it is in use';
  host.containers.del(0);
  wait(cluster, minute);
  if (!startsFixedAddress(other, block))
    return cluster.violation?.message ?? 'the address does not move';
  if (isPinned(host, block) || !isPinned(other, block))
    return 'the pin does not follow the address';
  return cluster.violation?.message;
}

/** An empty static block loses its pin, so that guardians can hand it out while its owner is off. */
function fixedAbandoned(sim: Simulator): string | undefined {
  const { cluster, host } = setUp(sim);
  if (!startsFixedAddress(host, staticBlock) || !isPinned(host, staticBlock))
    return 'the block is not pinned';
  host.containers.del(0);
  wait(cluster, 7 * minute);
  return isPinned(host, staticBlock) ? 'the empty block stays pinned' : cluster.violation?.message;
}

/** Another node requests an address in the host's only pinned block. */
function fixedInFirstBlock(sim: Simulator): string | undefined {
  const { cluster, host, other } = setUp(sim);
  const [first] = host.disk.offline?.pinned ?? [];
  if (first === undefined) return 'the situation does not come about: no block is pinned';
  startsFixedAddress(other, first.prefix);
  return isPinned(host, first.prefix) ? cluster.violation?.message : 'the host loses its only pin';
}

export const fixedAddresses = {
  fixedInStaticBlock: (sim: Simulator): string | undefined => returnsAndMoves(sim, staticBlock),
  fixedInOrdinaryBlock: (sim: Simulator): string | undefined => returnsAndMoves(sim, ordinaryBlock),
  fixedAbandoned,
  fixedInFirstBlock,
};
