/** The commands that create a Docker network again, and keep its containers. */

import type { Host } from '../../cli/system/host.ts';
import { shellQuote } from '../../support/text.ts';
import type { DockerNetwork } from '../setup/docker.ts';
import { backendOptions, missingBackendOption } from '../setup/dockerFirewall.ts';
import { networkName } from '../setup/runtime.ts';

interface Container {
  readonly Name: string;
  readonly NetworkSettings: {
    readonly Networks: Readonly<Record<string, { readonly Aliases?: readonly string[] | null }>>;
  };
}

const mtuOption = 'com.docker.network.driver.mtu';

/** Without `poolPrefix`, the network must move out of the pool. With it, a network without an MTU gets `tunnelMtu`. */
export async function recreationRemedy(
  host: Host,
  network: DockerNetwork,
  poolPrefix: string | undefined,
  tunnelMtu?: number,
): Promise<string> {
  const lacksMtu = poolPrefix && tunnelMtu && network.Options?.[mtuOption] === undefined;
  const newOptions = lacksMtu ? [`${mtuOption}=${tunnelMtu}`] : [];
  if (network.Labels?.['com.docker.compose.project'] !== undefined)
    return composeRemedy(host, network, poolPrefix, newOptions);
  const name = shellQuote(network.Name);
  const containers = await containersOn(host, network);
  const commands = [
    ...containers.map(({ container }) => `docker network disconnect ${name} ${container}`),
    `docker network rm ${name}`,
    await createCommand(host, network, poolPrefix, newOptions),
    ...containers.map(({ container, aliasFlags }) =>
      ['docker network connect', ...aliasFlags, name, container].join(' '),
    ),
  ];
  const gain = network.IPAM.Driver === 'hedgerow' ? 'the whole pool' : 'the driver';
  const how = poolPrefix ? `with ${gain}` : 'with a CIDR outside the pools';
  return `create it again ${how}, which gives its containers new addresses: ${commands.join(' && ')}`;
}

/** It avoids `docker compose down`, after which the services would start with new, empty anonymous volumes. */
async function composeRemedy(
  host: Host,
  { Name, Driver, Labels, Options }: DockerNetwork,
  poolPrefix: string | undefined,
  newOptions: readonly string[],
): Promise<string> {
  const project = Labels?.['com.docker.compose.project'];
  const key = Labels?.['com.docker.compose.network'] ?? Name;
  const option = Driver === 'bridge' ? await missingBackendOption(host, Options) : undefined;
  const options = [...(option ? [option] : []), ...newOptions].map((each) =>
    each.replace('=', ': '),
  );
  const settings = [
    `"ipam: {driver: hedgerow, config: [{subnet: ${poolPrefix}}]}", Compose's form of --ipam-driver`,
    ...(options.length > 0 ? [`"driver_opts: {${options.join(', ')}}"`] : []),
  ];
  const change = poolPrefix ? settings.join(', and ') : 'a subnet outside the pools';
  const commands = `docker compose stop && docker network rm ${shellQuote(Name)} && docker compose up -d --force-recreate`;
  return `in the Compose file of ${project}, give the network ${key} ${change}. Then run there: ${commands}`;
}

async function createCommand(
  host: Host,
  { Name, Driver, Internal, Options, Labels }: DockerNetwork,
  poolPrefix: string | undefined,
  newOptions: readonly string[],
): Promise<string> {
  if (Name === networkName && poolPrefix) return 'hedgerow up --yes';
  const needed = poolPrefix && Driver === 'bridge' ? await backendOptions(host) : [];
  const words = [
    ...(poolPrefix ? ['--ipam-driver', 'hedgerow', '--subnet', poolPrefix] : ['--subnet', 'CIDR']),
    ...(Driver === 'bridge' ? [] : ['--driver', Driver]),
    ...(Internal ? ['--internal'] : []),
    ...Object.entries(Options ?? {}).flatMap((option) => ['-o', option.join('=')]),
    ...newOptions.flatMap((option) => ['-o', option]),
    ...needed.flatMap((option) => ['-o', `com.docker.network.bridge.${option}`]),
    ...Object.entries(Labels ?? {}).flatMap((label) => ['--label', label.join('=')]),
    Name,
  ];
  return `docker network create ${words.map(shellQuote).join(' ')}`;
}

/** Includes stopped containers, which could not start on a network that was created again. */
async function containersOn(
  host: Host,
  { Name: network }: DockerNetwork,
): Promise<readonly { readonly container: string; readonly aliasFlags: readonly string[] }[]> {
  const filters = encodeURIComponent(JSON.stringify({ network: [network] }));
  const listed = await host.callDocker<readonly { readonly Id: string }[]>(
    `/containers/json?all=1&filters=${filters}`,
  );
  const inspected = await Promise.all(
    (listed.ok ? listed.value : []).map(({ Id }) =>
      host.callDocker<Container>(`/containers/${Id}/json`),
    ),
  );
  return inspected
    .flatMap((each) => (each.ok ? each.value : []))
    .map(({ Name, NetworkSettings }) => ({
      container: Name.slice(1),
      aliasFlags: (NetworkSettings.Networks[network]?.Aliases ?? []).map(
        (alias) => `--alias ${shellQuote(alias)}`,
      ),
    }));
}
