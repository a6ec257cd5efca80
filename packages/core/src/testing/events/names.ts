/** Workloads with sticky names move between nodes. */
import type { FaultEvent } from '../contract/index.ts';
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

/**
 * A container with a sticky name starts on a node. The previous container with that name stops at the same moment, or
 * later.
 */
export const moveStickyNameEvent: FaultEvent = defineFault(
  'moveName',
  (cluster, [pick, nameIndex = 0, overlapMs = 0]) => {
    const node = nodeAt(cluster, pick);
    const name = `vm${nameIndex}`;
    for (const { containers } of cluster.nodes) {
      for (const old of containers.running.filter((each) => each.name === name)) {
        const stopOldContainer = (): void => {
          const at = containers.running.indexOf(old);
          if (at >= 0) containers.del(at);
        };
        if (overlapMs === 0) stopOldContainer();
        else cluster.after(overlapMs, stopOldContainer);
      }
    }
    node.containers.add(name);
    return `${name} starts on ${node.name}, and stops elsewhere after ${overlapMs} ms`;
  },
);

/** A VM starts, or migrates live: its second pod starts while the first runs. Migrations of one VM may overlap. */
export const migrateVmEvent: FaultEvent = defineFault(
  'migrateVm',
  (cluster, [pick, nameIndex = 0, lastsMs = 0, fails]) => {
    const node = nodeAt(cluster, pick);
    const name = `virt-launcher-vm${nameIndex}`;
    const listVmPods = () =>
      cluster.nodes.flatMap(({ containers }) =>
        containers.running.flatMap((pod) => (pod.name === name ? [{ containers, pod }] : [])),
      );
    const earlierPods = new Set(listVmPods().map(({ pod }) => pod));
    const stopPods = (stopsEarlierPods: boolean): void => {
      const podsToStop = listVmPods().filter(
        ({ pod }) => earlierPods.has(pod) === stopsEarlierPods,
      );
      for (const { containers, pod } of podsToStop) containers.del(containers.running.indexOf(pod));
    };
    if (earlierPods.size > 0) cluster.after(lastsMs, () => stopPods(fails !== 1));
    // If the new pod started late and both pods still run, stop one, so that the migration ends.
    cluster.after(lastsMs + maxAddWaitMs, () => {
      if (listVmPods().length > 1) stopPods(false);
    });
    node.containers.add(name);
    return `${name} starts on ${node.name}, and its ${fails === 1 ? 'new' : 'old'} pod ends after ${lastsMs} ms`;
  },
);

/** An upper bound on how long an ADD waits, in milliseconds. */
const maxAddWaitMs = 6_000;
