// Containers of Docker on hosts of tests, and what they and others have there.

import { addressOf, callCni } from '../support/cni.ts';
import { hedgerowIpam, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import type { ListedAddress } from './callerSetup.ts';
import type { DockerHost } from './dockerHost.ts';

/** How a container starts. */
interface StartOptions {
  readonly network?: string;
  readonly restart?: 'no' | 'always';
}

/** Rejects when it does not start. */
export async function start(
  { ask }: DockerHost,
  name: string,
  { network = 'pods', restart = 'no' }: StartOptions = {},
): Promise<void> {
  await ask('POST', `/containers/create?name=${name}`, {
    Image: 'busybox',
    Cmd: ['sleep', '100000'],
    HostConfig: { NetworkMode: network, RestartPolicy: { Name: restart } },
  });
  await ask('POST', `/containers/${name}/start`);
}

interface Endpoint {
  readonly Name: string;
  readonly IPv4Address: string;
  readonly IPv6Address: string;
}

/** Returns the sorted addresses that Docker reports for its containers, or only for the container `name`. */
export async function dockerAddresses(
  { ask }: DockerHost,
  network = 'pods',
  name?: string,
): Promise<readonly string[]> {
  const { Containers } = await ask<{ readonly Containers: Readonly<Record<string, Endpoint>> }>(
    'GET',
    `/networks/${network}`,
  );
  const endpoints = Object.values(Containers).filter(({ Name }) => Name === (name ?? Name));
  const all = endpoints.flatMap((one) => [one.IPv4Address, one.IPv6Address]);
  const addresses = all.map((each) => each.replace(/\/.*/, ''));
  return addresses.filter((address) => address !== '').sort();
}

/** What is held in a pool, by default that of the bridges, in order; the host's agent must run. */
export async function allocatedOn(
  { agent }: DockerHost,
  pool = 'default',
): Promise<readonly string[]> {
  const allocations = await agent.ask<readonly ListedAddress[]>('/v1/addresses');
  return allocations
    .filter((one) => one.pool === pool)
    .map(({ address }) => address)
    .sort();
}

/** Retries the ping, because neighbour discovery may lose the first packet. */
export async function untilReached(
  { docker }: DockerHost,
  name: string,
  address = '',
): Promise<void> {
  await until(`${name} reaches ${address}`, async () => {
    const ping = ['busybox', 'ping', '-c', '1', '-W', '1', address];
    const { code, stdout, stderr } = await docker('exec', name, ...ping);
    if (code !== 0) throw new Error(`${stdout}${stderr}`);
    return true;
  });
}

/** Has the host's plugin claim an address as another runtime does. */
export async function claim(
  { host, node }: DockerHost,
  container: string,
  { network = 'others', address = '' },
): Promise<string> {
  const answer = await callCni({
    ...{ plugin: hedgerowIpam, verb: 'ADD', containerId: container, prefix: host.enter },
    config: { ...networkConfig(node.place.runDir), name: network },
    ...(address === '' ? {} : { args: `IP=${address}` }),
  });
  return addressOf(answer);
}

/** Resolves once the driver has scanned all allocations twice, and released one that no Docker container has. */
export async function untilLeakScan(dockerHost: DockerHost): Promise<void> {
  const orphanedAddress = await claim(dockerHost, 'nobody', { network: 'docker' });
  await until(
    'the driver has looked',
    async () => !(await allocatedOn(dockerHost)).includes(orphanedAddress),
  );
}
