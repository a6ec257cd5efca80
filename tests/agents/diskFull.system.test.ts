// A node whose disk is full uses the disk space that it has reserved. Without that space, it sends nothing that it could not store,
// raises an alarm, and resumes when space is available again.

import { randomUUID } from 'node:crypto';
import { appendFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { adviceFor } from '@hedgerow/core/internal/diagnostics';
import { afterEach, describe, expect, it } from 'vitest';
import { openState } from '../../packages/node-agent/src/member/store/index.ts';
import {
  readInterruptedRuns,
  writeInterruptedRuns,
} from '../../packages/node-agent/src/runtimes/restart/shutdownRecord.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { mountLossyDisk } from '../support/lossyDisk.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { fillDisk, mountSmallDisk } from '../support/smallDisk.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const onDemand = ['--low-free', '1', '--high-free', '1000', '--reserve-blocks', '0'];

describe.skipIf(requires({ root: true, netns: true, binaries: ['mount', 'umount', 'mkfs.ext4'] }))(
  'a full disk',
  () => {
    const cleanup: Cleanup = createCleanup();
    afterEach(() => cleanup.run());

    it('does not prevent restarts and allocations, although another program takes all freed disk space', async () => {
      const node = await createNode(cleanup, createHome(cleanup), 'a');
      const { stateDir } = node.place;
      await mountSmallDisk(cleanup, stateDir, '16m');
      await node.init('default=10.82.0.0/24,block=30');
      let agent = node.start(...onDemand);
      await agent.untilReady();
      const given = new Set<string>();
      for (const end of ['stop', 'kill', 'stop'] as const) {
        takeAll(stateDir);
        await agent[end]();
        takeAll(stateDir);
        const { stdout } = await node.cli('doctor');
        expect(stdout).toContain('has room for 0 MiB more');
        takeAll(stateDir);
        agent = node.start(...onDemand);
        await agent.untilReady();
        // These containers need new blocks.
        for (let pod = 0; pod < 6; pod++)
          given.add(addressOf(await node.cni('ADD', `pod-${given.size}`)));
        expect((await agent.status()).alarms).toEqual([]);
      }
      expect(given.size).toBe(18);
      expect((await node.cli('status')).stdout).toContain('is full');
      rmSync(join(stateDir, 'logs'));
      expect((await node.cli('status')).stdout).not.toContain('is full');
    });

    it('loses no database write and no Podman record through restarts and a power cut', async () => {
      const node = await createNode(cleanup, createHome(cleanup), 'a');
      const { stateDir } = node.place;
      const disk = await mountLossyDisk(cleanup, stateDir, '32M');
      await node.init('default=10.82.0.0/24');
      let { store } = must(openState(stateDir));
      must(store.preallocate());
      must(writeInterruptedRuns(stateDir, []));
      for (const count of [300, 2, 1]) {
        takeAll(stateDir);
        const runs = Array.from({ length: count }, () => `${randomUUID()} 1`);
        must(writeInterruptedRuns(stateDir, runs));
        for (let write = 0; write < 1_000; write++)
          must(store.putNotes({ test: runs[0] + String(write) }, 'boot'));
        store.close();
        takeAll(stateDir);
        await disk.cutPower();
        takeAll(stateDir);
        ({ store } = must(openState(stateDir)));
        expect(must(store.note('test'))).toBe(`${runs[0]}999`);
        expect(must(readInterruptedRuns(stateDir))).toEqual(runs);
      }
      store.close();
      expect(readdirSync(stateDir).filter((name) => name.startsWith('.'))).toEqual([]);
    });

    it("stops a donor's grants until space is freed, but not allocation from its open blocks", async () => {
      const home = createHome(cleanup);
      const [a, b] = [await createNode(cleanup, home, 'a'), await createNode(cleanup, home, 'b')];
      const token = await a.init('default=10.82.0.0/28,block=30');
      const disk = await moveToSmallDisk(a.place.stateDir);
      const donor = a.start(...onDemand);
      await donor.untilReady();
      await b.join(token);
      const requester = b.start(...onDemand);
      await requester.untilReady();
      const before = await until('both know what each has', async () => {
        const [of, other] = await Promise.all([a, b].map((each) => each.json<Map>('map')));
        const isNamed = of?.pools.every(({ shares }) => shares.every(({ name }) => name !== ''));
        return isNamed && JSON.stringify(of?.pools) === JSON.stringify(other?.pools) && of;
      });

      const ballast = fillDisk(disk);
      // The requester soon uses up its blocks, and then asks the donor.
      const given: string[] = [];
      for (let pod = 0; ; pod++) {
        const added = await b.cni('ADD', `pod-${pod}`, { waitMs: 1_500 });
        if (!added.ok) {
          expect(added.answer).toMatchObject({ code: 11 });
          break;
        }
        given.push(addressOf(added));
      }
      const status = await until('the donor says so', async () => {
        const found = await donor.status();
        return found.alarms.some(({ code }) => code === 'storage') && found;
      });
      expect(status.waiting.map(({ code }) => code)).toContain('storage');
      expect((await a.cli('status')).stdout).toContain(
        `Runbook: ${adviceFor('alarm', 'storage')?.runbook}`,
      );
      // Nothing was granted: both maps are unchanged.
      expect((await a.json<{ pools: unknown }>('map')).pools).toEqual(before.pools);
      expect((await b.json<{ pools: unknown }>('map')).pools).toEqual(before.pools);
      // A command must not report success for a change that was not stored.
      const set = await a.cli('pool', 'set', 'default', 'exclude=10.82.0.0/32');
      expect(set).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('neither stored nor sent'),
      });
      // Addresses of open blocks need no database.
      addressOf(await a.cni('ADD', 'local'));

      rmSync(ballast);
      const more = addressOf(await b.cni('ADD', 'one-more', { waitMs: 30_000 }));
      expect(given).not.toContain(more);
      await until('the alarm is over', async () => {
        const { alarms, waiting } = await donor.status();
        return [...alarms, ...waiting].every(({ code }) => code !== 'storage');
      });
      expect((await a.json<{ pools: unknown }>('map')).pools).not.toEqual(before.pools);
    });

    /** Puts a small file system below the state directory, with the state in it. */
    async function moveToSmallDisk(stateDir: string): Promise<string> {
      const copy = `${stateDir}.copy`;
      await mustRun('cp', ['-a', stateDir, copy]);
      await mountSmallDisk(cleanup, stateDir, '1m');
      await mustRun('cp', ['-a', `${copy}/.`, stateDir]);
      return stateDir;
    }
  },
);

/** The parts of `map --json` that are compared. */
interface Map {
  readonly pools: readonly { readonly shares: readonly { readonly name: string }[] }[];
}

/** Appends to a log until the disk has no free block. */
function takeAll(directory: string): void {
  for (const size of [1 << 20, 4096]) {
    expect(() => {
      for (;;) appendFileSync(join(directory, 'logs'), Buffer.alloc(size));
    }).toThrow('ENOSPC');
  }
}
