// The pools of a run. They are small, so that blocks keep moving between nodes.

/** A pool, and every address that a container can get from it. */
export interface Pool {
  readonly name: string;
  readonly spec: string;
  readonly addresses: readonly string[];
}

function numbers(first: number, last: number): readonly number[] {
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
}

function ipv4(name: string, network: string, length: number, properties: string): Pool {
  return {
    name,
    spec: `${network}.0/${length},gateway=${network}.1,${properties}`,
    addresses: numbers(2, 2 ** (32 - length) - 2).map((last) => `${network}.${last}`),
  };
}

/** The pools that the workload competes for. */
export const busyPools: readonly Pool[] = [
  ipv4('default', '10.220.0', 26, 'block=30'),
  ipv4('named', '10.220.1', 28, 'block=32,sticky=20s'),
  {
    name: 'six',
    spec: 'fd00:220::/123,gateway=fd00:220::1,block=126',
    addresses: numbers(2, 31).map((last) => `fd00:220::${last.toString(16)}`),
  },
];

/** Only the check of service uses this pool, so it is never full then. */
export const probePool: Pool = ipv4('probe', '10.220.2', 27, 'block=31');

export const pools: readonly Pool[] = [...busyPools, probePool];
