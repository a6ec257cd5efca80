import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { realKernel } from './access.ts';

/** Like `wg` under Ubuntu's AppArmor profile, it cannot use sockets as its standard streams. */
const confined = `#!/bin/sh
for stream in 0 1 2; do [ -p /proc/self/fd/$stream ] || exit 0; done
[ "$1" = set ] || { echo "Invalid subcommand: $1" >&2; exit 1; }
echo "$2 has the key $(cat /dev/stdin)"
`;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/wg-`);
  writeFileSync(`${folder}/wg`, confined, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

it('a wg that AppArmor bars from using sockets still receives its key, and its output is captured', async () => {
  expect(await realKernel.run('wg', ['set', 'a $device'], 'c2VjcmV0+/=\n')).toEqual({
    status: 0,
    stdout: 'a $device has the key c2VjcmV0+/=\n',
    stderr: '',
  });
});

it('the error output of a wg that AppArmor bars from using sockets is captured', async () => {
  expect(await realKernel.run('wg', ['other'])).toEqual({
    status: 1,
    stdout: '',
    stderr: 'Invalid subcommand: other\n',
  });
});
