// The small mix with mass deaths: machines lose power together and only some return. An operator then follows the advice of `status`.
import {
  bury,
  type ClusterOptions,
  type FaultEvent,
  type Script,
  survivableFaultEvents,
} from '@hedgerow/core/testing';
import { smallRun } from './smallMix.ts';

/** Seeds from this one on play this mix. */
export const outageFrom = 3_500_000_000;

const lastsMs = 600_000;

/** Bit `i` of the first argument kills machine `i` permanently; of the second, reboots it. One machine always survives. */
const outage: FaultEvent = {
  name: 'outage',
  hourly: () => 1.5,
  draw: (random) => [
    random.below(1 << 16),
    random.chance(0.5) ? (1 << 16) - 1 : random.below(1 << 16),
  ],
  play(cluster, [dying = 0, rebooting = 0]) {
    const living = cluster.nodes.filter(({ isGone }) => !isGone);
    const among = (bits: number) => living.filter(({ index }) => (bits >> (index % 16)) & 1);
    const dead = among(dying).slice(0, living.length - 1);
    const rebooted = among(rebooting).filter((node) => !dead.includes(node));
    cluster.tried.add('dieBeyond');
    for (const node of dead) bury(node, 'outage');
    for (const node of rebooted) {
      node.crash('outage', true);
      node.containers.reboot();
      cluster.after(5_000 + 1_000 * node.index, () => node.start());
    }
    const names = (nodes: typeof living): string => nodes.map(({ name }) => name).join(' ');
    return `power fails: [${names(dead)}] never return, [${names(rebooted)}] reboot`;
  },
};

/** The run of one seed. */
export function outageRun(seed: number): {
  readonly script: Script;
  readonly options: ClusterOptions;
} {
  const { script, options } = smallRun(seed);
  const faultEvents = [...survivableFaultEvents, outage];
  return {
    script: { ...script, lastsMs },
    options: { ...options, faultEvents, operator: 'early' },
  };
}
