// The idle cost of a formed cluster, and its recovery from faults: two tables, with one row for each cluster.
import { median, progress } from '../page.ts';
import type { Crowd } from './crowd.ts';
import { changeOne, forgetOne, loseMany, loseSilently, partition } from './troubles.ts';

/** After this many heartbeats, guardians are spread and the joins cause no more traffic. */
const settled = 30;

/** The maximum number of nodes that fail one after the other. */
const maxLostNodes = 10;

/** Measures the idle cost and the recovery times of formed clusters. */
export class Afterwards {
  private readonly quiet: string[] = [];
  private readonly troubled: string[] = [];

  /** Runs all measurements on a cluster, which loses a third of its nodes in them. */
  add(crowd: Crowd): void {
    const count = crowd.cluster.nodes.length;
    crowd.pass(settled * crowd.pace.heartbeatMs);
    crowd.cluster.settled();
    const connections = crowd.connections();
    const change = changeOne(crowd);
    const hops = Math.round(change.ms / crowd.linkMs);
    const cells = [median(connections), connections.at(-1), change.bytes.toFixed(0), hops];
    this.quiet.push(`| ${[count, ...cells].join(' | ')} |`);
    progress(`${count} nodes in trouble`);
    const forgetMs = forgetOne(crowd);
    progress(`it was forgotten after ${inSeconds(forgetMs)} s; ${count} nodes in two halves`);
    const healMs = partition(crowd);
    crowd.pass(60_000);
    const lost = Math.min(maxLostNodes, Math.max(1, Math.round(count / 100)));
    progress(`equal after ${inSeconds(healMs)} s; ${count} nodes, ${lost} of them gone`);
    const backMs = loseSilently(crowd, lost);
    progress(`${count} nodes, 30 % of them gone`);
    const remains = loseMany(crowd, 0.3);
    const troubles = [
      count,
      inSeconds(forgetMs),
      inSeconds(healMs),
      lost,
      backMs === undefined ? 'never' : (backMs / crowd.pace.reclaimMs).toFixed(2),
      remains.isOnePiece ? 'yes' : 'no',
      `${(remains.serving * 100).toFixed(0)} %`,
      remains.changeMs.toFixed(0),
    ];
    this.troubled.push(`| ${troubles.join(' | ')} |`);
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

function inSeconds(ms: number | undefined): string {
  return ms === undefined ? 'never' : (ms / 1000).toFixed(2);
}
