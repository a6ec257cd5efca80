// A guardian with a slow disk serves its peers as fast as that disk allows, and says that it is slow.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { logTail } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { freePort } from '../support/freePort.ts';
import { requires } from '../support/requires.ts';
import { type SlowGuardian, startSlowGuardian } from '../support/slowGuardian.ts';
import { thisBuild } from '../support/testNode.ts';
import { until } from '../support/until.ts';

describe.skipIf(requires({ binaries: ['cc'] }))('a guardian with a slow disk', () => {
  const cleanup = createCleanup();
  let cluster: SlowGuardian;
  let http: string;
  beforeAll(async () => {
    http = `127.0.0.1:${await freePort()}`;
    cluster = await startSlowGuardian(cleanup, thisBuild, ['--http', http]);
  });
  afterAll(() => cleanup.run());

  it('stores a burst of votes in a few syncs, and then completes a quorum', async () => {
    const { disk, healthy, write } = cluster;
    const votes = 40;
    const before = disk.syncs().all;
    disk.setDelay(2000);
    for (let n = 0; n < votes; n += 1) await write(`device${n}`);
    disk.setDelay(500);
    await healthy.kill();
    const written = await until('a write succeeds', () => write('next'));
    expect(written).toMatchObject([{ address: expect.stringMatching(/^10\.218\./) }]);
    expect(disk.syncs().all - before).toBeLessThan(votes * 0.75);
  });

  it('warns in status, doctor, its log and its metrics, until the disk is fast again', async () => {
    const { disk, slow, slowNode, write } = cluster;
    let count = 0;
    const warnsAfterWrite = async (): Promise<boolean> => {
      await write(`later${count++}`);
      const { notices = [] } = await slow.status();
      return notices.some(({ code }) => code === 'slow');
    };
    disk.setDelay(2000);
    await until('it warns', warnsAfterWrite);
    const said = `the disk of ${slow.place.stateDir} is slow`;
    expect((await slowNode.cli('status')).stdout).toContain(said);
    const { findings } = JSON.parse((await slowNode.cli('doctor', '--json')).stdout);
    expect(findings.filter(({ code }: { code?: string }) => code === 'slow')).toMatchObject([
      { check: 'agent', level: 'warning', cause: 'disk' },
    ]);
    await until('it logs the warning', () => logTail(slow.place).includes(said));
    const metrics = await (await fetch(`http://${http}/metrics`)).text();
    expect(countAbove(metrics, 'disk_sync_duration', 1)).toBeGreaterThanOrEqual(3);
    expect(countAbove(metrics, 'event_loop_delay', 0.5)).toBeGreaterThan(0);
    disk.setDelay(0);
    await until('the warning ends', async () => !(await warnsAfterWrite()));
  });
});

/** How many samples of a histogram exceed the bucket of so many seconds. */
function countAbove(metrics: string, name: string, seconds: number): number {
  const upTo = (bound: number | string): number =>
    Number.parseInt(metrics.split(`${name}_seconds_bucket{le="${bound}"} `)[1] ?? '', 10);
  return upTo('+Inf') - upTo(seconds);
}
