// How long `podman run --rm` takes on a network of Hedgerow, and on Podman's own bridge beside it: for the figures in
// bench/README.md. Started by hand, as root: `node -C hedgerow-source bench/podman.ts [ROUNDS]`.

import { createPodmanHosts } from '../tests/callers/podmanHost.ts';
import { createCleanup } from '../tests/support/cleanup.ts';

/** Networks by what they are called in the figures. */
const networks = {
  podman: 'its own bridge',
  pods: 'Hedgerow',
  plain: 'Hedgerow, masquerade=false',
};

/** Elapsed time, and the CPU time of all processes that podman waited for, in milliseconds. */
interface Run {
  readonly wall: number;
  readonly cpu: number;
}

const rounds = Number(process.argv[2] ?? 15);
const cleanup = createCleanup();
try {
  const [host] = await createPodmanHosts(cleanup, 1);
  if (host === undefined) throw new Error('no host was made');
  const create = 'podman network create --driver hedgerow';
  await host.type(`${create} pods && ${create} -o masquerade=false plain`);
  // Before whatever else this machine does.
  const measure = async (network: string): Promise<Run> => {
    const { stdout, ms } = await host.type(
      `nice -n -15 podman run --rm --network ${network} busybox true; times`,
    );
    const timesLine = stdout.trim().split('\n').at(-1) ?? '';
    const parts = Array.from(
      timesLine.matchAll(/(\d+)m([\d.]+)s/g),
      ([, m, s]) => Number(m) * 60 + Number(s),
    );
    return { wall: ms, cpu: 1000 * parts.reduce((sum, part) => sum + part, 0) };
  };
  const runs = new Map(Object.keys(networks).map((network): [string, Run[]] => [network, []]));
  // One after the other, so that whatever else the machine does slows all.
  for (let round = 0; round < rounds; round += 1)
    for (const [network, all] of runs) all.push(await measure(network));
  for (const [network, all] of runs) {
    const [wall, cpu] = (['wall', 'cpu'] as const).map((key) => median(all.map((run) => run[key])));
    const name = networks[network as keyof typeof networks];
    process.stdout.write(
      `${name}: ${wall} ms, ${cpu} ms of processor time (medians of ${rounds})\n`,
    );
  }
} finally {
  await cleanup.run();
}

function median(values: readonly number[]): number {
  return Math.round(values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0);
}
