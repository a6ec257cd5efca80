/** The probe of an heir before a hold-down ends. */
import { dueForProbe } from '../../cluster/reducer/index.ts';
import type { Machine } from '../contract/index.ts';
import type { Clock } from '../time/index.ts';

const everyMs = 4_000;

/** Probes until this agent ends. While faults last, containers answer the nodes with an even index; the others have no route to them. */
export function probeHoldDowns(node: Machine, clock: Clock): void {
  const { cluster, life } = node;
  const { space } = cluster;
  cluster.after(everyMs, () => {
    const { state } = node;
    if (state === undefined || life !== node.life) return;
    probeHoldDowns(node, clock);
    if (state.rests.size === 0 || node.pausedUntilMs > cluster.nowMs) return;
    const reached = node.index % 2 === 0 && cluster.healedAtMs === undefined ? cluster.nodes : [];
    for (const { pool, prefix } of dueForProbe(state, clock.localMs(cluster.nowMs))) {
      const { from, to } = space.numbersOf(pool, prefix);
      const answered = reached
        .flatMap(({ containers }) => containers.running.flatMap(({ addresses }) => addresses))
        .filter((address) => address >= from && address < to)
        .map((address) => space.textOf(address));
      node.take({ type: 'probed', pool, prefix, answered });
    }
  });
}
