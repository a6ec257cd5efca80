// The built plugin in the run directory of each release.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { layoutVersion } from '@hedgerow/core/internal/claims';
import { afterEach, describe, expect, it } from 'vitest';
import { openAllocator } from '../../packages/node-agent/src/containers/allocator/index.ts';
import { createCleanup } from '../support/cleanup.ts';
import { callCni } from '../support/cni.ts';
import { createHome, hedgerowIpam } from '../support/testNode.ts';
import {
  addressesOf,
  currentBootId,
  type RecordedContainer,
  recordedReleases,
  recordingOf,
  restoreNode,
} from './recording.ts';
import { packTree } from './storedTree.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

function restored(release: string) {
  const recording = recordingOf(release);
  const [node] = recording.nodes;
  const { runDir } = restoreNode(recording, node, createHome(cleanup), currentBootId());
  const call = (verb: 'ADD' | 'CHECK' | 'DEL', { id, pools, result }: RecordedContainer) => {
    const ipam = { type: 'hedgerow-ipam', pools, runDir };
    const config = { cniVersion: '1.0.0', name: 'pods', ipam, prevResult: result };
    return callCni({ plugin: hedgerowIpam, verb, containerId: id, config });
  };
  const below = (pattern: RegExp) =>
    Object.keys(packTree(runDir)).flatMap((path) => pattern.exec(path)?.[1] ?? []);
  return {
    runDir,
    containers: node.containers,
    call,
    taken: () =>
      below(/\/(?:blocks|draining)\/[^/]+\/([^/]+)$/).map((name) => name.replaceAll('-', ':')),
    attached: () => below(/\/attachments\/pods\/([^/]+):eth0$/),
  };
}

describe.each(recordedReleases())('the run directory of %s', (release) => {
  it("lets each DEL of the current plugin release exactly its container's addresses", async () => {
    const { containers, call, taken, attached } = restored(release);
    expect(containers).toHaveLength(10);
    for (const [at, container] of containers.entries()) {
      const left = containers.slice(at + 1);
      expect(await call('DEL', container)).toMatchObject({ ok: true });
      expect(await call('DEL', container)).toMatchObject({ ok: true });
      expect(taken().sort()).toEqual(left.flatMap(addressesOf).sort());
      expect(attached().sort()).toEqual(left.map(({ id }) => id).sort());
    }
  });

  it('lets the current library release its addresses', () => {
    const { runDir, containers, taken } = restored(release);
    const allocator = must(openAllocator({ network: 'pods', runDir }));
    for (const { id } of containers)
      must(allocator.release({ attachment: { container: id, interface: 'eth0' } }));
    expect(taken()).toEqual([]);
  });
});

it.each(recordedReleases().filter((each) => each !== '0.1.0'))(
  'CHECK finds every container in the run directory of %s',
  async (release) => {
    const { containers, call } = restored(release);
    for (const container of containers)
      expect(await call('CHECK', container)).toMatchObject({ ok: true });
  },
);

it('ADD is refused in a run directory of 0.1.0', async () => {
  const { call } = restored('0.1.0');
  const added = await call('ADD', { id: 'new', pools: ['default'], result: { ips: [] } });
  expect(added.answer).toMatchObject({ code: 102 });
});

it('DEL is refused in a newer layout, which may keep claims elsewhere', async () => {
  const { runDir, containers, call, taken } = restored('0.1.1');
  const path = join(runDir, 'agent.json');
  const newer = { ...JSON.parse(readFileSync(path, 'utf8')), layout: layoutVersion + 1 };
  writeFileSync(path, JSON.stringify(newer));
  for (const container of containers)
    expect((await call('DEL', container)).answer).toMatchObject({ code: 102 });
  expect(taken().sort()).toEqual(containers.flatMap(addressesOf).sort());
});
