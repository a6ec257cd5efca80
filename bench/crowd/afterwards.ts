// What a cluster that has formed costs, and how it gets over what happens: two tables, one line for each cluster.
import { median, progress } from '../page.ts';
import type { Crowd } from './crowd.ts';
import { changeOne, forgetOne, loseMany, loseSilently, partition } from './troubles.ts';

/** Heartbeats after which guardians are spread, and nothing more is said of how all came. */
const settled = 30;

/** So many are lost one after the other, at most. */
const mostLost = 10;

/** See the head of this file. */
export class Afterwards {
  private readonly quiet: string[] = [];
  private readonly troubled: string[] = [];

  /** Lets all of it happen to a cluster; a third of it is gone in the end. */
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
    const lost = Math.min(mostLost, Math.max(1, Math.round(count / 100)));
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
    return `Half an hour later nothing happens any more. Then one node changes its name:

| nodes | connections, median | connections, most | bytes a node | hops until all know |
| ---: | ---: | ---: | ---: | ---: |
${this.quiet.join('\n')}

And then, one after the other, with a heartbeat of a minute and a reclaim delay of an hour, as by default:

- A machine is gone, and \`forget\` is typed on any other node: seconds until it is done.
- Two halves were apart for five minutes, and connect again: seconds until all sets are equal.
- Some are lost, five seconds apart, and nobody says so: reclaim delays until others have their reserve.
- 30 % are gone at once. Are the others still connected, do they give addresses within five seconds, and after how many milliseconds does
  a change reach all of them?

| nodes | forget, s | halves, s | gone | reserve back, delays | connected | giving | change, ms |
| ---: | ---: | ---: | ---: | ---: | --- | ---: | ---: |
${this.troubled.join('\n')}`;
  }
}

function inSeconds(ms: number | undefined): string {
  return ms === undefined ? 'never' : (ms / 1000).toFixed(2);
}
