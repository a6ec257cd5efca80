/**
 * Recognizes the bridges of Hedgerow's networks. The kernel does not show which allocator a Docker bridge uses, and a
 * bridge of Docker's own allocator inside a pool is a conflict. So the driver lists the subnets of its networks in a file.
 */
import { join } from 'node:path';
import { formatPrefix } from '@hedgerow/core/address';
import { textOrEmpty } from '../../support/files.ts';
import type { HostNetwork } from './networks.ts';

/** The bridge of the Docker network that `up` creates. */
export const bridgeName = 'hedgerow0';

/** Returns the path of the Docker driver's list, which has one prefix per line. */
export function dockerSubnetsPath(stateDir: string): string {
  return join(stateDir, 'docker-subnets');
}

/** Reads the subnets of the Docker networks that use the driver. */
export function readDockerSubnets(stateDir: string): readonly string[] {
  return textOrEmpty(dockerSubnetsPath(stateDir)).split('\n').filter(Boolean);
}

/** Sets `usesDriver` on the bridges that have a subnet of the Docker driver. */
export function withDriverBridges(
  networks: readonly HostNetwork[],
  stateDir: string,
): readonly HostNetwork[] {
  const subnets = readDockerSubnets(stateDir);
  return networks.map((network) =>
    network.isBridge && subnets.includes(formatPrefix(network.prefix))
      ? { ...network, usesDriver: true }
      : network,
  );
}

/** Returns the bridges of the Docker networks that use the driver, other than the network of `up`. */
export function userBridges(networks: readonly HostNetwork[]): readonly HostNetwork[] {
  return networks.filter(({ usesDriver, device }) => usesDriver && device !== bridgeName);
}
