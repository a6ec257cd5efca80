// `hedgerow install` says when Kubernetes would use another network file.

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { mustRun } from '../support/run.ts';
import { createHome, hedgerow } from '../support/testNode.ts';

test('install names the network files that sort before its own, until they are deleted', async () => {
  const cleanup = createCleanup();
  onTestFinished(() => cleanup.run());
  const home = createHome(cleanup);
  const [confDir, conf] = [join(home, 'net.d'), join(home, '05-hedgerow.conflist')];
  mkdirSync(confDir);
  writeFileSync(conf, '{"name": "pods"}');
  const leftovers = ['01-old.conf', '05-cilium.conflist'];
  for (const name of [...leftovers, '00-kubeconfig', '10-calico.conflist'])
    writeFileSync(join(confDir, name), '{}');
  writeFileSync(join(confDir, '00-multus.conf'), '{"type": "multus-shim"}');
  const args = ['install', '--bin-dir', home, '--conf-dir', confDir, '--conf', conf];
  expect((await mustRun(hedgerow, args)).stderr).toContain(`before it: ${leftovers.join(', ')}. `);
  for (const name of leftovers) rmSync(join(confDir, name));
  expect((await mustRun(hedgerow, args)).stderr).not.toContain('Kubernetes');
});
