// The order in which the files of one kind start.

/**
 * Each of these takes minutes, and at times occupies two cores. Side by side they need more CPU time, because their daemons and polls
 * run for longer. So they start in this order, with lighter files between them.
 */
export const CPU_HEAVY_FILES: readonly string[] = [
  'tests/chaos/systemd/hosts.system.test.ts',
  'tests/redteam/redteam.system.test.ts',
  'tests/callers/docker.system.test.ts',
  'tests/packages/usedHost.system.test.ts',
  'tests/kubernetes/cluster.system.test.ts',
  'tests/packages/vpn.system.test.ts',
  'tests/replicas/replicas.system.test.ts',
  'tests/packages/up.system.test.ts',
  'tests/packages/firewalld.system.test.ts',
  'tests/chaos/application/application.system.test.ts',
  'tests/chaos/chaos.system.test.ts',
];

/** Spreads the heavy files evenly among the others, which keep their order. */
export function startOrder(files: readonly string[]): readonly string[] {
  const heavy = CPU_HEAVY_FILES.filter((file) => files.includes(file));
  const light = files.filter((file) => !heavy.includes(file));
  const gap = Math.floor(light.length / Math.max(1, heavy.length));
  const mixed = heavy.flatMap((file, at) => [file, ...light.slice(at * gap, (at + 1) * gap)]);
  return [...mixed, ...light.slice(heavy.length * gap)];
}
