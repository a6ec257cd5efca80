/** The seeds of the main mix whose nodes are peers of `openRanges`. */
import type { Pool } from '@hedgerow/core/internal/pool';
import { type Action, action, type ClusterOptions, Random } from '@hedgerow/core/testing';

const seedShare = 0.15;
/** The share of those seeds that begin by reinstalling a host in a cluster of two or three. */
const smallReinstallShare = 0.3;

/** The features that need no containers. */
const peerFeatures: ReadonlySet<string> = new Set([
  ...['yjsReplica', 'defaultTimers', 'defaultWatermarks', 'zones', 'partialMesh', 'twoFounders'],
  ...['dualStack', 'smallPool', 'earlyOperator', 'smallStart', 'pinnedBlocks', 'slowHardware'],
  'ephemeralMembers',
]);

/** True if the nodes of this seed are peers. */
export function hasRanges(seed: number): boolean {
  return new Random(seed, 87).chance(seedShare);
}

/** True if a seed with ranges can have this feature. */
export function appliesToPeers(feature: string): boolean {
  return peerFeatures.has(feature);
}

/** True if this seed with ranges reinstalls a host in a cluster of two or three. Larger ones do so at random. */
export function hasSmallReinstall(seed: number): boolean {
  return new Random(seed, 187).chance(smallReinstallShare);
}

/** Draws a small cluster in which a peer gets a range while another is down, and then loses its state. Its host may lose it again. */
export function drawSmallReinstall(random: Random): {
  readonly nodes: number;
  readonly actions: readonly Action[];
} {
  const nodes = 2 + random.below(2);
  const node = random.below(nodes);
  const atMs = 20_000 + random.below(60_000);
  const reinstall = (afterMs: number, lost: number): Action =>
    action(atMs + afterMs, 'reinstallPeer', {
      node: lost,
      joinMs: 10_000 + random.below(30_000),
      killMs: random.below(10_000),
    });
  const outage = action(atMs, 'crash', { node: node + 1, downMs: 5_000 + random.below(10_000) });
  return {
    nodes,
    actions: [
      ...(random.chance(0.7) ? [outage] : []),
      action(atMs + 2_000, 'requestRange', { node }),
      reinstall(8_000, node),
      ...(random.chance(0.5) ? [reinstall(250_000, nodes)] : []),
    ],
  };
}

/** Draws pools of 16 or 64 ranges: /26s, /24s or /22s with room to grow, and /64s beside them in a dual stack. */
export function drawRangeOptions(
  isSmall: boolean,
  isDualStack: boolean,
  random: Random,
): ClusterOptions {
  const countBits = isSmall ? 4 : 6;
  const blockLength = 22 + 2 * random.below(3);
  const poolOf = (name: string, base: string, length: number, bits: number): Pool => ({
    name,
    prefix: `${base}/${length - bits}`,
    blockLength: length,
    subnet: 'block',
  });
  const ipv4Pool = poolOf('default', '10.96.0.0', blockLength, countBits);
  return {
    ranges: true,
    pools: isDualStack ? [ipv4Pool, poolOf('six', 'fd00::', 64, countBits)] : [ipv4Pool],
    spare: poolOf('spare', '10.96.0.0', blockLength, countBits + 2),
  };
}
