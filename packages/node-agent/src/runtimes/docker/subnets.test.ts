import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readDockerSubnets } from '../../containers/networks/bridges.ts';
import { SubnetList } from './subnets.ts';

test('the driver drops a subnet from its list once Docker lacks its network, but keeps a new one for one more poll', () => {
  const stateDir = mkdtempSync(join(tmpdir(), 'subnets-'));
  onTestFinished(() => rmSync(stateDir, { recursive: true }));
  const log = { warn: vi.fn() };
  new SubnetList(stateDir, log).replace(['10.1.0.0/16']);
  const restarted = new SubnetList(stateDir, log);
  restarted.add('10.2.0.0/16');
  expect(readDockerSubnets(stateDir)).toEqual(['10.1.0.0/16', '10.2.0.0/16']);
  restarted.replace([]);
  expect(readDockerSubnets(stateDir)).toEqual(['10.2.0.0/16']);
  restarted.replace([]);
  expect(readDockerSubnets(stateDir)).toEqual([]);
  expect(log.warn).not.toHaveBeenCalled();
});
