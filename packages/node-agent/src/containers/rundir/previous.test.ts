import { must } from '@hedgerow/core';
import { runPlace } from '@hedgerow/core/internal/claims';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { runAllSteps } from '../../support/turns.ts';
import { allocate } from '../allocator/allocate.ts';
import { nodeHost } from '../allocator/context.ts';
import { blocksByClaimedAddress, nodeFiles, PreviousAddresses } from './index.ts';
import * as run from './testRun.ts';

beforeEach(run.setUp);
afterEach(run.tearDown);

it('an update without changed claims reads no holder, and still ages a released address', async () => {
  const directory = run.start({ bootId: run.bootId });
  const place = runPlace(run.runDir, run.bootId);
  if (place === undefined) throw new Error('the boot id is invalid');
  const readlink = vi.fn(nodeFiles.readlink);
  let nowMs = Date.now();
  const record = new PreviousAddresses(
    {
      files: { ...nodeFiles, readlink },
      place,
      notes: run.notes,
      wallMs: () => nowMs,
      members: () => 1,
      hasReserve: () => false,
      onReuse: () => undefined,
    },
    run.pool.name,
  );
  record.restore();
  directory.publish(run.block);
  directory.setReadiness({ ready: true, confirmed: true, reasons: [], pools: {} });
  const host = { ...nodeHost, bootId: () => run.bootId };
  const ground = { host, root: run.runDir, network: 'pods' };
  const update = (hasSameClaims: boolean) => {
    const claimed = runAllSteps(blocksByClaimedAddress(nodeFiles, place));
    readlink.mockClear();
    runAllSteps(record.update(run.pool, claimed, [], hasSameClaims));
    const rows = must(run.notes.notes('previous '));
    return [...rows].map(([, text]) => JSON.parse(text).state).sort();
  };

  const addresses = [];
  for (const container of ['db', 'web']) {
    const attachment = { container, interface: 'eth0' };
    const options = { attachment, previousName: container, pools: [run.pool.name] };
    addresses.push(...must(await allocate(ground, options)));
  }
  expect(update(false)).toEqual(['used', 'used']);
  expect(readlink).toHaveBeenCalled();
  expect(update(true)).toEqual(['used', 'used']);
  expect(readlink).not.toHaveBeenCalled();

  run.releaseAddress(addresses[1]?.address ?? '', 'blocks');
  expect(update(false)).toEqual(['recent', 'used']);
  nowMs += 3_600_000;
  expect(update(true)).toEqual(['released', 'used']);
});
