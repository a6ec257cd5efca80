/** Docker 28 and older tell the driver only a container's MAC address, so commands ask this host's Docker for the name. */

import { defaultEngineSocket } from '../docker/defaults.ts';
import { readAllNetworks } from '../docker/engine.ts';

type ContainerRow = { readonly container: string; readonly pod?: string };

/** The hint on how to find a Docker container that is listed only by its MAC address. */
export const unnamedContainerHint =
  'note: Docker 28 and older name a container only on its own host. There, run "hedgerow addr ls" or "docker network inspect NETWORK"';

/** True for a container that is known only by its MAC address. */
export function isUnnamed({ container, pod }: ContainerRow): boolean {
  return pod === undefined && isMac(container);
}

/** True for the id that the Docker driver records for a container, which is its MAC address. */
export function isMac(container: string): boolean {
  return /^(\w\w-){5}\w\w$/.test(container);
}

/** Sets `pod` in each row to the name of its Docker container, if Docker answers and knows that container. */
export async function withDockerNames<T extends ContainerRow & { readonly address?: string }>(
  rows: readonly T[],
): Promise<readonly (T & ContainerRow)[]> {
  const networks = rows.some(isUnnamed) ? await readAllNetworks(defaultEngineSocket) : undefined;
  const endpoints = networks?.ok
    ? [...networks.value.values()].flatMap((each) => each.endpoints)
    : [];
  return rows.map((row) => {
    const sameMac = endpoints.filter(
      ({ mac }) => mac && mac.replaceAll(':', '-') === row.container,
    );
    const found = sameMac.find(({ address }) => address === (row.address ?? address));
    return found ? { ...row, pod: found.name } : row;
  });
}
