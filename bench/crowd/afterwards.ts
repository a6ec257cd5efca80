// The idle cost of a formed cluster, and its recovery from faults: two tables, with one row for each cluster.
import { logProgress, median } from '../page.ts';
import type { LargeCluster } from './crowd.ts';
import {
  measureForget,
  measureMassFailure,
  measureOneChange,
  measurePartitionHealing,
  measureReclaim,
} from './troubles.ts';

/** After this many heartbeats, guardians are spread and the joins cause no more traffic. */
const settleHeartbeats = 30;

/** The maximum number of nodes that fail one after the other. */
const maxLostNodes = 10;

/** Measures the idle cost and the recovery times of formed clusters. */
export class PostJoinReport {
  private readonly quiet: string[] = [];
  private readonly troubled: string[] = [];

  /** Runs all measurements on a cluster, which loses a third of its nodes in them. */
  add(crowd: LargeCluster): void {
    const count = crowd.cluster.nodes.length;
    crowd.pass(settleHeartbeats * crowd.pace.heartbeatMs);
    crowd.cluster.settled();
    const connections = crowd.connections();
    const change = measureOneChange(crowd);
    const hops = Math.round(change.ms / crowd.linkMs);
    const cells = [median(connections), connections.at(-1), change.bytes.toFixed(0), hops];
    this.quiet.push(`| ${[count, ...cells].join(' | ')} |`);
    logProgress(`${count} nodes in trouble`);
    const forgetMs = measureForget(crowd);
    logProgress(
      `it was forgotten after ${formatSeconds(forgetMs)} s; ${count} nodes in two halves`,
    );
    const healMs = measurePartitionHealing(crowd);
    crowd.pass(60_000);
    const lostCount = Math.min(maxLostNodes, Math.max(1, Math.round(count / 100)));
    logProgress(
      `equal after ${formatSeconds(healMs)} s; ${count} nodes, ${lostCount} of them gone`,
    );
    const reclaimedAfterMs = measureReclaim(crowd, lostCount);
    logProgress(`${count} nodes, 30 % of them gone`);
    const survivors = measureMassFailure(crowd, 0.3);
    const faultCells = [
      count,
      formatSeconds(forgetMs),
      formatSeconds(healMs),
      lostCount,
      reclaimedAfterMs === undefined
        ? 'never'
        : (reclaimedAfterMs / crowd.pace.reclaimMs).toFixed(2),
      survivors.isOnePiece ? 'yes' : 'no',
      `${(survivors.serving * 100).toFixed(0)} %`,
      survivors.changeMs.toFixed(0),
    ];
    this.troubled.push(`| ${faultCells.join(' | ')} |`);
  }

  /** Both tables, with what stands in them. */
  tables(): string {
    return `After 30 minutes the cluster is idle, and one node announces a new name:

| nodes | connections, median | connections, maximum | bytes per node | hops to reach all |
| ---: | ---: | ---: | ---: | ---: |
${this.quiet.join('\n')}

Four failures follow in turn, with the default heartbeat (1 min) and reclaim delay (1 h):

- **forget:** a machine fails, and another node forgets it. The figure is the time until that is done.
- **partition:** two halves reconnect after five minutes. The figure is the time until all sets are equal.
- **lost, reclaim:** nodes fail five seconds apart and are not forgotten. The figure is the time until their reserve is reclaimed, in reclaim delays.
- **connected, allocating, change:** 30 % of the nodes fail at once. The columns say whether the rest stay connected, how many allocate within 5 s, and
  how long a change takes to reach them all.

| nodes | forget, s | partition, s | lost | reclaim, delays | connected | allocating | change, ms |
| ---: | ---: | ---: | ---: | ---: | --- | ---: | ---: |
${this.troubled.join('\n')}`;
  }
}

function formatSeconds(ms: number | undefined): string {
  return ms === undefined ? 'never' : (ms / 1000).toFixed(2);
}
