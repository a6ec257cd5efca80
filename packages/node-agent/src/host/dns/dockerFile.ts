/** The Docker driver passes the names of containers to the agent in this file, because Docker's requests for addresses lack them. */
import { textOrEmpty } from '../../support/files.ts';

/** This maps each `endpointKey` to the container's name, followed by its aliases. */
export type DockerNames = Readonly<Record<string, readonly string[]>>;

/** Returns the path of the file in which the Docker driver lists the names of containers. */
export function dockerNamesPath(runDir: string): string {
  return `${runDir}/dns/docker.json`;
}

/** Identifies an endpoint. The MAC address keeps an outdated entry from naming the next holder of the address. */
export function endpointKey(mac: string, address: string): string {
  return `${mac.replaceAll(':', '-')} ${address}`;
}

/** Reads the container names that the Docker driver wrote. A missing or malformed file yields no names. */
export function readDockerNames(runDir: string): DockerNames {
  try {
    return { ...JSON.parse(textOrEmpty(dockerNamesPath(runDir))) };
  } catch {
    return {};
  }
}
