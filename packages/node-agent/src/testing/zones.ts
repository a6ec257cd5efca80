/** Pools by zone in the main mix. They have their own random streams, so they change no other draw of a seed. */
import { type Action, type FaultEvent, Random } from '@hedgerow/core/testing';

const nodeArg = { name: 'node', says: 'the node', least: 0, most: 1023 };
/** The simulated zones. Nodes start only in the first three. */
const zones = ['zone-0', 'zone-1', 'zone-2', 'zone-3'];

const setPoolZones: FaultEvent = {
  name: 'zonePools',
  args: [nodeArg, { name: 'zones', says: 'one bit per zone; 0: all nodes', least: 0, most: 15 }],
  hourly: () => 0,
  draw: (random) => [random.below(1024), random.below(16)],
  play({ nodes, replicas }, [pick = 0, bits = 0]) {
    const target = nodes[pick % nodes.length];
    const properties = { zone: bits === 0 ? null : zones.filter((_, at) => bits & (1 << at)) };
    if (target?.state === undefined) return undefined;
    const pools = [...target.state.pools.values()].filter(({ durable }) => !durable);
    const entries = pools.map(({ name }) => replicas.change(name, properties));
    target.take({ type: 'membership', entries });
    return `${target.name} learns that the pools serve ${properties.zone ?? 'all nodes'}`;
  },
};

const moveNodeToZone: FaultEvent = {
  name: 'moveZone',
  args: [nodeArg, { name: 'zone', says: 'its new zone; 4: none', least: 0, most: 4 }],
  hourly: () => 0,
  draw: (random) => [random.below(1024), random.below(5)],
  play(cluster, [pick = 0, at = 0]) {
    const target = cluster.nodes[pick % cluster.nodes.length];
    if (!target?.isUp) return undefined;
    target.crash('stop', false);
    Object.assign(target, { zone: zones[at] ?? '' });
    cluster.after(1_000, () => target.start());
    return `the agent of ${target.name} restarts in ${zones[at] ?? 'no zone'}`;
  },
};

/** The simulated events that change zones. One changes the pools' zones, and one restarts an agent in another zone. */
export const zoneEvents: readonly FaultEvent[] = [setPoolZones, moveNodeToZone];

/** True if this seed restricts pools to zones, as 15% of the seeds do. */
export function hasZonedPools(seed: number): boolean {
  return new Random(seed, 198).chance(0.15);
}

/** Draws an action that restricts the pools to zones early in the run, and up to five more changes of zones. */
export function zoneActions(seed: number, lastsMs: number): readonly Action[] {
  const random = new Random(seed, 34);
  return Array.from({ length: 1 + random.below(6) }, (_, at) => {
    const { name, draw } = at === 0 || random.chance(0.4) ? setPoolZones : moveNodeToZone;
    return { atMs: random.below(at === 0 ? lastsMs / 5 : lastsMs), name, args: draw(random) };
  });
}
