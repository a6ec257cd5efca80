// Situations in which a container requests one address, and must get it or learn why not.
import { featureLevel } from '@hedgerow/core/internal/levels';
import type { Pool } from '@hedgerow/core/pool';
import type { Cluster, ClusterOptions, SimNode } from '@hedgerow/core/testing';
import { at, minute, privateState, separate, type Testing, wait } from './stage.ts';

const lan = { name: 'default', prefix: '10.0.0.0/24', subnet: 'pool', blockLength: 32 } as const;
const withStatic: Pool = { ...lan, range: ['10.0.0.200-10.0.0.250'], static: ['10.0.0.184/29'] };
const statics = Array.from({ length: 8 }, (_, index) => `10.0.0.${184 + index}/32`);

/** One founder, the default tuning, and calm for long enough that L8 applies. */
function stage(all: Testing, nodes: number, pool: Pool, more: ClusterOptions = {}): Cluster {
  const options = { checkers: all.allCheckers, founders: 1, featureLevels: [featureLevel] };
  const cluster = new all.Cluster(1, nodes, { ...options, pools: [pool], tuning: {}, ...more });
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
  const { kind, detail = '' } =
    privateState(node)?.requests.get(`default ${missing[0]}`)?.obstacle ?? {};
  return `${kind}: ${detail}`;
}

const isOpen = ({ state }: SimNode, block: string): boolean =>
  state?.blocks.get(`default ${block}`)?.phase === 'open';

const openOn = ({ state }: SimNode): readonly string[] =>
  [...(state?.blocks.values() ?? [])].map(({ prefix }) => prefix);

/** The first violation, or the first result that does not match. */
function verdict(
  cluster: Cluster,
  ...steps: readonly [string, unknown, RegExp][]
): string | undefined {
  const wrong = steps.find(([, got, expected]) => !expected.test(String(got)));
  return cluster.violation?.message ?? (wrong && `${wrong[0]}: ${wrong[1]}, not ${wrong[2]}`);
}

const open = /^open$/;

/** Each node in turn requests every block of a pool, so also the other's last spare, and those beyond the default quota. */
const everyBlock =
  (pool: Pool, blocks: readonly string[]) =>
  (all: Testing): string | undefined => {
    const cluster = stage(all, 2, pool);
    const got = cluster.nodes.flatMap((node) => blocks.map((block) => request(node, block)));
    return verdict(cluster, ['every block', [...new Set(got)], open]);
  };

const spareRequested = everyBlock({ ...lan, range: ['10.0.0.184/29'] }, statics);

const beyondQuota = everyBlock(
  { ...lan, prefix: '10.0.0.0/20', blockLength: 24 },
  Array.from({ length: 16 }, (_, index) => `10.0.${index}.0/24`),
);

/** The owner has a container on the address, then only its cooldown. A refused request leaves the block open there. */
function usedThenFree(all: Testing): string | undefined {
  const cluster = stage(all, 3, { ...lan, range: ['10.0.0.200'] });
  const [owner, other, block] = [at(cluster, 0), at(cluster, 1), '10.0.0.200/32'];
  owner.containers.add();
  wait(cluster, 5_500);
  const used = request(other, block);
  owner.containers.del(0);
  const cooling = request(other, block);
  const stays = isOpen(owner, block);
  wait(cluster, 21_000);
  return verdict(
    cluster,
    ['in use', used, /^in-use/],
    ['in cooldown', cooling, /^idle: .* ends in 26 s/],
    ['open on its owner', stays, /true/],
    ['the cooldown ends during the wait', request(other, block), open],
  );
}

/** An offline block stays, and so does a block beyond a quota that was set. The static area does not count towards that quota. */
function keptBack(all: Testing): string | undefined {
  const cluster = stage(all, 3, { ...withStatic, quota: 2 }, { offlineBlocks: 1 });
  const [founder, other] = [at(cluster, 0), at(cluster, 1)];
  const [spare = ''] = openOn(other);
  const free = stage(all, 3, withStatic, { offlineBlocks: 1 });
  const offline = at(free, 0).disk.offline?.blocks[0]?.prefix ?? '';
  return verdict(
    cluster,
    ['static', request(other, ...statics), open],
    ['beyond the quota', request(founder, spare), /^refused: .* quota/],
    ['offline', request(at(free, 1), offline), /^refused: .* boots alone/],
  );
}

/** The founder loses power, and its connections stay up. Each other node gets a static address, and the rest of the reserve stays. */
const founderOff =
  (nodes: number) =>
  (all: Testing): string | undefined => {
    const cluster = stage(all, nodes, withStatic);
    const [founder, ...others] = cluster.nodes as [SimNode, ...SimNode[]];
    const [spare = ''] = openOn(founder);
    founder.pausedUntilMs = cluster.nowMs + 10_000;
    // The checker leaves a suspended node to this situation.
    cluster.healedAtMs = cluster.nowMs;
    const atOnce = request(at(cluster, nodes - 1), ...statics.slice(0, 3));
    founder.crash('test', false);
    wait(cluster, 3 * minute);
    const later = others.slice(0, 4).map((node, index) => request(node, statics[3 + index] ?? ''));
    const refused = request(at(cluster, 1), spare);
    const left = at(cluster, 1).replica?.view.lookup(lan.name, statics[7] ?? '')?.owner;
    founder.start();
    wait(cluster, 3 * minute);
    return verdict(
      cluster,
      ['before the connection ends', atOnce, open],
      ['afterwards', [...new Set(later)], open],
      ['a block that is open there', refused, /^unreachable: .* may still use/],
      ['the rest stays', left === founder.member, /true/],
      ['back on the founder', request(founder, ...statics), open],
    );
  };

/** Only the requester cannot reach the owner. The other guardians can, and take nothing. */
function ownerOnlyApart(all: Testing): string | undefined {
  const cluster = stage(all, 3, withStatic);
  cluster.healedAtMs = cluster.nowMs;
  separate(cluster, at(cluster, 0), at(cluster, 1));
  return verdict(cluster, ['apart', request(at(cluster, 1), statics[0] ?? ''), /others can$/]);
}

/** A guardian of release 43d9bbca could not read the write. */
function guardianOutdated(all: Testing): string | undefined {
  const cluster = stage(all, 3, withStatic, { featureLevels: [featureLevel, featureLevel, 2] });
  at(cluster, 0).crash('test', false);
  wait(cluster, 10_000);
  return verdict(cluster, ['outdated', request(at(cluster, 1), statics[0] ?? ''), /upgraded/]);
}

/** By name. */
export const requesting = {
  spareRequested,
  beyondQuota,
  usedThenFree,
  keptBack,
  founderOff: founderOff(3),
  founderOffInCrowd: founderOff(16),
  ownerOnlyApart,
  guardianOutdated,
} as const;
