// Runs the manual plugin call of docs/how-to/cni-runtimes.md.

import { expect, it } from 'vitest';
import { openPage } from '../callers/docPage.ts';
import { createCleanup } from '../support/cleanup.ts';
import { mustRun } from '../support/run.ts';
import { createHome, createNode, hedgerow, hedgerowIpam } from '../support/testNode.ts';

it("the guide's manual plugin calls allocate, list and release an address", async () => {
  const cleanup = createCleanup();
  try {
    const node = await createNode(cleanup, createHome(cleanup), 'a');
    await node.init('default=10.93.0.0/24');
    await node.start().untilReady();
    const { runDir } = node.place;
    const script = openPage('how-to/cni-runtimes.md')
      .after('lists and releases an address:')
      .replaceAll('/opt/cni/bin/hedgerow-ipam', hedgerowIpam)
      .replace('"type":"hedgerow-ipam"', `"type":"hedgerow-ipam","runDir":"${runDir}"`)
      .replace('hedgerow addr ls', `${hedgerow} addr ls --run ${runDir}`);
    const { stdout } = await mustRun('sh', ['-euc', script]);
    const [answer = '', , held] = stdout.trim().split('\n');
    expect(JSON.parse(answer)).toMatchObject({ ips: [{ address: '10.93.0.2/24' }] });
    expect(held).toMatch(/10\.93\.0\.2 +try +eth0 +try/);
    expect(JSON.parse(await node.cli('addr', 'ls', '--json').then((ran) => ran.stdout))).toEqual(
      [],
    );
  } finally {
    await cleanup.run();
  }
});
