import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { prefixOf } from '@hedgerow/core/address';
import { blockPath, maxAppendFileBytes } from '@hedgerow/core/internal/claims';
import { expect, onTestFinished, test, vi } from 'vitest';
import { silentLog } from '../../contract/log.ts';
import { runAllSteps } from '../../support/turns.ts';
import { auditAllocationLog } from './allocationAudit.ts';
import { AllocationLog } from './allocationLog.ts';
import { nodeFiles } from './nodeFiles.ts';

const release = '10.0.0.9 0123456789abcdef';
const allocation = `${release} p pods/c:eth0 "shop/web"`;

function setUp() {
  const boot = fs.mkdtempSync(`${tmpdir()}/hedgerow-log-`);
  onTestFinished(() => fs.rmSync(boot, { recursive: true }));
  const [place, queue] = [{ root: boot, boot }, `${boot}/changes`];
  const lines: object[] = [];
  const add = (fields: object): void => void lines.push(fields);
  const log = new AllocationLog(place, { ...silentLog, info: add, warn: add });
  runAllSteps(log.open());
  expect(lines.splice(0)).toEqual([{ code: 'allocation-gap', cause: 'start' }]);
  function drain(...queued: readonly string[]): readonly object[] {
    for (const line of queued) nodeFiles.appendTimed?.(queue, line);
    for (const steps of [log.drain(), log.drain()]) runAllSteps(steps);
    return lines.splice(0);
  }
  return { place, queue, log, drain };
}

test('the allocation log reports repeated lines once, and keeps its files small', () => {
  const { drain, queue } = setUp();
  expect(drain(release, allocation, allocation, release, release)).toMatchObject([
    { code: 'allocated', name: 'shop/web' },
    { code: 'released', name: 'shop/web' },
  ]);
  expect(drain(...Array(600).fill([allocation, release]).flat())).toHaveLength(1200);
  expect(fs.statSync(`${queue}.logged`).size + fs.statSync(queue).size).toBe(0);
});

test.each([
  ['full', (queue: string) => fs.truncateSync(queue, maxAppendFileBytes)],
  ['lost', (queue: string) => fs.rmSync(queue)],
  ['lost', (queue: string) => fs.writeFileSync(queue, `1 ${allocation.slice(0, -3)}`)],
])('the allocation log reports a gap if its queue is %s, and continues', (cause, damage) => {
  const { drain, queue } = setUp();
  damage(queue);
  expect(drain(allocation)).toMatchObject([{ code: 'allocation-gap', cause }]);
  expect(drain(allocation)).toMatchObject([{ code: 'allocated' }]);
});

test('an audit of the allocation log infers a release only if the queue does not report it', () => {
  const { drain, place, log } = setUp();
  drain(allocation);
  const report = runAllSteps(auditAllocationLog(place, log, 0));
  drain(release);
  runAllSteps(report);
  expect(drain(allocation)).toMatchObject([{ code: 'allocated' }]);
  log.releasedMs.clear();
  runAllSteps(runAllSteps(auditAllocationLog(place, log, 0)));
  expect(drain()).toMatchObject([{ cause: 'unreported' }, { code: 'released', inferred: true }]);
});

test('an audit reports a gap in the allocation log for an address in cooldown without a logged release', () => {
  const { drain, place, log } = setUp();
  fs.mkdirSync(`${place.boot}/pools/p/resting/10.0.0.9`, { recursive: true });
  runAllSteps(runAllSteps(auditAllocationLog(place, log, 0)));
  expect(drain()).toMatchObject([{ cause: 'unreported' }]);
});

test('an audit of the allocation log rereads a block only after it has changed', () => {
  const { drain, place, log } = setUp();
  const block = blockPath(place, 'p', 'blocks', prefixOf('10.0.0.0/26'));
  fs.mkdirSync(`${block}/10.0.0.9`, { recursive: true });
  const audit = () => runAllSteps(runAllSteps(auditAllocationLog(place, log, 0)));
  drain(allocation);
  audit();
  const readdir = vi.spyOn(nodeFiles, 'readdir');
  onTestFinished(() => readdir.mockRestore());
  audit();
  expect(readdir).not.toHaveBeenCalledWith(block);
  fs.rmdirSync(`${block}/10.0.0.9`);
  audit();
  expect(readdir).toHaveBeenCalledWith(block);
  expect(drain()).toMatchObject([{ cause: 'unreported' }, { code: 'released', inferred: true }]);
});
