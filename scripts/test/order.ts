// The order in which the files of one kind start.

/** These take longest, so the run would wait for them if they started later. */
export const SLOWEST_FILES: readonly string[] = [
  'tests/kubernetes/cluster.system.test.ts',
  'tests/chaos/systemd/hosts.system.test.ts',
  'tests/packages/up.system.test.ts',
];

/** Each of these takes minutes, and at times occupies two cores. They start in this order, with lighter files between them. */
export const CPU_HEAVY_FILES: readonly string[] = [
  'tests/callers/docker.system.test.ts',
  'tests/packages/usedHost.system.test.ts',
  'tests/redteam/redteam.system.test.ts',
  'tests/packages/vpn.system.test.ts',
  'tests/chaos/application/application.system.test.ts',
  'tests/replicas/replicas.system.test.ts',
  'tests/packages/firewalld.system.test.ts',
  'tests/chaos/chaos.system.test.ts',
];

/** Puts the longest files first, and spreads the heavy ones evenly among the others, which keep their order. */
export function startOrder(files: readonly string[]): readonly string[] {
  const longest = SLOWEST_FILES.filter((file) => files.includes(file));
  const heavy = CPU_HEAVY_FILES.filter((file) => files.includes(file));
  const light = files.filter((file) => !longest.includes(file) && !heavy.includes(file));
  const gap = Math.floor(light.length / (heavy.length + 1));
  const mixed = heavy.flatMap((file, at) => [...light.slice(at * gap, (at + 1) * gap), file]);
  return [...longest, ...mixed, ...light.slice(heavy.length * gap)];
}
