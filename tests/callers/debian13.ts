// Debian 13, for hosts whose Podman is newer than that of Debian 12.

import { debianRoot } from '../support/debianRoot.ts';

const packages = [
  ...['podman', 'netavark', 'crun', 'containernetworking-plugins', 'iptables', 'nftables'],
  ...['iproute2', 'iputils-ping', 'busybox-static', 'libatomic1', 'libstdc++6', 'mount', 'procps'],
];

/** The prerequisites of these tests. */
export const debian13Needs = {
  root: true,
  binaries: ['apt-get', 'dpkg-deb'],
} as const;

/** Makes it the first time. */
export function debian13Root(): Promise<string> {
  return debianRoot('trixie', packages);
}
