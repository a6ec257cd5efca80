// A Swarm of hosts of tests, and the same service on two networks: of ours as docs/reference/docker.md has it, and with Docker's own allocator.

import { type DockerHost, page } from './dockerHost.ts';

/** The first becomes its manager. */
export async function formSwarm([manager, ...workers]: readonly [
  DockerHost,
  ...DockerHost[],
]): Promise<void> {
  // A node that is busy with other tests is not dead: a service would move away from it.
  await manager.type(
    `docker swarm init --advertise-addr ${manager.address} --dispatcher-heartbeat 1m`,
  );
  const { stdout } = await manager.type('docker swarm join-token --quiet worker');
  const join = `docker swarm join --token ${stdout.trim()} ${manager.address}:2377`;
  await Promise.all(workers.map(({ type }) => type(join)));
}

/** Types what the page says; resolves once all replicas run. */
export async function startService(nodes: readonly [DockerHost, ...DockerHost[]]): Promise<void> {
  const network = page.after('On each node, including workers:');
  await Promise.all(nodes.map(({ type }) => type(network)));
  await nodes[0].type(page.after('Then on a manager:'));
}

/** Starts the same service with Docker's own allocator and few replicas, on a separate link to avoid conflicts. */
export async function startBaselineService(
  nodes: readonly [DockerHost, ...DockerHost[]],
): Promise<void> {
  const network =
    'ip link add own0 type bridge && ip link set own0 up\n' +
    'docker network create --config-only --subnet 198.51.100.0/24 -o parent=own0 own-here';
  await Promise.all(nodes.map(({ type }) => type(network)));
  await nodes[0].type(
    'docker network create -d macvlan --scope swarm --config-from own-here own\n' +
      'docker service create --name own --network own --replicas 4 busybox sleep 100000',
  );
}
