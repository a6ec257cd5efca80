// What Docker waits for in its address driver when a container starts and ends: calls on the socket of `hedgerow docker`, a
// connection each, as dockerd makes them. Run with
//   npm run bench -- --only docker [--runs 300] [--write]
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { parseArgs } from 'node:util';
import { callDriver, requestBodies } from '../packages/node-agent/src/runtimes/docker/testing.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { createNode, hedgerow } from '../tests/support/testNode.ts';
import { until } from '../tests/support/until.ts';
import { createSection, describeDateAndLoad, describeMachine } from './page.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '300' },
    write: { type: 'boolean', default: false },
  },
});
const subnet = '10.80.0.0/16';
const cleanup = createCleanup();
const home = mkdtempSync(join(tmpdir(), 'hedgerow-docker-'));
const socket = join(home, 'driver.sock');

async function timeDriverCall(
  name: string,
  body: object,
): Promise<{ ms: number; Address?: string }> {
  const sinceMs = performance.now();
  const answer = await callDriver(socket, name, body);
  const ms = performance.now() - sinceMs;
  if (answer.Error !== undefined) throw new Error(`${name}: ${answer.Error}`);
  return { ms, ...(answer.Address === undefined ? {} : { Address: answer.Address }) };
}

/** Median, and what nine of ten are within. */
function summary(all: readonly number[]): string {
  const sorted = all.toSorted((a, b) => a - b);
  const at = (share: number): string => (sorted[Math.floor(sorted.length * share)] ?? 0).toFixed(1);
  return `${at(0.5)} | ${at(0.9)}`;
}

const section = createSection("Docker's driver");
try {
  const node = await createNode(cleanup, home, 'n1');
  await node.init(`default=${subnet}`);
  await node.start('--leak-collection', 'off').untilReady();
  const args = ['docker', '--socket', socket, '--engine', join(home, 'none.sock')];
  const directoryFlags = ['--state', node.place.stateDir, '--run', node.place.runDir];
  const driver = spawn(hedgerow, [...args, ...directoryFlags], { stdio: 'ignore' });
  cleanup.add('driver', () => void driver.kill());
  await until('the driver listens', () => existsSync(socket));
  const { PoolID = '' } = await callDriver(socket, 'RequestPool', requestBodies.pool(subnet));
  const [allocateTimesMs, releaseTimesMs]: [number[], number[]] = [[], []];
  for (let run = 1; run <= Number(values.runs); run += 1) {
    const mac = `02:42:0a:00:${(run >> 8).toString(16).padStart(2, '0')}:${(run & 255).toString(16).padStart(2, '0')}`;
    const { ms, Address = '' } = await timeDriverCall(
      'RequestAddress',
      requestBodies.container(PoolID, mac),
    );
    allocateTimesMs.push(ms);
    const address = Address.replace(/\/.*/, '');
    releaseTimesMs.push(
      (await timeDriverCall('ReleaseAddress', requestBodies.release(PoolID, address))).ms,
    );
  }
  section.print(`Latency of the driver as its caller sees it, in milliseconds, over ${values.runs} sequential calls of each kind.

Machine: ${describeMachine(home)};
${describeDateAndLoad()}.

| call | median | p90 |
| --- | ---: | ---: |
| allocate | ${summary(allocateTimesMs)} |
| release | ${summary(releaseTimesMs)} |`);
} finally {
  await cleanup.run();
  rmSync(home, { recursive: true, force: true });
}
if (values.write) section.write();
