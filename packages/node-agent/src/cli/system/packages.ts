/** Advice on installing what the host lacks, in the terms of its package manager. */
import type { Host } from './host.ts';

interface PackageManager {
  readonly program: string;
  readonly install: string;
  /** The packages whose names differ from `defaultPackageNames`. */
  readonly names: Readonly<Record<string, string>>;
}

/** The usual package name for each requirement. A program that is not listed is in the package of its own name. */
const defaultPackageNames: PackageManager['names'] = {
  ip: 'iproute2',
  nft: 'nftables',
  wg: 'wireguard-tools',
  unshare: 'util-linux',
  nsenter: 'util-linux',
};

const debianPackageNames = {
  dnsmasq: 'dnsmasq-base',
  // This package recommends a kernel, which apt would install beside a provider's own.
  wg: '--no-install-recommends wireguard-tools',
  'cni-plugins': 'containernetworking-plugins',
  'kernel-modules': 'linux-image-$(uname -r)',
};
const ubuntuPackageNames = { 'kernel-modules': 'linux-modules-extra-$(uname -r)' };
const redHatPackageNames = {
  ip: 'iproute',
  'cni-plugins': 'containernetworking-plugins',
  'kernel-modules': 'kernel-modules-extra-$(uname -r)',
};

const packageManagers: readonly PackageManager[] = [
  { program: 'zypper', install: 'zypper install', names: { 'kernel-modules': 'kernel-default' } },
  { program: 'apt-get', install: 'apt install', names: debianPackageNames },
  { program: 'dnf', install: 'dnf install', names: redHatPackageNames },
  { program: 'yum', install: 'yum install', names: redHatPackageNames },
  { program: 'pacman', install: 'pacman -S', names: { 'kernel-modules': 'linux' } },
  { program: 'apk', install: 'apk add', names: { 'kernel-modules': 'linux-lts' } },
];

/**
 * Returns advice on installing packages, such as `run "dnf install iproute"`. Each item of `requirements` is a program's name,
 * `cni-plugins` or `kernel-modules`.
 */
export function installAdvice(host: Host, requirements: readonly string[]): string {
  const manager = packageManagers.find(({ program }) => host.isInstalled(program));
  const isUbuntu = /^ID(_LIKE)?=.*ubuntu/m.test(host.read('/etc/os-release'));
  const names: PackageManager['names'] = {
    ...defaultPackageNames,
    ...manager?.names,
    ...(isUbuntu && ubuntuPackageNames),
  };
  const packages = [
    ...new Set(requirements.map((requirement) => names[requirement] ?? requirement)),
  ];
  return manager === undefined
    ? `install ${packages.join(' and ')} with this host's package manager`
    : `run "${manager.install} ${packages.join(' ')}"`;
}
