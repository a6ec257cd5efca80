// The package for Debian and its kin.

import {
  chmodSync,
  copyFileSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { runQuietly } from '../../setup/progress.mjs';
import { assetPath, docDir } from '../contents/payload.ts';
import type { Build } from './build.ts';

/** Scripts that dpkg runs: files/NAME. */
const scripts = ['preinst', 'postinst', 'prerm', 'postrm'];

/** Writes the package. */
export async function writeDebianPackage(file: string, build: Build): Promise<void> {
  const packageRoot = join(build.work, 'debian');
  const control = join(packageRoot, 'DEBIAN');
  mkdirSync(control, { recursive: true });
  await runQuietly('cp', ['-al', build.tree, join(packageRoot, 'usr')]);
  writeFileSync(join(packageRoot, 'usr', docDir, 'copyright'), copyright);
  mkdirSync(join(packageRoot, 'etc', 'hedgerow'), { recursive: true });
  // This file must never change: dpkg would stop an upgrade or a rollback with a question on every host that has edited it.
  writeFileSync(
    join(packageRoot, 'etc', 'hedgerow', 'config.yaml'),
    readFileSync(assetPath('config.yaml')),
  );
  // Where containerd and Kubernetes look for plugins; Podman looks in /usr/lib/cni too.
  mkdirSync(join(packageRoot, 'opt', 'cni', 'bin'), { recursive: true });
  symlinkSync(
    '/usr/lib/cni/hedgerow-ipam',
    join(packageRoot, 'opt', 'cni', 'bin', 'hedgerow-ipam'),
  );
  for (const name of scripts) {
    copyFileSync(assetPath(name), join(control, name));
    chmodSync(join(control, name), 0o755);
  }
  writeFileSync(join(control, 'conffiles'), '/etc/hedgerow/config.yaml\n');
  writeFileSync(join(control, 'control'), controlText(build, installedSizeKiB(packageRoot)));
  // Level 0 of xz still compresses, which takes seconds.
  const compressor = build.compression === 0 ? ['-Znone'] : ['-Zxz', `-z${build.compression}`];
  const flags = ['--root-owner-group', ...compressor];
  const env = { ...process.env, SOURCE_DATE_EPOCH: `${build.date}` };
  await runQuietly('dpkg-deb', [...flags, '--build', packageRoot, file], { env });
}

/** wireguard-tools is only suggested, because it makes apt install a kernel on a host that has none of Debian's. */
function controlText({ version, target }: Build, size: number): string {
  return `Package: hedgerow
Version: ${version}
Architecture: ${target.debian}
Maintainer: The Hedgerow maintainers <maintainers@hedgerow.invalid>
Installed-Size: ${size}
Depends: libc6 (>= 2.28)
Recommends: iproute2, nftables, iptables, containernetworking-plugins, dnsmasq-base
Suggests: wireguard-tools
Section: net
Priority: optional
Description: IP address management for containers, with no central datastore
 Each node runs an agent and owns blocks of a shared pool. Agents transfer blocks
 through per-node consensus registers. A CNI IPAM plugin allocates locally from
 the blocks of its node. No address is ever live on two nodes.
`;
}

const copyright = `Hedgerow is the work of its authors, under the Apache License 2.0: see
/usr/share/common-licenses/Apache-2.0.

Works of others that are in this package, Node among them, have their licences in
third-party-licences.gz; sbom.cdx.json lists them.
`;

/** As dpkg counts: whole KiB a file, one for each folder. */
function installedSizeKiB(folder: string): number {
  let sum = 0;
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const stat = lstatSync(join(folder, name));
    sum += stat.isFile() ? Math.ceil(stat.size / 1024) : 1;
  }
  return sum;
}
