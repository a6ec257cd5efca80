// A peer stores some steps of a request without a sync of their own. Its disk must still keep every range that it has reported.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { must } from '@hedgerow/node-agent';
import { afterAll, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { mountLossyDisk } from '../support/lossyDisk.ts';
import { listen, own, pods, useRangePeers } from '../support/rangePeers.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';

const { open, found, add } = useRangePeers();
const cleanup = createCleanup();
afterAll(() => cleanup.run());

it.skipIf(requires({ root: true, binaries: ['mkfs.ext4'] }))(
  'a peer that loses power right after a request opens alone with its ranges',
  async () => {
    const a = await found(pods);
    const b = await add('b', a);
    const mountPoint = `${createHome(cleanup)}/disk`;
    const disk = await mountLossyDisk(cleanup, mountPoint);
    const stateDir = `${mountPoint}/state`;
    const options = { name: 'c', stateDir, listen, join: must(await a.invite()) };
    const program = `
      import { writeSync } from 'node:fs';
      import { must, openRanges } from '@hedgerow/node-agent';
      const peer = must(await openRanges(${JSON.stringify(options)}));
      must(await peer.requestRange());
      must(await peer.returnRange(must(peer.own())[0].cidr));
      must(await peer.requestRange());
      writeSync(1, JSON.stringify(must(peer.own()).map(({ cidr }) => cidr)));
      process.kill(process.pid, 'SIGKILL');`;
    const child = spawn(process.execPath, ['-e', program], {
      cwd: import.meta.dirname,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    cleanup.add('the process of c', () => void child.kill('SIGKILL'));
    const [reported] = await Promise.all([text(child.stdout), once(child, 'exit')]);
    await disk.cutPower();
    await Promise.all([a.close(), b.close()]);

    const c = await open('c', { stateDir });
    expect(own(c)).toHaveLength(2);
    expect(own(c)).toEqual(JSON.parse(reported));
  },
);
