// Situations in which a container requests one address, and must get it or learn why not.
import { featureLevel } from '@hedgerow/core/internal/membership';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Cluster, ClusterOptions, SimNode } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, wait } from './helpers.ts';

const lan = { name: 'default', prefix: '10.0.0.0/24', subnet: 'pool', blockLength: 32 } as const;
const withStatic: Pool = { ...lan, range: ['10.0.0.200-10.0.0.250'], static: ['10.0.0.184/29'] };
const statics = Array.from({ length: 8 }, (_, index) => `10.0.0.${184 + index}/32`);

/** One founder, the default tuning, and calm for long enough that L8 applies. */
function setUp(sim: Simulator, nodes: number, pool: Pool, overrides: ClusterOptions = {}): Cluster {
  const options = { checkers: sim.allCheckers, founders: 1, featureLevels: [featureLevel] };
  const cluster = new sim.Cluster(1, nodes, {
    ...options,
    pools: [pool],
    tuning: {},
    ...overrides,
  });
  wait(cluster, 5 * minute);
  cluster.heal();
  wait(cluster, 3 * minute);
  return cluster;
}

/** Requests these blocks for 5 s, as plugins do. Returns `open` or the obstacle of the first block that did not open. */
function request(node: SimNode, ...blocks: readonly string[]): string {
  let missing = blocks;
  for (let ms = 0; ms < 5_000 && missing.length > 0; ms += 200) {
    for (const block of missing)
      node.take({ type: 'wanted', pool: lan.name, requested: block.replace(/\d+$/, '32') });
    wait(node.cluster, 200);
    missing = missing.filter((block) => !isOpen(node, block));
  }
  if (missing.length === 0) return 'open';
  const { kind, detail = '' } = node.state?.requests.get(`default ${missing[0]}`)?.obstacle ?? {};
  return `${kind}: ${detail}`;
}

const isOpen = ({ state }: SimNode, block: string): boolean =>
  state?.blocks.get(`default ${block}`)?.phase === 'open';

const blockPrefixes = ({ state }: SimNode): readonly string[] =>
  [...(state?.blocks.values() ?? [])].map(({ prefix }) => prefix);

/** The first violation, or the first result that does not match. */
function firstProblem(
  cluster: Cluster,
  ...steps: readonly [string, unknown, RegExp][]
): string | undefined {
  const mismatch = steps.find(([, got, expected]) => !expected.test(String(got)));
  return (
    cluster.violation?.message ?? (mismatch && `${mismatch[0]}: ${mismatch[1]}, not ${mismatch[2]}`)
  );
}

const open = /^open$/;

/** Each node in turn requests every block of a pool, so also the other's last spare, and those beyond the default quota. */
const everyBlock =
  (pool: Pool, blocks: readonly string[]) =>
  (sim: Simulator): string | undefined => {
    const cluster = setUp(sim, 2, pool);
    const got = cluster.nodes.flatMap((node) => blocks.map((block) => request(node, block)));
    return firstProblem(cluster, ['every block', [...new Set(got)], open]);
  };

const spareRequested = everyBlock({ ...lan, range: ['10.0.0.184/29'] }, statics);

const beyondQuota = everyBlock(
  { ...lan, prefix: '10.0.0.0/20', blockLength: 24 },
  Array.from({ length: 16 }, (_, index) => `10.0.${index}.0/24`),
);

/** The owner has a container on the address, then only its cooldown. A refused request leaves the block open there. */
function usedThenFree(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 3, { ...lan, range: ['10.0.0.200'] });
  const [owner, other, block] = [nodeAt(cluster, 0), nodeAt(cluster, 1), '10.0.0.200/32'];
  owner.containers.add();
  wait(cluster, 5_500);
  const used = request(other, block);
  owner.containers.del(0);
  const cooling = request(other, block);
  const stays = isOpen(owner, block);
  wait(cluster, 21_000);
  return firstProblem(
    cluster,
    ['in use', used, /^in-use/],
    ['in cooldown', cooling, /^idle: .* ends in 26 s/],
    ['open on its owner', stays, /true/],
    ['the cooldown ends during the wait', request(other, block), open],
  );
}

/** An offline block stays, and so does a block beyond a quota that was set. The static area does not count towards that quota. */
function keptBack(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 3, { ...withStatic, quota: 2 }, { offlineBlocks: 1 });
  const [founder, other] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  const [spare = ''] = blockPrefixes(other);
  const noQuotaCluster = setUp(sim, 3, withStatic, { offlineBlocks: 1 });
  const offline = nodeAt(noQuotaCluster, 0).disk.offline?.blocks[0]?.prefix ?? '';
  return firstProblem(
    cluster,
    ['static', request(other, ...statics), open],
    ['beyond the quota', request(founder, spare), /^refused: .* quota/],
    ['offline', request(nodeAt(noQuotaCluster, 1), offline), /^refused: .* boots alone/],
  );
}

/** The founder loses power, and its connections stay up. Each other node gets a static address, and the rest of the reserve stays. */
const founderOff =
  (nodes: number) =>
  (sim: Simulator): string | undefined => {
    const cluster = setUp(sim, nodes, withStatic);
    const [founder, ...others] = cluster.nodes as [SimNode, ...SimNode[]];
    const [spare = ''] = blockPrefixes(founder);
    founder.pausedUntilMs = cluster.nowMs + 10_000;
    // The checker leaves a suspended node to this situation.
    cluster.healedAtMs = cluster.nowMs;
    const immediateResult = request(nodeAt(cluster, nodes - 1), ...statics.slice(0, 3));
    founder.crash('test', false);
    wait(cluster, 3 * minute);
    const later = others.slice(0, 4).map((node, index) => request(node, statics[3 + index] ?? ''));
    const refused = request(nodeAt(cluster, 1), spare);
    const remainingOwner = nodeAt(cluster, 1).replica?.view.lookup(
      lan.name,
      statics[7] ?? '',
    )?.owner;
    founder.start();
    wait(cluster, 3 * minute);
    return firstProblem(
      cluster,
      ['before the connection ends', immediateResult, open],
      ['afterwards', [...new Set(later)], open],
      ['a block that is open there', refused, /^unreachable: .* may still use/],
      ['the rest stays', remainingOwner === founder.member, /true/],
      ['back on the founder', request(founder, ...statics), open],
    );
  };

/** Only the requester cannot reach the owner. The other guardians can, and take nothing. */
function requesterCutFromOwner(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 3, withStatic);
  cluster.healedAtMs = cluster.nowMs;
  cutLink(cluster, nodeAt(cluster, 0), nodeAt(cluster, 1));
  return firstProblem(cluster, [
    'apart',
    request(nodeAt(cluster, 1), statics[0] ?? ''),
    /others can$/,
  ]);
}

/** By name. */
export const requestSituations = {
  spareRequested,
  beyondQuota,
  usedThenFree,
  keptBack,
  founderOff: founderOff(3),
  founderOffInLargeCluster: founderOff(16),
  requesterCutFromOwner,
} as const;
