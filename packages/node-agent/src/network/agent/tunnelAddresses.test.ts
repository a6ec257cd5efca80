import { must } from '@hedgerow/core';
import { runPlace } from '@hedgerow/core/internal/claims';
import { expect, it, onTestFinished } from 'vitest';
import { allocate } from '../../containers/allocator/allocate.ts';
import { nodeHost } from '../../containers/allocator/context.ts';
import {
  blocksByClaimedAddress,
  nodeFiles,
  PreviousAddresses,
} from '../../containers/rundir/index.ts';
import * as run from '../../containers/rundir/testRun.ts';
import { runAllSteps } from '../../support/turns.ts';
import { tunnelAddresses } from './tunnelAddresses.ts';

it.each([
  ['resting', true],
  ['reserve', false],
])(
  'a leaving node needs an address for the hold-down probe only if it has space in hold-down (its space: %s, needed: %s)',
  async (use, isNeeded) => {
    const register = { value: { estate: { holdings: [{ use, prefix: '10.0.0.0/26' }] } } };
    const node = {
      options: { runDir: '/nonexistent' },
      bootId: 'boot',
      pools: [{ name: 'default', prefix: '10.0.0.0/24' }],
      shell: { state: { isLeaving: true, register, blocks: new Map() } },
    } as unknown as Parameters<typeof tunnelAddresses>[0];
    expect(await tunnelAddresses(node)).toEqual({ addresses: [], isComplete: !isNeeded });
  },
);

/** Starts a boot with one open block. `store` does what the agent does once a second. */
function boot(bootId: string) {
  const directory = run.start({ bootId });
  const place = runPlace(run.runDir, bootId);
  if (place === undefined) throw new Error('the boot id is invalid');
  const record = new PreviousAddresses(
    {
      files: nodeFiles,
      place,
      notes: run.notes,
      wallMs: Date.now,
      members: () => 1,
      hasReserve: () => false,
      onReuse: () => undefined,
    },
    run.pool.name,
  );
  record.restore();
  directory.publish(run.block);
  directory.setReadiness({ ready: true, confirmed: true, reasons: [], pools: {} });
  const register = { value: { estate: { holdings: [{ use: 'committed', ...run.block }] } } };
  const node = {
    options: { runDir: run.runDir },
    bootId,
    pools: [run.pool],
    shell: { state: { booted: true, register, blocks: new Map() } },
  } as unknown as Parameters<typeof tunnelAddresses>[0];
  const store = (): void =>
    runAllSteps(record.update(run.pool, runAllSteps(blocksByClaimedAddress(nodeFiles, place))));
  return { directory, record, node, store };
}

it('the tunnel keeps its address across a reboot, although a container starts first', async () => {
  run.setUp();
  onTestFinished(run.tearDown);
  const first = boot(run.bootId);
  const before = await tunnelAddresses(first.node);
  expect(before.addresses).toHaveLength(1);
  first.store();
  expect(first.record.countByBlock(run.pool).size).toBe(0);
  first.directory.stop();

  const bootId = run.bootId.replace('0', 'f');
  const second = boot(bootId);
  const ground = { host: { ...nodeHost, bootId: () => bootId }, root: run.runDir, network: 'pods' };
  const [container] = must(await allocate(ground, { attachment: 'db', pools: [run.pool.name] }));
  expect(before.addresses).not.toContain(container?.address);
  expect(await tunnelAddresses(second.node)).toEqual(before);
});
