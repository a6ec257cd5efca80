// What the agent learns from real network namespaces. Each wrong answer here would release the address of a running container.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type RunPlace, runPlace } from '@hedgerow/core/internal/claims';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { netnsPathByLiveAddress } from '../../packages/node-agent/src/containers/leaks/liveAddresses.ts';
import { machineNamespaces } from '../../packages/node-agent/src/containers/leaks/namespaces.ts';
import {
  addressesInSandboxes,
  mountedSandboxes,
  recordSandboxes,
} from '../../packages/node-agent/src/containers/leaks/sandboxes.ts';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { mustRun, run } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';

const [four, six] = ['10.94.0.2', 'fd00:94::2'];

describe.skipIf(requires({ root: true, netns: true, binaries: ['ip'] }))('a container', () => {
  const cleanup = createCleanup();
  let place: RunPlace;
  let inode: string;

  beforeEach(async () => {
    await mustRun('ip', ['netns', 'add', 'pod']);
    const input = `link set lo up\naddress add ${four} dev lo\naddress add ${six} dev lo\n`;
    await mustRun('ip', ['-n', 'pod', '-batch', '-'], { input });
    inode = machineNamespaces.inodeAt('/run/netns/pod') ?? '';
    place = runPlace(createHome(cleanup), 'b00701d0') as RunPlace;
    recordSandboxes(place, four, await mountedSandboxes());
  });
  afterEach(async () => {
    vi.restoreAllMocks();
    await removeName();
    await cleanup.run();
  });

  const removeName = () => run('ip', ['netns', 'delete', 'pod']);
  const isNoted = async (): Promise<boolean> =>
    (await addressesInSandboxes(place, [four])).has(four);

  async function expectSeen(): Promise<void> {
    const here = await netnsPathByLiveAddress();
    expect(here.ok && [...here.value.keys()]).toEqual(expect.arrayContaining([four, six]));
    expect(await machineNamespaces.inUse()).toContain(inode);
    expect(await isNoted()).toBe(true);
  }

  it('is detected while only a mount keeps its namespace alive', expectSeen);

  it('is detected while only a process keeps its namespace alive', async () => {
    const child = spawn('nsenter', ['--net=/run/netns/pod', 'sh', '-c', 'echo; exec sleep 600']);
    cleanup.add('the container', async () => {
      child.kill();
      await once(child, 'exit');
    });
    await once(child.stdout, 'data');
    await removeName();
    await expectSeen();
  });

  it('is no longer detected after its namespace has ended', async () => {
    await removeName();
    expect(await netnsPathByLiveAddress()).toEqual({ ok: true, value: new Map() });
    expect(await isNoted()).toBe(false);
  });

  it('keeps an imported address while the folder of namespaces cannot be read', async () => {
    await removeName();
    vi.spyOn(machineNamespaces, 'directory').mockReturnValue({ problem: 'EACCES' });
    expect(await isNoted()).toBe(true);
  });

  it('keeps an imported address while processes cannot be inspected', async () => {
    await removeName();
    vi.spyOn(machineNamespaces, 'inUse').mockResolvedValue({ problem: 'EACCES' });
    expect(await isNoted()).toBe(true);
  });

  it('keeps an imported address if the file that lists its sandboxes is damaged', async () => {
    await removeName();
    writeFileSync(`${place.boot}/sandboxes/${four}`, '[{');
    expect(await isNoted()).toBe(true);
  });
});
