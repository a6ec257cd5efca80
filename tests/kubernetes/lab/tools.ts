// The programs of the Kubernetes lab. They are downloaded into .cache once, and nothing is installed on this machine.

import { globSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { openApt } from '../../../scripts/setup/apt.mjs';
import { cachedFolder } from '../../support/cachedFolder.ts';
import { condaBin } from '../../support/conda.ts';
import type { Needs } from '../../support/requires.ts';
import { mustRun } from '../../support/run.ts';

/** What a lab needs from this machine. */
export const labNeeds: Needs = {
  root: true,
  netns: true,
  binaries: [
    ...['micromamba', 'apt-get', 'dpkg-deb', 'readelf', 'openssl', 'busybox', 'curl', 'dnsmasq'],
    ...['containerd', 'runc', 'ip', 'iptables', 'nft', 'ptp', 'nsenter', 'unshare'],
  ],
};

/** Folders of programs. */
export interface Tools {
  /** Kubernetes, kubectl, Helm and etcd. */
  readonly path: readonly string[];
  /** Kubernetes alone. */
  readonly kubernetes: string;
  /** Debian's containerd 2 and 1.7. */
  readonly containerd2: string;
  readonly containerd17: string;
}

/** Downloads what is missing. */
export async function fetchTools(): Promise<Tools> {
  const [kubernetes, helm, forky, trixie] = await Promise.all([
    kubernetesBin(),
    helmBin(),
    debianBin('forky', ['containerd']),
    etcdBin(),
  ]);
  return { path: [kubernetes, helm, trixie], kubernetes, containerd2: forky, containerd17: trixie };
}

/** The folder that has `kubectl` and the rest of Kubernetes. */
export function kubernetesBin(): Promise<string> {
  const parts = ['server', 'node', 'client'].map((part) => `kubernetes-${part}=1.34`);
  return condaBin('kubernetes', parts);
}

/** The folder that has `etcd`, and containerd 1.7. */
export function etcdBin(): Promise<string> {
  return debianBin('trixie', ['containerd', 'etcd-server']);
}

/** The folder that has `helm`. */
export function helmBin(): Promise<string> {
  return condaBin('helm', ['kubernetes-helm=4']);
}

/** The programs of these packages, without their dependencies: they are written in Go and run on Debian 12. */
async function debianBin(suite: string, packages: readonly string[]): Promise<string> {
  const folder = await cachedFolder(`debian-${suite}`, packages, async (targetDir) => {
    const work = join(targetDir, 'work');
    const apt = await openApt(work, { type: 'deb', suite, arch: undefined });
    await apt('download', ...packages);
    for (const archive of globSync('*.deb', { cwd: work }))
      await mustRun('dpkg-deb', ['--extract', join(work, archive), work], { timeoutMs: 600_000 });
    renameSync(join(work, 'usr/bin'), join(targetDir, 'bin'));
    rmSync(work, { recursive: true });
  });
  return join(folder, 'bin');
}
