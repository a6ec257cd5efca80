// How each runtime runs one container, named after its host, on the network that `up` created.

import { containerdExec } from '../support/containerdExec.ts';

/** The scripts that operate a runtime. */
export interface Runtime {
  readonly installed: readonly ('docker' | 'podman' | 'containerd')[];
  readonly start: string;
  /** The prefix that runs a command in the container. */
  readonly exec: string;
  /** Removes the container, and then the network. */
  readonly prune: string;
}

export type RuntimeName = 'docker' | 'podman' | 'cni';

const container = 'web-$HOSTNAME';

export const runtimes: Record<RuntimeName, Runtime> = {
  docker: {
    installed: ['containerd', 'docker'],
    start: `docker run -dt --name ${container} --network hedgerow busybox`,
    exec: `docker exec ${container}`,
    prune: `docker rm -f ${container}; docker network prune -f`,
  },
  podman: {
    installed: ['podman'],
    start: `podman run -dt --name ${container} --network hedgerow busybox`,
    exec: `podman exec ${container}`,
    prune: `podman rm -f -t 0 ${container}; podman network prune -f`,
  },
  cni: {
    installed: ['containerd'],
    // ctr passes neither a name nor a resolv.conf, so the network file sets the alias that another runtime would pass.
    start: `sed -i 's/"ipam":/"runtimeConfig": {"aliases": {"hedgerow": ["'${container}'"]}}, &/' /etc/cni/net.d/*hedgerow*
      cp /etc/resolv.conf /srv/busybox/etc
      systemd-run --unit web ctr run --rm --cni --env PATH=/bin --rootfs /srv/busybox ${container} sleep 100000
      until ctr task ls | grep RUNNING; do systemctl is-active web; sleep 1; done`,
    exec: containerdExec(container),
    prune: `ctr task kill -s KILL ${container}; rm /etc/cni/net.d/*hedgerow*`,
  },
};

/** The Docker network of `up` has only IPv4, so the manual adds a second network for outbound IPv6. */
export const connectDockerIpv6: string = `docker network create --ipv6 outside; docker network connect outside ${container}`;
