// Runs FRR of Debian 13 in a network namespace. Debian 12's is too old for `redistribute table-direct`.

import { spawn } from 'node:child_process';
import type { Cleanup } from '../support/cleanup.ts';
import { debianRoot } from '../support/debianRoot.ts';
import type { Namespace } from '../support/namespaces.ts';

/** The cached root stays unchanged: the daemons write only to private mounts. */
const script = `
cd "$1"
for folder in etc run var tmp; do mount -t tmpfs tmpfs $folder; done
mount --rbind /dev dev
mount -t proc proc proc
mkdir -p etc/frr var/tmp var/lib/frr var/run/frr
echo root:x:0:0::/:/bin/sh >etc/passwd
printf 'root:x:0:\\nfrrvty:x:1:root\\n' >etc/group
printf %s "$2" >etc/frr/frr.conf
chroot . /usr/lib/frr/zebra -u root -g root --daemon
exec chroot . /usr/lib/frr/bgpd -u root -g root -f /etc/frr/frr.conf`;

/** Starts zebra and bgpd with this configuration. */
export async function startFrr(
  cleanup: Cleanup,
  { name }: Namespace,
  config: string,
): Promise<void> {
  const root = await debianRoot('trixie', ['frr']);
  const shell = [
    'unshare',
    '--mount',
    '--pid',
    '--kill-child',
    'sh',
    '-ec',
    script,
    '-',
    root,
    config,
  ];
  const frr = spawn('ip', ['netns', 'exec', name, ...shell], { stdio: 'inherit' });
  cleanup.add(`FRR in ${name}`, () => void frr.kill('SIGKILL'));
}
