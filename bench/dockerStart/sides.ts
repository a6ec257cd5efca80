// Two Docker hosts with Hedgerow, and two without it.
import { type BareHost, createBareHost } from '../../tests/packages/bareHost.ts';
import { builtPackage } from '../../tests/packages/builtPackage.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { createSubnets } from '../../tests/support/subnets.ts';
import { createHome } from '../../tests/support/testNode.ts';

/** One side of the comparison. Containers start on `host`, and `other` looks up their names. */
export interface Side {
  readonly host: BareHost;
  readonly other: BareHost;
  readonly bridge: string;
  /** The network whose names reach the other host, and what follows a container's name there. */
  readonly shared: string;
  readonly suffix: string;
}

/** Boots the hosts. Hedgerow's side comes first, and is set up as in the quick start. */
export async function createSides(cleanup: Cleanup): Promise<readonly [Side, Side]> {
  const [home, subnets, debian] = [
    createHome(cleanup),
    await createSubnets(cleanup),
    await builtPackage(),
  ];
  const boot = async (name: string): Promise<BareHost> =>
    createBareHost(cleanup, {
      name,
      home,
      debian,
      on: await subnets.addHost(name),
      runtimes: ['containerd', 'docker'],
      extraPackages: ['dnsmasq-base'],
    });
  const [alder, birch, cedar, dogwood] = await Promise.all([
    boot('alder'),
    boot('birch'),
    boot('cedar'),
    boot('dogwood'),
  ]);
  await Promise.all([alder, birch].map((host) => host.sh('apt install ./*.deb')));
  const { token } = JSON.parse(await alder.sh('hedgerow up --json'));
  await birch.sh(`hedgerow up ${token}`);
  await cedar.sh('docker network create own');
  return [
    {
      host: alder,
      other: birch,
      bridge: 'hedgerow',
      shared: 'hedgerow',
      suffix: '.hedgerow.internal',
    },
    { host: cedar, other: dogwood, bridge: 'own', shared: 'swarm', suffix: '' },
  ];
}

/** Gives a side an overlay network, only during `work`, because an idle Swarm uses CPU. */
export async function withSwarm(
  { host, other, shared }: Side,
  work: () => Promise<void>,
): Promise<void> {
  await host.sh(`docker swarm init --advertise-addr ${host.address} --dispatcher-heartbeat 1m`);
  const token = await host.sh('docker swarm join-token --quiet worker');
  await other.sh(`docker swarm join --token ${token} ${host.address}:2377`);
  await host.sh(`docker network create --driver overlay --attachable ${shared}`);
  await work();
  for (const each of [other, host]) await each.sh('docker swarm leave --force');
}
