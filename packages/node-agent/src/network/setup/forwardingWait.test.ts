import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ok } from '@hedgerow/core';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { refusalOf } from '../../cli/commands/up/testHost.ts';
import { type KernelState, publishState, unmanagedState } from '../index.ts';
import { FakeKernel } from '../testKernel.ts';
import { waitForForwarding } from './forwardingWait.ts';

const unmanaged = unmanagedState('sha256:abcdef', []);
const forwarding: KernelState = {
  ...unmanaged,
  firewall: { rules: [], sources: [], scriptRules: 'keep' },
  forwarded: [4],
};
let runDir: string;
let kernel: FakeKernel;

beforeEach(() => {
  runDir = mkdtempSync(join(tmpdir(), 'hg-forwarding-'));
  kernel = new FakeKernel();
  kernel.files.set('/proc/sys/net/ipv4/ip_forward', '0');
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(runDir, { recursive: true });
});

/** Makes each reading of the clock 30 s later than the last. The agent finishes its work at `finishMs`. */
function runClock(finishMs = Infinity): void {
  let nowMs = -30_000;
  vi.spyOn(performance, 'now').mockImplementation(() => {
    nowMs += 30_000;
    if (nowMs >= finishMs) {
      kernel.files.set('/proc/sys/net/ipv4/ip_forward', '1');
      publishState(runDir, { state: forwarding, failures: {} });
    }
    return nowMs;
  });
}

it("up waits as long as --timeout for the agent's first firewall rules", async () => {
  runClock(90_000);
  expect(await waitForForwarding(runDir, 120_000, kernel)).toEqual(ok(undefined));
});

it('up waits for one periodic firewall check of the agent, even with a shorter --timeout', async () => {
  runClock(30_000);
  expect(await waitForForwarding(runDir, 1_000, kernel)).toEqual(ok(undefined));
});

it.each([
  [undefined, /has not reported its firewall rules within 60 s.*longer --timeout/],
  [{ state: unmanaged, failures: {} }, /does not manage forwarding/],
  [{ state: forwarding, failures: {} }, /forwarding settings within 60 s.*longer --timeout/],
  [
    { state: forwarding, failures: { 'forwarding settings': 'read-only file system' } },
    /forwarding settings: read-only file system\. Fix this/,
  ],
])("up says why the agent's firewall rules are missing: %#", async (published, reason) => {
  publishState(runDir, published);
  runClock();
  expect(refusalOf(await waitForForwarding(runDir, 60_000, kernel))).toMatch(reason);
});
