/** A power failure of many machines at once. */
import type { FaultEvent, Machine } from '../contract/index.ts';
import { bury } from '../machine/index.ts';
import { rateOf } from './pick.ts';

const all = (1 << 16) - 1;

/** Bit `i` of the first argument kills machine `i` permanently; of the second, reboots it. One machine always survives. */
export const outage: FaultEvent = {
  name: 'outage',
  hourly: rateOf('outage'),
  draw: (random) => [random.below(all + 1), random.chance(0.5) ? all : random.below(all + 1)],
  play(cluster, [dying = 0, rebooting = 0]) {
    const living = cluster.nodes.filter(({ isGone }) => !isGone);
    const among = (bits: number): readonly Machine[] =>
      living.filter(({ index }) => (bits >> (index % 16)) & 1);
    const dead = among(dying).slice(0, living.length - 1);
    const rebooted = among(rebooting).filter((node) => !dead.includes(node));
    cluster.tried.add('dieBeyond');
    for (const node of dead) bury(node, 'outage');
    for (const node of rebooted) {
      node.crash('outage', true);
      node.containers.reboot();
      cluster.after(5_000 + 1_000 * node.index, () => node.start());
    }
    const names = (nodes: readonly Machine[]): string => nodes.map(({ name }) => name).join(' ');
    return `power fails: [${names(dead)}] never return, [${names(rebooted)}] reboot`;
  },
};
