// What docs/how-to/install.md and docs/how-to/upgrade.md say, typed on two machines: one gets the Debian package, the other the archive.

import { existsSync, lstatSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { addressOf, callCni } from '../support/cni.ts';
import type { Machine } from './machine.ts';
import { documentedCommands } from './page.ts';

/** Where systemd finds what a boot starts. */
const wantsDir = 'etc/systemd/system/multi-user.target.wants';
const unitPath = 'lib/systemd/system/hedgerow.service';

/** Both machines become members of one cluster, whose containers get different addresses. */
export async function install(debian: Machine, other: Machine): Promise<void> {
  const token = await runLines(debian, documentedCommands.first);
  await runLines(other, documentedCommands.archive);
  const [, ...joinCommands] = documentedCommands.others;
  await runLines(other, joinCommands, token);
  // Only a machine with systemd can have it started at each boot.
  const [helper, link] = ['usr/bin/deb-systemd-helper', `${wantsDir}/hedgerow.service`].map(
    (path) => lstatSync(join(debian.root, path), { throwIfNoEntry: false }),
  );
  expect(link === undefined).toBe(helper === undefined);
  const [status = '', members = ''] = documentedCommands.look;
  expect((await debian.type(status)).stdout).toContain('ready');
  expect((await other.type(members)).stdout.match(/12D3KooW/g)?.length).toBeGreaterThanOrEqual(2);
  expect((await debian.type('/usr/lib/netavark/hedgerow info')).stdout).toContain('api_version');
  const added = await Promise.all([
    call(debian, '/opt/cni/bin/hedgerow-ipam', 'ADD'),
    call(other, '/usr/local/lib/cni/hedgerow-ipam', 'ADD'),
  ]);
  expect(new Set(added.map(addressOf)).size).toBe(2);
}

/** Reinstalls the package, and then purges it. Afterwards the member has left, and its state remains. */
export async function upgradeAndRemove(debian: Machine): Promise<void> {
  const options = join(debian.root, 'etc/hedgerow/config.yaml');
  writeFileSync(options, `${readFileSync(options, 'utf8')}name: alder\n`);
  await runLines(debian, documentedCommands.upgrade);
  expect(readFileSync(options, 'utf8')).toContain('\nname: alder\n');
  // A leaving node waits for the cooldown of its last address.
  await debian.type('hedgerow pool set default cooldown=1s');
  expect((await call(debian, '/opt/cni/bin/hedgerow-ipam', 'DEL')).ok).toBe(true);
  const [leave = '', purge = ''] = documentedCommands.remove;
  expect((await debian.type(leave)).stdout).toContain('This host has left');
  expect(await debian.untilEnded()).toBe(0);
  const { stdout, stderr } = await debian.type(purge);
  expect(stdout + stderr).toContain('kept /var/lib/hedgerow');
  const exists = (path: string): boolean => existsSync(join(debian.root, path));
  expect(exists('var/lib/hedgerow/hedgerow.db')).toBe(true);
  const removedPaths = [
    'usr/bin/hedgerow',
    'usr/lib/hedgerow',
    'opt/cni/bin/hedgerow-ipam',
    'usr/lib/netavark/hedgerow',
    'etc/hedgerow',
    'var/cache/hedgerow',
  ];
  expect(removedPaths.filter(exists)).toEqual([]);
}

/** Types the lines and gives the last line that was printed before the agent was started: a token, after `init`. */
async function runLines(machine: Machine, lines: readonly string[], token = ''): Promise<string> {
  let last = '';
  for (const line of lines) {
    if (line === 'systemctl start hedgerow') {
      const prefix = ['usr', 'usr/local'].find((at) =>
        existsSync(join(machine.root, at, unitPath)),
      );
      await machine.startUnit(`${prefix}/${unitPath}`);
    } else {
      const { stdout } = await machine.type(line.replace('TOKEN', token));
      last = stdout.trim().split('\n').at(-1) ?? '';
    }
  }
  return last;
}

function call({ enter }: Machine, plugin: string, verb: 'ADD' | 'DEL') {
  const ipam = { type: 'hedgerow-ipam', waitMs: 20_000 };
  const config = { cniVersion: '1.0.0', name: 'pods', ipam };
  return callCni({ plugin, verb, config, containerId: 'pod', prefix: enter });
}
