// One node with many allocated addresses.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { bookPool } from '../../packages/core/src/book/index.ts';
import { attach } from '../../packages/core/src/claims/allocation/attach.ts';
import { askForBlock, runPlace } from '../../packages/core/src/claims/index.ts';
import { nodeFiles, readBootId } from '../../packages/node-agent/src/containers/rundir/index.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { createNode, type TestNode } from '../../tests/support/testNode.ts';

/** The pools, by the size of the range in which a node allocates. */
export const pools = {
  '/16': { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' },
  '/64': { name: 'default', prefix: 'fd00:22::/48', blockLength: 64, subnet: 'block' },
} as const;

type Pool = (typeof pools)[keyof typeof pools];

/** Founds a cluster of one, fills it, and stops its agent. */
export async function createFilledNode(
  cleanup: Cleanup,
  home: string,
  pool: Pool,
  allocated: number,
): Promise<TestNode> {
  const node = await createNode(cleanup, home, 'n');
  await node.init(`${pool.name}=${pool.prefix},block=${pool.blockLength},subnet=${pool.subnet}`);
  const first = node.start();
  await first.untilReady();
  // Each container has its own path to the child's network namespace.
  const child = spawn('unshare', ['-Urn', 'sh', '-c', 'echo; exec cat']);
  cleanup.add('the namespace', () => void child.kill());
  await once(child.stdout, 'data');
  const names = Array.from({ length: allocated }, (_, at) => join(home, 'netns', `c${at}`));
  mkdirSync(join(home, 'netns'));
  for (const name of names) symlinkSync(`/proc/${child.pid}/ns/net`, name);
  await fill(node.place.runDir, pool, names);
  await first.stop();
  return node;
}

/** Allocates with the plugin's code, without a process per ADD. */
async function fill(runDir: string, pool: Pool, namespaces: readonly string[]): Promise<void> {
  const place = runPlace(runDir, readBootId());
  if (place === undefined) throw new Error('this machine has no boot id');
  const requests = [{ pool: { ...bookPool(pool), restMs: 0 }, excluded: [] }];
  let adds = 0;
  const newAdd = (): string => (adds++).toString(16).padStart(32, '0');
  const context = { files: nodeFiles, place, newAdd, wallMs: Date.now, waitForSpace: () => false };
  for (const [at, netns] of namespaces.entries()) {
    // Interface names are unique in a namespace.
    const attachment = {
      network: 'pods',
      containerId: `${at}`.padStart(64, 'c'),
      ifname: `e${at}`,
    };
    for (let tries = 1; ; tries += 1) {
      const added = attach({ ...context, attachment, netns, pod: `default/web-${at}` }, requests);
      if (added.ok) break;
      if (tries === 3_000) throw new Error(added.error.message);
      askForBlock(nodeFiles, place, pool.name);
      await sleep(10);
    }
  }
}
