// Records the files that `hedgerow up` of a release writes: `node -C hedgerow-source tests/compat/recordUp.ts COMMIT VERSION`, as root. It never replaces a recording.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createCleanup } from '../support/cleanup.ts';
import { releaseBuild } from '../support/releases.ts';
import { createHome } from '../support/testNode.ts';
import { packTree } from './storedTree.ts';
import { onUpHost, upFlags, upRecordingsDir } from './upHost.ts';

const [release, version] = process.argv.slice(2);
if (release === undefined || version === undefined)
  throw new Error('Name the commit and the version of the release.');
const { hedgerow } = await releaseBuild(release);
const cleanup = createCleanup();
try {
  const copy = createHome(cleanup);
  await onUpHost(
    hedgerow,
    `hedgerow up ${upFlags} --pool default=10.45.0.0/16 --pool six=fd00:45::/64 --zone rack-2
    cd /; cp -a --parents /etc/hedgerow/up.sums $(cut -d ' ' -f 2 /etc/hedgerow/up.sums) ${copy}`,
  );
  const text = `${JSON.stringify(packTree(copy), undefined, 2)}\n`;
  writeFileSync(join(upRecordingsDir, `${version}.json`), text, { flag: 'wx' });
} finally {
  await cleanup.run();
}
