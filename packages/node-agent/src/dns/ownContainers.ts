/** Tells a stopped container of this host from a removed one, also for Podman, and before Docker has started. */
import { existsSync } from 'node:fs';
import type { DockerContainer } from '../containers/rundir/dockerNames.ts';
import { listDirectory } from '../support/files.ts';
import type { OwnContainers } from './copyState.ts';
import { addressesOf } from './plainNames.ts';
import type { AttachedContainer } from './podmanClients.ts';
import type { Container, Service } from './sentCopies.ts';

/** `docker` is undefined until Docker has listed its containers since the boot. */
export function ownContainers(
  docker: readonly DockerContainer[] | undefined,
  attached: readonly AttachedContainer[],
  podmanStorage = '/var/lib/containers/storage',
): OwnContainers {
  const existsInPodman = (id: string): boolean =>
    listDirectory(podmanStorage).some((folder) =>
      existsSync(`${podmanStorage}/${folder}/${id}/userdata`),
    );
  return {
    runningAt(address) {
      const attachedContainer = attached.find((each) => each.address === address);
      if (attachedContainer === undefined)
        return fromDockerContainer(docker?.find((each) => addressesOf(each).includes(address)));
      const { name: container, id } = attachedContainer;
      return existsInPodman(id) ? { container, runtime: 'podman', id } : { container };
    },
    findStopped(service, before) {
      const id = before?.id;
      if (id !== undefined)
        return existsInPodman(id) && !attached.some((each) => each.id === id) ? before : undefined;
      if (docker === undefined) return before?.runtime === 'docker' ? before : undefined;
      return fromDockerContainer(docker.find((each) => isStoppedCopy(each, service)));
    },
  };
}

function fromDockerContainer(found: DockerContainer | undefined): Container | undefined {
  return found && { container: found.name, runtime: 'docker' };
}

function isStoppedCopy(container: DockerContainer, { name, project }: Service): boolean {
  if (container.project !== project || addressesOf(container).length > 0) return false;
  return container.networks.some(({ names }) => names.some((each) => each.toLowerCase() === name));
}
