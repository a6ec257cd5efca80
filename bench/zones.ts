// What a pool per zone costs, in the simulator. Run with
//   npm run bench -- --only zones [--write]
import type { Pool } from '../packages/core/src/pool/index.ts';
import { Cluster } from '../packages/core/src/testing/index.ts';
import { createSection } from './page.ts';

const size = 30;
const idleMinutes = 10;

function poolOf(at: number, isZoned: boolean): Pool {
  const zone = isZoned && { zone: [`zone-${at}`] };
  return { name: `p${at}`, prefix: `10.${at}.0.0/20`, blockLength: 26, subnet: 'pool', ...zone };
}

/** True once each node has an open block of each pool that serves it, and no space of the others. */
function isPlaced({ nodes }: Cluster, pools: readonly Pool[]): boolean {
  return nodes.every(({ disk, zone }) =>
    pools.every((pool) => {
      const owned = disk.register.estate.holdings.filter((each) => each.pool === pool.name);
      if (pool.zone?.includes(zone) === false) return owned.length === 0;
      return owned.some(({ use }) => use === 'committed');
    }),
  );
}

function row(zones: number, isZoned: boolean): string {
  const pools = Array.from({ length: zones }, (_, at) => poolOf(at, isZoned));
  const cluster = new Cluster(1, size, { pools, zones });
  while (!isPlaced(cluster, pools)) {
    if (!cluster.runUntil(cluster.nowMs + 100) || cluster.nowMs > 300_000)
      throw new Error('the pools did not reach their zones');
  }
  const seconds = (cluster.nowMs / 1_000).toFixed(1);
  cluster.runUntil(600_000);
  const [sent, cpu] = [cluster.links.sent, process.cpuUsage()];
  cluster.runUntil(cluster.nowMs + idleMinutes * 60_000);
  const idle = [cluster.links.sent - sent, process.cpuUsage(cpu).user / 1_000].map((each) =>
    (each / size / idleMinutes).toFixed(1),
  );
  const cells = [
    zones,
    isZoned ? 'one zone' : 'all nodes',
    seconds,
    cluster.nodes[0]?.replica?.size,
    ...idle,
  ];
  return `| ${cells.join(' | ')} |`;
}

const section = createSection('Pools by zone, simulated');
section.print(`${size} nodes start at once, and the founder owns all pools (\`npm run bench -- --only zones\`). The pools are placed when each node has a
block of every pool that serves it, and no space of any other. Idle figures are per node and minute; the CPU time includes the simulator's.
`);
section.print(
  '| zones and pools | a pool serves | placed after (virtual s) | entries | idle messages | idle CPU (ms) |',
);
section.print('| ---: | --- | ---: | ---: | ---: | ---: |');
for (const line of [row(3, false), row(3, true), row(30, true)]) section.print(line);
if (process.argv.includes('--write')) section.write();
