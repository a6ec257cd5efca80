/** The seeds of the main mix whose nodes are peers of `openRanges`. */
import type { Pool } from '@hedgerow/core/internal/pool';
import { type ClusterOptions, Random } from '@hedgerow/core/testing';

const seedShare = 0.15;

/** The features that need no containers. */
const peerFeatures: ReadonlySet<string> = new Set([
  ...['yjsReplica', 'defaultTimers', 'defaultWatermarks', 'zones', 'partialMesh', 'twoFounders'],
  ...['dualStack', 'smallPool', 'earlyOperator', 'smallStart', 'pinnedBlocks', 'slowHardware'],
]);

/** True if the nodes of this seed are peers. */
export function hasRanges(seed: number): boolean {
  return new Random(seed, 87).chance(seedShare);
}

/** True if a seed with ranges can have this feature. */
export function appliesToPeers(feature: string): boolean {
  return peerFeatures.has(feature);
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
