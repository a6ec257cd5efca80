// Checks the systemd units with systemd-analyze.

import { chmodSync, cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { assetPath } from '../../scripts/package/contents/payload.ts';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { mustRun, run } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';

/** On systemd's scale from 0 (nothing can happen) to 10. */
const worstExposures = {
  'hedgerow.service': 2.5,
  'hedgerow-docker.service': 1.5,
  'hedgerow-dns.service': 1.5,
} as const;
const services = Object.keys(worstExposures);

describe.skipIf(requires({ binaries: ['systemd-analyze'] }))('the systemd units', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());

  it("pass `systemd-analyze verify` together with this machine's units", async () => {
    const root = createHome(cleanup);
    const units = join(root, 'usr/lib/systemd/system');
    cpSync('/usr/lib/systemd/system', units, { recursive: true, verbatimSymlinks: true });
    const ours = [
      ...services,
      'hedgerow-docker.socket',
      'hedgerow-resolved.service',
      'hedgerow-podman.service',
      'hedgerow-podman-shutdown.service',
    ];
    for (const unit of ours) cpSync(assetPath(unit), join(units, unit));
    const paths = ours.map((unit) => `/usr/lib/systemd/system/${unit}`);
    const verify = ['verify', '--man=no', `--root=${root}`, ...paths];
    expect((await run('systemd-analyze', verify)).stderr).toContain('hedgerow is not executable');
    // In a package this is the launcher.
    const program = join(root, 'usr/bin/hedgerow');
    mkdirSync(join(root, 'usr/bin'), { recursive: true });
    for (const tool of ['cp', 'sh', 'ip', 'resolvectl', 'systemctl'])
      writeFileSync(join(root, 'usr/bin', tool), '#!/bin/sh\n', { mode: 0o755 });
    writeFileSync(program, '#!/bin/sh\n');
    chmodSync(program, 0o755);
    expect(await run('systemd-analyze', verify)).toMatchObject({ code: 0, stdout: '', stderr: '' });
  });

  it.each(Object.entries(worstExposures))(
    '%s has a `systemd-analyze security` exposure score of at most %f',
    async (unit, worst) => {
      const judge = ['security', '--offline=true', assetPath(unit)];
      const { stdout } = await mustRun('systemd-analyze', judge);
      const [, exposure] = /Overall exposure level for \S+: ([\d.]+)/.exec(stdout) ?? [];
      expect(Number(exposure)).toBeLessThanOrEqual(worst);
    },
  );
});
