/** The event that starts the name log and its callers in a simulated cluster, and the check at the end of that run. */
import { type Checker, type FaultEvent, Random, type World } from '@hedgerow/core/testing';
import { afterNameLogDelay } from './clock.ts';
import { Devices } from './devices.ts';
import { checkLiveness } from './liveness.ts';
import { devicePool } from './pool.ts';
import type { NameReplica } from './replica.ts';
import { NameReplicas } from './replicas.ts';
import { NameLogSafetyChecker } from './safety.ts';

/** The mean time between two calls in the cluster, in milliseconds of the log's clock. */
const meanCallIntervalMs = 400;

const workloadsByWorld = new WeakMap<
  World,
  { readonly replicas: NameReplicas; readonly devices: Devices }
>();

/** Runs the name log on all present and future nodes, while devices allocate, release and look up their names. */
export const nameLogWorkload: FaultEvent = {
  name: 'sharedNames',
  args: [],
  hourly: () => 0,
  draw: () => [],
  play(cluster) {
    const hasPool = cluster.genesis.pools.some(
      ({ name, durable }) => durable && name === devicePool.name,
    );
    if (!hasPool || workloadsByWorld.has(cluster)) return undefined;
    const random = new Random(cluster.seed, 66);
    const safety = new NameLogSafetyChecker(cluster);
    const replicas = new NameReplicas(cluster, safety);
    const devices = new Devices(safety, random);
    const tick = (): void => {
      const running = replicas.running();
      for (const replica of running) replica.resume();
      const target = running[random.below(Math.max(1, running.length))];
      if (target) devices.call(target);
      if (target && cluster.healedAtMs !== undefined) recoverIfMajorityLost(target);
      afterNameLogDelay(cluster, random.below(2 * meanCallIntervalMs), tick);
    };
    workloadsByWorld.set(cluster, { replicas, devices });
    tick();
    return `devices allocate names of ${devicePool.name} on all nodes`;
  },
};

/** Permits a census after the loss of a majority, as an operator's import does. */
function recoverIfMajorityLost({ names }: NameReplica): void {
  if (names.status()?.state === 'lost') names.submit({ type: 'recover' }, {}, () => undefined);
}

/** Checks L15 in a run with the event `sharedNames`. That event checks S23 itself. */
export function nameLogLivenessChecker(): Checker {
  return {
    invariant: 'L15',
    says: 'the name log serves on every member, and its voters follow the membership',
    settled(cluster) {
      const workload = workloadsByWorld.get(cluster);
      return (
        workload &&
        checkLiveness(cluster, workload.replicas.running(), workload.devices.confirmedMs)
      );
    },
  };
}
