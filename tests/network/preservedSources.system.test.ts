// The nftables tables of `--preserve-source`, for clusters whose ids begin alike.

import { describe, expect, it } from 'vitest';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';

const source = new URL('../../packages/node-agent/src/network/', import.meta.url);

/** The tables that the agents of the given clusters write in a new namespace. */
async function tablesAfter(clusters: readonly number[]): Promise<readonly string[]> {
  const agents = `
    const { applyState } = await import('${source}reconcile.ts');
    const { desiredState } = await import('${source}desiredState.ts');
    const { testInputs } = await import('${source}testKernel.ts');
    for (const at of ${JSON.stringify(clusters)}) {
      const network = 'sha256:ab' + String(at).repeat(62);
      const pools = [0, 1].map((pool) => ({ prefix: '10.' + at + '.' + pool + '.0/24' }));
      const options = { preserveSource: 'on' };
      await applyState(desiredState(testInputs({ network, pools, options, script: 'absent' })));
    }`;
  const script = '"$0" --input-type=module --eval "$1" && nft list tables';
  const ran = await mustRun('unshare', ['--net', 'sh', '-c', script, process.execPath, agents]);
  return ran.stdout.trim().replaceAll('table inet hedgerow_', '').split('\n');
}

describe.skipIf(requires({ root: true, netns: true, binaries: ['nft', 'unshare'] }))('nft', () => {
  it('has one --preserve-source table per cluster', async () => {
    expect(await tablesAfter([1, 2])).toEqual(['ab11111111111111', 'ab22222222222222']);
  });
});
