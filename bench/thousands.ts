// Large clusters in the simulator: nodes join one after the other, and then some fail.
// Simultaneous joins would give each node its own replicated set for a while, and thousands of those do not fit in memory.
// A partition has the same effect, so tests/sim/partitionHealing.soak.test.ts checks one in a smaller cluster.
import { parseArgs } from 'node:util';
import { LargeCluster } from './crowd/crowd.ts';
import { measureForget, measureMassFailure } from './crowd/troubles.ts';
import { logProgress, median, runSection } from './section.ts';
import { formatCount, tableOfColumns } from './tables.ts';

const { values } = parseArgs({ options: { nodes: { type: 'string', default: '100,1000' } } });
const linkMs = 1;
/** After this many heartbeats, guardians are spread and the joins cause no more traffic. */
const settleHeartbeats = 30;

function measure(count: number): Record<string, number> {
  logProgress(`${count} nodes join`);
  const crowd = new LargeCluster(count, linkMs, { isOneByOne: true });
  const served = crowd.serveAll().length;
  if (served !== count) throw new Error(`Only ${served} of ${count} nodes have a block.`);
  const waitsMs = [...crowd.cameMs].map(
    ([node, joinedAtMs]) => (crowd.servedMs.get(node) ?? Number.NaN) - joinedAtMs,
  );
  crowd.pass(settleHeartbeats * crowd.pace.heartbeatMs);
  crowd.cluster.settled();
  const connections = crowd.connections();
  logProgress('nodes fail');
  const forgetMs = measureForget(crowd) ?? Number.NaN;
  crowd.pass(60_000);
  return {
    'first address of a joining node, ms': median(waitsMs),
    'connections per node': median(connections),
    'most connections of a node': Math.max(...connections),
    'forgetting a dead node, ms': forgetMs,
    'survivors that allocate after 30 % fail, %': 100 * measureMassFailure(crowd, 0.3),
  };
}

await runSection(async () => {
  const counts = values.nodes.split(',').map(Number);
  const columns = new Map(counts.map((count) => [formatCount(count), measure(count)]));
  return `The real protocol code runs in virtual time, with a latency of ${linkMs} ms and no CPU time. Nodes join one after the other, and then the failures strike in turn.

${tableOfColumns('nodes', columns)}`;
});
